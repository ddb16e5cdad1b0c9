import type { Decision } from "../decision/decide";
import { secondsBetween } from "../model/facts";
import type { Memory } from "../model/memory";
import { keysOf, nodeKey } from "../model/observation";
import { isAction, type Action, type Verdict } from "../model/verdict";
import type { Job } from "./adapters/job";

/** An update as far as decisions depend on it. */
export type RunningUpdate = Pick<Job, "startedAt" | "isInterrupted"> & {
  readonly order: Pick<Job["order"], "wanted" | "expected" | "replace">;
};

/** The updates that a verdict may have to wait for. */
export interface CurrentUpdates {
  /** The one that runs here. */
  readonly job: RunningUpdate | undefined;
  /** Until when the stack's lock counts as held by another update. */
  readonly lockedUntil: number;
}

export interface DeferredVerdict {
  readonly verdict: Verdict;
  /**
   * Workers, by key, because of which the running update must be interrupted. The next update finishes what it has
   * begun.
   */
  readonly interruptFor: readonly string[];
}

/** The verdict, or `hold` if it has to wait for an update. */
export function deferVerdict(decision: Decision, { job, lockedUntil }: CurrentUpdates, now: number): DeferredVerdict {
  const { verdict } = decision;
  if (job !== undefined) return deferForJob(decision, job, now);
  const addsServers = verdict.kind === "replace" || (isAction(verdict) && verdict.add.length > 0);
  if (!addsServers || lockedUntil <= now) return { verdict, interruptFor: [] };
  const retryInSeconds = secondsBetween(now, lockedUntil);
  const reason = { code: "stack-locked", decided: verdict.reason, retryInSeconds } as const;
  return { verdict: { kind: "hold", reason }, interruptFor: [] };
}

/** Lets an action wait for the update that runs here, and interrupts this update if there is nothing to wait for. */
function deferForJob(
  { verdict, memoryWithoutVerdict: memory }: Decision,
  job: RunningUpdate,
  now: number,
): DeferredVerdict {
  const afterUpdate = new Set(keysOf(job.order.wanted));
  const overruled = overruledRemovals(job, memory);
  const mustWait = verdict.kind === "replace" || (isAction(verdict) && needsUpdate(verdict, afterUpdate));
  if (!mustWait) return { verdict, interruptFor: job.isInterrupted ? [] : overruled };
  const addsWorkers = memory.inFlight.some((node) => afterUpdate.has(nodeKey(node)));
  const removals = memory.drains.map(nodeKey).filter((key) => !afterUpdate.has(key));
  const reasons = [
    // the update waits for workers that will not come
    ...lostWorkers(memory, now).filter((key) => afterUpdate.has(key)),
    // it only removes workers, while others are needed
    ...(verdict.kind === "scale-out" && !addsWorkers ? removals : []),
    ...overruled,
  ];
  const reason = {
    code: "update-running",
    decided: verdict.reason,
    forSeconds: secondsBetween(job.startedAt, now),
    interrupted: job.isInterrupted || reasons.length > 0,
  } as const;
  return { verdict: { kind: "hold", reason }, interruptFor: job.isInterrupted ? [] : reasons };
}

/** Whether an action needs another update: not if it only cancels drains of workers that the running one keeps. */
function needsUpdate({ add, remove, keep }: Action, afterUpdate: ReadonlySet<string>): boolean {
  return add.length + remove.length > 0 || keep.some((node) => !afterUpdate.has(nodeKey(node)));
}

/** Requested workers that will not come. */
function lostWorkers({ inFlight, zones }: Memory, now: number): string[] {
  return inFlight.filter(({ failure, zone }) => failure !== undefined || (zones[zone]?.until ?? 0) > now).map(nodeKey);
}

/** Workers that an update removes although their removal was given up: a person has overruled it. */
function overruledRemovals({ order }: RunningUpdate, { drains }: Memory): string[] {
  const kept = new Set([...keysOf(order.wanted), ...drains.map(nodeKey)]);
  return keysOf(order.expected).filter((key) => !kept.has(key));
}
