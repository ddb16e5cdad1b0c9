import type { SwarmNodeState } from "../../ops/swarm/nodes";
import { holdOf, isBeingPatched, protectedLabel } from "../../settings/node-holds";
import type { ClusterOutputs } from "../../settings/outputs";
import type { StackManager } from "../model/observation";

/** The stack's managers with their entries in the swarm. */
export function stackManagers(nodes: ClusterOutputs["nodes"], entries: readonly SwarmNodeState[]): StackManager[] {
  return nodes
    .filter(({ role }) => role === "manager")
    .map(({ name, zone }) => {
      const entry = currentEntry(entries.filter(({ Description }) => Description?.Hostname === name));
      if (entry === undefined) return { name, zone, state: "removed" };
      const held = heldOf(entry);
      return { name, zone, id: entry.ID, state: stateOf(entry), ...(held === undefined ? {} : { held }) };
    });
}

/** Earlier servers and failed joins leave entries of the same name. One that is ready counts, or else the newest. */
function currentEntry(entries: readonly SwarmNodeState[]): SwarmNodeState | undefined {
  const createdAt = ({ CreatedAt }: SwarmNodeState): number => (CreatedAt === undefined ? 0 : Date.parse(CreatedAt));
  return (
    entries.find(({ Status }) => Status.State === "ready") ??
    [...entries].sort((a, b) => createdAt(b) - createdAt(a))[0]
  );
}

function stateOf({ Status: { State }, ManagerStatus }: SwarmNodeState): StackManager["state"] {
  if (ManagerStatus === undefined) return State === "ready" ? "unsure" : "removed";
  if (State === "ready" && ManagerStatus.Reachability === "reachable") return "ready";
  return State === "down" && ManagerStatus.Reachability === "unreachable" ? "lost" : "unsure";
}

function heldOf(entry: SwarmNodeState): StackManager["held"] {
  if (isBeingPatched(entry)) return "maintenance";
  return holdOf(entry)?.code ?? (entry.Spec.Labels?.[protectedLabel] === "true" ? "protected" : undefined);
}
