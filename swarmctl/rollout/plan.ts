import type { ClusterHealth } from "../../ops/swarm/health";
import { inPlace, isReady, managerSteps, type Blocked, type InPlaceStep } from "../../ops/swarm/replace-in-place";
import { hasDataDisk } from "../../settings/data-disk";
import { placeWorker } from "../../settings/names";
import { setsOf, freeOrdinal, type WorkerSets } from "../../settings/ordinals";
import type { ClusterOutputs } from "../../settings/outputs";
import type { Settings } from "../../settings/schema";
import { withSuccessors } from "../../settings/successors";

/** What one update replaces, by names: some workers of one zone, or one node in place. */
export type Step = WorkersStep | InPlaceStep;

/**
 * The wanted worker sets, and the current ones from which they were planned. The number of workers stays the same.
 */
interface WorkersStep {
  readonly kind: "workers";
  readonly zone: string;
  readonly old: readonly string[];
  readonly fresh: readonly string[];
  readonly wanted: WorkerSets;
  readonly expected: WorkerSets;
}

/** The next steps in order, and the reason why no more can follow now. */
export interface Plan {
  readonly steps: readonly Step[];
  readonly blocked?: Blocked;
}

type Node = ClusterOutputs["nodes"][number];

/**
 * Plans the replacement of all stale nodes: workers zone by zone, then the managers. All other nodes must be ready.
 * Otherwise a rollout of a broken image would continue after its first new node. Pure.
 *
 * @param surge maximum number of workers that one update replaces, 1 or more. They are in one zone, so a service that
 *   survives the loss of a zone also survives their drain.
 * @param canary true to begin with one worker in each zone that has only stale ones.
 */
export function planRollout(
  settings: Settings,
  outputs: ClusterOutputs,
  health: ClusterHealth,
  surge: number,
  canary = false,
): Plan {
  const stale = outputs.nodes.filter((node) => node.stale).map(({ name }) => name);
  if (stale.length === 0) return { steps: [] };
  const notReady = health.nodes.filter((node) => !node.stale && !isReady(node));
  if (health.quorum !== null && notReady.length > 0) {
    return {
      steps: [],
      blocked: {
        why: `${notReady.map(({ name }) => name).join(", ")}: not stale, but not ready; \`swarmctl cluster status\` shows the reason, \`swarmctl node replace NODE\` replaces a node.`,
        passes: true,
      },
    };
  }
  const workers = outputs.nodes.filter(({ role }) => role === "worker");
  const tried = new Set(workers.filter((node) => !node.stale).map(({ zone }) => zone));
  const untried = workers.map(({ zone }) => zone).filter((zone) => !tried.has(zone));
  return planReplacement(settings, outputs, health, stale, surge, new Set(canary ? untried : []));
}

/**
 * Plans the replacement of nodes: nodes that are not ready first, the leader last. A worker with a data disk is
 * replaced in place, because the disk belongs to its ordinal. Pure.
 *
 * @param names nodes of the cluster.
 * @param canaryZones zones in which one worker is replaced before all others.
 */
export function planReplacement(
  settings: Settings,
  outputs: ClusterOutputs,
  health: ClusterHealth,
  names: readonly string[],
  surge = 1,
  canaryZones: ReadonlySet<string> = new Set(),
): Plan {
  if (health.quorum === null) return { steps: [], blocked: { why: health.reasons.join(" "), passes: true } };
  if (!health.nodes.some(({ leader }) => leader))
    return { steps: [], blocked: { why: "quorum: the swarm has no leader; wait for the election.", passes: true } };
  const chosen = outputs.nodes.filter(({ name }) => names.includes(name));
  const ready = new Set(health.nodes.filter(isReady).map(({ name }) => name));
  // every update also brings the groups within their limits, and replaces the workers of removed groups
  const sets = withSuccessors(settings, outputs);
  const held = chosen
    .filter(({ role, group, ordinal }) => role === "worker" && sets[group]?.includes(ordinal) === true)
    .sort((a, b) => Number(ready.has(a.name)) - Number(ready.has(b.name)));
  const free = held.filter((worker) => !hasDataDisk(worker));
  const workers = workerSteps(settings.clusterName, outputs, sets, batchesOf(free, surge, canaryZones));
  const withDisks = held.filter(hasDataDisk).flatMap((worker) => inPlace("worker", worker) ?? []);
  const managers = managerSteps(
    chosen.filter(({ role }) => role === "manager"),
    health,
    health.quorum,
  );
  return { ...managers, steps: [...workers, ...withDisks, ...managers.steps] };
}

/** The workers that each update replaces: the canaries, then zone by zone. */
function batchesOf(workers: readonly Node[], surge: number, canaryZones: ReadonlySet<string>): Node[][] {
  const zones = [...new Set(workers.map(({ zone }) => zone))];
  const queues = zones.map((zone) => workers.filter((worker) => worker.zone === zone));
  const canaries = queues.flatMap((queue) => (canaryZones.has(queue[0]?.zone ?? "") ? [queue.splice(0, 1)] : []));
  const rest = queues.flatMap((queue) =>
    Array.from({ length: Math.ceil(queue.length / surge) }, (_, index) =>
      queue.slice(index * surge, (index + 1) * surge),
    ),
  );
  return [...canaries, ...rest];
}

/** @param sets the present worker sets within the groups' limits. */
function workerSteps(
  cluster: string,
  { workerSets: present, stoppedWorkers = [] }: Pick<ClusterOutputs, "workerSets" | "stoppedWorkers">,
  sets: WorkerSets,
  batches: readonly (readonly Node[])[],
): Step[] {
  const steps: Step[] = [];
  const stopped = setsOf(stoppedWorkers);
  let [expected, current]: [WorkerSets, WorkerSets] = [present, sets];
  for (const batch of batches) {
    const { wanted, fresh } = replaceWorkers(cluster, current, batch, stopped);
    const zone = batch[0]?.zone ?? "";
    steps.push({ kind: "workers", zone, old: batch.map(({ name }) => name), fresh, wanted, expected });
    [expected, current] = [wanted, wanted];
  }
  return steps;
}

/**
 * Replaces workers with the same number of new ones. Each gets the lowest ordinal that is free in its group while the
 * old workers still exist, and that no stopped worker has: that one would be started, and may be stale.
 */
function replaceWorkers(
  cluster: string,
  sets: WorkerSets,
  workers: readonly Node[],
  stopped: WorkerSets,
): { wanted: WorkerSets; fresh: string[] } {
  const taken: Record<string, number[]> = Object.fromEntries(
    Object.entries(sets).map(([group, held]) => [group, [...held]]),
  );
  const fresh = workers.map(({ group, zone }) => {
    const held = taken[group] ?? [];
    const ordinal = freeOrdinal([...held, ...(stopped[group] ?? [])]);
    held.push(ordinal);
    return placeWorker(cluster, group, zone, ordinal).name;
  });
  const wanted = Object.fromEntries(
    Object.entries(taken).map(([name, held]) => [
      name,
      held
        .filter((ordinal) => !workers.some((worker) => worker.group === name && worker.ordinal === ordinal))
        .sort((a, b) => a - b),
    ]),
  );
  return { wanted, fresh };
}
