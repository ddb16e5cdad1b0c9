import { z } from "zod";
import type { Fault } from "./errors";
import type { Rule } from "./rule";
import { largestGigabytes } from "./server-disks";
import { availabilityZone, fields, integer, nonEmpty } from "./values";

/** Path at which a worker mounts its data disk. */
export const dataPath = "/srv/data";

/** systemd derives the name of a mount's unit from its path. */
export const mountUnit = `${dataPath.slice(1).replaceAll("/", "-")}.mount`;

/**
 * While a snapshot is restored, the disk begins with this text instead of its file system. This stops any server from
 * mounting a partly restored disk.
 */
export const partialMark = "swarm-partial-restore";

/** Node label with the name of the node's data disk, e.g. "db-0". Services are placed by it where their data is. */
export const dataDiskLabel = "data-disk";

export const dataDisk = fields({
  gigabytes: integer(1, largestGigabytes, "gigabytes").describe(
    "Size of each disk. You can enlarge the disks while they are in use, but you cannot shrink them.",
  ),
  type: nonEmpty
    .optional()
    .describe("Cinder volume type, e.g. one with encryption. An edit applies to new disks.")
    .meta({ derivedDefault: "the cloud's default" }),
  zone: availabilityZone
    .optional()
    .describe("Cinder availability zone of the disks. An edit applies to new disks.")
    .meta({ derivedDefault: "the cloud's default" }),
  snapshotDays: integer(1, 3650, "days")
    .optional()
    .describe(
      "Let `swarmctl backup run` create snapshots of the disks, and delete them after this number of days. The newest snapshot is never deleted. Needs backup. Without this key, the command neither creates nor deletes snapshots.",
    ),
});
export type DataDiskSettings = Readonly<z.output<typeof dataDisk>>;

/** The name of a worker's data disk in its group: the value of `dataDiskLabel`. */
export function dataDiskName({ group, ordinal }: { readonly group: string; readonly ordinal: number }): string {
  return `${group}-${ordinal}`;
}

/** True if a node of the last update has a data disk. */
export function hasDataDisk({ labels }: { readonly labels?: Readonly<Record<string, string>> | undefined }): boolean {
  return labels?.[dataDiskLabel] !== undefined;
}

export const snapshotsNeedBackup: Rule<{ workerGroups: Groups; backup: unknown }> = ({ workerGroups = {} }, unset) =>
  unset.has("backup")
    ? Object.entries(workerGroups)
        .filter(([, { dataDisk: disk }]) => disk?.snapshotDays !== undefined)
        .map(([name]) => ({
          path: `settings.workerGroups.${name}.dataDisk.snapshotDays`,
          problem: "needs settings.backup; set that too, or remove this key.",
        }))
    : [];

type Groups = Readonly<
  Record<
    string,
    { readonly dataDisk?: { readonly gigabytes: number; readonly snapshotDays?: number | undefined } | undefined }
  >
>;

/**
 * Faults for data disks that an edit would make smaller.
 *
 * @param previous the worker groups of the last update.
 */
export function shrunkDiskFaults({ workerGroups }: { readonly workerGroups: Groups }, previous: Groups = {}): Fault[] {
  return Object.entries(workerGroups).flatMap(([name, { dataDisk: disk }]) => {
    const held = previous[name]?.dataDisk?.gigabytes ?? 0;
    return disk === undefined || disk.gigabytes >= held
      ? []
      : [
          {
            path: `settings.workerGroups.${name}.dataDisk.gigabytes`,
            problem: `${disk.gigabytes}, but the disks have ${held} and cannot shrink; use ${held} or more.`,
          },
        ];
  });
}
