import type { ClusterOutputs } from "../../../settings/outputs";
import type { LabStack } from "../support/stack";

/** The cluster before a fault, and the nodes that the fault may choose. */
export interface Scene {
  readonly cluster: LabStack;
  readonly outputs: ClusterOutputs;
  /** The manager that leads the swarm. */
  readonly leader: string;
  /** A worker that runs a task of the demo, in the leader's zone if there is one. */
  readonly worker: string;
}

export interface Bound {
  /** Seconds within which a cluster heals. */
  readonly seconds: number;
  /** The same for emulated servers, several to a processor. */
  readonly emulated: number;
  /** Requests that may fail. Default: any number, because a machine that dies takes its requests along. */
  readonly failedRequests?: number;
}

/** The bound of a fault that no client may notice. */
export const unnoticed: Bound = { seconds: 10, emulated: 30, failedRequests: 0 };

/** One way to break a running cluster. `make chaos` makes each while clients send requests and write to the swarm. */
export interface Fault {
  /** What `FAULT` selects it by. */
  readonly name: string;
  /** What happens, as a clause: "the leader loses its power". */
  readonly what: string;
  readonly bound: Bound;
  /** True if `make test` makes it too, in a cluster of one manager and two workers. Default: false. */
  readonly isShort?: boolean;
  /** Nodes whose tasks the fault ends. The swarm has to replace these tasks. */
  readonly hit: (scene: Scene) => readonly string[];
  /** Throws if this cluster cannot bear the fault or its end. Nothing was touched then. */
  readonly check?: (scene: Scene) => Promise<void>;
  readonly inject: (scene: Scene) => Promise<void>;
  /** Takes the fault back. Also runs if `inject` failed halfway. */
  readonly reset: (scene: Scene) => Promise<void>;
  /** A further condition for the cluster to be healed, beside writes, tasks and requests. */
  readonly isHealed?: (scene: Scene) => Promise<boolean>;
}
