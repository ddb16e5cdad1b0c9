import { OperationError } from "../errors";
import type { StateResource } from "../stack-state/state";
import { swarmIdOf } from "./manager-key";
import type { PreparedCopy } from "./prepare-copy";
import { withRaftManagers, type RaftManager } from "./raft-manager";
import { rebuildManagers } from "./rebuild-managers";
import { requireOff, silentManagers, type ClusterRecovery } from "./recover-cluster";
import { endRestore, hasRestoredSwarm, restoreSwarm } from "./restore-swarm";
import { restoreLabels } from "./restore-labels";

export interface ClusterRestoration extends ClusterRecovery {
  /** The result of `decryptArchive`. */
  readonly archive: Buffer;
  /** True if the backup may be that of another cluster. */
  readonly acceptsOther: boolean;
  /** The stack's state with its secrets in clear text, to rebuild the managers that do not answer. Default: none is. */
  readonly rebuildFrom?: readonly StateResource[] | undefined;
  /** Lets the other nodes join the restored swarm, and deploys the platform. */
  readonly update: (networks: PreparedCopy["networks"]) => Promise<void>;
}

/**
 * Restores the swarm of a cluster from a backup. A manager that does not answer must not be able to come back: it could
 * still have the old swarm. Repeating it completes what an interrupted run left.
 *
 * @throws OperationError if the backup is not that of the cluster, or if the managers may have a swarm. Nothing was
 *   changed then.
 */
export async function restoreCluster(restoration: ClusterRestoration): Promise<void> {
  const { outputs, archive, acceptsOther, rebuildFrom, lost, environment, say } = restoration;
  const id = await swarmIdOf(archive);
  const isForeign = id !== outputs.clusterId;
  if (isForeign && !acceptsOther)
    throw new OperationError(
      `the backup is from the swarm ${id}, but ${outputs.clusterName} had the swarm ${outputs.clusterId}. ` +
        "Nothing was changed. Use a backup of this cluster, or add --other-cluster.",
    );
  const silent = (managers: readonly RaftManager[]): string[] =>
    silentManagers(outputs, managers).filter((name) => !lost.includes(name));
  if (rebuildFrom !== undefined) {
    const names = await withRaftManagers(outputs, async (managers) =>
      (await hasRestoredSwarm(managers, archive)) ? [] : silent(managers),
    );
    await rebuildManagers(restoration, names, rebuildFrom);
  }
  const { nodes, networks } = await withRaftManagers(outputs, async (managers) => {
    if (managers.length > 0) await requireOff(outputs, silent(managers), environment);
    return restoreSwarm({ managers, pools: outputs.madeWith, unlockKeys: outputs.unlockKeys, archive, isForeign, say });
  });
  await restoration.update(networks);
  await restoreLabels(outputs, nodes);
  await withRaftManagers(outputs, endRestore);
}
