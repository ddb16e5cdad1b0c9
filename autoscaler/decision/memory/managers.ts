import type { LostManager } from "../../model/facts";
import type { ManagerMemory, Memory } from "../../model/memory";
import type { Inputs } from "../inputs";
import { backoffSeconds } from "./backoff";

/** Seconds after which it is noted again that a manager is lost: the record must not change with every tick. */
const noteSeconds = 60;
/**
 * Seconds without an observation after which a manager's time starts again. The whole cluster may have been off, and
 * this manager may only be the last one to boot.
 */
const maxGapSeconds = 300;

/** Notes since when managers are lost, and ends the replacement of one that is ready. */
export function updateManagers(inputs: Inputs, memory: Memory): Memory {
  const { policy, observation, now } = inputs;
  if (policy.repairManagerAfterSeconds === undefined) return { ...memory, managers: undefined };
  const { replacement, backoff } = memory.managers ?? {};
  const isOpen = observation.stackManagers?.some(({ name, state }) => name === replacement?.name && state !== "ready");
  const isRecent = backoff !== undefined && now - backoff.lastAt <= policy.repairBackoff.forgetAfterSeconds * 1000;
  const lost = lostSince(inputs, memory);
  const managers = { lost, ...(isOpen === true ? { replacement } : {}), ...(isRecent ? { backoff } : {}) };
  return { ...memory, managers: isOpen === true || isRecent || Object.keys(lost).length > 0 ? managers : undefined };
}

/** The time in which a person holds a manager, or its zone is down, does not count. */
function lostSince({ observation, now }: Inputs, { managers, zones }: Memory): ManagerMemory["lost"] {
  const lost: Record<string, ManagerMemory["lost"][string]> = {};
  for (const { id, zone, state, held } of observation.stackManagers ?? []) {
    if (id === undefined || state !== "lost" || held !== undefined || zones[zone]?.down === true) continue;
    const known = managers?.lost[id];
    if (known === undefined || now - known.seenAt > maxGapSeconds * 1000) lost[id] = { since: now, seenAt: now };
    else lost[id] = now - known.seenAt < noteSeconds * 1000 ? known : { ...known, seenAt: now };
  }
  return lost;
}

/**
 * The memory once an update is started to replace a manager. The attempt counts now, so the backoff grows whether the
 * update fails, kills the autoscaler, or creates a manager that is lost again.
 */
export function withReplacement({ policy, now }: Inputs, memory: Memory, { name, id }: LostManager): Memory {
  const { lost = {}, replacement, backoff } = memory.managers ?? {};
  const attempts = (backoff?.attempts ?? 0) + 1;
  return {
    ...memory,
    managers: {
      lost,
      replacement: { name, id, since: replacement?.name === name ? replacement.since : now },
      backoff: { attempts, lastAt: now, until: now + backoffSeconds(policy.repairBackoff, attempts) * 1000 },
    },
  };
}

/** Takes back the last attempt, whose update could not start because another one ran. */
export function withoutLastAttempt(memory: Memory): Memory {
  const { managers } = memory;
  if (managers?.backoff === undefined) return memory;
  const { attempts, lastAt } = managers.backoff;
  return { ...memory, managers: { ...managers, backoff: { attempts: attempts - 1, lastAt, until: lastAt } } };
}
