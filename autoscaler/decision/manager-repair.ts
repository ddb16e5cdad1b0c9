import { majority } from "../../settings/quorum";
import { isFailing, secondsBetween, type ManagerRepair, type ManagerWait } from "../model/facts";
import type { StackManager } from "../model/observation";
import { zoneCondition, type Situation } from "./situation/situation";

/** Plans the replacement of one manager. One that has begun comes first. */
export function planManagerRepair(situation: Situation): ManagerRepair {
  const { policy, observation, memory, now } = situation;
  const { repairManagerAfterSeconds: afterSeconds } = policy;
  if (afterSeconds === undefined) return {};
  const { stackManagers = [] } = observation;
  const { replacement, lost = {} } = memory.managers ?? {};
  const removed = stackManagers.find(
    // an entry with another id is that of the new server, which must not be replaced while it joins
    ({ name, id, state }) =>
      name === replacement?.name && state === "removed" && (id ?? replacement.id) === replacement.id,
  );
  if (removed !== undefined && replacement !== undefined) {
    // it has no vote any more, so the other managers can only gain from the new one
    const wait = ownWait(situation, removed) ?? backoffWait(situation);
    return { afterSeconds, manager: { name: removed.name, id: replacement.id }, ...(wait && { wait }) };
  }
  const node = stackManagers.find(({ state }) => state === "lost");
  if (node?.id === undefined) return { afterSeconds };
  const since = lost[node.id]?.since ?? now;
  const wait =
    ownWait(situation, node) ??
    quorumWait(situation, node) ??
    (now - since < afterSeconds * 1000 ? ({ code: "tolerance" } as const) : undefined) ??
    backoffWait(situation) ??
    workersWait(situation);
  const manager = { name: node.name, id: node.id, downSeconds: secondsBetween(since, now) };
  return { afterSeconds, manager, ...(wait && { wait }) };
}

function ownWait({ memory, now }: Situation, node: StackManager): ManagerWait | undefined {
  if (node.held !== undefined) return { code: "held", held: node.held };
  const zone = zoneCondition(node.zone, memory, now);
  return isFailing(zone) ? { code: "zone", zone } : undefined;
}

/**
 * All other managers must be reachable: those of the raft group, and those of the stack, which the group may lack. None
 * may be about to leave, for maintenance or for a replacement.
 */
function quorumWait({ observation, memory }: Situation, node: StackManager): ManagerWait | undefined {
  const { managers, stackManagers = [] } = observation;
  const isOther = ({ name }: { readonly name: string }): boolean => name !== node.name;
  const voters = managers.filter(isOther);
  const unfit = [
    ...voters.filter(({ name, reachable }) => !reachable || name === memory.managers?.replacement?.name),
    ...stackManagers.filter(({ name, held }) => held === "maintenance" || !voters.some((one) => one.name === name)),
  ].filter(isOther);
  if (unfit.length > 0) return { code: "other-managers", names: [...new Set(unfit.map(({ name }) => name))] };
  return voters.length < majority(managers.length) ? { code: "quorum" } : undefined;
}

function backoffWait({ memory, now }: Situation): ManagerWait | undefined {
  const backoff = memory.managers?.backoff;
  if (backoff === undefined || backoff.until <= now) return undefined;
  return { code: "backoff", attempts: backoff.attempts, retryInSeconds: secondsBetween(now, backoff.until) };
}

/** A worker that fails would end the update, perhaps after the old manager is gone. */
function workersWait({ joining, leaving }: Situation): ManagerWait | undefined {
  return joining.length + leaving.length > 0 ? { code: "workers" } : undefined;
}
