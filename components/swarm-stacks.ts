import * as pulumi from "@pulumi/pulumi";
import { issuedNames } from "../settings/tls";
import { createAutoscalerStack } from "./autoscaler";
import { createBackupStack } from "./backup";
import { readCompose, readStackFile } from "./compose";
import { createConsulStack } from "./consul-stack";
import { demoCompose, demoPath } from "./demo";
import { createIssuerStack } from "./issuer";
import { createLogsStack, logStore } from "./logs";
import { createMonitoringStack } from "./monitoring-stack";
import { imageReference } from "./plan";
import { createRegistryCache } from "./registry-cache";
import { Stack } from "./stack";
import type { ChildOptions, StackContext, StackOrder } from "./stack-context";
import { traefikCompose } from "./traefik";
import { dashboardUsersVariable } from "./traefik-files";
import type { Vault } from "./vault-servers";

/** Traefik. All other services are reached through it. */
export function createTraefikStack(
  name: string,
  { spec: { settings, secrets }, shared, image }: StackContext,
  opts: pulumi.ComponentResourceOptions,
): Stack {
  const { dashboardUsers } = secrets;
  const compose = traefikCompose(readCompose("traefik"), {
    settings: settings.traefik,
    publish: settings.publish,
    files: Object.fromEntries(settings.traefik.files.map((name) => [name, readStackFile("traefik", name)])),
    images: { traefik: image("traefik"), socketProxy: image("socketProxy") },
    readTimeoutSeconds: settings.ingressReadTimeoutSeconds,
    dashboard: settings.dashboard,
    metrics: settings.monitoring !== undefined,
    consul: settings.consul !== undefined,
    https: settings.tls !== undefined,
    proxyProtocolFrom: settings.ingressMode === "octavia" ? [settings.networkCidr] : [],
  });
  const accounts = dashboardUsers === undefined ? {} : { [dashboardUsersVariable]: dashboardUsers };
  return new Stack(name, { ...shared, stack: "traefik", secrets: accounts, compose }, opts);
}

/**
 * The other stacks that the settings ask for: monitoring, logs, autoscaler, Consul, backup, registry cache,
 * certificates, demo.
 */
export function createOtherStacks(
  context: StackContext,
  order: StackOrder & {
    readonly vault: Vault | undefined;
    /** Registered when clients reach Traefik by the ingress address and its names. */
    readonly edge: readonly pulumi.Resource[];
  },
  child: ChildOptions,
): Stack[] {
  const { settings, secrets } = context.spec;
  const { overlay, traefik, managers, workers, options } = order;
  const vault = order.vault === undefined ? [] : [order.vault.configuration];
  const stacks: Stack[] = [];
  const name = (stack: string): string => `${settings.clusterName}-${stack}`;
  if (settings.monitoring !== undefined) {
    const { image, shared: stack } = context;
    const { usesUserNamespaces } = context.spec.plan;
    const args = {
      settings,
      monitoring: settings.monitoring,
      usesUserNamespaces,
      secrets,
      overlay: options,
      image,
      stack,
    };
    stacks.push(
      createMonitoringStack(name("monitoring"), args, child({ dependsOn: [overlay, ...managers, ...workers] })),
    );
  }
  if (settings.autoscalerService !== undefined)
    stacks.push(createAutoscaler(name("autoscaler"), context, child({ dependsOn: [...managers, traefik, ...stacks] })));
  if (settings.consul !== undefined)
    // after Vault: on small managers, servers of both that start at once are too slow to elect their leaders
    stacks.push(createConsul(name("consul"), context, child({ dependsOn: [overlay, traefik, ...managers, ...vault] })));
  if (settings.backup !== undefined) {
    const { image, shared: stack } = context;
    const args = { settings, backup: settings.backup, backupKey: secrets.backupKey, image: image("node"), stack };
    stacks.push(createBackupStack(name("backup"), args, child({ dependsOn: [overlay, traefik, ...managers] })));
  }
  if (settings.logs !== undefined)
    stacks.push(createLogs(name("logs"), context, child({ dependsOn: [overlay, ...managers, ...workers] })));
  if (settings.registryCache !== undefined)
    stacks.push(
      createRegistryCache(name("registry-cache"), settings.registryCache, context, child({ dependsOn: [...workers] })),
    );
  const { tls } = settings;
  if (tls !== undefined && issuedNames(tls).length > 0) {
    const dependsOn = [traefik, ...managers, ...order.edge, ...(tls.vault === undefined ? [] : vault)];
    stacks.push(createIssuerStack(name("tls-acme"), { tls, vault: order.vault }, context, child({ dependsOn })));
  }
  if (settings.demo) stacks.push(createDemoStack(name("demo"), context, child({ dependsOn: [traefik, ...workers] })));
  return stacks;
}

function createAutoscaler(name: string, { spec, shared }: StackContext, opts: pulumi.ComponentResourceOptions): Stack {
  const { settings, secrets, autoscalerImageTag: imageTag } = spec;
  const { autoscalerService: service, clusterName, registryPrefix } = settings;
  if (service === undefined || imageTag === undefined)
    throw new Error(
      "autoscalerImageTag: not set, but settings.autoscalerService needs it; set the tag of the autoscaler's image.",
    );
  const args = { clusterName, pulumiStack: pulumi.getStack(), service, imageTag, registryPrefix, secrets };
  return createAutoscalerStack(name, { ...args, stack: shared }, opts);
}

function createConsul(name: string, context: StackContext, opts: pulumi.ComponentResourceOptions): Stack {
  const { spec, identity, shared, image } = context;
  const { consul, monitoring, registryPrefix } = spec.settings;
  if (consul === undefined) throw new Error("settings.consul: not set; this is a bug.");
  const images = { consul: imageReference(consul.image, registryPrefix), node: image("node") };
  const facts = {
    managers: spec.plan.consulServers,
    services: consul.services,
    metrics: monitoring !== undefined,
  };
  return createConsulStack(name, { ...facts, images, identity, stack: shared }, opts);
}

function createLogs(name: string, context: StackContext, opts: pulumi.ComponentResourceOptions): Stack {
  const { spec, identity, shared, image } = context;
  const { logs, registryPrefix } = spec.settings;
  if (logs === undefined) throw new Error("settings.logs: not set; this is a bug.");
  const images = {
    store: imageReference(logs.image, registryPrefix),
    node: image("node"),
    socketProxy: image("socketProxy"),
  };
  return createLogsStack(name, { logs, images, store: logStore(spec.plan, identity), stack: shared }, opts);
}

function createDemoStack(
  name: string,
  { spec, shared, image }: StackContext,
  opts: pulumi.ComponentResourceOptions,
): Stack {
  const compose = demoCompose(readCompose("demo"), {
    image: image("whoami"),
    workers: Object.values(spec.plan.workers).flat().length,
    https: spec.settings.tls !== undefined,
  });
  return new Stack(name, { ...shared, stack: "demo", route: demoPath, compose }, opts);
}
