import type { TimeWindow } from "../../settings/autoscale";
import type { Quorum } from "../../settings/quorum";
import type {
  Cooldown,
  CpuLoad,
  CpuReading,
  DeadWorker,
  Excess,
  GroupShortfall,
  GrowthLimit,
  Imbalance,
  ManagerRepair,
  Minimum,
  SelectionReason,
  SignalNeed,
  TaskCount,
  UnplaceableTasks,
  UnrepairedWorker,
  Zone,
} from "./facts";
import type { PassingFailure } from "./failure-kinds";
import type { FailureCause } from "./memory";
import type { NodeRef, Obstacle } from "./observation";

/** What is known of the stack's updates. */
export type UpdateState =
  | { readonly code: "none" }
  | { readonly code: "running"; readonly forSeconds: number; readonly interrupted: boolean }
  | { readonly code: "running-elsewhere"; readonly host: string; readonly forSeconds: number }
  /** Another update holds the stack's lock. `holder` is the lock's own description of it. */
  | { readonly code: "locked"; readonly holder?: string; readonly retryInSeconds?: number }
  /** The last update ended early; the next one finishes its work. */
  | { readonly code: "unfinished" }
  /** `fault` is absent if a worker is to blame. */
  | {
      readonly code: "failed";
      readonly failures: number;
      readonly fault?: { readonly code: PassingFailure; readonly message: string };
    };

/** There is no CPU utilisation to compare with the threshold. */
export interface NoCpu {
  readonly reading: CpuReading;
  readonly threshold: number;
}

/** Every gate by its name, with the facts that it reports. */
export interface GateReasons {
  leader: { readonly isLeader: boolean };
  update: UpdateState;
  obstacle: { readonly obstacles: readonly Obstacle[] };
  quorum: Quorum;
  unready: {
    readonly down: number;
    readonly workers: number;
    readonly ratio: number;
    readonly toleratedWorkers: number;
    readonly toleratedRatio: number;
  };
  minimum: { readonly workers: number; readonly minimum: Minimum; readonly groups: readonly GroupShortfall[] };
  /** `tasks` need a new worker. */
  pending: { readonly tasks: readonly TaskCount[]; readonly unplaceable: readonly UnplaceableTasks[] };
  "cpu-out": CpuLoad | NoCpu;
  spares: {
    readonly spares: number;
    readonly wanted: number;
    /** Absent if the policy wants none. */
    readonly stopped?: {
      readonly workers: number;
      readonly wanted: number;
      /** Set while none is requested, because others could not be stopped. */
      readonly barred?: { readonly retryInSeconds: number; readonly cause: FailureCause };
    };
  };
  /** The zones that are not healthy. */
  zones: { readonly zones: readonly Zone[] };
  quota: {
    readonly exhausted?: { readonly secondsAgo: number; readonly retryInSeconds: number; readonly cause: FailureCause };
  };
  room: { readonly workers: number; readonly maxNodes: number; readonly limits: readonly GrowthLimit[] };
  "cooldown-out": Cooldown;
  /** `held` workers stay until others can replace them, because a minimum counts them. */
  dead: {
    readonly removable: readonly DeadWorker[];
    readonly held: readonly DeadWorker[];
    readonly unrepaired: readonly UnrepairedWorker[];
  };
  manager: ManagerRepair;
  unfinished: { readonly overdue: readonly NodeRef[]; readonly deadlineSeconds: number };
  /** `isHeld`: no worker can be removed for it. */
  maximum: { readonly excess?: Excess; readonly isHeld?: boolean };
  balance: { readonly imbalance?: Imbalance };
  "cpu-in":
    | {
        readonly ratio: number;
        readonly windowSeconds: number;
        readonly workers: number;
        /** Absent if no other worker would remain for the load. */
        readonly ratioWithoutOne?: number;
        readonly threshold: number;
      }
    | NoCpu;
  metrics: { readonly reading: CpuReading; readonly staleAfterSeconds: number };
  drain: { readonly leaving: readonly NodeRef[] };
  coverage: { readonly reporting: number; readonly workers: number; readonly neededRatio: number };
  margin: Quorum;
  /** The zones that are down. */
  "zones-up": { readonly zones: readonly Zone[] };
  "in-flight": { readonly nodes: readonly NodeRef[] };
  "nothing-pending": { readonly tasks: readonly TaskCount[] };
  signals: { readonly needs: readonly SignalNeed[] };
  "allowed-times": { readonly windows: readonly TimeWindow[] };
  "cooldown-in": {
    readonly last?: { readonly event: "scale-out-or-join" | "scale-in"; readonly secondsAgo: number };
    readonly cooldownSeconds: number;
  };
  patience: { readonly lowForSeconds?: number; readonly neededSeconds: number };
  victim: SelectionReason;
}

export type GateName = keyof GateReasons;

/** One condition that was checked before the verdict. */
export interface NamedGate<Name extends GateName> {
  readonly name: Name;
  /** The direction that it applies to. */
  readonly side: "both" | "out" | "in";
  /** A signal asks for an action, one is enough. A guard must let the action pass, all of them. */
  readonly role: "signal" | "guard";
  readonly passed: boolean;
  readonly reason: GateReasons[Name];
}
export type Gate = { [Name in GateName]: NamedGate<Name> }[GateName];
export type GateOf<Name extends GateName> = Extract<Gate, { readonly name: Name }>;

/** The gate of a name, if it was evaluated. */
export function findGate<Name extends GateName>(gates: readonly Gate[], name: Name): GateOf<Name> | undefined {
  return gates.find((gate): gate is GateOf<Name> => gate.name === name);
}
