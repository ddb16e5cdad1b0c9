import { dataPath, mountUnit, partialMark } from "../../settings/data-disk";
import type { ClusterAccess } from "../../settings/outputs";
import type { NodeSpec } from "../../settings/specs";
import type { DockerNode } from "../connection/docker";
import { withManagers } from "../connection/managers";
import { onNode } from "../connection/on-node";
import { messageOf } from "../errors";

type Node = Pick<NodeSpec, "name" | "address" | "hostKey">;

/** Deadline in seconds for a script below, on a node that may be busy. It covers the waits within the scripts. */
const scriptSeconds = 300;

/**
 * Mounts a node's data disk, now and at each boot. An empty disk is formatted first; one with any content never is. If
 * the disk has grown, its file system grows too. A disk with a part of a snapshot stays unmounted. Repeating it changes
 * nothing.
 */
export async function mountDataDisk(
  access: ClusterAccess,
  manager: DockerNode,
  node: Node,
  { volume, gigabytes }: NonNullable<NodeSpec["dataDisk"]>,
): Promise<void> {
  const output = await onNode(access, manager, node, (connection) =>
    connection.run(["sudo", "sh", "-c", mountScript, "sh", volume, String(gigabytes)], {
      timeoutSeconds: scriptSeconds,
    }),
  );
  // not an error: `swarmctl disk restore` needs the node that this update adds
  if (output.trim() === partialMark)
    process.stderr.write(
      `${node.name}: the data disk is not mounted, because a restore has not finished; run \`swarmctl disk restore\` again.\n`,
    );
}

/**
 * Arguments: the id of the volume, and its size in gigabytes (GiB, as Cinder counts).
 *
 * The path is immutable while the disk is not mounted. So a service that starts without the disk fails, and does not
 * write to the node's own disk. Prints `partialMark` if the disk begins with it.
 */
export const mountScript = `set -eu
volume=$1 gigabytes=$2 path=${dataPath}
# an encrypted disk is smaller than its volume: the header of LUKS2 has 16 MiB
least=$(((gigabytes << 30) - (16 << 20)))
# Nova gives a disk the id of its volume as serial number, of which virtio shows 20 characters.
look() {
  device=$(find /dev/disk/by-id -name "*$(printf %.20s "$volume")*" ! -name '*-part*' 2>/dev/null | sort | head -n 1)
  [ -n "$device" ] && size=$(blockdev --getsize64 "$device") && [ "$size" -ge $least ]
}
seconds=0
until look; do
  seconds=$((seconds + 1))
  [ $seconds -le 120 ] || { echo "the node has no disk of volume $volume with $gigabytes GiB after 120 s" >&2; exit 1; }
  # a kernel that was booting when the disk came may have missed it
  [ $((seconds % 30)) -ne 0 ] || echo 1 2>/dev/null >/sys/bus/pci/rescan || true
  sleep 1
done
content=$(head -c ${partialMark.length} "$device" | grep -ax ${partialMark} || wipefs --noheadings "$device")
[ -n "$content" ] || mkfs.ext4 -q -m 0 -L data "$device"
case $content in *swarm-docker*) echo "Docker uses the disk of volume $volume; replace the node" >&2; exit 1 ;; esac
if ! mountpoint -q $path; then
  mkdir -p $path
  chattr +i $path
fi
cat >/etc/systemd/system/${mountUnit} <<END
[Unit]
Description=Data disk
Before=docker.service

[Mount]
What=$device
Where=$path

[Install]
WantedBy=multi-user.target
END
systemctl daemon-reload
systemctl --quiet enable ${mountUnit}
[ "$content" != ${partialMark} ] || { echo "$content"; exit; }
systemctl start ${mountUnit}
case $(findmnt -no FSTYPE $path) in ext*) resize2fs "$device" 2>&1 ;; esac`;

/** Writes what the node holds in memory to its data disk, because its server is deleted without a shutdown. */
export async function flushDataDisk(access: ClusterAccess, manager: DockerNode, node: Node): Promise<void> {
  await onNode(access, manager, node, (connection) =>
    connection.run(["sudo", "sync", "--file-system", dataPath], { timeoutSeconds: scriptSeconds }),
  ).catch((error: unknown) => {
    process.stderr.write(`${messageOf(error)} Removing the node anyway.\n`);
  });
}

/** Unmounts the data disk of a node that should no longer have one. Fails if a program on the node uses the disk. */
export async function unmountDataDisk(access: ClusterAccess, node: Node): Promise<void> {
  await withManagers(access, (managers) =>
    managers.use((manager) =>
      onNode(access, manager, node, (connection) =>
        connection.run(["sudo", "sh", "-c", unmountScript], { timeoutSeconds: scriptSeconds }),
      ),
    ),
  );
}

/** The tasks that were placed by the disk's label get some time to end. */
export const unmountScript = `set -eu
path=${dataPath}
seconds=0
while mountpoint -q $path && ! umount $path; do
  seconds=$((seconds + 1))
  [ $seconds -le 120 ] || { echo "$path is still in use after 120 s; stop the services that use it" >&2; exit 1; }
  sleep 1
done
[ ! -e /etc/systemd/system/${mountUnit} ] || systemctl --quiet disable ${mountUnit}
rm -f /etc/systemd/system/${mountUnit}
systemctl daemon-reload`;
