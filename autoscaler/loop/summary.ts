import { zoneNames } from "../model/policy";
import { findGate, type Gate, type GateName } from "../model/gate";
import { keysOf, nodeKey } from "../model/observation";
import { isActionKind } from "../model/verdict";
import type { BlindGate } from "./ports";
import type { Tick } from "./tick";

// Counts of a tick that both the metrics and the status page show.

export const nodeStates = ["ready", "spare", "stopped", "down", "draining", "in_flight"] as const;
export type NodeState = (typeof nodeStates)[number];

/** Number of workers by zone and state, with every zone of the policy. */
export function countNodes({ policy, observation, decision }: Tick): ReadonlyMap<string, Record<NodeState, number>> {
  const counts = new Map<string, Record<NodeState, number>>();
  const countsOf = (zone: string): Record<NodeState, number> => {
    const known = counts.get(zone) ?? { ready: 0, spare: 0, stopped: 0, down: 0, draining: 0, in_flight: 0 };
    counts.set(zone, known);
    return known;
  };
  if (policy !== undefined) zoneNames(policy).forEach(countsOf);
  for (const { zone, state } of observation?.nodes ?? []) countsOf(zone)[state === "unknown" ? "down" : state] += 1;
  const zones = new Map(policy?.groups.map(({ name, zone }) => [name, zone]));
  for (const { group } of observation?.stopped ?? []) countsOf(zones.get(group) ?? group).stopped += 1;
  for (const { zone, failure } of decision?.memory.inFlight ?? [])
    if (failure === undefined) countsOf(zone).in_flight += 1;
  return counts;
}

/** Number of workers that the cluster is to have: present and in flight, without those that are being removed. */
export function targetNodes({ observation, decision }: Tick): number {
  const memory = decision?.memory;
  if (observation === undefined || memory === undefined) return 0;
  const keys = new Set([
    ...keysOf(observation.workerSets),
    ...memory.inFlight.filter(({ failure }) => failure === undefined).map(nodeKey),
  ]);
  for (const drain of memory.drains) keys.delete(nodeKey(drain));
  return keys.size;
}

/** The gate that is closed because the CPU utilisation is missing, stale or covers too few workers. */
export function blindGate(gates: readonly Gate[]): BlindGate | undefined {
  return [findGate(gates, "metrics"), findGate(gates, "coverage")].find((gate) => gate?.passed === false);
}

/** Whether more workers are wanted and a maximum prevents them. */
export function isAtMax({ gates }: Tick): boolean {
  const limits = findGate(gates, "room")?.reason.limits ?? [];
  return gates.some(wantsOut) && limits.some(({ code }) => code === "cluster-maximum" || code === "group-maximum");
}

function wantsOut({ side, role, passed }: Gate): boolean {
  return side === "out" && role === "signal" && passed;
}

/**
 * The scale-out or scale-in that a signal asked for and that did not happen, with the first closed guard as the reason.
 * If no guard is closed, the action waits for an update.
 */
export function skippedAction({
  verdict,
  gates,
}: Tick): { readonly direction: "out" | "in"; readonly reason: GateName } | undefined {
  if (isActionKind(verdict.kind)) return undefined;
  const isLow = findGate(gates, "cpu-in")?.passed === true;
  const direction = gates.some(wantsOut) ? "out" : isLow ? "in" : undefined;
  if (direction === undefined) return undefined;
  const closed = gates.find(
    ({ side, role, passed }) => (side === direction || side === "both") && role === "guard" && !passed,
  );
  return { direction, reason: closed?.name ?? "update" };
}

/** The gate that asked for the workers of a scale-out. */
export function scaleOutReason({ gates }: Tick): GateName | "none" {
  return gates.find(wantsOut)?.name ?? "none";
}
