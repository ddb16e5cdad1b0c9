import type { ClusterOutputs } from "../../settings/outputs";
import type { CloudFacts } from "./readings/cloud";
import type { ManagerFacts } from "./readings/managers";
import type { MonitoringFacts, TestAlert } from "./readings/monitoring";
import type { RegistryAnswer } from "./readings/registries";
import type { SwarmFacts } from "./readings/swarm";

/** What the checks look at. Each part is read by itself, so that one that does not answer leaves the others. */
export interface Parts {
  /** How each manager answers. */
  readonly logins: readonly Login[];
  /** What the swarm says, by a manager with a quorum. */
  readonly swarm: SwarmFacts;
  readonly registries: readonly RegistryAnswer[];
  /** What the managers say about themselves. */
  readonly managers: readonly ManagerFacts[];
  /** How the ingress address answers to this machine: an HTTP status, or the reason why there is none. */
  readonly ingress: number | string;
  readonly cloud: CloudFacts;
  readonly monitoring: MonitoringFacts;
  readonly testAlert: TestAlert;
}
export type PartName = keyof Parts;

export interface Login {
  readonly name: string;
  /** Why the manager cannot be used. Absent if it can. */
  readonly fault?: string;
}

/** Why a part is missing. */
export interface Missing {
  readonly reason: string;
  /** False if the cluster does not have this part. */
  readonly isFault: boolean;
}

export interface Facts extends Partial<Parts> {
  readonly outputs: ClusterOutputs;
  /** Milliseconds since 1970. */
  readonly now: number;
  readonly missing: Readonly<Partial<Record<PartName, Missing>>>;
}
