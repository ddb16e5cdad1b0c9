import type { Decision } from "../../autoscaler/decision/decide";
import { inputsOf } from "../../autoscaler/decision/inputs";
import { memorySchema, type Memory } from "../../autoscaler/model/memory";
import { nodeKey, type NodeRef, type Observation } from "../../autoscaler/model/observation";
import type { Policy } from "../../autoscaler/model/policy";
import { activeSchedule } from "../../autoscaler/model/schedule";
import { isAction, topicOf } from "../../autoscaler/model/verdict";

/** Checks the invariants of a decision. Returns a description of each violation. */
export function violations(
  policy: Policy,
  observation: Observation,
  before: Memory,
  decision: Decision,
  now: number,
): string[] {
  const { verdict, memory, gates } = decision;
  const found: string[] = [];
  const must = (holds: boolean, what: string): void => {
    if (!holds) found.push(`${what}; verdict: ${verdict.kind}: ${topicOf(verdict.reason)}`);
  };
  must(memorySchema.safeParse(JSON.parse(JSON.stringify(memory))).success, "the memory survives JSON");
  if (!isAction(verdict)) return found;
  must(
    gates.every(({ side, passed }) => side !== "both" || passed),
    "no action passes a closed gate",
  );
  const refused = new Set(
    observation.failures
      .filter(({ kind, at }) => kind === "refused" && at > (before.failuresCountedAt ?? -Infinity))
      .flatMap(({ nodes }) => nodes.map(nodeKey)),
  );
  // a refused worker was never requested
  const requested = before.inFlight.filter((node) => !refused.has(nodeKey(node)));
  const held = (group: string): Set<number> =>
    new Set([
      ...(observation.workerSets[group] ?? []),
      ...[...requested, ...observation.inFlight].filter((node) => node.group === group).map(({ ordinal }) => ordinal),
    ]);
  const leaving = new Set(before.drains.map(nodeKey));
  const staying = (group: string): number[] =>
    [...held(group)].filter((ordinal) => !leaving.has(nodeKey({ group, ordinal })));
  const wanted = (group: string): readonly number[] => verdict.wanted[group] ?? [];
  const sum = (counts: readonly number[]): number => counts.reduce((all, number) => all + number, 0);
  for (const { name, min, max } of policy.groups) {
    must(new Set(wanted(name)).size === wanted(name).length, `${name} names no ordinal twice`);
    must(wanted(name).length <= Math.max(max, held(name).size), `${name} stays within its max`);
    must(wanted(name).length >= Math.min(min, staying(name).length), `${name} stays within its min`);
  }
  const total = sum(policy.groups.map(({ name }) => wanted(name).length));
  const min = Math.min(
    policy.maxNodes,
    sum(policy.groups.map(({ max }) => max)),
    activeSchedule(policy.schedules, now)?.minNodes ?? policy.minNodes,
  );
  must(
    total <= Math.max(policy.maxNodes, sum(policy.groups.map(({ name }) => held(name).size))),
    "the cluster stays within its max",
  );
  must(
    total >= Math.min(min, sum(policy.groups.map(({ name, max }) => Math.min(max, staying(name).length)))),
    "the cluster stays within its min",
  );
  const cpu = observation.cpu;
  const fresh =
    cpu !== undefined &&
    Number.isFinite(cpu.ratio) &&
    Math.abs(now - cpu.newestSampleAt) <= policy.staleAfterSeconds * 1000;
  must(
    fresh || verdict.remove.every(({ because }) => because === "lost" || because === "did-not-join"),
    "only dead workers are removed without a fresh CPU utilisation",
  );
  const { workers } = inputsOf(policy, observation, now);
  const stopped = new Set(observation.stopped?.filter(({ stale }) => !stale).map(nodeKey));
  const isKnown = (node: NodeRef): boolean =>
    held(node.group).has(node.ordinal) ||
    before.removed.some(
      (gone) => nodeKey(gone) === nodeKey(node) && now - gone.at <= policy.ordinalReuseSeconds * 1000,
    );
  must(
    verdict.add.every((node) => stopped.has(nodeKey(node)) || !isKnown(node)),
    "a new worker has an ordinal that was not used recently, unless it is a stopped one",
  );
  must(
    verdict.add.every(({ group, ordinal }) => wanted(group).includes(ordinal)),
    "added workers are in the wanted sets",
  );
  must(
    verdict.remove.every(({ group, ordinal }) => !wanted(group).includes(ordinal)),
    "removed workers are not in the wanted sets",
  );
  must(verdict.add.length <= policy.maxStep, "at most maxStep workers are added");
  must(
    verdict.remove.every((node) => {
      const worker = workers.get(nodeKey(node));
      return leaving.has(nodeKey(node)) || (worker?.protected !== true && worker?.held === undefined);
    }),
    "a worker that a person protects or holds is not removed",
  );
  const repaired = verdict.remove.filter((node) => node.because === "lost" && !leaving.has(nodeKey(node)));
  const share = Math.max(1, Math.floor((workers.size * policy.scaleInPercent) / 100));
  must(repaired.length <= Math.min(policy.maxStep, share), "few workers are repaired at once");
  must(
    policy.groups
      .filter(({ zone }) => observation.unavailableZones.includes(zone))
      .every(({ name }) => repaired.every(({ group }) => group !== name)),
    "no worker is repaired while its zone is down",
  );
  must(verdict.add.length + verdict.remove.length + verdict.keep.length > 0, "an action changes something");
  return found;
}
