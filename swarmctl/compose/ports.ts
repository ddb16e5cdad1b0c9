import { consulPorts, httpPorts, nodePorts } from "../../settings/publish";

// A compose file can have a port in two forms: the short form "127.0.0.1:8080:80/tcp", and a map with the same parts.

/** Writes a port in the short form. */
export function shortPort(port: unknown): string {
  if (typeof port !== "object" || port === null) return String(port);
  const { host_ip: address, published, target, protocol } = port as Readonly<Record<string, string | number>>;
  const parts = [address, published, target].filter((part) => part !== undefined).map(String);
  return `${parts.join(":")}${protocol === undefined ? "" : `/${protocol}`}`;
}

/** Removes the parts of a port that Docker refuses in a swarm: the address, and those that only describe the port. */
export function swarmPort(port: unknown): unknown {
  if (typeof port !== "object" || port === null) return port;
  return Object.fromEntries(Object.entries(port).filter(([key]) => !["app_protocol", "host_ip", "name"].includes(key)));
}

/**
 * Returns a sentence for each port that a service cannot publish, because the nodes, Traefik or Consul use it. Docker
 * accepts the ports of the nodes, and then sends all packets for them to the service, on every node
 * (libnetwork/service_linux.go, DOCKER-INGRESS). With port 22, nobody could log in to a node any more to undo this.
 */
export function refusedPorts(port: unknown): readonly string[] {
  const [, first, last = first, protocol = "tcp"] =
    /^(?:.*:)?(\d+)(?:-(\d+))?:\d+(?:-\d+)?(?:\/(\w+))?$/.exec(shortPort(port).toLowerCase()) ?? [];
  const isPublished = (one: string): boolean => {
    const number = Number.parseInt(one, 10);
    return number >= Number(first) && number <= Number(last) && one.endsWith(`/${protocol}`);
  };
  // Traefik and Consul use only the managers' own ports, so a service can have the same ones of a worker
  const isOnNode = typeof port === "object" && port !== null && "mode" in port && port.mode === "host";
  return [
    ...Object.entries(nodePorts).flatMap(([user, numbers]) =>
      numbers.filter(isPublished).map((one) => `${one} is in use by ${user} on every node; publish another port.`),
    ),
    ...(isOnNode ? [] : httpPorts.filter(isPublished)).map(
      (one) => `${one} is in use by Traefik; remove the port, and add labels for Traefik, see docs/services.md.`,
    ),
    ...(isOnNode ? [] : consulPorts.filter(isPublished)).map(
      (one) => `${one} is reserved for Consul on the managers; publish another port.`,
    ),
  ];
}
