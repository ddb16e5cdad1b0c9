import type { Command } from "@commander-js/extra-typings";
import type { ClusterOutputs } from "../../settings/outputs";
import { cloudEnvironment } from "../cloud-environment";
import { clusterOutputs } from "../cluster-outputs";
import { loadRecoverCluster } from "../deferred-imports";
import { loadRollout } from "../deferred-parts";
import { findNode } from "../find-node";
import { examples, lockTimeoutOption, lostOption, projectOption, stackOption } from "../options";
import type { Cluster } from "../project";
import { readHealth } from "../read-health";
import { planReplacement } from "../rollout/plan";
import type { Rollout } from "../rollout/rollout";
import { upCommand, type Terminal } from "../terminal";
import { replace } from "./node-replace";

const description =
  "Brings back a swarm that has lost its quorum: " +
  "most managers are lost, or all certificates expired while the servers were off. " +
  "The manager with the newest data becomes the only one and keeps everything: " +
  "services, networks, secrets, configs, nodes. Its own tasks restart; all others keep running. " +
  "Then updates replace the lost managers, and the others join again. " +
  "If the swarm gets a quorum by itself within a minute, it only lets missing nodes join. " +
  "Changes nothing if a manager that does not answer may come back. If it is interrupted, run it again.";

/** `swarmctl cluster recover`: brings back a swarm without a quorum. */
export function addClusterRecover(parent: Command, terminal: Terminal): void {
  parent
    .command("recover")
    .summary("bring back a swarm that has lost its quorum")
    .description(description)
    .argument("[name]", "name of the cluster; optional if there is only one")
    .addOption(lostOption())
    .addOption(lockTimeoutOption())
    .addOption(stackOption())
    .addOption(projectOption())
    .addHelpText(
      "after",
      examples(
        ["two of three managers are lost, and their servers are off", "swarmctl cluster recover prod-swarm-alpha"],
        [
          "the host of a manager is lost, too",
          "swarmctl cluster recover prod-swarm-alpha --lost=prod-swarm-alpha-manager-az2-0",
        ],
      ),
    )
    .action(async (name, { lost = [], lockTimeout, stack, project }) => {
      await recover(terminal.cluster({ name, stack, project }), { lost, lockTimeout }, terminal);
    });
}

interface RecoverOptions {
  readonly lost: readonly string[];
  readonly lockTimeout: number | undefined;
  /** True to run an update even if no node is missing. Default: false. */
  readonly mustUpdate?: boolean;
}

/** Makes one manager the only one, then adds the others again by updates. */
export async function recover(
  cluster: Cluster,
  { lost, lockTimeout, mustUpdate = false }: RecoverOptions,
  terminal: Terminal,
): Promise<void> {
  const outputs = await clusterOutputs(cluster, terminal.environment);
  for (const manager of lost) findNode(outputs, manager);
  const { wasLost, apart, gone } = await loadRecoverCluster().recoverCluster({
    outputs,
    lost,
    environment: await cloudEnvironment(cluster, terminal.environment),
    say: (line) => {
      terminal.say(line);
    },
  });
  const rolloutOf = (names: readonly string[]): Rollout =>
    new (loadRollout().Rollout)(cluster, terminal, (...now) => planReplacement(...now, names), lockTimeout);
  for (const manager of gone) {
    const rollout = rolloutOf([manager]);
    await rollout.whenFree(() => replace(manager, rollout, upCommand(cluster), false, terminal));
  }
  // each replacement is an update, which also lets the others join
  if (gone.length === 0 && (mustUpdate || wasLost || apart.length > 0 || (await hasAbsentNodes(outputs)))) {
    terminal.say("running an update, so that all nodes join the swarm again.");
    const rollout = rolloutOf([]);
    await rollout.whenFree(() => rollout.update());
  }
  terminal.say(`${cluster.name}: all ${outputs.access.managers.length} managers are in the swarm.`);
}

/** True if a node is not ready, e.g. because its certificate has expired and an earlier run ended before its update. */
async function hasAbsentNodes(outputs: ClusterOutputs): Promise<boolean> {
  return (await readHealth(outputs)).nodes.some(({ state }) => state !== "ready");
}
