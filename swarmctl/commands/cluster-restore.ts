import type { Command } from "@commander-js/extra-typings";
import { clusterOutputs } from "../cluster-outputs";
import { cloudEnvironment } from "../cloud-environment";
import { loadAdopt, loadArchive, loadRestore, loadState } from "../deferred-imports";
import { fetchBackup } from "../fetch-backup";
import { findNode } from "../find-node";
import { examples, identityOption, lockTimeoutOption, lostOption, projectOption, stackOption } from "../options";
import type { Terminal } from "../terminal";
import { readIdentity } from "./backup";
import { recover } from "./cluster-recover";

const description =
  "Restores the swarm from a backup: services, networks, secrets, configs, published ports and labels as they were. " +
  "Then an update lets all nodes join, and deploys the cluster's own stacks; those in the backup never start. " +
  "No manager may be in a swarm. Without --rebuild, it changes nothing if a manager that does not answer may come back. " +
  "If it is interrupted, run it again with the same backup.";

const helpExamples = examples(
  ["the disks of all managers are lost", "swarmctl cluster restore --identity=key.txt --rebuild"],
  ["from a file, on managers in no swarm", "swarmctl cluster restore 2026-01-31T10-00-00Z.age --identity=key.txt"],
);

/** `swarmctl cluster restore`: starts a swarm from a backup. */
export function addClusterRestore(parent: Command, terminal: Terminal): void {
  parent
    .command("restore")
    .summary("restore the swarm from a backup on new managers")
    .description(description)
    .argument("[backup]", "file with a backup, or name of one in the bucket (default: the newest one there)")
    .addOption(identityOption())
    .option("--rebuild", "erase the disks of the managers that do not answer, and boot them from their image")
    .addOption(lostOption())
    .option("--other-cluster", "accept the backup of another cluster")
    .addOption(lockTimeoutOption())
    .addOption(stackOption())
    .addOption(projectOption())
    .addHelpText("after", helpExamples)
    .action(async (name, { identity, rebuild = false, lost = [], otherCluster = false, lockTimeout, ...selection }) => {
      const key = readIdentity(identity);
      const cluster = terminal.cluster(selection);
      const archive = await loadArchive().decryptArchive(await fetchBackup(name, cluster, terminal), key);
      const outputs = await clusterOutputs(cluster, terminal.environment);
      for (const manager of lost) findNode(outputs, manager);
      const pulumi = loadAdopt().pulumiOn(cluster, terminal.environment);
      await loadRestore().restoreCluster({
        outputs,
        archive,
        acceptsOther: otherCluster,
        rebuildFrom: rebuild
          ? loadState().parseStateWithSecrets(await pulumi(["stack", "export", "--show-secrets"]))
          : undefined,
        lost,
        environment: await cloudEnvironment(cluster, terminal.environment),
        say: (line) => {
          terminal.say(line);
        },
        update: async (networks) => {
          await loadAdopt().adoptNetworks(networks, pulumi);
          await recover(cluster, { lost, lockTimeout, mustUpdate: true }, terminal);
        },
      });
      terminal.say(`${cluster.name}: the swarm is restored.`);
    });
}
