import { z } from "zod";
import type { ItemRule, Rule } from "./rule";
import { traefikVersion } from "./traefik-version";
import { allowed, fields, label, list, peers, port } from "./values";

const publishedPort = fields({
  port: port("a port").describe("Port of the ingress address."),
  protocol: z.enum(["tcp", "udp"], allowed(`"tcp" or "udp"`)).default("tcp").describe("Protocol: tcp or udp."),
  cidrs: list(peers, "networks")
    .min(1, allowed("at least one network"))
    .describe("Networks that can connect to the port."),
});

/** Ports of the ingress address that are not HTTP. Each name is also that of an entrypoint of Traefik. */
export const publish = z.record(label(30), publishedPort, allowed("a map of name to {port, protocol, cidrs}"));
export type PublishSettings = Readonly<z.output<typeof publish>>;

/** The networks of each published port, with their path. */
export function publishedCidrs({
  publish: ports = {},
}: {
  readonly publish?: PublishSettings;
}): (readonly [string, readonly string[]])[] {
  return Object.entries(ports).map(([name, { cidrs }]) => [`settings.publish.${name}.cidrs`, cidrs] as const);
}

/** Ports that the nodes themselves use, whatever the settings are. */
export const nodePorts: Readonly<Record<string, readonly string[]>> = {
  SSH: ["22/tcp"],
  "the nodes' DNS resolver": ["53/tcp", "53/udp"],
  "the nodes' DHCP client": ["68/udp"],
  "Docker Swarm": ["2377/tcp", "4789/udp", "7946/tcp", "7946/udp"],
};

/** Ports of Traefik on the managers. */
export const httpPorts = ["80/tcp", "443/tcp"];

/** Ports of Consul on the managers. It uses their own network, so Docker does not know that they are in use. */
export const consulPorts = ["8300/tcp", "8301/tcp", "8301/udp", "8500/tcp", "8600/tcp", "8600/udp"];

/** Ports of the managers that are in use, or would be with other settings. */
export const reservedPorts: Readonly<Record<string, readonly string[]>> = {
  ...nodePorts,
  "HTTP and HTTPS": httpPorts,
  monitoring: ["3000/tcp", "9090/tcp", "9093/tcp"],
  "the registry cache": ["5050/tcp"],
  "the log store": ["9428/tcp"],
  Traefik: ["8080/tcp", "8082/tcp"],
  Vault: ["8200/tcp", "8201/tcp", "8202/tcp"],
  Consul: consulPorts,
};

/** Entrypoints that Traefik has without `publish`. */
const ownEntrypoints = ["web", "websecure", "traefik", "metrics"];

/** Each published port has its own name and number, which nothing else on the managers uses. */
export const publishedPortsAreFree: ItemRule<{ publish: PublishSettings }> = ({ publish: ports = {} }) => {
  const published = Object.entries(ports).map(([name, one]) => ({ name, number: `${one.port}/${one.protocol}` }));
  return published.flatMap(({ name, number }, index) => {
    const path = `settings.publish.${name}`;
    const user = Object.entries(reservedPorts).find(([, numbers]) => numbers.includes(number))?.[0];
    const twin = published.slice(0, index).find((other) => other.number === number)?.name;
    const owner = user ?? (twin === undefined ? undefined : `settings.publish.${twin}`);
    return [
      ...(ownEntrypoints.includes(name)
        ? [{ path, problem: "Traefik has an entrypoint of this name already; use another name." }]
        : []),
      ...(owner === undefined
        ? []
        : [{ path: `${path}.port`, problem: `${number} is in use by ${owner}; use another port.` }]),
    ];
  });
};

/** Only Traefik 3 can keep the routes of HTTP services off the published ports (`asDefault`). */
export const publishNeedsTraefik3: Rule<{ publish: PublishSettings; images: { readonly traefik: string } }> = ({
  publish: ports = {},
  images,
}) => {
  if (images === undefined || Object.keys(ports).length === 0 || traefikVersion(images.traefik)[0] >= 3) return [];
  return [
    {
      path: "settings.images.traefik",
      problem: `"${images.traefik}" would serve HTTP on the ports of settings.publish too; use Traefik 3, or remove settings.publish.`,
    },
  ];
};
