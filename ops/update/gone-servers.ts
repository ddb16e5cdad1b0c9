import { OperationError } from "../errors";
import { ownInvocation, updatesAll } from "../guard/invocation";
import { OpenStack } from "../openstack/client";
import { existsOnCloud } from "../openstack/cloud-kinds";
import { isInitialized, serversIn } from "../stack-state/state";
import type { Preparation } from "./preparation";

/**
 * Refuses to build a cluster on servers that the cloud no longer has. A destruction that was killed leaves them in the
 * state: Pulumi removes them from it only afterwards. The update would wait for these servers until it fails, and so
 * would every later one. A cluster whose swarm exists is not checked: it works without a server that somebody deleted.
 *
 * @throws OperationError with their names.
 */
export async function refuseGoneServers({
  cluster,
  state,
  environment,
}: Pick<Preparation, "cluster" | "state" | "environment">): Promise<void> {
  const servers = serversIn(state).flatMap(({ id, inputs }) => {
    const name = inputs?.["name"];
    return id === undefined ? [] : [{ id, name: typeof name === "string" ? name : id }];
  });
  if (servers.length === 0 || isInitialized(state, cluster)) return;
  if (!updatesAll(await ownInvocation())) return;
  const cloud = await OpenStack.open(environment);
  const found = await Promise.all(servers.map(async ({ id }) => existsOnCloud(cloud, "server", id)));
  const gone = servers.filter((_, index) => found[index] === false).map(({ name }) => name);
  if (gone.length > 0)
    throw new OperationError(
      `the state has servers that the cloud does not have: ${gone.join(", ")}. The cause is an ` +
        "interrupted `pulumi destroy`. Nothing was changed. Complete it with `pulumi destroy --run-program`; the " +
        "next update then builds the cluster again.",
    );
}
