import { setByPerson, type Maintenance } from "../../settings/node-holds";
import type { ClusterAccess } from "../../settings/outputs";
import { withManager } from "../connection/managers";
import { OperationError } from "../errors";
import { nodesNamed, updateNode, waitUntilEmpty } from "./nodes";
import { waitUntilSpare } from "./spare-servers";

/**
 * Lets a node run tasks again, or drains it and waits until its tasks have left. This is a person's decision: a node
 * that a program had drained counts as drained by hand afterwards. Repeating it changes nothing.
 *
 * @param drainSeconds deadline for the tasks to leave.
 * @param maintenance marks a drained node as in maintenance. Without it, a maintenance ends.
 * @returns true if the node's availability was changed.
 * @throws OperationError when the swarm does not have the node, when Vault or Consul would lose their quorum with a
 *   manager, or when tasks are still running after the deadline.
 */
export async function setAvailability(
  access: ClusterAccess,
  name: string,
  availability: "active" | "drain",
  drainSeconds: number,
  maintenance?: Maintenance,
): Promise<boolean> {
  return withManager(access, async (manager) => {
    const entries = await nodesNamed(manager, name);
    const entry = entries.find(({ Status }) => Status.State === "ready") ?? entries[0];
    if (entry === undefined)
      throw new OperationError(`${name}: not in the swarm; \`swarmctl cluster status\` lists the nodes.`);
    const changed = entry.Spec.Availability !== availability;
    const stopsServers = changed && availability === "drain" && entry.Spec.Role === "manager";
    // a single manager can only be drained with an outage
    if (stopsServers && entry.Status.State === "ready" && access.managers.length > 1)
      await waitUntilSpare(access, manager, name, drainSeconds);
    await updateNode(manager, entry.ID, (spec) => setByPerson(spec, availability, maintenance));
    // a node that is down does not report that its tasks ended
    if (availability === "drain" && entry.Status.State === "ready")
      await waitUntilEmpty(manager, entry.ID, name, drainSeconds);
    return changed;
  });
}
