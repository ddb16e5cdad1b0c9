import { existsSync } from "node:fs";
import type { Command } from "@commander-js/extra-typings";
import type { ClusterAccess, ClusterOutputs } from "../../settings/outputs";
import { messageOf, OperationError } from "../../ops/errors";
import type { StackPlace } from "../../ops/pulumi/run";
import type { PlatformContents } from "../../ops/recovery/platform";
import { align } from "../../ops/table";
import { clusterOutputs } from "../cluster-outputs";
import {
  loadArchive,
  loadBackups,
  loadBootCopy,
  loadDataDisks,
  loadPlatform,
  loadRaftManager,
} from "../deferred-imports";
import { UsageError } from "../errors";
import { examples, identityOption, jsonOption, projectOption, stackOption } from "../options";
import { platformArchive } from "../platform-archive";
import { readInput } from "../read-input";
import type { Terminal } from "../terminal";
import { openCloud } from "./disk";

/** `swarmctl backup run`: makes a backup now. */
export function addBackupRun(parent: Command, terminal: Terminal): void {
  parent
    .command("run")
    .summary("make a backup now")
    .description(
      "Makes a backup of the swarm now, on a manager that is not the leader, and prints its name. The service does the same every hour. This verb also stores " +
        "Pulumi's state beside the backup, and snapshots of Consul and Vault if the cluster has them. It also creates snapshots of the data disks that have `snapshotDays`.",
    )
    .argument("[cluster]", "name of the cluster; optional if there is only one")
    .addOption(stackOption())
    .addOption(projectOption())
    .addHelpText("after", examples(["before a risky change", "swarmctl backup run"]))
    .action(async (name, selection) => {
      const place = terminal.cluster({ name, ...selection });
      const outputs = await clusterOutputs(place, terminal.environment);
      // first what needs least: a cluster in trouble must get at least this
      const backup = await loadBackups().makeBackup(outputs.access);
      terminal.out(`${backup}\n`);
      const faults = [
        ...(await storePlatform(backup, place, outputs, terminal.environment)),
        ...(await loadDataDisks().backUpDisks(outputs, () => openCloud(place, terminal.environment), Date.now())),
      ];
      if (faults.length > 0) throw new OperationError(`${backup}: the backup is incomplete: ${faults.join("; ")}`);
    });
}

/** Stores Pulumi's state, and snapshots of Consul and Vault, beside a backup. @returns why parts are missing. */
async function storePlatform(
  backup: string,
  place: StackPlace,
  outputs: ClusterOutputs,
  environment: NodeJS.ProcessEnv,
): Promise<readonly string[]> {
  try {
    const { archive, faults } = await platformArchive(place, outputs, environment);
    await loadBackups().attachPlatform(outputs.access, backup, archive);
    return faults;
  } catch (error) {
    return [messageOf(error)];
  }
}

/** `swarmctl backup ls`: lists the backups. */
export function addBackupLs(parent: Command, terminal: Terminal): void {
  parent
    .command("ls")
    .summary("list the backups")
    .description("Lists the backups of the cluster, oldest first.")
    .argument("[cluster]", "name of the cluster; optional if there is only one")
    .addOption(jsonOption())
    .addOption(stackOption())
    .addOption(projectOption())
    .addHelpText("after", examples(["the newest one", "swarmctl backup ls | tail -n 1"]))
    .action(async (name, { json, ...selection }) => {
      const { access } = await clusterOutputs(terminal.cluster({ name, ...selection }), terminal.environment);
      const names = await loadBackups().listBackups(access);
      if (json === true) terminal.json(names);
      else terminal.out(names.map((backup) => `${backup}\n`).join(""));
    });
}

/** `swarmctl backup verify`: boots a backup. */
export function addBackupVerify(parent: Command, terminal: Terminal): void {
  parent
    .command("verify")
    .summary("test whether a backup can be restored")
    .description(
      "Decrypts a backup on this machine, starts a second Docker engine from it on a manager, without a network and with its data in memory, and counts what is " +
        "in it. This does not affect the cluster. Also checks Pulumi's state and the snapshots of Consul and Vault, which `backup run` stores: those beside the named backup, or the newest ones. Fails if something is " +
        "damaged, or if Docker cannot start from the backup.",
    )
    .argument("[backup]", "name of the backup, or a file with one (default: the newest one)")
    .addOption(identityOption())
    .addOption(jsonOption())
    .addOption(stackOption())
    .addOption(projectOption())
    .addHelpText("after", examples(["the newest one", "swarmctl backup verify --identity=key.txt"]))
    .action(async (name, { identity, json, ...selection }) => {
      const key = readIdentity(identity);
      const outputs = await clusterOutputs(terminal.cluster(selection), terminal.environment);
      const { backup, text, isStored } = await findBackup(outputs.access, name);
      const archive = await loadArchive().decryptArchive(text, key);
      // the newest backup is usually an hourly one, which has no archive beside it
      const complete = name ?? (await loadBackups().listBackups(outputs.access, "list-complete")).at(-1);
      const platform =
        isStored && complete !== undefined ? await inspectBeside(outputs.access, complete, key) : undefined;
      const contents = await loadRaftManager().withRaftManagers(outputs, async (managers) => {
        // the last one seldom leads
        const manager = managers.at(-1);
        if (manager === undefined) throw new OperationError("no manager answers; see `swarmctl cluster status`.");
        return loadBootCopy().bootCopy(manager, archive, outputs.unlockKeys);
      });
      if (platform !== undefined) await loadBackups().noteDrill(outputs.access);
      const all = { ...contents, ...platform };
      if (json === true) terminal.json({ backup, ...all });
      else terminal.out(align([Object.keys(all).map((kind) => kind.toUpperCase()), Object.values(all).map(String)]));
      terminal.say(
        `${backup}: valid, Docker starts from it.${platform === undefined ? " It contains only the swarm, so this does not count as a verification; `swarmctl backup run` also stores Pulumi's state." : ""}`,
      );
    });
}

/** `isStored`: false if the backup is a file on this machine. */
async function findBackup(
  access: ClusterAccess,
  name: string | undefined,
): Promise<{ backup: string; text: string; isStored: boolean }> {
  if (name !== undefined && existsSync(name))
    return { backup: name, text: readInput(name).toString("latin1"), isStored: false };
  const { listBackups, readBackup } = loadBackups();
  const backup = name ?? (await listBackups(access)).at(-1);
  if (backup === undefined) throw new OperationError("there is no backup yet; `swarmctl backup run` makes one.");
  return { backup, text: await readBackup(access, backup), isStored: true };
}

/** Checks the archive beside a backup. Returns undefined if there is none. */
async function inspectBeside(
  access: ClusterAccess,
  backup: string,
  identity: string,
): Promise<PlatformContents | undefined> {
  const text = await loadBackups().readPlatform(access, backup);
  if (text === undefined) return undefined;
  return loadPlatform().inspectPlatform(await loadArchive().decryptArchive(text, identity));
}

/** The private key in a file that `age-keygen` has written. @throws UsageError if it has none. */
export function readIdentity(path: string): string {
  const key = /^AGE-SECRET-KEY-1\S+/m.exec(readInput(path).toString("latin1"))?.[0];
  if (key === undefined)
    throw new UsageError(`${path}: has no private key of age; name a file that \`age-keygen\` has written.`);
  return key;
}
