import type * as pulumi from "@pulumi/pulumi";
import { parseDocument } from "yaml";
import type { Settings } from "../settings/schema";
import { certificatesVariable, sealingVariable } from "../settings/specs";
import { issuedNames } from "../settings/tls";
import { traefikVersion } from "../settings/traefik-version";
import { readCompose, renderCompose } from "./compose";
import { monitoringNetwork } from "./monitoring";
import { serviceProgram } from "./service-program";
import { Stack } from "./stack";
import type { ChildOptions, StackContext } from "./stack-context";
import { createSwarmCommand } from "./swarm-command";

/**
 * The volume of each manager in which Traefik finds its certificates. It is in memory, because it has private keys.
 * Docker takes any volume with this name, also one on the disk, so the name begins like those of the stack.
 */
export const certificatesVolume = {
  name: "tls_certificates",
  driver: "local",
  driver_opts: { type: "tmpfs", device: "tmpfs", o: "size=16m,mode=0700" },
} as const;

/** Port of the agent, for Traefik and Prometheus. It is not published. */
const agentPort = 9104;

/**
 * The services that give every Traefik the same certificates; undefined without `settings.tls`. They are deployed
 * before Traefik, which then has its certificates from the beginning.
 */
export function createHttpsStack(
  context: StackContext,
  overlay: pulumi.Resource,
  child: ChildOptions,
): Stack | undefined {
  const { spec, identity, shared, image } = context;
  const { settings, secrets } = spec;
  if (settings.tls === undefined) return undefined;
  const secret = identity.secret("certificates");
  const name = `${settings.clusterName}-tls`;
  const { tlsCertificates, acmeDnsHook } = secrets;
  const given =
    tlsCertificates === undefined
      ? []
      : [
          createSwarmCommand(
            `${name}-certificates`,
            {
              create: "give-certificates",
              delete: "take-certificates",
              access: shared.access,
              spec: {},
              secrets: { [certificatesVariable]: tlsCertificates, [sealingVariable]: secret },
              // a restored swarm lacks the stack, and has the certificates of its backup or none
              repair: shared.repairs.stacks.get("tls"),
            },
            child({ dependsOn: [overlay], deletedWith: shared.cluster }),
          ),
        ];
  const compose = httpsCompose(readCompose("tls"), {
    settings,
    images: { node: image("node"), socketProxy: image("socketProxy"), traefik: image("traefik") },
    isProvenByDns: acmeDnsHook !== undefined || settings.tls.acme?.dnsChallenge === true,
  });
  return new Stack(
    name,
    { ...shared, stack: "tls", compose, secrets: { SWARM_SECRET_TLS: secret } },
    child({ dependsOn: [overlay, ...given] }),
  );
}

/** What the compose file depends on. */
export interface HttpsComposeOptions {
  readonly settings: Pick<Settings, "tls" | "monitoring">;
  /** Image references. */
  readonly images: Readonly<Record<"node" | "socketProxy" | "traefik", string>>;
  /** True if names are proven by DNS. */
  readonly isProvenByDns: boolean;
}

/** Renders the compose file. @param text content of stacks/tls/compose.yml. */
export function httpsCompose(text: string, { settings, images, isProvenByDns }: HttpsComposeOptions): string {
  const compose = parseDocument(renderCompose(text, { IMAGE: images.node, PROXY_IMAGE: images.socketProxy }));
  const { acme, vault, redirect = true, hstsDays = 0 } = settings.tls ?? {};
  compose.setIn(["volumes", certificatesVolume.name], certificatesVolume);
  compose.setIn(["configs", "agent", "content"], serviceProgram("tls/agent.ts"));
  const facts = {
    names: issuedNames({ acme, vault }),
    redirect,
    hstsDays,
    traefikMajor: traefikVersion(images.traefik)[0] < 3 ? 2 : 3,
    ...(acme === undefined || isProvenByDns ? {} : { challengeUrl: `http://tls_agent:${agentPort}` }),
  };
  compose.setIn(["configs", "settings", "content"], JSON.stringify(facts));
  if (settings.monitoring !== undefined) {
    compose.addIn(["services", "agent", "networks"], monitoringNetwork);
    compose.setIn(["networks", monitoringNetwork], { name: monitoringNetwork, external: true });
    const labels = { "prometheus.port": String(agentPort), "prometheus.job": "certificates" };
    compose.setIn(["services", "agent", "deploy", "labels"], labels);
  }
  return compose.toString({ lineWidth: 0 });
}
