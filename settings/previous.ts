import * as pulumi from "@pulumi/pulumi";
import type { ExistingManager } from "./addresses";
import { firstKeys, type KeyGenerations } from "./key-generations";
import type { MadeWith } from "./made-with";
import { setsOf, type WorkerSets } from "./ordinals";
import { readClusterOutputs, readNames, type ClusterAccess, type ClusterFacts } from "./outputs";
import { countPossibleNodes } from "./overlays";
import type { Settings } from "./schema";
import { withStarted } from "./stopped-workers";
import { userNamespacesLabel } from "./user-namespaces";

/** What the last update recorded in the outputs of this stack; empty before the first update. */
export interface Previous {
  /** The settings that the cluster was created with; absent if there is no cluster yet. */
  readonly madeWith?: MadeWith;
  readonly managers: readonly ExistingManager[];
  /** The same managers, and those that an update has added since then without completing. */
  readonly existingManagers: readonly ExistingManager[];
  readonly workerSets: WorkerSets;
  /** Workers whose servers it left stopped. */
  readonly stopped: WorkerSets;
  readonly workerGroups: ClusterFacts["workerGroups"];
  /** Names of the workers with user namespaces. They keep them until they are replaced. */
  readonly workersWithUserNamespaces: readonly string[];
  readonly keyGenerations: KeyGenerations;
  /** Number of the last complete update; 0 before the first one. */
  readonly serial: number;
  /** Policies of the managers' server groups, oldest first; empty before the first update. */
  readonly managerGroupPolicies: readonly Settings["managerAntiAffinity"][];
  /** Access to the cluster, not encrypted; absent if there is no cluster yet. */
  readonly access?: ClusterAccess;
  /** Maximum number of nodes that its settings allowed. */
  readonly maxNodes: number;
  /** The swarm's join token for workers; absent if there is no swarm yet. Secret. */
  readonly joinToken?: pulumi.Output<string>;
  /** Absent if the cluster has no Vault. The keys are not encrypted. */
  readonly vault?: NonNullable<ClusterFacts["vault"]>;
  /** Name of the manager that stores the logs; absent if none does. */
  readonly logStore?: string;
  /** IPv6 network of the servers; absent if they have only IPv4. */
  readonly ipv6Cidr?: string;
}

/** What the stack's state says about a cluster. It is empty if the state cannot be read. */
export interface ExistingParts {
  /** The choices that can no longer change. */
  readonly made: Partial<MadeWith>;
  /** The managers that have a port. */
  readonly managers: readonly ExistingManager[];
  /** The workers whose servers run. */
  readonly runningWorkers: WorkerSets;
}

/**
 * Reads the outputs of the last update and what exists of the cluster.
 *
 * @param isPlanned true if a program has planned the workers of this update from the outputs.
 * @returns the last update, and the choices of the cluster that can no longer change.
 */
export async function readCluster(
  readExisting: () => Promise<ExistingParts>,
  isPlanned: boolean,
): Promise<{ readonly previous: Previous; readonly before: Partial<MadeWith> }> {
  const [last, found] = await Promise.all([readPrevious(), readExisting()]);
  const known = last.managers.map(({ name }) => name);
  const added = found.managers.filter(({ name }) => !known.includes(name));
  const previous: Previous = {
    ...last,
    ...(isPlanned ? {} : withStarted(last, found.runningWorkers)),
    existingManagers: [...last.managers, ...added],
  };
  return { previous, before: previous.madeWith ?? found.made };
}

/** Reads what the last update recorded. */
async function readPrevious(): Promise<Omit<Previous, "existingManagers">> {
  const self = new pulumi.StackReference(`${pulumi.getOrganization()}/${pulumi.getProject()}/${pulumi.getStack()}`);
  const values = readNames.map(async (name): Promise<[string, unknown]> => {
    const details = await self.getOutputDetails(name);
    return [name, details.value ?? details.secretValue];
  });
  const outputs = readClusterOutputs(Object.fromEntries(await Promise.all(values)));
  if (outputs === undefined)
    return {
      workerSets: {},
      stopped: {},
      workerGroups: {},
      workersWithUserNamespaces: [],
      keyGenerations: firstKeys,
      serial: 0,
      managerGroupPolicies: [],
      managers: [],
      maxNodes: 0,
    };
  const { joinTokens, serial = 0, managerGroupPolicies = [], workerGroups, vault, logs, ipv6Cidr } = outputs;
  const managers = outputs.nodes.filter(({ role }) => role === "manager");
  return {
    madeWith: outputs.madeWith,
    managers,
    workerSets: outputs.workerSets,
    stopped: setsOf(outputs.stoppedWorkers ?? []),
    workerGroups,
    workersWithUserNamespaces: outputs.nodes
      .filter(({ labels }) => labels?.[userNamespacesLabel] === "true")
      .map(({ name }) => name),
    keyGenerations: outputs.keyGenerations ?? firstKeys,
    serial,
    managerGroupPolicies,
    access: outputs.access,
    maxNodes: countPossibleNodes({ managers: managers.length, workerGroups }),
    joinToken: pulumi.secret(joinTokens.worker),
    ...(vault === undefined ? {} : { vault }),
    ...(logs === undefined ? {} : { logStore: logs.node }),
    ...(ipv6Cidr === undefined ? {} : { ipv6Cidr }),
  };
}
