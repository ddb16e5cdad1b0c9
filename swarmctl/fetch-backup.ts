import { existsSync } from "node:fs";
import { backupsIn } from "../ops/recovery/turn";
import { loadAdopt, loadBackupStore } from "./deferred-imports";
import { UsageError } from "./errors";
import { settingsOf, type Cluster } from "./project";
import { readInput } from "./read-input";
import type { Terminal } from "./terminal";

/**
 * Returns an encrypted backup from a file, or from the cluster's bucket. It needs no manager.
 *
 * @param name a file, or the name of a backup. Default: the newest backup.
 * @throws UsageError if there is no such backup.
 */
export async function fetchBackup(name: string | undefined, cluster: Cluster, terminal: Terminal): Promise<string> {
  if (name !== undefined && existsSync(name)) return readInput(name).toString("latin1");
  const { bucket } = settingsOf(cluster, cluster.text).backup ?? {};
  if (bucket === undefined)
    throw new UsageError(`${name ?? "backup"}: no such file, and settings.backup has no bucket; name a backup's file.`);
  const key = await loadAdopt().pulumiOn(cluster, terminal.environment)(["config", "get", "swarm:backupKey"]);
  const store = loadBackupStore().bucketStore(bucket, key);
  const names = backupsIn(await store.list(`${cluster.name}/`));
  const backup = names.findLast((one) => name === undefined || one === name);
  if (backup === undefined)
    throw new UsageError(
      `${name ?? "backup"}: no such file, and not in ${bucket.url}; the newest backup there is ${names.at(-1) ?? "none"}.`,
    );
  terminal.say(`restoring ${backup}. If this is interrupted, repeat the command with this name.`);
  return (await store.read(backup)) ?? "";
}
