import type { WorkerSets } from "../../settings/ordinals";
import type {
  CpuLoad,
  CpuReading,
  DeadWorker,
  Demand,
  Excess,
  GrowthLimit,
  LostManager,
  SelectionReason,
  Zone,
  ZoneSize,
} from "./facts";
import type { Gate, GateOf } from "./gate";
import type { RemovalReason } from "./memory";
import type { NodeRef } from "./observation";

/** Why a verdict is what it is. `decided` is what would have been done without the reason around it. */
export type VerdictReason =
  | {
      readonly code: "workers-needed";
      readonly demands: readonly Demand[];
      readonly added: readonly NodeRef[];
      readonly kept: readonly NodeRef[];
      /** Spares that are activated. */
      readonly woken: readonly NodeRef[];
      /** Zones that got no worker because they fail. */
      readonly skippedZones: readonly Zone[];
      /** What prevented more. */
      readonly limits: readonly GrowthLimit[];
    }
  | { readonly code: "cannot-grow"; readonly demands: readonly Demand[]; readonly limits: readonly GrowthLimit[] }
  | { readonly code: "dead-workers"; readonly workers: readonly DeadWorker[] }
  | { readonly code: "lost-manager"; readonly manager: LostManager }
  | { readonly code: "removals-overdue"; readonly nodes: readonly NodeRef[]; readonly deadlineSeconds: number }
  | ({ readonly code: "above-maximum" } & Excess)
  | {
      readonly code: "low-load";
      readonly ratio: number;
      readonly windowSeconds: number;
      readonly ratioWithout: number;
      readonly threshold: number;
      readonly lowForSeconds?: number;
      readonly removed: readonly NodeRef[];
      readonly selection: SelectionReason;
    }
  | {
      readonly code: "zones-unbalanced";
      readonly from: ZoneSize;
      readonly to: ZoneSize;
      readonly added: readonly NodeRef[];
      readonly removed: readonly NodeRef[];
    }
  /** Gates for both directions are closed. */
  | { readonly code: "gates-closed"; readonly gates: readonly Gate[] }
  | { readonly code: "no-cpu"; readonly reading: CpuReading; readonly staleAfterSeconds: number }
  /** The load is high, and the workers in flight are enough. */
  | { readonly code: "enough-in-flight"; readonly load: CpuLoad }
  /** The load is low or the zones are unbalanced, and a guard prevents the removal or the move. */
  | { readonly code: "removal-held"; readonly signal: GateOf<"cpu-in"> | GateOf<"balance">; readonly guard: Gate }
  | {
      readonly code: "load-in-range";
      readonly ratio: number;
      readonly windowSeconds: number;
      readonly scaleOutThreshold: number;
      readonly scaleInThreshold: number;
    }
  | { readonly code: "autoscaling-off" }
  | { readonly code: "observation-failed"; readonly message: string }
  | { readonly code: "stack-locked"; readonly decided: VerdictReason; readonly retryInSeconds: number }
  | {
      readonly code: "update-running";
      readonly decided: VerdictReason;
      readonly forSeconds: number;
      readonly interrupted: boolean;
    }
  /** The plan guard refused a change of this kind; `message` is the guard's. */
  | {
      readonly code: "plan-refused";
      readonly decided: VerdictReason;
      readonly message: string;
      readonly retryInSeconds: number;
    };

export interface Removal extends NodeRef {
  readonly because: RemovalReason;
}

/** A complete change of the worker sets: what an update is asked for. */
export interface Change {
  /** The sets that the cluster is to have. */
  readonly wanted: WorkerSets;
  /** New workers. */
  readonly add: readonly NodeRef[];
  /** Workers that are removed; those that work are drained first. */
  readonly remove: readonly Removal[];
  /** Workers that were draining or spares and take tasks again. */
  readonly keep: readonly NodeRef[];
}

/**
 * The result of a tick. `hold`: nothing is due, or what is due has to wait. `blocked`: nothing may be done at all, and
 * somebody should look. A `scale-in` that adds as many workers as it removes moves or replaces them. `replace` is for a manager,
 * and leaves the worker sets as they are.
 */
export type Verdict =
  | ({ readonly kind: "scale-out" | "scale-in"; readonly reason: VerdictReason } & Change)
  | { readonly kind: "replace"; readonly reason: Extract<VerdictReason, { code: "lost-manager" }> }
  | { readonly kind: "hold" | "blocked"; readonly reason: VerdictReason };
export type Action = Extract<Verdict, Change>;

/** Whether to add, remove or keep workers. */
export function isAction(verdict: Verdict): verdict is Action {
  return verdict.kind === "scale-out" || verdict.kind === "scale-in";
}

/** Whether to change workers or a manager. */
export function isActionKind(kind: Verdict["kind"]): boolean {
  return kind !== "hold" && kind !== "blocked";
}

/**
 * What two verdicts for the same reason have in common: the codes, without figures. A log that repeats no topic stays
 * short.
 */
export function topicOf(reason: VerdictReason): string {
  const codes = (all: readonly { readonly code: string }[]): string[] => all.map(({ code }) => code);
  switch (reason.code) {
    case "workers-needed":
    case "cannot-grow":
      return [reason.code, ...codes(reason.demands), ...codes(reason.limits)].join(" ");
    case "gates-closed":
      return [reason.code, ...reason.gates.map(({ name }) => name)].join(" ");
    case "removal-held":
      return `${reason.code} ${reason.guard.name}`;
    case "no-cpu":
      return `${reason.code} ${reason.reading.code}`;
    case "stack-locked":
    case "update-running":
    case "plan-refused":
      return `${reason.code} ${topicOf(reason.decided)}`;
    default:
      return reason.code;
  }
}
