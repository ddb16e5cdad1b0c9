import { z } from "zod";
import { platformStacks, stackLabel } from "../../settings/names";
import { runInCopy } from "./boot-copy";
import { openArchive } from "./manager-key";
import type { RaftManager } from "./raft-manager";

const node = z.object({
  CreatedAt: z.string(),
  Spec: z.object({ Labels: z.record(z.string(), z.string()).nullish() }),
  Description: z.object({ Hostname: z.string().optional() }).optional(),
  /** Only the manager that made the backup has one. */
  ManagerStatus: z.object({ Addr: z.string() }).optional(),
});
export type BackedUpNode = z.output<typeof node>;

const output = z.object({
  nodes: z.array(node),
  networks: z.array(z.object({ Id: z.string(), Name: z.string() })),
  data: z.string(),
});

/** A backup that is ready to be restored. */
export interface PreparedCopy {
  /** The nodes and overlay networks as the backup had them. */
  readonly nodes: readonly BackedUpNode[];
  readonly networks: z.output<typeof output>["networks"];
  /** The swarm's data, a tar archive that is compressed with gzip; secret. */
  readonly archive: Buffer;
}

const readScript = `self=$(docker info --format '{{.Swarm.NodeID}}')
nodes=$(docker node inspect $(docker node ls --quiet))
networks=$(docker network inspect $(docker network ls --quiet --filter scope=swarm))`;

/**
 * Removes the services of the platform, and waits until the swarm has given up their tasks. Networks stay, and so do
 * secrets and configs that other services use: Docker refuses to remove these.
 */
const platformScript = `stacks=$(docker stack ls --format '{{.Name}}')
for stack in $(echo "$stacks" | grep -xE '${platformStacks.join("|")}'); do
  label=${stackLabel}=$stack
  docker service rm $(docker service ls --quiet --filter "label=$label")
  filters=$(printf '{"label":["%s"],"desired-state":["ready","running"]}' "$label")
  while :; do
    tasks=$(curl -fsS --noproxy '*' --unix-socket docker.sock -G --data-urlencode "filters=$filters" http://docker/tasks)
    case $tasks in *'"ID"'*) sleep 1 ;; *) break ;; esac
  done
  for kind in secret config; do
    docker $kind ls --quiet --filter "label=$label" | xargs -r docker $kind rm || true
  done
done`;

/** Removes the nodes of another cluster, and the records of its autoscaler and certificates (config-record.ts). */
const foreignScript = `docker node ls --quiet | grep -vx "$self" | xargs -r docker node rm --force
docker config ls --quiet --filter name=swarm- --filter label=record | xargs -r docker config rm`;

/**
 * Gives the manager a wrong label. The next update then repairs it like the other managers, and so gives its new disk
 * the accounts and the unlock key. The change is made twice, because Docker may drop the last one (decision 39).
 */
const managerScript = `for _ in 1 2; do
  until docker node update --availability active --label-add ordinal=restored "$self"; do sleep 1; done
done`;

const packScript = `kill $!
wait $! || true
cd data/swarm
find certificates raft -type f ! -name '*.tmp' | tar -czf ../../prepared -T -
printf '{"nodes":%s,"networks":%s,"data":"%s"}' "$nodes" "$networks" "$(base64 -w 0 ../../prepared)"`;

/**
 * Takes the platform's services out of a backup. They have the credentials and settings of the cluster and the time
 * that the backup is from, so they must never start. This happens in an engine without a network. The next update finds
 * that the services are missing, and deploys those of the cluster.
 *
 * @param archive the result of `decryptArchive`.
 * @param isForeign true for the backup of another cluster.
 * @throws OperationError when Docker cannot start from the backup.
 */
export async function prepareCopy(
  manager: Pick<RaftManager, "run">,
  archive: Buffer,
  unlockKeys: readonly string[],
  isForeign: boolean,
): Promise<PreparedCopy> {
  const changes = [platformScript, ...(isForeign ? [foreignScript] : []), managerScript].join("\n");
  const script = `${readScript}\n{\n${changes}\n} >/dev/null\n${packScript}`;
  const { data, ...objects } = output.parse(JSON.parse(await runInCopy(manager, archive, unlockKeys, script)));
  return { ...objects, archive: await openArchive(Buffer.from(data, "base64"), unlockKeys) };
}
