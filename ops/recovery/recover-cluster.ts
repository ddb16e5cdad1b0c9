import type { ClusterOutputs } from "../../settings/outputs";
import { OperationError } from "../errors";
import { OpenStack } from "../openstack/client";
import { listServers } from "../openstack/find-marked";
import { withRaftManagers, type RaftManager } from "./raft-manager";
import { recoverQuorum } from "./recover-quorum";

export interface ClusterRecovery {
  readonly outputs: ClusterOutputs;
  /** Managers that never come back, whatever OpenStack says about their servers. */
  readonly lost: readonly string[];
  readonly environment: NodeJS.ProcessEnv;
  readonly say: (line: string) => void;
}

/** What is left to do after the recovery. */
export interface Missing {
  /** True if the quorum was lost, and false if there was one already. */
  readonly wasLost: boolean;
  /** Managers outside the raft group that run. The next update lets them join again. */
  readonly apart: readonly string[];
  /** Managers outside the raft group that do not answer. They must be replaced. */
  readonly gone: readonly string[];
}

/**
 * Recovers the quorum of a cluster from the managers that answer. The others must not be able to come back while the
 * old raft group counts them: together they could still have its quorum.
 *
 * @throws OperationError if one of them may come back. Nothing was changed then.
 */
export async function recoverCluster({ outputs, lost, environment, say }: ClusterRecovery): Promise<Missing> {
  const names = outputs.access.managers.map(({ name }) => name);
  return withRaftManagers(outputs, async (managers) => {
    const silent = silentManagers(outputs, managers);
    const { survivor, wasLost, voters } = await recoverQuorum({
      managers,
      pools: outputs.madeWith,
      unlockKeys: outputs.unlockKeys,
      say,
      confirm: async (chosen) => {
        await requireOff(
          outputs,
          silent.filter((name) => !lost.includes(name)),
          environment,
        );
        say(`${chosen}: becomes the only manager.`);
      },
    });
    say(wasLost ? `${survivor}: leads the swarm alone.` : `${survivor}: the swarm has a quorum.`);
    const missing = names.filter((name) => !voters.includes(name));
    return {
      wasLost,
      apart: missing.filter((name) => !silent.includes(name)),
      gone: missing.filter((name) => silent.includes(name)),
    };
  });
}

/** Names of the managers that do not answer. */
export function silentManagers(
  { access }: Pick<ClusterOutputs, "access">,
  answering: readonly RaftManager[],
): string[] {
  return access.managers.map(({ name }) => name).filter((name) => !answering.some((manager) => manager.name === name));
}

/** Fails unless the servers of these managers are off or deleted. */
export async function requireOff(
  { clusterName }: Pick<ClusterOutputs, "clusterName">,
  managers: readonly string[],
  environment: NodeJS.ProcessEnv,
): Promise<void> {
  if (managers.length === 0) return;
  const servers = await listServers(await OpenStack.open(environment), clusterName);
  const faults = mayComeBack(managers, servers);
  if (faults.length > 0) throw new OperationError(faults.join("\n"));
}

/** Statuses of a server that does not run until somebody starts it (Compute API, "Server status"). */
const offStatuses: readonly (string | undefined)[] = ["SHUTOFF", "SHELVED", "SHELVED_OFFLOADED", "SOFT_DELETED"];

/** Returns a message for each manager whose server may come back by itself. */
export function mayComeBack(
  managers: readonly string[],
  servers: readonly { readonly name: string; readonly status?: string }[],
): string[] {
  return servers
    .filter(({ name, status }) => managers.includes(name) && !offStatuses.includes(status))
    .map(
      ({ name, status = "in an unknown state" }) =>
        `${name}: does not answer, but its server is ${status}. ` +
        `Wait if it is still booting. Otherwise reboot it with \`openstack server reboot --hard ${name}\`. ` +
        `If it is lost, run \`openstack server stop ${name}\` and repeat this command; ` +
        `if its host is lost too, add --lost=${name}.`,
    );
}
