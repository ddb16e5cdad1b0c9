import type { Hold } from "../../settings/node-holds";
import type { WorkerSets } from "../../settings/ordinals";
import type { Swarm } from "../scheduler/swarm";
import type { UpdateFailure } from "./failure-kinds";
import type { Resources } from "./resources";

// What a tick observes. Instants are milliseconds since the epoch.

/** A worker by its place: `{ group: "az1", ordinal: 3 }` is az1-3. */
export interface NodeRef {
  readonly group: string;
  readonly ordinal: number;
}

/** A worker of the swarm. A `spare` is ready, and the autoscaler has paused it. One that is also down is `down`. */
export interface ObservedNode extends NodeRef {
  /** Its id in the swarm. */
  readonly id: string;
  readonly name: string;
  readonly zone: string;
  readonly state: "ready" | "down" | "unknown" | "draining" | "spare";
  readonly total: Resources;
  readonly joinedAt: number;
  /** True for a worker that a person protects: it is never drained or removed. */
  readonly protected?: boolean;
  /** How a person keeps the worker out of service. It is never removed and does not count as at work. */
  readonly held?: Hold;
}

/** Mean CPU utilisation over the policy's window. */
export interface CpuUtilisation {
  readonly ratio: number;
  readonly newestSampleAt: number;
  /** Number of workers that report. */
  readonly nodes: number;
}

/** Why there is no CPU utilisation. `message` is another program's or the network's. */
export type MetricsFault =
  | { readonly code: "no-prometheus" }
  | { readonly code: "prometheus-unreachable"; readonly message: string }
  | { readonly code: "series-missing"; readonly series: "utilisation" | "node-count" | "newest-sample" }
  | {
      readonly code: "not-a-figure";
      readonly series: "utilisation" | "node-count" | "newest-sample";
      readonly value: string;
    }
  | { readonly code: "duplicate-series"; readonly series: "utilisation" | "node-count" | "newest-sample" }
  /** Prometheus warns that its answer may be incomplete. */
  | { readonly code: "warnings"; readonly message: string }
  | { readonly code: "other-window"; readonly windows: readonly string[]; readonly wanted: string };

/** The value of a signal, or why there is none. */
export type SignalReading = { readonly value: number } | { readonly fault: string };

/** A worker that was requested and is not ready. */
export interface NodeInFlight extends NodeRef {
  readonly zone: string;
  /** When it was requested. */
  readonly since: number;
}

/** A worker whose server is stopped. */
export interface StoppedNode extends NodeRef {
  /** True if a new worker would be built differently. Such a worker is not started any more. */
  readonly stale: boolean;
}

export interface ObservedManager {
  readonly name: string;
  readonly zone: string;
  readonly reachable: boolean;
}

/** A manager that the stack has, and what the swarm reports of it. */
export interface StackManager {
  readonly name: string;
  readonly zone: string;
  /** Id of its entry in the swarm; absent if it has none. A new server gets another one. */
  readonly id?: string;
  /**
   * `lost`: down, and unreachable in raft. `removed`: no member of the raft group, and not ready. `unsure`: any other
   * state between them and `ready`, such as that of a manager that joins.
   */
  readonly state: "ready" | "lost" | "removed" | "unsure";
  /** How a person keeps it from being replaced. `maintenance` includes a patch. */
  readonly held?: Hold["code"] | "protected";
}

/**
 * How an action failed. `refused` means that nothing was started (e.g. another update holds the lock); no backoff
 * follows.
 */
export interface Failure {
  readonly kind: UpdateFailure | "refused";
  /** Absent if the failure is not about one zone. */
  readonly zone?: string;
  /** The workers of the action that failed. */
  readonly nodes: readonly NodeRef[];
  readonly at: number;
  /** The message of the cloud or the update. */
  readonly message: string;
}

/** Something that keeps this instance from acting at all. */
export type Obstacle =
  /** A person has paused the autoscaler; without `until`, until a person resumes it. */
  | {
      readonly code: "paused";
      readonly since: number;
      readonly until?: number | undefined;
      readonly reason?: string | undefined;
    }
  /** Another instance holds the record. */
  | { readonly code: "other-instance"; readonly host: string; readonly pid: number; readonly seenSecondsAgo: number }
  /** This checkout's program differs from the deployed one; both by their fingerprints. */
  | { readonly code: "other-program"; readonly own: string; readonly deployed: string };

export interface Observation {
  /** Ordinals that the last update left, from the stack's outputs. */
  readonly workerSets: WorkerSets;
  /** Workers whose servers are stopped: neither in `workerSets` nor in the swarm. Default: none. */
  readonly stopped?: readonly StoppedNode[];
  /** The swarm's workers of the policy's groups. */
  readonly nodes: readonly ObservedNode[];
  /** Servers that exist or are being created and have never been ready in the swarm. */
  readonly inFlight: readonly NodeInFlight[];
  /** All nodes with their tasks, as swarm's scheduler sees them. */
  readonly swarm: Swarm;
  /** Of all workers; absent if Prometheus has none or does not answer. */
  readonly cpu?: CpuUtilisation;
  /** Why `cpu` is absent. */
  readonly cpuFault?: MetricsFault;
  /** Cores in use by services whose load every worker brings with it; default 0. */
  readonly fixedCores?: number;
  /** By zone. */
  readonly zoneCpu: Readonly<Record<string, CpuUtilisation>>;
  /** Share of the workers' memory that is in use; absent if it cannot be read. */
  readonly memoryRatio?: number;
  /** The policy's signals by name. */
  readonly signals?: Readonly<Record<string, SignalReading>>;
  /** The members of the raft group. */
  readonly managers: readonly ObservedManager[];
  /** Default: none, so that no manager is replaced. */
  readonly stackManagers?: readonly StackManager[];
  /** True if the autoscaler runs on the raft leader, or may act regardless of where it runs. */
  readonly leader: boolean;
  /** Zones that the cloud reports as unavailable. */
  readonly unavailableZones: readonly string[];
  /** Recent failures; each is counted once, by its time. */
  readonly failures: readonly Failure[];
  readonly obstacles: readonly Obstacle[];
}

export function nodeKey({ group, ordinal }: NodeRef): string {
  return `${group}-${ordinal}`;
}

/** A worker's place without whatever else is known of it. */
export function refOf({ group, ordinal }: NodeRef): NodeRef {
  return { group, ordinal };
}

/** The keys of all workers of some sets. */
export function keysOf(sets: WorkerSets): string[] {
  return Object.entries(sets).flatMap(([group, ordinals]) => ordinals.map((ordinal) => nodeKey({ group, ordinal })));
}

/** True for a worker that runs nothing. */
export function isDown({ state }: ObservedNode): boolean {
  return state === "down" || state === "unknown";
}

/** Number of nodes by group. */
export function countByGroup(nodes: readonly NodeRef[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const { group } of nodes) counts.set(group, (counts.get(group) ?? 0) + 1);
  return counts;
}
