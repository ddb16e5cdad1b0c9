/** The place of a node: its role, zone, group ("managers" or the name of a worker group) and ordinal. */
export interface NodePlace {
  readonly name: string;
  readonly role: "manager" | "worker";
  readonly zone: string;
  readonly group: string;
  readonly ordinal: number;
}

/** The group that all managers belong to. */
export const managerGroup = "managers";

/**
 * Converts the name of a zone for use in host names (RFC 1123, section 2.1), e.g. "nova.1" to "nova-1". The rules of
 * the settings refuse two zones with the same result.
 */
export function zoneLabel(zone: string): string {
  return zone.toLowerCase().replaceAll(/[^a-z0-9]/g, "-");
}

/**
 * Spreads the managers over the zones in turn. Example: 5 managers in 3 zones are az1-0, az2-0, az3-0, az1-1, az2-1.
 */
export function placeManagers(cluster: string, zones: readonly string[], count: number): NodePlace[] {
  return Array.from({ length: count }, (_, index) => {
    const zone = zones[index % zones.length];
    if (zone === undefined) throw new Error("zones: empty; the settings require one at least");
    const ordinal = Math.floor(index / zones.length);
    const name = `${cluster}-manager-${zoneLabel(zone)}-${ordinal}`;
    return { name, role: "manager", zone, group: managerGroup, ordinal };
  });
}

export function placeWorker(cluster: string, group: string, zone: string, ordinal: number): NodePlace {
  return { name: `${cluster}-worker-${group}-${ordinal}`, role: "worker", zone, group, ordinal };
}

/**
 * The owner mark of a cluster's resources on the cloud. It is in their description; servers have it in their metadata,
 * server groups at the end of their name. The owner number is unique to the stack, even if another stack has a cluster
 * with the same name.
 */
export function ownerMark(cluster: string, owner: string): string {
  return `swarm ${cluster}, owner ${owner}`;
}

/** Docker label that contains the owner mark of an overlay network, because Docker networks have no description. */
export const markLabel = "swarm.mark";

/** Service label with the limits within which the autoscaler changes its replicas, e.g. "2-10". */
export const replicasLabel = "autoscaler.replicas";

/** Docker label with the name of the stack, on everything that `docker stack deploy` creates. */
export const stackLabel = "com.docker.stack.namespace";

/**
 * Names of the Docker stacks that a cluster can have of its own (stacks/). Applications cannot have them, even if the
 * settings do not ask for such a stack yet: the update that adds it would replace their services.
 */
export const platformStacks: readonly string[] = [
  ...[
    "traefik",
    "tls",
    "tls-acme",
    "monitoring",
    "autoscaler",
    "consul",
    "demo",
    "vault",
    "backup",
    "logs",
    "registry-cache",
  ],
];

/** Logical name of the resource whose output is the owner number. Programs look it up in the state. */
export function ownerResource(cluster: string): string {
  return `${cluster}-identity-owner`;
}

/** Parses the name of a worker, `<cluster>-worker-<group>-<ordinal>`; undefined for any other name. */
export function readWorkerName(
  cluster: string,
  name: string,
): { readonly group: string; readonly ordinal: number } | undefined {
  return readPlace(`${cluster}-worker-`, name);
}

/**
 * The worker that a resource of the program belongs to: its node, port, server or membership
 * (components/worker-group.ts); undefined for any other resource. The type tells the node of a group "a-membership"
 * from the membership of a group "a": their logical names are the same.
 */
export function workerOfResource(
  cluster: string,
  { resource, type }: { readonly resource: string; readonly type: string },
): { readonly group: string; readonly ordinal: number } | undefined {
  const node = resource.replace(/-(port|server)$/, "");
  const isMembership = node === resource && type !== "swarm:compute:Node";
  return readPlace(`${cluster}-workers-`, isMembership ? node.replace(/-membership-(\d+)$/, "-$1") : node);
}

function readPlace(prefix: string, name: string): { readonly group: string; readonly ordinal: number } | undefined {
  const [, group, ordinal] = name.startsWith(prefix)
    ? (/^([a-z][a-z0-9-]*)-(\d+)$/.exec(name.slice(prefix.length)) ?? [])
    : [];
  return group === undefined || ordinal === undefined ? undefined : { group, ordinal: Number(ordinal) };
}
