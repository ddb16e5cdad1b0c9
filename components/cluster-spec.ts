import type * as pulumi from "@pulumi/pulumi";
import { firstKeys, type KeyGenerations } from "../settings/key-generations";
import type { Previous } from "../settings/previous";
import { madeWith, type MadeWith } from "../settings/made-with";
import type { WorkerSets } from "../settings/ordinals";
import { planSharedSubnets } from "../settings/overlays";
import type { Settings } from "../settings/schema";
import type { SecretKey } from "../settings/secrets";
import { noRepairs, type LeavingManager, type Repairs, type WrappedTokens } from "../settings/specs";
import { planCluster, type ClusterPlan } from "./plan";

/**
 * The arguments of `SwarmCluster`. Only `settings` is required. The arguments after `autoscalerImageTag` are facts that
 * a program collects before an update, as `index.ts` does with `ops/update/prepare.ts`. Each one says what an update
 * does without it.
 */
export interface SwarmClusterArgs {
  /**
   * The validated settings, as `parseSettings` returns them (`settings/parse.ts`). `docs/configuration.md` describes
   * each key.
   */
  readonly settings: Settings;
  /** Secrets by key (`settings/secrets.ts`). Default: none. */
  readonly secrets?: Partial<Readonly<Record<SecretKey, pulumi.Input<string>>>>;
  /** Ordinals of the workers by group, e.g. `{ az1: [0, 1, 3] }`. Default: the `min` lowest ordinals of each group. */
  readonly workerSets?: WorkerSets;
  /** Workers whose servers are off, in the same form, as far as the limits allow it. Default: none. */
  readonly stoppedWorkers?: WorkerSets;
  /**
   * Tag of the autoscaler's image. Required if `settings.autoscalerService` is set. The autoscaler updates the stack
   * with the program in its image, which is `index.ts` of this project, so other programs cannot use it.
   */
  readonly autoscalerImageTag?: string;
  /**
   * Facts of the last update; `loadSettings` reads them from the stack's outputs. Default: none. New nodes then get
   * their join token over SSH instead of in user data, an edit of `managerAntiAffinity` has no effect, and `vaultKey`
   * cannot change.
   */
  readonly previous?: Pick<Previous, "managers" | "managerGroupPolicies" | "joinToken" | "vault"> &
    Partial<Pick<Previous, "existingManagers" | "logStore" | "workersWithUserNamespaces">>;
  /**
   * Choices that the cluster keeps for life, e.g. its address ranges. Default: those in the state; for a new cluster,
   * those that follow from `settings`.
   */
  readonly made?: MadeWith;
  /**
   * Generations of the SSH keys that are in force (`settings/key-generations.ts`). Default: those that a new cluster
   * starts with. Pass what the last update left in `facts`, otherwise a rotation is undone and locks the program out.
   */
  readonly keyGenerations?: KeyGenerations;
  /** Parts of the swarm that this update repairs. Default: none; what was removed by hand stays removed. */
  readonly repairs?: Repairs;
  /** Logical names of servers that exist in ERROR and never ran. This update replaces them. Default: none. */
  readonly failedServers?: ReadonlySet<string>;
  /**
   * Managers that the settings no longer have. This update removes them from the swarm as soon as the others are in it.
   * Default: none; Pulumi then removes them at the end, after all stacks are deployed.
   */
  readonly leavingManagers?: readonly LeavingManager[];
  /** Join tokens for new workers, which Vault accepts once. Default: none; they get their token over SSH. */
  readonly wrappedTokens?: WrappedTokens;
  /**
   * Runs before the shared overlay networks are created, e.g. to remove leftover networks. Creation waits for the
   * returned output. Default: does nothing; a leftover network then fails the update.
   *
   * @param access access to the cluster as JSON; secret.
   * @param mark the owner mark of the cluster's resources.
   * @returns `access`, unchanged.
   */
  readonly prepareNetworks?: (access: pulumi.Output<string>, mark: pulumi.Output<string>) => pulumi.Output<string>;
}

/** The arguments with all defaults, and the plan that follows from them. */
export type ClusterSpec = Omit<
  Required<SwarmClusterArgs>,
  "autoscalerImageTag" | "wrappedTokens" | "workerSets" | "stoppedWorkers"
> &
  Pick<SwarmClusterArgs, "autoscalerImageTag" | "wrappedTokens"> & { readonly plan: ClusterPlan };

const noPrevious: ClusterSpec["previous"] = { managers: [], managerGroupPolicies: [] };

/** Fills in the defaults. Pure. */
export function completeSpec({ workerSets = {}, stoppedWorkers: stopped, ...args }: SwarmClusterArgs): ClusterSpec {
  const { settings } = args;
  const { managers, existingManagers = managers, logStore, workersWithUserNamespaces } = args.previous ?? noPrevious;
  return {
    secrets: {},
    previous: noPrevious,
    made: madeWith(settings, planSharedSubnets(settings)),
    keyGenerations: firstKeys,
    repairs: noRepairs,
    failedServers: new Set(),
    leavingManagers: [],
    prepareNetworks: (access) => access,
    ...args,
    ...(settings.vault === undefined ? {} : { previous: withoutTokens(args.previous) }),
    plan: planCluster(settings, workerSets, {
      managers: existingManagers,
      logStore,
      stopped,
      workersWithUserNamespaces,
    }),
  };
}

/**
 * With Vault, no user data has the swarm's join token: new workers get a wrapped one, managers get theirs over SSH. So
 * neither the metadata service nor the console of a node holds anything that admits a second one.
 */
function withoutTokens({ managers, managerGroupPolicies, vault } = noPrevious): ClusterSpec["previous"] {
  return { managers, managerGroupPolicies, ...(vault === undefined ? {} : { vault }) };
}
