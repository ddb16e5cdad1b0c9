import { stackLabel } from "../../settings/names";
import type { ClusterAccess, ClusterOutputs } from "../../settings/outputs";
import type { DockerNode } from "../connection/docker";
import { withManager, withManagers } from "../connection/managers";
import { onNode } from "../connection/on-node";
import { Semaphore } from "../connection/semaphore";
import { messageOf } from "../errors";
import { removeStack } from "../swarm/deploy-stack";
import { listStackOverlays } from "../swarm/overlay-networks";
import { listStackServices, listStackTasks } from "../swarm/services";
import { DeadlineError, Pending, waitFor } from "../wait";

/**
 * Removes a stack and waits until nothing of it is left in the swarm: services, tasks, networks, configs, secrets.
 *
 * @throws OperationError when services of other stacks use its networks. Nothing was removed then.
 */
export async function removeApplication(access: ClusterAccess, name: string, deadlineSeconds: number): Promise<void> {
  await withManagers(access, (managers) =>
    waitFor(
      { what: `stack ${name} to be removed`, deadlineSeconds, isFinal: (error) => !(error instanceof DeadlineError) },
      async () => {
        const left = await managers.use((manager) => listRemaining(manager, name));
        if (left.length === 0) return true;
        await removeStack(access, { name });
        return new Pending(`there are still ${left.join(", ")}`);
      },
    ),
  );
}

/** Returns the sorted names of a stack's services. It waits for a manager as long as the removal does. */
export async function listServiceNames(access: ClusterAccess, stack: string): Promise<readonly string[]> {
  const services = await withManager(access, (manager) => listStackServices(manager, stack));
  return services.map(({ Spec }) => Spec.Name).sort();
}

/** What the swarm has of a stack, e.g. "2 networks". */
async function listRemaining(manager: DockerNode, stack: string): Promise<readonly string[]> {
  const filters = { label: [`${stackLabel}=${stack}`] };
  const counts = {
    services: (await listStackServices(manager, stack)).length,
    tasks: (await listStackTasks(manager, stack)).length,
    networks: (await listStackOverlays(manager, stack)).length,
    configs: (await manager.api.listConfigs({ filters })).length,
    secrets: (await manager.api.listSecrets({ filters })).length,
  };
  return Object.entries(counts).flatMap(([kind, count]) => (count === 0 ? [] : [`${count} ${kind}`]));
}

/** The volumes of a stack on a node. */
export interface NodeVolumes {
  readonly node: string;
  readonly volumes: readonly string[];
  /** Why the node could not be asked. */
  readonly fault?: string;
}

/** Maximum number of nodes that are asked at the same time, because all connections go through one manager. */
const maxConnections = 8;
/** Deadline in seconds for a node's answer. */
const volumeSeconds = 60;

/** Lists the volumes of a stack on all nodes. Docker keeps them when the stack is removed. */
export async function listStackVolumes(outputs: ClusterOutputs, stack: string): Promise<readonly NodeVolumes[]> {
  const command = ["docker", "volume", "ls", "--quiet", "--filter", `label=${stackLabel}=${stack}`];
  const answers = await onNodes(outputs, new Map(outputs.nodes.map(({ name }) => [name, command])));
  return answers
    .map(({ output, ...node }) => ({ ...node, volumes: output.split("\n").filter(Boolean) }))
    .filter(({ volumes, fault }) => volumes.length > 0 || fault !== undefined);
}

/** Removes volumes. A container that has just ended still holds them for a moment. */
const removeScript =
  'for attempt in 1 2 3 4 5 6 7 8 9 10; do docker volume rm --force "$@" >/dev/null && exit; sleep 2; done; exit 1';

/**
 * Removes volumes and their data.
 *
 * @returns the volumes that could not be removed, with the reason.
 */
export async function removeVolumes(
  outputs: ClusterOutputs,
  found: readonly NodeVolumes[],
): Promise<readonly NodeVolumes[]> {
  const commands = found
    .filter(({ volumes }) => volumes.length > 0)
    .map(({ node, volumes }) => [node, ["sh", "-c", removeScript, "sh", ...volumes]] as const);
  const failed = (await onNodes(outputs, new Map(commands))).filter(({ fault }) => fault !== undefined);
  return failed.map(({ node, fault = "" }) => ({
    node,
    fault,
    volumes: found.find((one) => one.node === node)?.volumes ?? [],
  }));
}

/** The output of a command on a node, or why there is none. */
interface NodeOutput {
  readonly node: string;
  readonly output: string;
  readonly fault?: string;
}

/** Runs a command on each node that `commands` names. */
async function onNodes(
  { access, nodes }: ClusterOutputs,
  commands: ReadonlyMap<string, readonly string[]>,
): Promise<readonly NodeOutput[]> {
  const slots = new Semaphore(maxConnections);
  const run = async (manager: DockerNode, node: ClusterOutputs["nodes"][number]): Promise<NodeOutput[]> => {
    const command = commands.get(node.name);
    if (command === undefined) return [];
    const release = await slots.acquire();
    const { name, address, hostKey = "" } = node;
    return onNode(access, manager, { name, address, hostKey }, (ssh) =>
      ssh.run(command, { timeoutSeconds: volumeSeconds }),
    )
      .then(
        (output) => [{ node: name, output }],
        (error: unknown) => [{ node: name, output: "", fault: messageOf(error) }],
      )
      .finally(release);
  };
  return withManagers(access, (managers) =>
    managers.use(async (manager) => (await Promise.all(nodes.map((node) => run(manager, node)))).flat()),
  );
}
