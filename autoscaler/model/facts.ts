import type { FailureCause, Outage } from "./memory";
import type { MetricsFault, NodeRef, SignalReading, StackManager } from "./observation";
import type { Filter } from "../scheduler/filters";

// Facts that gates and verdicts report, as codes and data; wording/ has their sentences. Ratios are from 0 to 1.

/**
 * Whether the CPU utilisation can be used. The age of the newest sample is negative if the sample is from the future.
 */
export type CpuReading =
  | { readonly code: "fresh" | "stale"; readonly ageSeconds: number }
  | { readonly code: "invalid"; readonly ratio: number }
  | { readonly code: "missing"; readonly fault?: MetricsFault };

/** The CPU load beside the threshold for scale-out. */
export interface CpuLoad {
  readonly ratio: number;
  readonly windowSeconds: number;
  readonly threshold: number;
  /** What the load becomes once these workers have joined or left. */
  readonly forecast?: {
    /** Absent if no worker remains. */
    readonly ratio?: number;
    readonly once: "joined" | "left";
    readonly nodes: readonly NodeRef[];
  };
}

/**
 * `down`: its machines are unreachable. `backoff`: it failed and is skipped. `probation`: its backoff is over and no
 * worker has joined since, so it gets one worker at a time.
 */
export type Zone =
  | { readonly name: string; readonly condition: "healthy" }
  | { readonly name: string; readonly condition: "down"; readonly outage: Outage }
  | {
      readonly name: string;
      readonly condition: "backoff";
      readonly cause: FailureCause;
      readonly retryInSeconds: number;
    }
  | { readonly name: string; readonly condition: "probation"; readonly cause: FailureCause };

/** Whether a zone gets no new workers. */
export function isFailing(zone: Zone | undefined): boolean {
  return zone?.condition === "down" || zone?.condition === "backoff";
}

/** The cluster's minimum now, and what sets it if the settings do not: a schedule by its index, or a signal. */
export interface Minimum {
  readonly nodes: number;
  readonly schedule?: number;
  readonly signal?: string;
}

/** What a signal asks for. */
export interface SignalNeed {
  /** `memory`, or the name of one of the policy's signals. */
  readonly signal: string;
  readonly reading: SignalReading;
  /** Workers that it needs now, and workers below which none is removed; absent without a value. */
  readonly workers?: { readonly needed: number; readonly kept: number };
}

/** Tasks of a service. */
export interface TaskCount {
  readonly service: string;
  readonly count: number;
}

/** Pending tasks that no new worker would take. */
export interface UnplaceableTasks extends TaskCount {
  /**
   * The filters of swarm's scheduler that keep them from a new worker of each group, or from their own node.
   * `did-not-help`: workers were added for them and took none.
   */
  readonly reasons: readonly (Filter | "did-not-help")[];
}

/** A group with fewer workers, running or in flight, than its minimum. */
export interface GroupShortfall {
  readonly group: string;
  readonly workers: number;
  readonly min: number;
}

/** What asks for more workers. */
export type Demand =
  | { readonly code: "group-minimum"; readonly groups: readonly GroupShortfall[] }
  | { readonly code: "cluster-minimum"; readonly workers: number; readonly minimum: Minimum }
  | { readonly code: "pending-tasks"; readonly tasks: readonly TaskCount[] }
  | { readonly code: "cpu"; readonly load: CpuLoad }
  /** New workers replace those that have been down for too long. */
  | { readonly code: "lost-workers"; readonly workers: readonly LostWorker[] }
  /** Spares are missing; `nodes` become some. */
  | { readonly code: "spares"; readonly nodes: readonly NodeRef[]; readonly wanted: number }
  /** Stopped workers are missing; `nodes` become some once they have joined. */
  | { readonly code: "stopped-workers"; readonly nodes: readonly NodeRef[]; readonly wanted: number };

/** The time since the last scale-out or join, beside the cooldown. */
export interface Cooldown {
  /** Absent if there was none. */
  readonly secondsAgo?: number;
  readonly cooldownSeconds: number;
}

/** What prevents more workers. */
export type GrowthLimit =
  | { readonly code: "quota"; readonly cause: FailureCause; readonly retryInSeconds: number }
  | { readonly code: "no-group" }
  | { readonly code: "cluster-maximum"; readonly maxNodes: number; readonly leaving: readonly NodeRef[] }
  | { readonly code: "group-maximum"; readonly group: string; readonly max: number }
  /** The cloud refuses the group's flavor. */
  | {
      readonly code: "group-refused";
      readonly group: string;
      readonly cause: FailureCause;
      readonly retryInSeconds: number;
    }
  | { readonly code: "zone"; readonly zone: Zone }
  | ({ readonly code: "cooldown" } & Cooldown)
  /** Only draining workers are wanted back, and they are above a maximum that was lowered. */
  | { readonly code: "drains-above-maximum" };

/** A worker that has been down for too long. */
export interface LostWorker extends NodeRef {
  readonly because: "lost";
  readonly downSeconds: number;
}

/** A worker that runs nothing and never will: it is removed as soon as no minimum counts it. */
export type DeadWorker = (NodeRef & { readonly because: "did-not-join"; readonly cause: FailureCause }) | LostWorker;

/** A lost worker that is not repaired yet, and what it waits for. */
export interface UnrepairedWorker extends LostWorker {
  readonly until:
    | { readonly code: "zone"; readonly zone: Zone }
    | { readonly code: "group-refused"; readonly cause: FailureCause; readonly retryInSeconds: number }
    /** As many workers as allowed are under repair. */
    | { readonly code: "other-repairs" };
}

/** A manager that the autoscaler may have to replace. */
export interface LostManager {
  readonly name: string;
  /** Id of the entry in the swarm that is replaced. */
  readonly id: string;
  /** Absent if an unfinished replacement has removed the entry. */
  readonly downSeconds?: number;
}

/** What the replacement of a lost manager waits for. */
export type ManagerWait =
  | { readonly code: "held"; readonly held: NonNullable<StackManager["held"]> }
  | { readonly code: "zone"; readonly zone: Zone }
  /** These other managers are not reachable, in maintenance, or being replaced. */
  | { readonly code: "other-managers"; readonly names: readonly string[] }
  /** The other managers are too few for a quorum. */
  | { readonly code: "quorum" }
  | { readonly code: "tolerance" }
  | { readonly code: "backoff"; readonly attempts: number; readonly retryInSeconds: number }
  /** Workers are being added or removed. */
  | { readonly code: "workers" };

/** The manager to replace, if there is one. Its replacement is due unless it has a `wait`. */
export interface ManagerRepair {
  /** Absent if managers are not replaced. */
  readonly afterSeconds?: number;
  readonly manager?: LostManager;
  readonly wait?: ManagerWait;
}

/** More workers than a maximum allows: of a group, or of the cluster. */
export interface Excess {
  readonly group?: string;
  readonly workers: number;
  readonly max: number;
}

/** Why a worker can be removed for low load, or why the best candidate cannot. */
export type SelectionReason =
  | { readonly code: "emptiest"; readonly node: NodeRef; readonly zone: string; readonly workersInZone: number }
  /** Every worker is needed for a minimum, protected, or runs a task that cannot move. */
  | { readonly code: "no-candidate" }
  /** The load would be too high without it; `ratio` is absent if no worker remains. */
  | { readonly code: "load"; readonly node: NodeRef; readonly ratio?: number; readonly threshold: number }
  | { readonly code: "tasks-do-not-fit"; readonly node: NodeRef; readonly service: string };

/** Seconds between two instants, rounded up so that "0 s" never remains. */
export function secondsBetween(from: number, to: number): number {
  return Math.ceil((to - from) / 1000);
}

export interface ZoneSize {
  readonly zone: string;
  readonly workers: number;
}

/** A zone that has at least two workers more than another, and what prevents a move between them, if anything does. */
export interface Imbalance {
  readonly from: ZoneSize;
  readonly to: ZoneSize;
  /** Why no worker can be added. */
  readonly limits?: readonly GrowthLimit[];
  /** Why no worker can be removed. */
  readonly selection?: SelectionReason;
}
