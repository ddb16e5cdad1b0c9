import { dataPath, mountUnit, partialMark } from "../../settings/data-disk";

// Scripts that run as root on a worker with a data disk, for its snapshots.

/** Longest time in seconds for which a disk is frozen. Programs on the node that write to it wait meanwhile. */
export const frozenSeconds = 60;

/**
 * The timer ends the freeze even if this machine loses its connection to the node. Without the disk, the path belongs to
 * the node's own file system, which must not be frozen.
 */
export const freezeScript = `set -eu
mountpoint -q ${dataPath} || {
  echo "${dataPath} is not mounted; if \\\`swarmctl disk restore\\\` failed, run it again" >&2
  exit 1
}
systemd-run --quiet --collect --unit=swarm-thaw --on-active=${frozenSeconds} --timer-property=AccuracySec=1s \\
  fsfreeze --unfreeze ${dataPath}
fsfreeze --freeze ${dataPath}`;

/** Fails if the timer has ended the freeze already. */
export const thawScript = `fsfreeze --unfreeze ${dataPath}; code=$?; systemctl stop swarm-thaw.timer; exit $code`;

/** Fails while an earlier restore still writes to the disk: it continues if `swarmctl` is killed. */
export const lockScript = `exec 9>/run/swarm-disk-restore
flock --nonblock 9 || { echo "another restore still writes to the disk; run this again when it has ended" >&2; exit 1; }`;

/** Defines `device VOLUME`, which prints the path of a volume's disk. */
const device = `device() { find /dev/disk/by-id -name "*$(printf %.20s "$1")*" ! -name '*-part*' | sort | head -n 1; }`;

const unmount = `! mountpoint -q ${dataPath} || umount ${dataPath}`;

/**
 * Stops what uses the disk, and unmounts it. Docker stops its containers before it ends itself. Prints `partialMark` if
 * an earlier restore has written only a part of its copy. Argument: the id of the volume.
 */
export const releaseScript = `set -eu
${device}
systemctl stop docker.socket docker.service
${unmount}
head -c ${partialMark.length} "$(device "$1")" | grep -ax ${partialMark} || true`;

/** Undoes `releaseScript`. A disk that has only a part of a copy cannot be mounted. */
export const resumeScript = `systemctl start ${mountUnit} || true
systemctl start docker.socket docker.service`;

/** Size of the start of a disk, which has the superblock of ext4 or XFS. */
const startBytes = 4096;

/** Arguments: the ids of the volumes to copy from and to. The start of the disk is copied last. */
export const copyScript = `set -eu
${lockScript}
trap '${resumeScript}' EXIT
${device}
seconds=0
until [ -n "$(device "$1")" ]; do
  seconds=$((seconds + 1))
  [ $seconds -le 120 ] || { echo "the node has no disk of volume $1 after 120 s" >&2; exit 1; }
  sleep 1
done
from=$(device "$1") to=$(device "$2")
# an update may have mounted it again
${unmount}
printf ${partialMark} | dd of="$to" bs=${startBytes} conv=sync,notrunc,fsync status=none
dd if="$from" of="$to" bs=4M skip=${startBytes} seek=${startBytes} iflag=skip_bytes oflag=seek_bytes conv=notrunc,fsync status=none
dd if="$from" of="$to" bs=${startBytes} count=1 conv=notrunc,fsync status=none
systemctl start ${mountUnit}
case $(findmnt -no FSTYPE ${dataPath}) in ext*) resize2fs "$to" 2>&1 ;; esac`;
