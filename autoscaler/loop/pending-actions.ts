import type { Memory } from "../model/memory";
import { isDown, nodeKey, type Observation } from "../model/observation";
import type { Action } from "../model/verdict";
import { reasonText } from "../model/wording/verdicts";
import type { ScaleEvent } from "./ports";
import type { PendingAction } from "./record";

/** Number of workers that take tasks. */
export function readyWorkers({ nodes }: Observation): number {
  return nodes.filter(({ state }) => state === "ready").length;
}

/** The action that a verdict starts; undefined if it changes no working worker. */
export function startAction(
  verdict: Action,
  observation: Observation,
  operation: string,
  now: number,
): PendingAction | undefined {
  const add = verdict.add.map(nodeKey);
  // a worker that never joined does not count as removed
  const remove = verdict.remove.filter(({ because }) => because !== "did-not-join").map(nodeKey);
  return add.length + remove.length === 0
    ? undefined
    : {
        operation,
        kind: verdict.kind,
        why: reasonText(verdict.reason),
        since: now,
        from: readyWorkers(observation),
        add,
        remove,
      };
}

/** Removes the workers whose removal a verdict cancels from the pending actions. */
export function withoutCancelledRemovals(
  actions: readonly PendingAction[],
  { keep }: Action,
): readonly PendingAction[] {
  const kept = new Set(keep.map(nodeKey));
  return actions
    .map((action) => ({ ...action, remove: action.remove.filter((key) => !kept.has(key)) }))
    .filter(({ add, remove }) => add.length + remove.length > 0);
}

/** The event for the start of an action. */
export function startEvent(action: PendingAction, now: number): ScaleEvent {
  const { from, add, remove } = action;
  return { ...eventOf(action, now), phase: "started", to: from + add.length - remove.length };
}

function eventOf(
  { operation, kind, from, why, add, remove }: PendingAction,
  at: number,
): Omit<ScaleEvent, "phase" | "to"> {
  return { operation, kind, from, why, nodes: [...add, ...remove], at };
}

/** Splits the pending actions: those that continue, and an end event for each of the others. */
export function settleActions(
  actions: readonly PendingAction[],
  memory: Memory,
  observation: Observation,
  now: number,
): { readonly open: readonly PendingAction[]; readonly events: readonly ScaleEvent[] } {
  const coming = new Set(memory.inFlight.map(nodeKey));
  const leaving = new Set(memory.drains.map(nodeKey));
  const isOpen = ({ add, remove }: PendingAction): boolean =>
    add.some((key) => coming.has(key)) || remove.some((key) => leaving.has(key));
  return {
    open: actions.filter(isOpen),
    events: actions.filter((action) => !isOpen(action)).map((action) => endEvent(action, observation, now)),
  };
}

/** The event for the end of an action. It has failed unless all added workers are up and all removed ones are gone. */
function endEvent(action: PendingAction, observation: Observation, now: number): ScaleEvent {
  const up = new Set(observation.nodes.filter((node) => !isDown(node)).map(nodeKey));
  const isDone = action.add.every((key) => up.has(key)) && !action.remove.some((key) => up.has(key));
  return {
    ...eventOf(action, now),
    phase: isDone ? "done" : "failed",
    to: readyWorkers(observation),
    seconds: Math.round((now - action.since) / 1000),
  };
}
