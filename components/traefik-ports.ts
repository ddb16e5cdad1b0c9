import type { Document } from "yaml";
import type { PublishSettings } from "../settings/publish";

/**
 * Publishes ports of services that do not speak HTTP: each is an entrypoint of Traefik on a port of the managers.
 * Labels of a service choose the entrypoint (docs/services.md).
 */
export function publishPorts(compose: Document, ports: PublishSettings): void {
  for (const { port, protocol } of Object.values(ports))
    compose.addIn(["services", "traefik", "ports"], { target: port, published: port, protocol, mode: "host" });
}

/**
 * Seconds without a packet after which Traefik forgets a UDP client, and drops answers to it. Traefik's default is 3.
 * Linux has 30 (nf_conntrack_udp_timeout), and VPNs and phones send packets often enough for that.
 */
const udpSeconds = 30;

/** The flags for the entrypoints of published ports; none if there are none. */
export function publishFlags(ports: PublishSettings): string[] {
  const names = Object.entries(ports);
  return names.length === 0
    ? []
    : [
        ...names.flatMap(([name, { port, protocol }]) => [
          `--entrypoints.${name}.address=:${port}/${protocol}`,
          ...(protocol === "udp" ? [`--entrypoints.${name}.udp.timeout=${udpSeconds}s`] : []),
        ]),
        // otherwise every HTTP service without the label `entrypoints` would answer on the published ports too
        "--entrypoints.web.asDefault=true",
        "--entrypoints.websecure.asDefault=true",
      ];
}
