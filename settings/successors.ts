import { freeOrdinal, planWorkerSets, type WorkerSets } from "./ordinals";
import type { ClusterFacts } from "./outputs";
import type { Settings } from "./schema";
import { groupLabels } from "./user-namespaces";

/**
 * The worker sets of the last update, in which other groups take over from groups that the settings no longer have. So
 * the cluster keeps its size, and new workers join before the old ones are drained. A group takes over only from groups
 * with the same flavor and labels, and only up to its `max`; the smallest group comes first.
 */
export function withSuccessors(
  { workerGroups, workerFlavor }: Pick<Settings, "workerGroups" | "workerFlavor">,
  last: { readonly workerSets: WorkerSets; readonly workerGroups: ClusterFacts["workerGroups"] },
): WorkerSets {
  const kindOf = (flavor = workerFlavor, labels: Readonly<Record<string, string>> = {}): string =>
    JSON.stringify([flavor, Object.entries(labels).sort(([one], [other]) => (one < other ? -1 : 1))]);
  const groups = Object.entries(planWorkerSets(workerGroups, last.workerSets)).map(([name, held]) => ({
    name,
    held: [...held],
    max: workerGroups[name]?.max ?? 0,
    gained: held.length - (last.workerSets[name]?.length ?? 0),
    kind: kindOf(workerGroups[name]?.flavor, groupLabels({ labels: {}, ...workerGroups[name] })),
  }));
  const removed = Object.entries(last.workerSets)
    .filter(([name]) => !Object.hasOwn(workerGroups, name))
    .map(([name, { length }]) => ({
      length,
      kind: kindOf(last.workerGroups[name]?.flavor, last.workerGroups[name]?.labels),
    }));
  for (const kind of new Set(removed.map((group) => group.kind))) {
    const successors = groups.filter((group) => group.kind === kind);
    const lost = removed.filter((group) => group.kind === kind).reduce((sum, { length }) => sum + length, 0);
    // a new or raised `min` replaces some of them already
    const gained = successors.reduce((sum, group) => sum + group.gained, 0);
    for (let missing = lost - Math.max(0, gained); missing > 0; missing -= 1) {
      const [smallest] = successors
        .filter(({ held, max }) => held.length < max)
        .sort((one, other) => one.held.length - other.held.length);
      smallest?.held.push(freeOrdinal(smallest.held));
    }
  }
  return Object.fromEntries(groups.map(({ name, held }) => [name, held.sort((one, other) => one - other)]));
}
