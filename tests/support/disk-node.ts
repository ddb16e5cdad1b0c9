import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";

/**
 * What the scripts for a data disk start on a node. The file `disk` is each volume, and the file `mounted` is the state of
 * the mount. With a file `broken`, the copy fails once and leaves a process that still writes.
 */
const programs = {
  mountpoint: "[ -e mounted ]",
  umount: "rm mounted",
  findmnt: "echo xfs",
  fsfreeze: "",
  "systemd-run": "",
  find: "echo disk",
  dd: `case "$*" in
  *skip=*) [ ! -e broken ] || { rm broken; sleep 600 >/dev/null 2>&1 & echo $! >writer; exit 1; } ;;
  *count=*) echo files >disk ;;
  *) cat >disk ;;
esac`,
  systemctl: `[ "$*" != "start srv-data.mount" ] || { grep -q files disk && touch mounted; }`,
};

/** A node with a data disk: runs the real scripts, with programs that only log their calls. */
export class DiskNode {
  private readonly folder = mkdtempSync(join(tmpdir(), "disk-node-"));

  constructor() {
    writeFileSync(join(this.folder, "sudo"), `#!/bin/sh\nexec "$@"\n`, { mode: 0o755 });
    for (const [name, text] of Object.entries(programs))
      writeFileSync(join(this.folder, name), `#!/bin/sh\necho "${name} $*" >>log\n${text}\n`, { mode: 0o755 });
    for (const file of ["mounted", "disk"]) writeFileSync(join(this.folder, file), "files");
  }

  /** Exit code of the last command. */
  code = 0;

  /** Runs a command as sshd does. @returns its output. */
  run(command: string): string {
    const { status, stdout } = spawnSync("sh", ["-c", command.replaceAll("/run/", `${this.folder}/`)], {
      cwd: this.folder,
      env: { PATH: `${this.folder}${delimiter}${process.env["PATH"] ?? ""}` },
      encoding: "utf8",
      timeout: 60_000,
    });
    this.code = status ?? 1;
    return stdout;
  }

  get isMounted(): boolean {
    return existsSync(join(this.folder, "mounted"));
  }

  /** What was done on the node since the last call, in order, as far as it matters to the disk and to Docker. */
  steps(): string[] {
    const log = existsSync(join(this.folder, "log")) ? readFileSync(join(this.folder, "log"), "utf8") : "";
    writeFileSync(join(this.folder, "log"), "");
    return log.match(/^(fsfreeze --\w+|umount|dd(?=.* skip=)|systemctl (start|stop) docker)/gm) ?? [];
  }

  breakCopy(): void {
    writeFileSync(join(this.folder, "broken"), "");
  }

  /** Ends the process that `breakCopy` has left. */
  endWriter(): void {
    process.kill(Number(readFileSync(join(this.folder, "writer"), "utf8")));
  }
}
