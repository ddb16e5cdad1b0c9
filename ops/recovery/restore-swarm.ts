import { createHash } from "node:crypto";
import { OperationError } from "../errors";
import { quote } from "../connection/quote";
import { prepareCopy, type PreparedCopy } from "./prepare-copy";
import { leadAlone, requireRunning, type OverlayPools } from "./recover-quorum";
import { logPositionOf, membershipsOf, type Membership, type RaftManager } from "./raft-manager";

export interface Restoration {
  /** The managers that answer. */
  readonly managers: readonly RaftManager[];
  readonly pools: OverlayPools;
  /** The result of `decryptArchive`. */
  readonly archive: Buffer;
  /** True for the backup of another cluster. */
  readonly isForeign: boolean;
  /** The unlock keys of the swarm, newest first; secret. Default: none. */
  readonly unlockKeys?: readonly string[] | undefined;
  readonly say: (line: string) => void;
}

/** Sets `folder` to the folder of the swarm's data. */
const folderScript = `set -eu
folder="$(docker info --format '{{.DockerRootDir}}')/swarm"`;

/** File in that folder with the hash of the backup, until the restore is complete. Docker deletes it if it leaves. */
const markFile = "restoring";

const markOf = (archive: Buffer): string => createHash("sha256").update(archive).digest("hex");

/**
 * Unpacks the data on standard input, a tar archive in base64, beside that of Docker, and prints the path of the
 * latter.
 */
const unpackScript = (mark: string): string => `${folderScript}
rm -rf "$folder.restored"
mkdir -m 700 "$folder.restored"
base64 -d | tar -xz -C "$folder.restored"
echo ${mark} >"$folder.restored/${markFile}"
echo "$folder"`;

/**
 * Ends the attempts of a new server to join a swarm. Its unit swarm-join makes Docker leave any swarm that it does not
 * reach, so it would delete the restored data.
 */
const endJoinScript = "rm -f /etc/swarm/join-token; systemctl stop swarm-join.service 2>/dev/null || true";

/**
 * Starts the swarm of a backup on one manager, without the platform's services, unless an interrupted run has done so.
 * The next update deploys them, and lets the other nodes join.
 *
 * @throws OperationError if the managers have another swarm, if Docker does not run on one of them, or if none can take
 *   the backup. Nothing was changed then.
 */
export async function restoreSwarm(restoration: Restoration): Promise<PreparedCopy> {
  const { managers, pools, archive, isForeign, unlockKeys = [], say } = restoration;
  const [first] = managers;
  if (first === undefined)
    throw new OperationError("no manager answers; if their disks are lost, add --rebuild, which gives them new ones.");
  const isRestored = await hasRestoredSwarm(managers, archive);
  say(`${first.name}: starting the backup without a network, to prepare it.`);
  const copy = await prepareCopy(first, archive, unlockKeys, isForeign);
  if (isRestored) return copy;
  const target = managerFor(copy, managers);
  const folder = (await target.run(unpackScript(markOf(archive)), copy.archive.toString("base64"))).trim();
  await target.run(endJoinScript);
  await target.engine("stop");
  // what a manager in no swarm has there is of no use
  await target.run(`rm -rf ${quote(folder)} && mv ${quote(`${folder}.restored`)} ${quote(folder)}`);
  await target.engine("start");
  await leadAlone(target, pools);
  say(`${target.name}: runs the restored swarm.`);
  return copy;
}

/** Notes that the restore is complete. Another one of the same backup is then refused, not continued. */
export async function endRestore(managers: readonly RaftManager[]): Promise<void> {
  await Promise.all(managers.map(({ run }) => run(`${folderScript}\nrm -f "$folder/${markFile}"`)));
}

/**
 * Returns true if an interrupted run has restored this backup, and false if the managers are in no swarm.
 *
 * @throws OperationError if they have another swarm, or if Docker does not run on one of them.
 */
export async function hasRestoredSwarm(managers: readonly RaftManager[], archive: Buffer): Promise<boolean> {
  const known = await membershipsOf(managers);
  requireRunning(known);
  const found = await Promise.all(
    managers.map(async (manager) => ((await isInSwarm(manager, known)) ? [manager] : [])),
  );
  const members = found.flat();
  if (members.length === 0) return false;
  const marks = await Promise.all(members.map(({ run }) => run(`${folderScript}\ncat "$folder/${markFile}" || true`)));
  if (marks.some((mark) => mark.trim() === markOf(archive))) return true;
  throw new OperationError(
    `${members.map(({ name }) => name).join(", ")}: still in a swarm, which the restore would replace. ` +
      "If it has no quorum, run `swarmctl cluster recover`. " +
      "To give it up, run `docker swarm leave --force` on each of them.",
  );
}

/**
 * Returns the manager with the address of the one that made the backup. Docker keeps this address in the data, and
 * sends all nodes there, whatever `--advertise-addr` says (moby/moby#34306).
 */
function managerFor({ nodes }: PreparedCopy, managers: readonly RaftManager[]): RaftManager {
  const [address = ""] = nodes.flatMap(({ ManagerStatus }) => ManagerStatus?.Addr.replace(/:\d+$/, "") ?? []);
  const manager = managers.find((one) => one.address === address);
  if (manager === undefined)
    throw new OperationError(
      `the backup is from the manager at ${address}, and Docker can restore it only at this address, ` +
        "but no manager that answers has it. Bring that manager back, or use a backup that another one has made. " +
        "For the backup of another cluster, use a cluster with the same networkCidr and as many managers.",
    );
  return manager;
}

/**
 * A server that was rebuilt tries to join the old swarm, with the token in its user data. It has neither an id nor data
 * yet.
 */
async function isInSwarm(manager: RaftManager, known: ReadonlyMap<string, Membership>): Promise<boolean> {
  const { state = "", id = "" } = known.get(manager.name) ?? {};
  return state !== "inactive" && (id !== "" || (await logPositionOf(manager)).index > 0);
}
