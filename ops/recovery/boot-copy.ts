import { z } from "zod";
import { quote } from "../connection/quote";
import { openArchive } from "./manager-key";
import type { RaftManager } from "./raft-manager";

const contents = z.object({
  nodes: z.int(),
  services: z.int(),
  networks: z.int(),
  secrets: z.int(),
  configs: z.int(),
});
/** How many objects of each kind a swarm has. */
export type SwarmContents = z.output<typeof contents>;

/** Deadline in seconds for the copy to start. It takes some seconds, but minutes on an emulated manager. */
const bootSeconds = 540;

/**
 * Boots the copy on standard input, a tar archive in base64, with its own engine. The engine has no network, so
 * tasks of the copy can do nothing, and its data is in memory. It ends with the script.
 */
const bootScript = `set -eu
mount -t tmpfs -o mode=700 tmpfs /run
mkdir -p /run/copy/data/swarm
base64 -d | tar -xz -C /run/copy/data/swarm
ip link set lo up
cd /run/copy
echo '{}' >daemon.json
export DOCKER_HOST=unix:///run/copy/docker.sock
dockerd --config-file daemon.json --data-root /run/copy/data --exec-root /run/copy/exec --pidfile /run/copy/pid \\
  --host "$DOCKER_HOST" --bridge none --iptables=false --userland-proxy=false >log 2>&1 &
until docker version >/dev/null 2>&1; do
  kill -0 $! || { tail -n 5 log >&2; exit 1; }
  sleep 1
done
docker swarm init --force-new-cluster --advertise-addr 127.0.0.1 >/dev/null`;

const countScript = `count() { docker "$@" --quiet | wc -l; }
printf '{"nodes":%d,"services":%d,"networks":%d,"secrets":%d,"configs":%d}' "$(count node ls)" "$(count service ls)" \\
  "$(count network ls --filter scope=swarm)" "$(count secret ls)" "$(count config ls)"`;

/**
 * Boots the data of a backup beside the engine of a manager, and counts what is in it. The manager's own swarm notices
 * nothing.
 *
 * @param archive the result of `decryptArchive`.
 * @param unlockKeys the unlock keys of the swarm, newest first; secret.
 * @throws OperationError when Docker cannot start from it.
 */
export async function bootCopy(
  manager: Pick<RaftManager, "run">,
  archive: Buffer,
  unlockKeys: readonly string[] = [],
): Promise<SwarmContents> {
  return contents.parse(JSON.parse(await runInCopy(manager, archive, unlockKeys, countScript)));
}

/**
 * Boots a backup as `bootCopy` does, and runs a script against its engine. The script starts in the folder with
 * `docker.sock` and `data`, and `$!` is the engine's process.
 *
 * @returns the output of the script.
 */
export async function runInCopy(
  { run }: Pick<RaftManager, "run">,
  archive: Buffer,
  unlockKeys: readonly string[],
  script: string,
): Promise<string> {
  const isolated = `exec timeout ${bootSeconds} unshare --mount --net --pid --fork --kill-child --mount-proc sh -c ${quote(`${bootScript}\n${script}`)}`;
  return run(isolated, (await openArchive(archive, unlockKeys)).toString("base64"));
}
