import { stoppedWithinLimits } from "../../../settings/stopped-workers";
import type { NodeRef } from "../../model/observation";
import type { GroupPolicy } from "../../model/policy";
import { lastGrowthAt } from "../cooldowns";
import type { Situation } from "../situation/situation";
import type { Placement, Step } from "./placement";

// The last steps of a plan to scale out: they restore what the cluster had, and ask for nothing beyond that.

/**
 * Adds a worker for each one under repair that nothing has replaced yet. Workers that came since the first of them went
 * down replace as many of the lost: a minimum, pending tasks, the load or an earlier repair asked for them. Nothing
 * comes if the load is so low that a worker would be removed. An unknown load is not low.
 */
export function replaceLost(
  { dead, unrepaired, ready, joining, memory, now }: Situation,
  placement: Placement,
): Step | undefined {
  const lost = dead.filter((worker) => worker.because === "lost");
  if (lost.length === 0 || memory.lowSince !== undefined) return undefined;
  const waiting = [...lost, ...unrepaired];
  const since = now - Math.max(...waiting.map(({ downSeconds }) => downSeconds)) * 1000;
  const removed = [...memory.drains.map((drain) => ({ ...drain, at: drain.since })), ...memory.removed].filter(
    ({ because, at }) => because === "lost" && at > since,
  );
  const came =
    ready.filter(({ joinedAt }) => joinedAt > since).length +
    joining.filter((node) => node.since > since).length +
    placement.added.length;
  const missing = waiting.length + removed.length - came;
  const replaced = lost
    .slice(0, Math.max(0, missing))
    .filter((worker) => placement.add(({ name }) => name === worker.group) !== undefined);
  return replaced.length === 0 ? undefined : { demand: { code: "lost-workers", workers: replaced }, limits: [] };
}

/**
 * Requests workers for the spares that are missing. It waits for a cooldown after spares were activated: an update
 * would keep services from being redistributed to them.
 */
export function requestSpares({ policy, memory, now }: Situation, placement: Placement): Step | undefined {
  const { spareNodes: wanted, scaleOutCooldownSeconds } = policy;
  const missing = wanted - (memory.spares?.length ?? 0);
  const isSettling = now - (memory.lastWakeAt ?? -Infinity) < scaleOutCooldownSeconds * 1000;
  if (missing <= 0 || isSettling || placement.woken.length > 0) return undefined;
  const before = placement.added.length;
  while (placement.added.length < before + missing) if (placement.add(() => true) === undefined) break;
  const nodes = placement.added.slice(before);
  return nodes.length === 0 ? undefined : { demand: { code: "spares", nodes, wanted }, limits: [] };
}

/**
 * Requests workers for the stopped ones that are missing. They join as spares, and are stopped when the global services
 * have started on them, so that the images are there. That happens only while there is nothing else to do, because the
 * update would keep other changes waiting; and not soon after a scale-out, because the next scale-in provides some.
 */
export function requestStopped(situation: Situation, placement: Placement): Step | undefined {
  const { policy, memory, stopped, joining, leaving, sets, now } = situation;
  const { spareNodes, stoppedNodes: wanted = 0 } = policy;
  const isBusy =
    joining.length + leaving.length + placement.added.length + placement.woken.length > 0 ||
    (memory.spares?.length ?? 0) > spareNodes;
  const grownAt = Math.max(lastGrowthAt(memory), memory.lastJoinAt ?? -Infinity);
  const mayShrink = now - grownAt < 2 * policy.scaleInCooldownSeconds * 1000;
  const isBarred = memory.stops !== undefined && memory.stops.until > now;
  if (stopped.length >= wanted || isBusy || mayShrink || isBarred) return undefined;
  const running = Object.fromEntries(sets);
  const nodes: NodeRef[] = [];
  // one more than fits would be removed again
  const fits = ({ name: group }: GroupPolicy): boolean => {
    const all = [...stopped, ...nodes, { group, ordinal: -1 }];
    return stoppedWithinLimits(policy, running, all).length === all.length;
  };
  while (placement.create(fits) !== undefined) nodes.push(...placement.added.slice(nodes.length));
  return nodes.length === 0 ? undefined : { demand: { code: "stopped-workers", nodes, wanted }, limits: [] };
}
