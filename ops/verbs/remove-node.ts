import { secondsDrained } from "../../settings/node-holds";
import type { ClusterAccess } from "../../settings/outputs";
import { whyNeeded } from "../../settings/quorum";
import type { DockerNode } from "../connection/docker";
import { withManager, type ManagerDeadlines } from "../connection/managers";
import { flushDataDisk } from "./data-disk";
import { messageOf, OperationError, UnreachableError } from "../errors";
import {
  drainForProgram,
  isReachable,
  listNodes,
  nodesNamed,
  quorumIn,
  removeEntry,
  updateNode,
  waitUntilEmpty,
  type SwarmNodeState,
} from "../swarm/nodes";
import { onNode } from "../connection/on-node";
import type { SshConnection } from "../connection/ssh";
import { isMissing } from "../connection/third-party-errors";
import { startKeepalived, stopKeepalived } from "../swarm/keepalived";
import type { NodeSpec } from "../../settings/specs";
import { waitUntilSpare } from "../swarm/spare-servers";
import { DeadlineError } from "../wait";

/** What a removal needs to know about the node. `readySeconds` is for managers only. */
export type LeavingNode = Pick<NodeSpec, "name" | "role" | "address" | "hostKey" | "drainSeconds" | "dataDisk"> &
  Partial<Pick<NodeSpec, "readySeconds">>;

/** What a removal has changed so far, so that it can be undone if it fails. */
interface RemovalProgress {
  /** Specifications of the node's entries before the removal, by id. */
  readonly entries: Map<string, SwarmNodeState["Spec"]>;
  /** True if keepalived was running and has been stopped. */
  stoppedKeepalived: boolean;
}

/**
 * Removes a node from the swarm: moves the ingress address to another manager, drains the node, demotes a manager, and
 * removes the entry. A node that is down, or that still has tasks after the deadline, is removed anyway. A manager that
 * the quorum needs is refused before anything is changed. If a later step fails, the changes are undone. Repeating it
 * changes nothing.
 *
 * @param leaveQuorums makes the node's servers of Vault and Consul leave their quorums. Pass it if no new manager takes
 *   the node's place. It runs with a connection to the node, while the node's tasks still run, and is skipped if the
 *   node cannot be reached. Without it, the removal of a manager waits until the other servers have the data.
 * @throws OperationError when no other manager answers, or when a quorum needs this manager.
 */
export async function removeNode(
  access: ClusterAccess,
  spec: LeavingNode,
  leaveQuorums?: (node: SshConnection) => Promise<void>,
): Promise<void> {
  const others = { ...access, managers: access.managers.filter(({ name }) => name !== spec.name) };
  if (spec.role === "manager" && others.managers.length === 0) throw neededBy(spec, whyNeeded(quorumIn([]), true));
  const begun: RemovalProgress = { entries: new Map(), stoppedKeepalived: false };
  try {
    await withManager(others, async (manager) => {
      await drainAndRemove(access, manager, spec, begun, leaveQuorums);
    });
  } catch (error) {
    const left = await undo(access, others, spec, begun);
    throw left === undefined
      ? error
      : new OperationError(`${spec.name}: not removed, and some changes could not be undone: ${left}`, {
          cause: error,
        });
  }
}

function neededBy({ name }: LeavingNode, why = ""): OperationError {
  return new OperationError(`${name}: ${why}. Nothing was changed.`);
}

async function drainAndRemove(
  access: ClusterAccess,
  manager: DockerNode,
  spec: LeavingNode,
  begun: RemovalProgress,
  leaveQuorums: ((node: SshConnection) => Promise<void>) | undefined,
): Promise<void> {
  for (const node of await nodesNamed(manager, spec.name)) {
    if (node.ManagerStatus !== undefined) {
      const why = whyNeeded(quorumIn(await listNodes(manager)), isReachable(node));
      if (why !== undefined) throw neededBy(spec, why);
      if (leaveQuorums === undefined && node.Status.State === "ready")
        await waitUntilSpare(access, manager, spec.name, spec.readySeconds ?? 0);
    }
    // keep the original: a second attempt finds what the first one has changed
    if (!begun.entries.has(node.ID)) begun.entries.set(node.ID, node.Spec);
    try {
      if (node.Status.State === "ready") await drain(access, manager, spec, node, begun, leaveQuorums);
      await removeEntry(manager, node, spec.name);
    } catch (error) {
      // the same verb of a killed update may still run, and have removed the entry in the meantime
      if (!isMissing(error)) throw error;
    }
  }
}

/** Moves everything that runs on the node to others. */
async function drain(
  access: ClusterAccess,
  manager: DockerNode,
  spec: LeavingNode,
  node: SwarmNodeState,
  begun: RemovalProgress,
  leaveQuorums: ((node: SshConnection) => Promise<void>) | undefined,
): Promise<void> {
  if (spec.role === "manager") await releaseIngressAddress(access, manager, spec, begun);
  if (leaveQuorums !== undefined) {
    await onNode(access, manager, spec, leaveQuorums).catch((error: unknown) => {
      if (!(error instanceof UnreachableError)) throw error;
    });
  }
  await drainForProgram(manager, node.ID, "remove-node");
  // the tasks of a worker that the autoscaler drains have had this time already
  const left = Math.max(0, spec.drainSeconds - secondsDrained(node, Date.now()));
  await waitUntilEmpty(manager, node.ID, spec.name, left).catch((error: unknown) => {
    // only a missed deadline may be ignored; any other error says nothing about the node
    if (!(error instanceof DeadlineError)) throw error;
    process.stderr.write(`${messageOf(error)} Removing the node anyway.\n`);
  });
  if (spec.dataDisk !== undefined) await flushDataDisk(access, manager, spec);
}

/** Moves the ingress address to another manager. A node that does not answer is removed anyway. */
async function releaseIngressAddress(
  access: ClusterAccess,
  manager: DockerNode,
  spec: LeavingNode,
  begun: RemovalProgress,
): Promise<void> {
  begun.stoppedKeepalived ||= await stopKeepalived(access, manager, spec).catch((error: unknown) => {
    process.stderr.write(`${messageOf(error)} Removing the node anyway.\n`);
    return false;
  });
}

/** Deadlines for undoing a removal. It may have failed because of an election, so the managers get some time. */
const undoDeadlines: ManagerDeadlines = { managerSeconds: 60, connectSeconds: 20 };

/**
 * Restores the node's role, availability and labels, and starts keepalived again. @returns what could not be undone and
 * how to do it by hand, or undefined.
 */
async function undo(
  access: ClusterAccess,
  others: ClusterAccess,
  spec: LeavingNode,
  { entries, stoppedKeepalived }: RemovalProgress,
): Promise<string | undefined> {
  if (entries.size === 0) return undefined;
  return withManager(
    others,
    async (manager) => {
      const remaining = (await nodesNamed(manager, spec.name)).filter(({ ID }) => entries.has(ID));
      for (const { ID } of remaining)
        await updateNode(manager, ID, () => entries.get(ID) ?? { Role: spec.role, Availability: "active" });
      if (stoppedKeepalived && remaining.length > 0) await startKeepalived(access, manager, spec);
    },
    undoDeadlines,
  ).then(
    () => undefined,
    (error: unknown) =>
      `${messageOf(error)}. Run \`swarmctl node activate ${spec.name}\` to give it tasks again` +
      (stoppedKeepalived ? `, and \`systemctl start keepalived\` on the node.` : "."),
  );
}
