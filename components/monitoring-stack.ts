import type * as pulumi from "@pulumi/pulumi";
import type { Settings } from "../settings/schema";
import type { SecretKey } from "../settings/secrets";
import { readStackFile } from "./compose";
import { hookVariables, monitoringCompose, type MonitoringOptions } from "./monitoring";
import { Stack, type StackArgs } from "./stack";

export interface MonitoringStackArgs {
  readonly settings: Settings;
  readonly monitoring: NonNullable<Settings["monitoring"]>;
  /** True if a worker has user namespaces, or a new one would get them. */
  readonly usesUserNamespaces: boolean;
  /** The webhook URLs that are configured. */
  readonly secrets: Partial<Readonly<Record<SecretKey, pulumi.Input<string>>>>;
  /** Options of the overlay driver. */
  readonly overlay: pulumi.Output<Record<string, string>>;
  /** Returns the reference of an image from the settings. */
  readonly image: (key: keyof Settings["images"]) => string;
  readonly stack: Pick<StackArgs, "access" | "readyMinutes" | "repairs" | "cluster">;
}

/** Default of `autoscale.windowSeconds`, for a cluster without autoscaling. */
const defaultWindowSeconds = 60;

/** Deploys Prometheus, Alertmanager and their exporters as a Docker stack. */
export function createMonitoringStack(
  name: string,
  args: MonitoringStackArgs,
  opts?: pulumi.ComponentResourceOptions,
): Stack {
  const {
    settings: { autoscale, autoscalerService, backup, certificateDays, clusterName, consul, logs, tls, vault },
    monitoring,
    secrets,
    image,
  } = args;
  const hooks = (["slackWebhook", "deadMansSwitchUrl"] as const).filter((hook) => secrets[hook] !== undefined);
  return new Stack(
    name,
    {
      ...args.stack,
      stack: "monitoring",
      secrets: Object.fromEntries(hooks.map((hook) => [hookVariables[hook], secrets[hook] ?? ""])),
      compose: args.overlay.apply((overlay) =>
        monitoringCompose((path) => readStackFile("monitoring", path), {
          ...monitoring,
          clusterName,
          certificateDays,
          images: imagesOf(image),
          overlay,
          // only the service in this cluster is scraped; for an autoscaler elsewhere the alert on its absence would
          // always fire
          autoscale: autoscalerService !== undefined,
          consul: consul !== undefined,
          vault: vault !== undefined,
          backup: backup !== undefined,
          logs: logs !== undefined,
          tls: tls !== undefined,
          windowSeconds: autoscale?.windowSeconds ?? defaultWindowSeconds,
          usesUserNamespaces: args.usesUserNamespaces,
          hooks,
        }),
      ),
    },
    opts,
  );
}

/** Image references by service name. */
function imagesOf(image: MonitoringStackArgs["image"]): MonitoringOptions["images"] {
  return {
    prometheus: image("prometheus"),
    alertmanager: image("alertmanager"),
    "node-exporter": image("nodeExporter"),
    cadvisor: image("cadvisor"),
    "swarm-exporter": image("node"),
    "socket-proxy": image("socketProxy"),
    grafana: image("grafana"),
  };
}
