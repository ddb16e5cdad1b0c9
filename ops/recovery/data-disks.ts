import { hasDataDisk, partialMark } from "../../settings/data-disk";
import type { ClusterOutputs } from "../../settings/outputs";
import { withManager } from "../connection/managers";
import { onNode } from "../connection/on-node";
import { messageOf, OperationError } from "../errors";
import type { OpenStack } from "../openstack/client";
import {
  createSnapshot,
  expiredSnapshots,
  findDisk,
  isUsable,
  listSnapshots,
  removeSnapshots,
  withCopy,
  type AttachedDisk,
  type DiskSnapshot,
} from "../openstack/disk-snapshots";
import {
  copyScript,
  freezeScript,
  frozenSeconds,
  lockScript,
  releaseScript,
  resumeScript,
  thawScript,
} from "./disk-scripts";

type Worker = ClusterOutputs["nodes"][number];

/** Deadline in seconds for Docker to stop or start, with its containers. */
const dockerSeconds = 600;

/** The snapshots of the cluster's data disks that can be restored, by worker. */
export async function listDiskSnapshots(
  { nodes }: ClusterOutputs,
  cloud: OpenStack,
): Promise<ReadonlyMap<string, DiskSnapshot[]>> {
  const found = new Map<string, DiskSnapshot[]>();
  for (const { name } of nodes.filter(hasDataDisk))
    found.set(name, (await listSnapshots(cloud, (await findDisk(cloud, name)).volume)).filter(isUsable));
  return found;
}

/**
 * Deletes the expired snapshots of each data disk whose group has `snapshotDays`, and creates a new one. One disk that
 * fails does not keep the others out.
 *
 * @returns why snapshots are missing.
 */
export async function backUpDisks(
  outputs: ClusterOutputs,
  openCloud: () => Promise<OpenStack>,
  now: number,
): Promise<string[]> {
  const disks = outputs.nodes.filter(hasDataDisk).flatMap((worker) => {
    const days = outputs.workerGroups[worker.group]?.dataDisk?.snapshotDays;
    return days === undefined ? [] : [{ worker, days }];
  });
  const faults: string[] = [];
  for (const { worker, days } of disks)
    try {
      const cloud = await openCloud();
      const disk = await findDisk(cloud, worker.name);
      try {
        // before the new one, because the quota may be used up
        await removeSnapshots(cloud, expiredSnapshots(await listSnapshots(cloud, disk.volume), days, now));
      } finally {
        await takeSnapshot(targetOf(outputs, cloud, worker, disk, now));
      }
    } catch (error) {
      faults.push(`data disk of ${worker.name}: ${messageOf(error)}`);
    }
  return faults;
}

/**
 * Replaces the content of a worker's data disk by that of a snapshot. Docker on the worker is stopped meanwhile. First
 * creates a snapshot of the present content.
 *
 * @param name name of the snapshot.
 * @throws OperationError if there is no such snapshot, or the copy fails. Repeat it then.
 */
export async function restoreDisk(
  outputs: ClusterOutputs,
  cloud: OpenStack,
  worker: Worker,
  name: string,
  now: number,
): Promise<void> {
  const disk = await findDisk(cloud, worker.name);
  const snapshot = (await listSnapshots(cloud, disk.volume)).find((one) => isUsable(one) && one.name === name);
  if (snapshot === undefined)
    throw new OperationError(`${worker.name}: has no snapshot ${name}; \`swarmctl disk ls\` lists them.`);
  const target = targetOf(outputs, cloud, worker, disk, now);
  await target.run([lockScript], 60);
  await withCopy(cloud, snapshot, disk, async (copy) => {
    await releaseDisk(target);
    await target.run([copyScript, "sh", copy, disk.volume], dockerSeconds + disk.gigabytes * 60);
  });
}

/** A data disk, with what its snapshots need. */
interface Target {
  readonly cloud: OpenStack;
  readonly volume: string;
  /** Name of a snapshot that is created now. */
  readonly snapshotName: string;
  /** Runs a script as root on the worker, once, and returns its output. `words` are the script and its arguments. */
  readonly run: (words: readonly string[], timeoutSeconds: number) => Promise<string>;
}

function targetOf(
  outputs: ClusterOutputs,
  cloud: OpenStack,
  worker: Worker,
  { volume }: AttachedDisk,
  now: number,
): Target {
  const time = new Date(now).toISOString().slice(0, 19).replaceAll(":", "-");
  return {
    cloud,
    volume,
    snapshotName: `${worker.name}-${time}Z`,
    run: async (words, timeoutSeconds) => onWorker(outputs, worker, words, timeoutSeconds),
  };
}

/** Stops Docker, unmounts the disk and creates a snapshot of it, unless it has only a part of an earlier copy. */
async function releaseDisk({ cloud, volume, snapshotName, run }: Target): Promise<void> {
  try {
    const mark = await run([releaseScript, "sh", volume], dockerSeconds);
    if (mark.trim() !== partialMark) await createSnapshot(cloud, volume, snapshotName);
  } catch (error) {
    await run([resumeScript], dockerSeconds).catch(() => undefined);
    throw error;
  }
}

/** Creates a snapshot while nothing writes to the disk. @throws OperationError if that took too long. */
async function takeSnapshot({ cloud, volume, snapshotName, run }: Target): Promise<void> {
  const thaw = async (): Promise<string> => run([thawScript], frozenSeconds);
  await run([freezeScript], frozenSeconds);
  const snapshot = await createSnapshot(cloud, volume, snapshotName).catch(async (error: unknown) => {
    await thaw().catch(() => undefined);
    throw error;
  });
  await thaw().catch(async (cause: unknown) => {
    await removeSnapshots(cloud, [snapshot]);
    throw new OperationError(
      `the cloud needed more than ${frozenSeconds} s for a snapshot, so programs wrote to the disk meanwhile`,
      { cause },
    );
  });
}

async function onWorker(
  { access }: ClusterOutputs,
  { name, address, hostKey = "" }: Worker,
  words: readonly string[],
  timeoutSeconds: number,
): Promise<string> {
  return withManager(
    access,
    (manager) =>
      onNode(access, manager, { name, address, hostKey }, (node) =>
        node.run(["sudo", "sh", "-c", ...words], { timeoutSeconds }),
      ),
    { managerSeconds: 0 },
  );
}
