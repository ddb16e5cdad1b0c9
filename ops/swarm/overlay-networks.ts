import type { NetworkInspectInfo } from "dockerode";
import { markLabel, stackLabel } from "../../settings/names";
import type { DockerNode } from "../connection/docker";
import { isMissing } from "../connection/third-party-errors";
import { overlayNetworkType } from "../resource-types";
import type { PendingCreate } from "../stack-state/state";
import { DeadlineError, Pending, waitFor } from "../wait";

/**
 * The fields of a service that say which networks it uses (Engine API, ServiceSpec). Older clients put the networks
 * next to the task template.
 */
interface NetworkUser {
  readonly Spec?: {
    readonly Name?: string;
    readonly Labels?: Readonly<Record<string, string>> | null;
    readonly Networks?: readonly { Target?: string }[];
    readonly TaskTemplate?: { readonly Networks?: readonly { Target?: string }[] };
  };
}

/** Lists the overlay networks that a manager's engine knows. */
export async function listOverlays({ api }: Pick<DockerNode, "api">): Promise<NetworkInspectInfo[]> {
  return api.listNetworks({ filters: { driver: ["overlay"] } });
}

/** Lists the overlay networks that belong to a Docker stack. */
export async function listStackOverlays(
  manager: Pick<DockerNode, "api">,
  stack: string,
): Promise<NetworkInspectInfo[]> {
  return (await listOverlays(manager)).filter(({ Labels }) => Labels?.[stackLabel] === stack);
}

/**
 * Deadline in seconds for the containers of removed services to stop. Docker gives a container 10 s by default; the
 * project's stacks set up to 45 s.
 */
const endingSeconds = 120;

/**
 * Lists the swarm's overlay networks, without networks that are already removed. A manager's engine still lists a
 * removed network while one of its own containers uses it. No service uses such a network, because Docker refuses to
 * remove a network that is in use. So if one of `names` is not used by a service, this function waits until two checks
 * in a row find no container in it.
 */
export async function listSettledOverlays(
  manager: Pick<DockerNode, "api">,
  names: readonly string[],
  say?: (line: string) => void,
): Promise<NetworkInspectInfo[]> {
  const what = "containers of removed services to stop, because their networks may be removed too";
  let latest: NetworkInspectInfo[] = [];
  let wasQuiet = false;
  const probe = async (): Promise<NetworkInspectInfo[] | Pending> => {
    latest = await listOverlays(manager);
    const used = networksInUse((await manager.api.listServices()) as NetworkUser[]);
    const unused = latest.filter(({ Id, Name }) => names.includes(Name) && !used.has(Id) && !used.has(Name));
    const ending: string[] = [];
    for (const { Id, Name } of unused) if (await hasContainers(manager, Id)) ending.push(Name);
    const isSettled = unused.length === 0 || (ending.length === 0 && wasQuiet);
    wasQuiet = ending.length === 0;
    if (isSettled) return latest;
    return new Pending(
      wasQuiet ? "the last container may have just stopped" : `no service uses ${ending.join(", ")}, but containers do`,
    );
  };
  return waitFor({ what, deadlineSeconds: endingSeconds, say, isFinal: () => true }, probe).catch((error: unknown) => {
    // a container that somebody started by hand in this network does not stop
    if (error instanceof DeadlineError) return latest;
    throw error;
  });
}

/**
 * Waits until a manager's engine no longer lists the networks of a stack that was just removed. While it does,
 * `docker stack deploy` does not create them, and then fails with "network not found".
 */
export async function waitForRemovedNetworks(manager: Pick<DockerNode, "api">, stack: string): Promise<void> {
  const names = (await listStackOverlays(manager, stack)).map(({ Name }) => Name);
  if (names.length > 0) await listSettledOverlays(manager, names);
}

/** Returns true if containers on the manager use a network, or if the network is being removed right now. */
async function hasContainers({ api }: Pick<DockerNode, "api">, id: string): Promise<boolean> {
  try {
    const { Containers } = await api.getNetwork(id).inspect();
    // the endpoint of Docker's load balancer exists as long as the network
    return Object.keys(Containers ?? {}).some((key) => !key.startsWith("lb-"));
  } catch (error) {
    if (isMissing(error)) return true;
    throw error;
  }
}

/**
 * Removes leftover overlay networks: a killed update created them, and the state does not have them. Otherwise the next
 * update could not create networks with these names. A network stays if a service uses it, or if no killed update was
 * creating it: then the state may be incomplete or old. Networks without the owner mark are ignored.
 */
export async function sweepNetworks(
  { api }: Pick<DockerNode, "api">,
  names: readonly string[],
  mark: string,
  pending: readonly PendingCreate[],
  say: (line: string) => void,
): Promise<void> {
  const marked = (await api.listNetworks({ filters: { driver: ["overlay"], label: [`${markLabel}=${mark}`] } })).filter(
    ({ Name }) => names.includes(Name),
  );
  if (marked.length === 0) return;
  const used = networksInUse((await api.listServices()) as NetworkUser[]);
  for (const { Id, Name } of marked) {
    const isExplained = pending.some(({ type, inputs }) => type === overlayNetworkType && inputs["name"] === Name);
    if (!isExplained || used.has(Id) || used.has(Name)) {
      say(
        `network ${Name} (${Id}) is not in the stack's state. It stays, because ` +
          `${isExplained ? "services use it" : "nothing proves that a killed update created it"}.`,
      );
      continue;
    }
    say(`network ${Name} (${Id}) is a leftover of a killed update; removing it.`);
    await api
      .getNetwork(Id)
      .remove()
      .catch((error: unknown) => {
        // the engine still listed a network that the swarm had removed
        if (!isMissing(error)) throw error;
      });
  }
}

/**
 * Lists the services of other stacks that use a stack's own networks. With such services, `docker stack rm` would
 * remove the stack's services and then fail.
 */
export async function usersOfStackNetworks(manager: DockerNode, stack: string): Promise<readonly string[]> {
  const networks = await listStackOverlays(manager, stack);
  return ((await manager.api.listServices()) as NetworkUser[])
    .filter(({ Spec }) => Spec?.Labels?.[stackLabel] !== stack)
    .flatMap((service) => {
      const used = networksInUse([service]);
      return networks
        .filter(({ Id, Name }) => used.has(Id) || used.has(Name))
        .map(({ Name }) => `${service.Spec?.Name ?? ""} uses its network ${Name}`);
    })
    .sort();
}

/** Returns the ids and names of the networks that services use. */
function networksInUse(services: readonly NetworkUser[]): ReadonlySet<string> {
  const all = services.flatMap(({ Spec }) => [...(Spec?.Networks ?? []), ...(Spec?.TaskTemplate?.Networks ?? [])]);
  return new Set(all.map(({ Target }) => Target).filter((target) => target !== undefined));
}
