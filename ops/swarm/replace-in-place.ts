import type { ClusterOutputs } from "../../settings/outputs";
import { quorumOf, type Quorum } from "../../settings/quorum";
import type { ClusterHealth, NodeHealth } from "./health";

// Plans the replacement of nodes in place, for swarmctl and for the autoscaler. Pure.

/**
 * What one update replaces: the server of a manager, or of a worker with a data disk. The new one gets the same name,
 * and the same address or disk, so the old one must go first.
 */
export interface InPlaceStep {
  readonly kind: "manager" | "worker";
  readonly zone: string;
  readonly old: readonly string[];
  readonly fresh: readonly string[];
  readonly serverUrn: string;
}

/** Why no further step can follow now. `passes` is true if the reason may soon be gone. */
export interface Blocked {
  readonly why: string;
  readonly passes: boolean;
}

type Node = ClusterOutputs["nodes"][number];

/** The step that replaces a node in place. @returns undefined if an older program has not recorded its server. */
export function inPlace(kind: InPlaceStep["kind"], { name, zone, serverUrn }: Node): InPlaceStep | undefined {
  return serverUrn === undefined ? undefined : { kind, zone, old: [name], fresh: [name], serverUrn };
}

export function isReady({ state, reachable }: NodeHealth): boolean {
  return state === "ready" && reachable !== false;
}

/** Replaces managers one after the other, as long as the quorum can spare them. */
export function managerSteps(
  managers: readonly Node[],
  health: ClusterHealth,
  quorum: Quorum,
): { readonly steps: readonly InPlaceStep[]; readonly blocked?: Blocked } {
  const seen = new Map(health.nodes.map((node) => [node.name, node]));
  // the first managers usually hold the ingress address; replace them last, so that it moves as rarely as possible
  const inOrder = [...managers]
    .reverse()
    .sort((a, b) => replacementOrder(seen.get(a.name)) - replacementOrder(seen.get(b.name)));
  const steps: InPlaceStep[] = [];
  let current = quorum;
  for (const manager of inOrder) {
    const { name } = manager;
    const reachable = seen.get(name)?.reachable ?? null;
    // one that is not reachable has no vote to lose; with the new one, the quorum is better than before
    const blocked = reachable === true ? whyNeeded(name, health, current) : undefined;
    if (blocked !== undefined) return { steps, blocked };
    const step = inPlace("manager", manager);
    if (step === undefined) {
      const why = `${name}: the stack's outputs do not name its server; run \`pulumi up\` first.`;
      return { steps, blocked: { why, passes: false } };
    }
    steps.push(step);
    // null: it was no member of the raft group, and the new one is
    current = quorumOf(
      current.managers + (reachable === null ? 1 : 0),
      current.reachable + (reachable === true ? 0 : 1),
    );
  }
  return { steps };
}

/** Managers without a vote come first, because their replacement gives the quorum more margin for the others. */
function replacementOrder(node: NodeHealth | undefined): number {
  if (node?.reachable !== true) return 0;
  if (node.leader) return 3;
  return isReady(node) ? 2 : 1;
}

/** The reason why a reachable manager cannot be replaced now, or undefined if it can. */
function whyNeeded(name: string, { nodes }: ClusterHealth, quorum: Quorum): Blocked | undefined {
  if (quorum.managers === 1) {
    const others = nodes.filter((node) => node.role === "manager" && node.name !== name);
    const first =
      others.length === 0 ? "raise settings.managers to 3" : `replace ${others.map((node) => node.name).join(", ")}`;
    return { why: `${name}: the only manager, so the swarm would be lost; ${first} first.`, passes: false };
  }
  if (quorum.margin >= 1) return undefined;
  return {
    why: `${name}: the quorum needs it; ${quorum.reachable} of ${quorum.managers} managers are reachable, and ${quorum.needed} must be. See "A manager dies" in docs/runbook.md.`,
    passes: true,
  };
}
