import type { Pause } from "../../ops/swarm/autoscaler-pause";
import type { SwarmNodeState } from "../../ops/swarm/nodes";
import type { SwarmService, SwarmTask, SwarmVolume } from "../../ops/swarm/services";
import type { KeptRecord } from "../../ops/swarm/config-record";
import type { UpdateStep } from "../../ops/pulumi/events";
import type { Signal } from "../../settings/autoscale";
import type { WorkerSets } from "../../settings/ordinals";
import type { ClusterOutputs } from "../../settings/outputs";
import type { GateOf } from "../model/gate";
import type { CpuUtilisation, MetricsFault, SignalReading } from "../model/observation";
import type { FlavorSizes } from "../model/policy";

// What the loop talks to: metrics, the swarm, the stack, and receivers of notifications. Tests and dry runs use others.

/** What a tick reads from Prometheus. */
export interface ClusterMetrics {
  /** Mean of all workers; absent if it cannot be read. */
  readonly cpu?: CpuUtilisation;
  /** Why `cpu` is absent. */
  readonly fault?: MetricsFault;
  /** Mean of the workers of each zone. */
  readonly zoneCpu: Readonly<Record<string, CpuUtilisation>>;
  /** Cores that each service uses, by its name; empty if unknown. */
  readonly serviceCores: Readonly<Record<string, number>>;
  /** Share of the workers' memory that is in use; absent if it cannot be read. */
  readonly memoryRatio?: number;
  /** Seconds since Prometheus evaluated its rules for the utilisation; absent if it has not. */
  readonly ageSeconds?: number;
  /** The signals that were asked for, by name. */
  readonly signals?: Readonly<Record<string, SignalReading>>;
}

export interface MetricsPort {
  /** Reads the utilisation over a window, and signals. Never fails: `fault` says what cannot be read. */
  read(windowSeconds: number, signals: readonly Pick<Signal, "name" | "query">[]): Promise<ClusterMetrics>;
}

/** The state of the swarm at one moment. */
export interface SwarmView {
  readonly nodes: readonly SwarmNodeState[];
  /** Tasks of every state. */
  readonly tasks: readonly SwarmTask[];
  /** Absent if no task mounts a volume that the cluster manages. */
  readonly volumes?: readonly SwarmVolume[];
  readonly services: readonly SwarmService[];
  /** The autoscaler's own record in the swarm; absent before its first tick. */
  readonly record?: KeptRecord | undefined;
  /** Set if a person has paused the autoscaler; it may be over. */
  readonly pause?: Pause | undefined;
}

export interface SwarmPort {
  /** @throws OperationError when no manager answers. */
  view(access: ClusterOutputs["access"]): Promise<SwarmView>;
  /** Replaces the record that was read. @throws BusyError if another instance has replaced it in between. */
  writeRecord(text: string, known: KeptRecord | undefined): Promise<KeptRecord>;
  /** Drains a node and labels it as drained by the autoscaler. A node that is not active stays as it is. */
  drain(nodeId: string, mark: string): Promise<void>;
  /** Pauses a node and labels it as a spare of the autoscaler. A node that is not active stays as it is. */
  pause(nodeId: string, mark: string): Promise<void>;
  /** Removes these labels, and activates the node unless a person has taken it out of service in the meantime. */
  activate(nodeId: string): Promise<void>;
  /** Force-updates a service, so that the swarm places its tasks again. */
  forceUpdate(serviceId: string): Promise<void>;
  /** Changes the number of replicas of a service. */
  setReplicas(serviceId: string, replicas: number): Promise<void>;
  close(): void;
}

/** The worker sets that an update is to create, and those that the decision was based on. */
export interface UpdateOrder {
  readonly wanted: WorkerSets;
  readonly expected: WorkerSets;
  /** Workers whose servers must be stopped, or stay so. Default: those of the last update. */
  readonly stopped?: WorkerSets;
  /** The manager whose server it replaces in place. Default: none. */
  readonly replace?: { readonly name: string; readonly serverUrn: string };
  readonly timeoutSeconds: number;
}

export interface StackPort {
  /**
   * The outputs of the last update, from a cache unless they have to be fresh. @throws OperationError if they cannot be
   * read and are not cached.
   */
  outputs(fresh: boolean): Promise<ClusterOutputs>;
  /** Fingerprint of the program that an update runs. */
  readonly program: string;
  /**
   * Runs an update to its end.
   *
   * @throws BusyError if another update runs: nothing was started.
   * @throws UpdateError if it fails or is interrupted.
   */
  update(order: UpdateOrder, signal: AbortSignal): Promise<readonly UpdateStep[]>;
  /** Reads in the background what the next update would wait for. Never fails. */
  readAhead(): void;
  /** Whose update holds the stack's lock; undefined if none does or the backend does not answer. Never fails. */
  lockHolder(): Promise<string | undefined>;
  /** Zones that the cloud reports as unavailable; empty if it does not answer. */
  unavailableZones(): Promise<readonly string[]>;
  /** What the cloud's flavors offer; empty if it has not answered yet. */
  flavors(): Promise<FlavorSizes>;
}

/** The start or the end of a scale-out, a scale-in or the replacement of a manager, for notifications. */
export interface ScaleEvent {
  /** Id of the action; its start and its end have the same. */
  readonly operation: string;
  readonly phase: "started" | "done" | "failed";
  readonly kind: "scale-out" | "scale-in" | "replace";
  /** Workers before it, and after it (at its start: as planned). */
  readonly from: number;
  readonly to: number;
  readonly why: string;
  /** Workers by `<group>-<ordinal>`, a manager by its name. */
  readonly nodes: readonly string[];
  /** From the decision to the last worker; absent at its start. */
  readonly seconds?: number;
  readonly at: number;
}

/** The gate that is closed because there is no usable CPU utilisation. */
export type BlindGate = GateOf<"metrics"> | GateOf<"coverage">;

/** The autoscaler has no usable CPU utilisation. */
export interface Blindness {
  readonly since: number;
  readonly gate: BlindGate;
}

/** Sends notifications. Never fails, since a scale-out must not depend on a message. */
export interface NotifyPort {
  scaled(event: ScaleEvent): Promise<void>;
  blind(blindness: Blindness): Promise<void>;
}

export interface Clock {
  /** Milliseconds since the epoch. */
  now(): number;
  /** Milliseconds since any fixed moment, by a clock that nobody sets. */
  elapsed(): number;
}

export interface LoopPorts {
  readonly metrics: MetricsPort;
  readonly swarm: SwarmPort;
  readonly stack: StackPort;
  readonly notify: NotifyPort;
  readonly clock: Clock;
}
