import { drainLabel, holdOf, isLabelledByAutoscaler, isSpare, protectedLabel } from "../../settings/node-holds";
import { emptyMemory, removalReasons, type Drain, type Memory, type RemovalReason } from "../model/memory";
import { nodeKey, refOf, type NodeRef } from "../model/observation";
import type { OwnNode } from "./observe";
import type { StartedUpdate } from "./record";
import type { Steps } from "./steps";

// Corrects the autoscaler's memory by what a tick finds in the swarm, or has done there.

/**
 * Returns the memory of an autoscaler whose record is lost: the drains and spares are read from the nodes' labels, so
 * that a removal that was started is finished.
 */
export function memoryFromLabels(workers: readonly OwnNode[]): Memory {
  const drains = workers.flatMap((node): Drain[] => {
    const drain = labelledDrain(node);
    return drain === undefined ? [] : [{ ...refOf(node), ...drain, drainedAt: drain.since }];
  });
  const spares = workers.filter(({ state }) => isSpare(state)).map(refOf);
  return { ...emptyMemory, drains, ...(spares.length === 0 ? {} : { spares }) };
}

/**
 * Returns why and since when the autoscaler drains a worker, from the node's label `<reason> <seconds since 1970>`;
 * undefined if it does not.
 */
function labelledDrain({ state }: OwnNode): { readonly because: RemovalReason; readonly since: number } | undefined {
  if (state.Spec.Availability !== "drain" || holdOf(state) !== undefined) return undefined;
  const [label = "", seconds = ""] = state.Spec.Labels?.[drainLabel]?.split(" ") ?? [];
  const because = removalReasons.find((reason) => reason === label);
  return because === undefined ? undefined : { because, since: Number(seconds) * 1000 };
}

/**
 * Removes the drains and spares that a person has overruled: by protecting the worker, by taking it out of service, or
 * by activating it while the autoscaler drained or paused it.
 */
export function dropOverruled(memory: Memory, workers: readonly OwnNode[]): Memory {
  const overruled = new Set(workers.filter(isOverruled).map(nodeKey));
  if (overruled.size === 0) return memory;
  const isKept = (node: NodeRef): boolean => !overruled.has(nodeKey(node));
  return { ...memory, drains: memory.drains.filter(isKept), spares: memory.spares?.filter(isKept) };
}

function isOverruled({ state }: OwnNode): boolean {
  const { Availability, Labels } = state.Spec;
  const isReactivated = isLabelledByAutoscaler(state) && Availability === "active";
  return isReactivated || holdOf(state) !== undefined || Labels?.[protectedLabel] === "true";
}

/** Notes when the drains of this tick began. */
export function withDrainStart(memory: Memory, { drain }: Steps, now: number): Memory {
  const drained = new Set(drain.map(({ node }) => nodeKey(node)));
  return drained.size === 0
    ? memory
    : { ...memory, drains: memory.drains.map((one) => (drained.has(nodeKey(one)) ? { ...one, drainedAt: now } : one)) };
}

/**
 * Keeps the replacement of a manager open while its update runs. The update also removes a manager that has come back
 * in the meantime, and the next instance must then know what to finish.
 */
export function keepReplacement(memory: Memory, before: Memory): Memory {
  const replacement = before.managers?.replacement;
  return replacement === undefined ? memory : { ...memory, managers: { lost: {}, ...memory.managers, replacement } };
}

/** Seconds after which the time of a request is reset again: the record must not change with every tick. */
const resetSeconds = 60;

/**
 * While updates fail for a reason that no worker is to blame for, requested workers count as requested just now.
 * Otherwise they would miss their deadline to join, and their zones would be skipped.
 */
export function resetRequestTimes(memory: Memory, update: StartedUpdate | undefined, now: number): Memory {
  if (update?.fault === undefined) return memory;
  const isOld = (since: number): boolean => now - since >= resetSeconds * 1000;
  return {
    ...memory,
    inFlight: memory.inFlight.map((node) =>
      node.failure === undefined && isOld(node.since) ? { ...node, since: now } : node,
    ),
  };
}
