import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { files } from "../../cloudinit/files";
import { runTool } from "../support/tools";

/** A server has only the test's own disks: the one with the system, then empty ones. */
const lsblk = `#!/bin/sh
lun=0
for disk in $DISKS; do echo "$disk disk $(blockdev --getsize64 $disk) 2:0:0:$((lun += 1))"; done | sort --reverse
`;
const blkid = `#!/bin/sh
for disk in $DISKS; do /sbin/blkid --match-token "LABEL=$2" --output device $disk && exit; done
exit 2
`;
const systemctl = `#!/bin/sh
echo "systemctl $*"
`;

/** Runs steps with an /etc/fstab, a /var/lib and disks of their own, and returns what they print. */
async function onServer(steps: string): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "docker-disk-"));
  for (const [name, text] of Object.entries({ lsblk, blkid, systemctl, "docker-disk": files.dockerDisk }))
    writeFileSync(join(folder, name), text, { mode: 0o755 });
  const script = `set -eu
exec 2>&1
cd ${folder}
export PATH=${folder}:$PATH
mkdir lib
touch fstab
mount --bind fstab /etc/fstab
mount --bind lib /var/lib
truncate -s 1G system docker data
system=$(losetup --find --show system)
docker=$(losetup --find --show docker)
data=$(losetup --find --show data)
trap 'cd /; umount /var/lib/containerd /var/lib/docker 2>/dev/null || true; losetup --detach $system $docker $data' EXIT
mkfs.ext4 -q $system
export DISKS="$system $docker $data"
${steps}`;
  const { status, output } = await runTool("unshare", ["--mount", "sh", "-c", script]);
  expect(status, output).to.equal(0);
  return output;
}

describe("swarm-docker-disk", () => {
  it("moves Docker's files to the empty disk once, and after a rebuild again", async () => {
    const output = await onServer(`mkdir -p lib/docker/overlay2 lib/containerd
echo layer >lib/docker/overlay2/one
echo blob >lib/containerd/two
sh docker-disk 1
test "$(findmnt -no SOURCE /var/lib/docker)" = $docker
cat /var/lib/docker/overlay2/one /var/lib/containerd/two
cut -d ' ' -f 1-3 /etc/fstab
echo state >/var/lib/docker/state
sh docker-disk 1
cat /var/lib/docker/state
umount /var/lib/containerd /var/lib/docker
find lib/docker lib/containerd -mindepth 1
: >fstab
sh docker-disk 1
ls /var/lib/docker`);
    expect(output.split("\n")).to.deep.equal([
      "layer",
      "blob",
      "LABEL=swarm-docker /var/lib/docker ext4",
      "/var/lib/docker/containerd /var/lib/containerd none",
      "state",
      "containerd",
      "lost+found",
      "",
    ]);
  });

  it("accepts an encrypted disk, which is smaller by the size of its header", async () => {
    const output = await onServer(`truncate -s -16M docker
losetup --set-capacity $docker
sh docker-disk 1
test "$(findmnt -no SOURCE /var/lib/docker)" = $docker || echo "another disk"`);
    expect(output).to.equal("");
  });

  it("keeps Docker from starting if there is no such disk", async () => {
    const output = await onServer(`sh docker-disk 2 || echo "code $?"
mkfs.ext4 -q $docker
mkfs.ext4 -q $data
sh docker-disk 1 || echo "code $?"
cat /etc/fstab`);
    const refusal = (gigabytes: number): string[] => [
      `swarm-docker-disk: the server has no empty disk of ${gigabytes} GiB`,
      "systemctl mask --runtime docker.socket docker.service",
      "code 1",
    ];
    expect(output.split("\n")).to.deep.equal([...refusal(2), ...refusal(1), ""]);
  });
});
