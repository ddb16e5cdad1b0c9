import { OperationError } from "../../../ops/errors";
import { clusterHealth } from "../../../ops/swarm/health";
import { quorumIn } from "../../../ops/swarm/nodes";
import { managerSteps } from "../../../ops/swarm/replace-in-place";
import { updateSeconds } from "../../../ops/update/update";
import type { WorkerSets } from "../../../settings/ordinals";
import type { TickPlan } from "../plan-tick";
import type { UpdateOrder } from "../ports";
import type { ClusterReading } from "../read-cluster";

type Reading = Pick<ClusterReading, "outputs" | "view">;

/**
 * The order for the update that a tick starts.
 *
 * @throws OperationError if `swarmctl node replace` would refuse to replace the manager.
 */
export function updateOrder(reading: Reading, { verdict, steps }: TickPlan, wanted: WorkerSets): UpdateOrder {
  const { outputs } = reading;
  return {
    wanted,
    expected: outputs.workerSets,
    timeoutSeconds: updateSeconds(outputs),
    ...(steps.stopped === undefined ? {} : { stopped: steps.stopped }),
    ...(verdict.kind === "replace" ? { replace: serverOf(verdict.reason.manager.name, reading) } : {}),
  };
}

function serverOf(name: string, { outputs, view: { nodes: states } }: Reading): NonNullable<UpdateOrder["replace"]> {
  const manager = outputs.nodes.filter((node) => node.name === name);
  const { steps, blocked } = managerSteps(manager, clusterHealth(outputs, { states }), quorumIn(states));
  if (steps[0] === undefined) throw new OperationError(blocked?.why ?? `${name}: the stack has no such manager.`);
  return { name, serverUrn: steps[0].serverUrn };
}
