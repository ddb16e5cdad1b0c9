import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Background, isListening } from "../../support/tools";
import { until } from "../../support/until";
import { machineAddress } from "./lab";
import { logFolder, run } from "./run";

/**
 * Runs an action while this machine shares a folder with the lab's servers as `/share`, by NFS 4. The server is Ganesha,
 * which Manila uses too, and which needs nothing of the kernel.
 */
export async function withNfsShare(action: (folder: string) => Promise<void>): Promise<void> {
  await run(["lab/install-packages", "nfs-ganesha", "nfs-ganesha-vfs"], { deadlineMinutes: 10 });
  const own = join(logFolder, "nfs");
  const folder = join(own, "share");
  mkdirSync(folder, { recursive: true });
  writeFileSync(
    join(own, "ganesha.conf"),
    `NFS_CORE_PARAM { Protocols = 4; Bind_addr = ${machineAddress}; Enable_UDP = false; Enable_NLM = false; Enable_RQUOTA = false; }
NFSV4 { Graceless = true; RecoveryRoot = "${own}"; }
NFS_KRB5 { Active_krb5 = false; }
EXPORT { Export_Id = 1; Path = "${folder}"; Pseudo = /share; Access_Type = RW; Squash = None; SecType = sys; FSAL { Name = VFS; } }
`,
  );
  const words = ["-F", "-L", "STDERR", "-f", join(own, "ganesha.conf"), "-p", join(own, "pid")];
  const server = new Background("/usr/bin/ganesha.nfsd", words);
  try {
    await until("the NFS server", () => isListening(2049, machineAddress), { details: () => `\n${server.output}` });
    await action(folder);
  } finally {
    await server.stop("SIGKILL");
  }
}
