import type { UpdateStep } from "../../ops/pulumi/events";
import { workerOfResource } from "../../settings/names";
import type { ClusterOutputs } from "../../settings/outputs";
import { withoutLastAttempt } from "../decision/memory/managers";
import { keysOf, nodeKey, refOf, type Failure, type NodeRef } from "../model/observation";
import type { Job, Outcome } from "./adapters/job";
import { failuresOf, faultOf } from "./failures";
import type { AutoscalerRecord, StartedUpdate } from "./record";
import { refusedChangeOf } from "./refused-plans";

/** An update that has ended, and what is known at that time. */
interface EndedUpdate {
  readonly job: Pick<Job, "order" | "startedAt" | "isFresh">;
  readonly outcome: Outcome;
  readonly outputs: ClusterOutputs;
  readonly instance: string;
  readonly now: number;
}

export interface SettledUpdate {
  readonly record: AutoscalerRecord;
  /** For the next observation. */
  readonly failures: readonly Failure[];
  /** The error of an update that was to replace a manager, and failed or was refused. */
  readonly replacementError?: string;
}

/** Returns the record after an update has ended, and the failures that the next decision must know. */
export function settleUpdate(record: AutoscalerRecord, ended: EndedUpdate): SettledUpdate {
  const { job, outcome } = ended;
  const settled = settleWorkers(record, ended);
  if (job.order.replace === undefined || outcome.kind === "done" || outcome.kind === "interrupted") return settled;
  if (outcome.kind === "busy")
    return { ...settled, record: { ...settled.record, memory: withoutLastAttempt(settled.record.memory) } };
  const [message = ""] = outcome.message.split("\n");
  // the replacement has its own backoff; its refusal must not keep workers from being added
  const { refused } = record;
  return { ...settled, record: { ...settled.record, refused }, replacementError: message };
}

function settleWorkers(record: AutoscalerRecord, ended: EndedUpdate): SettledUpdate {
  const { job, outcome, outputs, instance, now } = ended;
  const { update, ...rest } = record;
  const started: StartedUpdate = update ?? { instance, wanted: job.order.wanted, failures: 0, at: job.startedAt };
  switch (outcome.kind) {
    case "done":
      return { record: rest, failures: [] };
    case "busy":
      // wait for the lock to continue an earlier update; drop a fresh one, because the next tick decides again
      return job.isFresh
        ? { record: rest, failures: refusedFailures(requestedNodes(record, job), outcome.message, now) }
        : { record: { ...rest, update: { ...started, fault: faultOf(outcome.message, [], []) } }, failures: [] };
    case "refused":
      return {
        record: { ...(job.isFresh ? rest : record), refused: refusedChangeOf(job.order, outcome.message, now) },
        failures: refusedFailures([...requestedNodes(record, job), ...removedNodes(record, job)], outcome.message, now),
      };
    case "interrupted":
      return { record: { ...rest, update: { ...started, at: 0 } }, failures: [] };
    case "failed": {
      const failures = failuresOf(stepsOfWanted(outcome.steps, job, outputs), outputs, now);
      const fault = faultOf(outcome.message, outcome.steps, failures);
      return { record: { ...rest, update: { ...started, failures: started.failures + 1, at: now, fault } }, failures };
    }
  }
}

/**
 * Steps for workers that the update was to have running. A worker that cannot be stopped says nothing about its zone.
 */
function stepsOfWanted(
  steps: readonly UpdateStep[],
  { order }: Pick<Job, "order">,
  { clusterName }: ClusterOutputs,
): readonly UpdateStep[] {
  const wanted = new Set(keysOf(order.wanted));
  return steps.filter((step) => {
    const node = workerOfResource(clusterName, step);
    return node !== undefined && wanted.has(nodeKey(node));
  });
}

/** Returns the workers that the update was to create. They will not join. */
function requestedNodes({ memory }: AutoscalerRecord, { order }: Pick<Job, "order">): readonly NodeRef[] {
  const held = new Set(keysOf(order.expected));
  return memory.inFlight.filter((node) => !held.has(nodeKey(node)));
}

/** Returns the workers that the update was to remove. They stay and take tasks again. */
function removedNodes({ memory }: AutoscalerRecord, { order }: Pick<Job, "order">): readonly NodeRef[] {
  const wanted = new Set(keysOf(order.wanted));
  return memory.drains.filter((node) => !wanted.has(nodeKey(node)));
}

/** One failure for all workers of an update that did not run. */
function refusedFailures(nodes: readonly NodeRef[], message: string, at: number): readonly Failure[] {
  return nodes.length === 0 ? [] : [{ kind: "refused", nodes: nodes.map(refOf), at, message }];
}
