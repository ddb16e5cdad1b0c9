import { quorumOf } from "../../settings/quorum";

/** The fields of a swarm node that this file reads (Engine API, GET /nodes). */
export interface ManagerNode {
  readonly ID: string;
  readonly ManagerStatus?: { readonly Leader?: boolean; readonly Reachability?: string };
}

/** Minutes between two backups. */
export const periodMinutes = 60;
/** Minutes until the next manager steps in for one that makes no backup. */
export const patienceMinutes = 5;

/**
 * Returns the ids of the managers that may make a backup, in the order in which they do: the followers. There is none
 * while the quorum could not lose another manager, because nothing should add to their load then. A single manager
 * makes its own.
 */
export function backupCandidates(nodes: readonly ManagerNode[]): string[] {
  const managers = nodes.filter(({ ManagerStatus }) => ManagerStatus !== undefined);
  if (managers.length === 1) return managers.map(({ ID }) => ID);
  const reachable = managers.filter(({ ManagerStatus }) => ManagerStatus?.Reachability === "reachable");
  if (quorumOf(managers.length, reachable.length).margin < 1) return [];
  return reachable
    .filter(({ ManagerStatus }) => ManagerStatus?.Leader !== true)
    .map(({ ID }) => ID)
    .sort();
}

/**
 * Whether a manager makes the next backup now.
 *
 * @param newest time of the newest backup, in milliseconds since 1970 like `now`.
 */
export function isMyTurn(nodes: readonly ManagerNode[], own: string, newest: number, now: number): boolean {
  const place = backupCandidates(nodes).indexOf(own);
  return place !== -1 && now - newest >= (periodMinutes + place * patienceMinutes) * 60_000;
}

/**
 * Name of a backup: the time at which it was made, without the characters that file systems and URLs treat specially.
 */
export function backupName(cluster: string, now: number): string {
  return `${cluster}/${new Date(now).toISOString().slice(0, 19).replaceAll(":", "-")}Z.age`;
}

/** Name of the inventory beside a backup. */
export const inventoryName = (backup: string): string => backup.replace(/age$/, "json");

/** Name of the archive beside a backup, with Pulumi's state and the snapshots of Consul and Vault. */
export const platformName = (backup: string): string => backup.replace(/age$/, "platform.age");

/** When a backup was made, in milliseconds since 1970; undefined if this is no backup's name. */
export function backupTime(name: string): number | undefined {
  const [, date, hours, minutes, seconds] = /(\d{4}-\d\d-\d\d)T(\d\d)-(\d\d)-(\d\d)Z\.age$/.exec(name) ?? [];
  return date === undefined ? undefined : Date.parse(`${date}T${hours ?? ""}:${minutes ?? ""}:${seconds ?? ""}Z`);
}

/** The backups among the names of files, oldest first. */
export function backupsIn(names: readonly string[]): string[] {
  return names.filter((name) => backupTime(name) !== undefined).sort();
}

/** The same for the backups with an archive beside them. */
export function completeBackupsIn(names: readonly string[]): string[] {
  return backupsIn(names).filter((name) => names.includes(platformName(name)));
}

/**
 * Names of the backups that are older than `keepDays`. The newest one always stays, and so does the newest one with an
 * archive beside it: nobody may have made another for long.
 *
 * @param names of all files.
 */
export function expired(names: readonly string[], keepDays: number, now: number): string[] {
  const dated = backupsIn(names);
  const kept = [dated.at(-1), completeBackupsIn(names).at(-1)];
  return dated.filter((name) => !kept.includes(name) && now - (backupTime(name) ?? now) > keepDays * 86_400_000);
}
