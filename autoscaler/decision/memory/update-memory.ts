import { refsOf } from "../../../settings/stopped-workers";
import { isFit, type Drain, type InFlight, type Memory } from "../../model/memory";
import { isDown, keysOf, nodeKey, refOf, type NodeRef } from "../../model/observation";
import type { Inputs } from "../inputs";
import { settleAttempts } from "./attempts";
import { updateBackoffs } from "./backoff";
import { updateManagers } from "./managers";
import { updateSpares, updateStops } from "./spares";
import { downZones } from "./zone-health";

/**
 * Brings the memory up to date with what is observed: what has become of the requests, what has failed, which spares
 * there are, and whether the workers that were added for pending tasks take them.
 */
export function updateMemory(inputs: Inputs, memory: Memory): Memory {
  const failures = inputs.observation.failures.filter(({ at }) => at > (memory.failuresCountedAt ?? -Infinity));
  const refused = new Set(failures.filter(({ kind }) => kind === "refused").flatMap(({ nodes }) => nodes.map(nodeKey)));
  const ended = endedDrains(inputs, memory, refused);
  let next: Memory = { ...memory, downSince: downSinceOf(inputs, memory) };
  next = endDrains(inputs, next, ended, refused);
  next = updateInFlight(inputs, dropRefused(next, refused));
  next = updateBackoffs(inputs, next, failures, downZones(inputs, next.downSince));
  next = updateManagers(inputs, next);
  next = updateStops(inputs, next, ended);
  next = updateSpares(inputs, next);
  return settleAttempts(inputs, next);
}

/** Since when each worker has been down. The time that a person keeps a worker switched off does not count. */
function downSinceOf({ workers, now }: Inputs, { downSince }: Memory): Memory["downSince"] {
  const down = [...workers].filter(([, node]) => isDown(node) && node.held === undefined);
  return Object.fromEntries(down.map(([key]) => [key, downSince[key] ?? now]));
}

/** The drains that have ended, because nothing is left of the worker. */
function endedDrains(
  { observation, workers }: Inputs,
  { drains }: Memory,
  refused: ReadonlySet<string>,
): readonly Drain[] {
  const existing = new Set([
    ...workers.keys(),
    ...observation.inFlight.map(nodeKey),
    ...keysOf(observation.workerSets),
  ]);
  const stopped = new Set(observation.stopped?.map(nodeKey));
  // a fit worker may end as a stopped one
  const isHere = (drain: Drain): boolean =>
    existing.has(nodeKey(drain)) || (!isFit(drain.because) && stopped.has(nodeKey(drain)));
  // a spare that may not be stopped continues as a worker; noted here, no other one is requested for a while
  return drains.filter((drain) => !isHere(drain) || (drain.because === "spare" && refused.has(nodeKey(drain))));
}

/** Notes the workers that were removed, until their ordinals are free again. A removal that was refused is dropped. */
function endDrains(
  { policy, groups, now }: Inputs,
  memory: Memory,
  ended: readonly Drain[],
  refused: ReadonlySet<string>,
): Memory {
  const isOpen = (drain: Drain): boolean => !ended.includes(drain) && !refused.has(nodeKey(drain));
  const removed = ended.map((drain) => ({ ...refOf(drain), at: now, because: drain.because }));
  return {
    ...memory,
    drains: memory.drains.filter((drain) => groups.has(drain.group) && isOpen(drain)),
    removed: [...memory.removed, ...removed].filter(({ at }) => now - at <= policy.ordinalReuseSeconds * 1000),
  };
}

/**
 * Nothing was started for a refused request, so no cooldown runs from it. A worker that the observation or the stack
 * still has is added again after this.
 */
function dropRefused(memory: Memory, refused: ReadonlySet<string>): Memory {
  const inFlight = memory.inFlight.filter((node) => !refused.has(nodeKey(node)));
  return inFlight.length === memory.inFlight.length ? memory : { ...memory, inFlight, lastScaleOutAt: undefined };
}

/**
 * Workers in flight are those that were requested, those that were observed so, and those that the stack holds and the
 * swarm does not know: after a restart without memory, none is requested a second time.
 */
function updateInFlight({ observation, groups, workers, now }: Inputs, memory: Memory): Memory {
  const inFlight = new Map<string, InFlight>(memory.inFlight.map((node) => [nodeKey(node), node]));
  const leaving = new Set(memory.drains.map(nodeKey));
  const add = (node: NodeRef, since: number): void => {
    const key = nodeKey(node);
    const zone = groups.get(node.group)?.zone;
    if (zone !== undefined && !inFlight.has(key) && !leaving.has(key) && !workers.has(key))
      inFlight.set(key, { ...refOf(node), zone, since });
  };
  for (const node of observation.inFlight) add(node, node.since);
  for (const node of refsOf(observation.workerSets)) add(node, now);
  return { ...memory, inFlight: [...inFlight.values()].filter(({ group }) => groups.has(group)) };
}
