import { parseDocument } from "yaml";
import type { PublishSettings } from "../settings/publish";
import type { TraefikSettings } from "../settings/traefik";
import { traefikVersion } from "../settings/traefik-version";
import { consulSocketVolume } from "./consul";
import { monitoringNetwork } from "./monitoring";
import { dashboardPort } from "./firewall-rules";
import { addFiles, type TraefikFiles } from "./traefik-files";
import { publishFlags, publishPorts } from "./traefik-ports";

/** What the compose file of Traefik depends on. */
export interface TraefikOptions extends TraefikFiles {
  readonly settings: TraefikSettings;
  /** Ports of services that do not speak HTTP, by name. */
  readonly publish: PublishSettings;
  /** Image references. */
  readonly images: { readonly traefik: string; readonly socketProxy: string };
  /** Deadline in seconds for reading a whole request, with its body. 0: no limit. */
  readonly readTimeoutSeconds: number;
  /** True to serve metrics for Prometheus on the monitoring network. */
  readonly metrics: boolean;
  /** True to route to services of Consul's catalogue too. */
  readonly consul: boolean;
  /** IPv4 networks whose PROXY protocol header Traefik trusts: that of the load balancer. */
  readonly proxyProtocolFrom: readonly string[];
}

/**
 * Renders the compose file of Traefik, with the flags that follow from the options.
 *
 * @param text content of stacks/traefik/compose.yml.
 */
export function traefikCompose(text: string, options: TraefikOptions): string {
  const compose = parseDocument(text);
  compose.setIn(["services", "traefik", "image"], options.images.traefik);
  compose.setIn(["services", "socket-proxy", "image"], options.images.socketProxy);
  const flags = [...traefikFlags(options), ...addFiles(compose, options), ...options.settings.flags.map(literal)];
  for (const flag of flags) compose.addIn(["services", "traefik", "command"], flag);
  publishPorts(compose, options.publish);
  if (options.metrics) {
    compose.addIn(["services", "traefik", "networks"], monitoringNetwork);
    compose.setIn(["networks", monitoringNetwork], { name: monitoringNetwork, external: true });
    for (const [label, value] of Object.entries({ port: String(metricsPort), job: "traefik" })) {
      compose.setIn(["services", "traefik", "deploy", "labels", `prometheus.${label}`], value);
    }
  }
  if (options.consul) {
    compose.addIn(["services", "traefik", "volumes"], `${consulSocketVolume}:${consulFolder}:ro`);
    compose.setIn(["volumes", consulSocketVolume], { name: consulSocketVolume });
  }
  if (options.dashboard) {
    compose.addIn(["services", "traefik", "ports"], {
      target: dashboardPort,
      published: dashboardPort,
      protocol: "tcp",
      mode: "host",
    });
  }
  return compose.toString({ lineWidth: 0 });
}

/** Docker would replace a "$" with a variable of the environment. */
function literal(flag: string): string {
  return flag.replaceAll("$", () => "$$");
}

/** Port of the entrypoint for Prometheus. It is not published. */
const metricsPort = 8082;

/** Where Traefik sees the socket of Consul's API. */
const consulFolder = "/run/consul";

function traefikFlags(options: TraefikOptions): string[] {
  const { images, readTimeoutSeconds, dashboard, metrics, consul, publish, settings } = options;
  return [
    ...providerFlags(images.traefik),
    ...(consul
      ? [
          `--providers.consulcatalog.endpoint.address=unix://${consulFolder}/http.sock`,
          "--providers.consulcatalog.exposedByDefault=false",
        ]
      : []),
    ...(dashboard ? ["--api.dashboard=true"] : []),
    ...(settings.accessLog ? ["--accesslog=true"] : []),
    ...(metrics
      ? [
          `--entrypoints.metrics.address=:${metricsPort}`,
          "--metrics.prometheus=true",
          "--metrics.prometheus.entryPoint=metrics",
        ]
      : []),
    ...["web", "websecure"].flatMap((entrypoint) => [
      `--entrypoints.${entrypoint}.transport.respondingTimeouts.readTimeout=${readTimeoutSeconds}s`,
      ...connectionFlags(entrypoint, options),
    ]),
    ...publishFlags(publish),
    ...Object.keys(publish).flatMap((entrypoint) => connectionFlags(entrypoint, options)),
  ];
}

/** Flags of each entrypoint that clients reach. */
function connectionFlags(entrypoint: string, { proxyProtocolFrom }: TraefikOptions): string[] {
  return [
    // during shutdown Traefik still accepts connections but answers its health check with 503, so that keepalived or
    // the load balancer moves clients to another manager first
    `--entrypoints.${entrypoint}.transport.lifeCycle.requestAcceptGraceTimeout=${shutdownGraceSeconds}s`,
    ...(proxyProtocolFrom.length === 0
      ? []
      : [`--entrypoints.${entrypoint}.proxyProtocol.trustedIPs=${proxyProtocolFrom.join(",")}`]),
  ];
}

/**
 * Seconds for which Traefik still accepts connections after it was told to stop. In this time clients must move to
 * another manager. keepalived needs three failed checks, which run every 5 s and take up to 5 s each, and the other
 * managers need 4 s more (cloudinit/files/keepalived.conf). The load balancer also needs three failed checks
 * (components/load-balancer.ts). `stop_grace_period` in the compose file adds 15 s for requests in flight.
 */
export const shutdownGraceSeconds = 30;

/** Timeout in seconds for requests to Docker. A manager itself gives up on a request to the leader after 20 s. */
const dockerTimeoutSeconds = 30;

/**
 * Flags for Traefik's Docker provider. Version 2 reads swarm services with the provider `docker` in swarm mode; version
 * 3 has a provider `swarm`.
 */
function providerFlags(image: string): string[] {
  const [major] = traefikVersion(image);
  const [provider, own] = major < 3 ? ["docker", ["--providers.docker.swarmMode=true"]] : ["swarm", []];
  return [
    ...own,
    // without a timeout, one request that hangs would stop all later updates of the routes
    `--providers.${provider}.httpClientTimeout=${dockerTimeoutSeconds}s`,
    `--providers.${provider}.endpoint=unix:///run/docker/docker.sock`,
    `--providers.${provider}.exposedByDefault=false`,
    `--providers.${provider}.network=proxy`,
  ];
}
