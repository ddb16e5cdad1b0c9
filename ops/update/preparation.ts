import type { Previous } from "../../settings/previous";
import type { ClusterAccess, ClusterFacts } from "../../settings/outputs";
import type { PublishSettings } from "../../settings/publish";
import type { KeptParts, LeavingManager, Repairs, WrappedTokens } from "../../settings/specs";
import type { Growth } from "../openstack/growth";
import type { PendingCreate, StackState, StateResource } from "../stack-state/state";

/** What `readPreviousState` found. */
export interface PreviousState extends StackState {
  /**
   * Rejects if the plan guard refuses this update. Absent in a preview, and if there is no server that an update could
   * damage; the rules of the settings check who may reach the servers.
   */
  readonly planVerdict?: Promise<unknown>;
}

/** What `prepareUpdate` needs to know. */
export interface Preparation extends PreviousState {
  readonly cluster: string;
  /** Number of the last complete update, from the stack's outputs. 0 if there was none. */
  readonly serial: number;
  /** Access to the cluster, from the last complete update. Absent if there was none. */
  readonly access?: ClusterAccess;
  /** The cluster's Vault, from the last complete update. Absent if it had none, or should no longer have one. */
  readonly vault?: ClusterFacts["vault"];
  /** The parts of the swarm that should exist after this update. */
  readonly kept: KeptParts;
  /** What the cluster has and may have. Absent: the quotas are not compared with it. */
  readonly growth?: Growth;
  /** Ports that this update publishes. Default: none. */
  readonly publish?: PublishSettings;
  /** True if no network may reach SSH after this update. Default: false. */
  readonly closesSsh?: boolean;
  readonly environment: NodeJS.ProcessEnv;
}

/** What `prepareUpdate` found, for the rest of the update. */
export interface Prepared {
  /** All resources in the state before this update. Empty in a preview. */
  readonly state: readonly StateResource[];
  /** Logical names of servers that exist in ERROR and never ran. */
  readonly failedServers: ReadonlySet<string>;
  /** Managers that this update removes from the swarm before it deploys the stacks. None in a preview. */
  readonly leavingManagers: readonly LeavingManager[];
  /** The parts of the swarm that this update repairs. */
  readonly repairs: Repairs;
  /** Resources that killed updates were creating. */
  readonly pending: readonly PendingCreate[];
  /** Number of this update. In a preview: the number of the last complete update. */
  readonly serial: number;
  /** In a preview: settles when everything is reported. The resources need not wait for it. */
  readonly reported?: Promise<void>;
  /** What the swarm says now, instead of what the outputs say. Empty without a swarm, and in a preview. */
  readonly fromSwarm: Pick<Previous, "joinToken">;
  /** Join tokens of new workers. Absent without Vault, and in a preview. */
  readonly wrappedTokens?: WrappedTokens;
}
