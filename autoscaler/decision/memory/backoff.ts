import { secondsBetween } from "../../model/facts";
import { isCloudFailure, isGroupFailure, isPassingFailure, longestMessage } from "../../model/failure-kinds";
import type { Backoff, FailureCause, InFlight, Memory, Outage } from "../../model/memory";
import { isDown, nodeKey, refOf, type Failure } from "../../model/observation";
import type { BackoffPolicy } from "../../model/policy";
import type { Inputs } from "../inputs";

// After a failure, its zone, its group or the whole cloud gets no new workers for a while: the backoff. It grows with
// each failure in a row.

/** Starts backoffs for what has failed, and ends those that are over. `down` are the zones that are down. */
export function updateBackoffs(
  inputs: Inputs,
  memory: Memory,
  failures: readonly Failure[],
  down: ReadonlyMap<string, Outage>,
): Memory {
  let next = countFailures(inputs, memory, failures);
  next = failLateJoins(inputs, next);
  next = endJoined(inputs, next);
  next = countEarlyLosses(inputs, next, down);
  next = updateZones(inputs, next, down);
  return forgetOld(inputs, next);
}

/** Counts the failures of updates, and notes them at the workers that they concern. */
function countFailures({ policy, now }: Inputs, memory: Memory, failures: readonly Failure[]): Memory {
  const zones: Record<string, Backoff> = { ...memory.zones };
  const groups: Record<string, Backoff> = { ...memory.groups };
  const causes = new Map<string, FailureCause>();
  let { quota } = memory;
  for (const { kind, zone, nodes, message } of failures) {
    if (kind === "refused" || isPassingFailure(kind)) continue;
    const [node] = nodes;
    const cause: FailureCause = {
      code: kind,
      message: message.slice(0, longestMessage),
      ...(node === undefined ? {} : { node: refOf(node) }),
    };
    if (isCloudFailure(kind)) quota = countFailure(policy.backoff, quota, now, cause);
    else if (isGroupFailure(kind))
      for (const group of new Set(nodes.map((one) => one.group)))
        groups[group] = countFailure(policy.backoff, groups[group], now, cause);
    else if (zone !== undefined) zones[zone] = countFailure(policy.backoff, zones[zone], now, cause);
    for (const one of nodes) causes.set(nodeKey(one), cause);
  }
  const inFlight = memory.inFlight.map((node) => {
    const failure = causes.get(nodeKey(node));
    return failure === undefined ? node : { ...node, failure };
  });
  const countedAt = Math.max(memory.failuresCountedAt ?? -Infinity, ...failures.map(({ at }) => at));
  return {
    ...memory,
    zones,
    groups,
    quota,
    inFlight,
    ...(Number.isFinite(countedAt) ? { failuresCountedAt: countedAt } : {}),
  };
}

/**
 * Counts a failure. Failures during a backoff belong to the same attempt and do not extend it, as in
 * cluster-autoscaler.
 */
export function countFailure(
  policy: BackoffPolicy,
  before: Backoff | undefined,
  now: number,
  cause: FailureCause,
): Backoff {
  if (before !== undefined && before.until > now) return { ...before, lastAt: now, cause };
  const failures = (before?.failures ?? 0) + 1;
  return { failures, lastAt: now, until: now + backoffSeconds(policy, failures) * 1000, cause, down: false };
}

/** How long the given number of failures in a row counts. */
export function backoffSeconds(policy: BackoffPolicy, failures: number): number {
  return Math.min(policy.maxSeconds, policy.firstSeconds * policy.factor ** (failures - 1));
}

/** A worker that has not joined by the deadline has failed, and its zone with it. */
function failLateJoins({ policy, now }: Inputs, memory: Memory): Memory {
  const { joinDeadlineSeconds: deadlineSeconds } = policy;
  const zones: Record<string, Backoff> = { ...memory.zones };
  const inFlight = memory.inFlight.map((node) => {
    if (node.failure !== undefined || now - node.since <= deadlineSeconds * 1000) return node;
    const failure: FailureCause = { code: "did-not-join", node: refOf(node), deadlineSeconds };
    zones[node.zone] = countFailure(policy.backoff, zones[node.zone], now, failure);
    return { ...node, failure };
  });
  return { ...memory, zones, inFlight };
}

/**
 * A worker that joins is no longer in flight. It ends the probation of its zone, unless it was requested before the
 * zone failed. A worker that a person holds or protects has joined, even if it is down now: otherwise it would be
 * removed as one that did not join.
 */
function endJoined({ workers, now }: Inputs, memory: Memory): Memory {
  const hasJoined = (node: InFlight): boolean => {
    const worker = workers.get(nodeKey(node));
    return worker !== undefined && (!isDown(worker) || worker.held !== undefined || worker.protected === true);
  };
  const joined = memory.inFlight.filter(hasJoined);
  if (joined.length === 0) return memory;
  const healthy = new Set(
    joined.filter(({ zone, since }) => since >= (memory.zones[zone]?.lastAt ?? now)).map(({ zone }) => zone),
  );
  const zones = Object.fromEntries(Object.entries(memory.zones).filter(([zone]) => !healthy.has(zone)));
  return { ...memory, zones, inFlight: memory.inFlight.filter((node) => !hasJoined(node)), lastJoinAt: now };
}

/**
 * A worker that goes down soon after its join has failed, and its group with it: others like it would not help. Each
 * loss counts once, and those that happen together count as one. A worker that came later and stays ends the backoff.
 */
function countEarlyLosses({ policy, workers, now }: Inputs, memory: Memory, down: ReadonlyMap<string, Outage>): Memory {
  const groups = new Map(Object.entries(memory.groups ?? {}));
  for (const [key, node] of workers) {
    const lostAt = memory.downSince[key];
    const failure = groups.get(node.group);
    const hasStayed = !isDown(node) && now - node.joinedAt >= policy.earlyLossSeconds * 1000;
    if (failure?.cause.code === "went-down" && hasStayed && node.joinedAt > failure.lastAt) groups.delete(node.group);
    if (lostAt === undefined || now - lostAt < policy.lostAfterSeconds * 1000 || down.has(node.zone)) continue;
    const upSeconds = secondsBetween(node.joinedAt, lostAt);
    const isCounted = (failure?.lastAt ?? -Infinity) >= lostAt;
    if (isCounted || node.protected === true || upSeconds >= policy.earlyLossSeconds) continue;
    const cause: FailureCause = { code: "went-down", node: refOf(node), upSeconds: Math.max(0, upSeconds) };
    groups.set(node.group, countFailure(policy.repairBackoff, failure, now, cause));
  }
  return { ...memory, groups: Object.fromEntries(groups) };
}

/**
 * A zone that is down fails once, and its backoff starts when it returns: until then, its time does not run. Old
 * failures of zones are forgotten.
 */
function updateZones({ policy, now }: Inputs, memory: Memory, down: ReadonlyMap<string, Outage>): Memory {
  const { backoff } = policy;
  const zones: Record<string, Backoff> = {};
  for (const zone of new Set([...Object.keys(memory.zones), ...down.keys()])) {
    const before = memory.zones[zone];
    const outage = down.get(zone);
    if (outage === undefined) {
      if (before !== undefined && !isForgotten(backoff, before, now)) zones[zone] = { ...before, down: false };
      continue;
    }
    const cause: FailureCause = { code: "zone-down", outage };
    const failure = before?.down === true ? before : countFailure(backoff, before, now, cause);
    const until = now + backoffSeconds(backoff, failure.failures) * 1000;
    zones[zone] = { ...failure, cause, down: true, lastAt: now, until };
  }
  return { ...memory, zones };
}

/** Forgets old failures of groups and of the cloud. */
function forgetOld({ policy, now }: Inputs, memory: Memory): Memory {
  const { quota, groups = {} } = memory;
  const refused = Object.entries(groups).filter(
    ([, backoff]) =>
      !isForgotten(backoff.cause.code === "went-down" ? policy.repairBackoff : policy.backoff, backoff, now),
  );
  return {
    ...memory,
    groups: refused.length === 0 ? undefined : Object.fromEntries(refused),
    quota: quota === undefined || isForgotten(policy.backoff, quota, now) ? undefined : quota,
  };
}

export function isForgotten(policy: BackoffPolicy, backoff: Backoff, now: number): boolean {
  return !backoff.down && now - backoff.lastAt > policy.forgetAfterSeconds * 1000;
}
