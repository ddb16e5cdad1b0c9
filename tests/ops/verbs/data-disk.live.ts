import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { copyScript } from "../../../ops/recovery/disk-scripts";
import { mountScript, unmountScript } from "../../../ops/verbs/data-disk";
import { runTool } from "../../support/tools";

/** Takes the place of systemd: starts and stops the mount that its unit describes. */
const systemctl = `#!/bin/sh
unit=/etc/systemd/system/srv-data.mount
case "$*" in
  "start srv-data.mount") mountpoint -q /srv/data || mount "$(sed -n s/^What=//p $unit)" "$(sed -n s/^Where=//p $unit)" ;;
  *"disable srv-data.mount") test -e $unit ;;
esac
`;

/** Takes the place of the program that lets a mounted file system grow, which not every machine allows. */
const resize2fs = `#!/bin/sh
echo "$(df --output=source "$(findmnt -no TARGET "$1")" | tail -n 1) may grow" >>$NOTES
`;

/** Fails in the middle of a copy while the file `broken` exists. */
const dd = `#!/bin/sh
case "$*" in *skip=*) [ ! -e broken ] || { /bin/dd "$@" count=1; exit 1; } ;; esac
exec /bin/dd "$@"
`;

const id = "0a1b2c3d-1111-2222-3333-444455556666";

/** Runs a script on a node with an empty volume `id` of 1 GiB, whose device is $device. @returns its output. */
async function onNode(script: string): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "data-disk-"));
  const scripts = { "mount.sh": mountScript, "unmount.sh": unmountScript, "copy.sh": copyScript };
  for (const [name, text] of Object.entries({ systemctl, resize2fs, dd, ...scripts }))
    writeFileSync(join(folder, name), text, { mode: 0o755 });
  // the machine's own /srv, /run, /etc and /dev/disk stay as they are
  const steps = `set -eu
cd ${folder}
export PATH=${folder}:$PATH NOTES=${folder}/notes
mkdir srv units
mount --bind srv /srv
mount --bind units /etc/systemd/system
mkdir -p /dev/disk
mount -t tmpfs tmpfs /dev/disk
mount -t tmpfs tmpfs /run
mkdir /dev/disk/by-id
truncate -s 1G disk
device=$(losetup --find --show disk)
trap 'cd /; umount /srv/data 2>/dev/null || true; chattr -i /srv/data; losetup --detach $device' EXIT
ln -s "$device" /dev/disk/by-id/virtio-${id.slice(0, 20)}
${script}`;
  const { status, output } = await runTool("unshare", ["--mount", "sh", "-c", steps]);
  expect(status, output).to.equal(0);
  return output;
}

describe("the scripts for a data disk", () => {
  it("format an empty disk, keep the data of a used one, and let its file system grow", async () => {
    const output = await onNode(`sh mount.sh ${id} 1
echo rows >/srv/data/table
umount /srv/data
touch /srv/data/stray 2>/dev/null && echo "written beside the disk"
truncate -s 2G disk
losetup --set-capacity "$device"
sh mount.sh ${id} 2
cat /srv/data/table
grep -c "^$device may grow" notes
sh unmount.sh
# as after an update that was interrupted
sh unmount.sh
mountpoint -q /srv/data || echo unmounted
ls units`);
    expect(output).to.equal("rows\n2\nunmounted\n");
  });

  it("accept an encrypted disk, which is smaller by the size of its header", async () => {
    const output = await onNode(`truncate -s -16M disk
losetup --set-capacity "$device"
timeout 20 sh mount.sh ${id} 1
findmnt -no FSTYPE /srv/data`);
    expect(output).to.equal("ext4\n");
  });

  it("neither mount nor format a disk with a part of a snapshot, also on a new server", async () => {
    const output = await onNode(`mkdir files
echo restored >files/table
mkfs.ext4 -q -d files /dev/disk/by-id/virtio-snapshot 16M >/dev/null
sh mount.sh ${id} 1
touch broken
sh copy.sh snapshot ${id} 2>/dev/null || echo failed
rm broken units/*
sh mount.sh ${id} 1
mountpoint -q /srv/data || echo unmounted
sh copy.sh snapshot ${id}
cat /srv/data/table`);
    expect(output).to.equal("failed\nswarm-partial-restore\nunmounted\nrestored\n");
  });
});
