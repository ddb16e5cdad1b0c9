import type { StackSpec } from "../../settings/specs";
import type { DockerNode } from "../connection/docker";
import type { Managers } from "../connection/managers";
import { messageOf, OperationError } from "../errors";
import { Pending, waitFor } from "../wait";
import { listNodes } from "./nodes";
import { forceUpdate, listStackServices, listStackTasks, type SwarmService, type SwarmTask } from "./services";

/**
 * Seconds within which the swarm starts the rollout of an updated service. Before that, the running tasks are still
 * those of the old version.
 */
const beginSeconds = 5;

/** Docker gave up a rollout, so waiting longer does not help. */
export class RolloutError extends OperationError {}

/**
 * Waits until all services of a stack are ready.
 *
 * @param goal what the stack should do, as in "stack traefik to run".
 * @param listUnready returns the reason for each service that is not ready, and undefined for the others.
 * @throws OperationError when Docker gives up a rollout, or when the deadline passes. The message contains the last
 *   error of each task.
 */
export async function waitForServices(
  managers: Managers,
  { name, deadlineSeconds }: StackSpec,
  goal: string,
  listUnready: (manager: DockerNode) => Promise<readonly (string | undefined)[]>,
): Promise<void> {
  const begun = performance.now();
  const forceUpdated = new Set<string>();
  const stuckSeconds = deadlineSeconds / 2;
  await waitFor(
    {
      what: `stack ${name} to ${goal}`,
      deadlineSeconds,
      // most tasks run after some seconds, and the next manager waits for them
      intervalSeconds: 2,
      slack: 0.05,
      isFinal: (error) => error instanceof RolloutError,
    },
    // each probe may use another manager, in case one fails in the meantime
    () =>
      managers.use(async (manager) => {
        const reasons = (await listUnready(manager)).filter((reason) => reason !== undefined);
        if (reasons.length === 0) return true;
        if (performance.now() - begun > stuckSeconds * 1000)
          await forceUpdateStuckServices(manager, name, stuckSeconds, forceUpdated);
        return new Pending(reasons.join(", "));
      }),
  ).catch(async (error: unknown) => {
    const tasks = await managers.use((manager) => taskErrors(manager, name)).catch(messageOf);
    const advice = 'see "A new version of a stack does not run" in docs/runbook.md';
    throw new OperationError(`stack ${name}: does not ${goal}; ${advice}\n${tasks}`, { cause: error });
  });
}

/** Waits until the global services of a stack run on a node that has just joined. */
export async function waitForStackOnNode(
  managers: Managers,
  spec: StackSpec,
  node: { readonly id: string; readonly name: string },
): Promise<void> {
  await waitForServices(managers, spec, `run on ${node.name}`, async (manager) => {
    const tasks = (await listStackTasks(manager, spec.name)).filter(
      ({ NodeID, DesiredState }) => NodeID === node.id && DesiredState === "running",
    );
    return (await listStackServices(manager, spec.name))
      .filter(({ Spec }) => Spec.Mode.Global !== undefined)
      .map(({ ID, Spec }) => {
        const states = tasks.filter(({ ServiceID }) => ServiceID === ID).map(({ Status }) => Status.State);
        return states.includes("running") ? undefined : `${Spec.Name}: ${states.join(", ") || "no task"}`;
      });
  });
}

/** Returns tasks that have been starting for more than `seconds` beyond the start period of their health check. */
export function stuckTasks(tasks: readonly SwarmTask[], now: number, seconds: number): SwarmTask[] {
  return tasks.filter(
    ({ DesiredState, Status, Spec }) =>
      DesiredState === "running" &&
      Status.State === "starting" &&
      now - Date.parse(Status.Timestamp ?? "") >
        seconds * 1000 + (Spec.ContainerSpec?.Healthcheck?.StartPeriod ?? 0) / 1e6,
  );
}

/**
 * Force-updates services with a task that has been starting for too long, each at most once. A node reports only once
 * that a task runs. If the leader changes before it has stored that report, the swarm waits for the task forever.
 */
async function forceUpdateStuckServices(
  manager: DockerNode,
  stack: string,
  seconds: number,
  forceUpdated: Set<string>,
): Promise<void> {
  const { SystemTime } = (await manager.api.info()) as { SystemTime: string };
  for (const { ServiceID, NodeID = "" } of stuckTasks(
    await listStackTasks(manager, stack),
    Date.parse(SystemTime),
    seconds,
  )) {
    if (forceUpdated.has(ServiceID)) continue;
    process.stderr.write(
      `A task of stack ${stack} on node ${NodeID} has been starting for more than ${seconds} s. ` +
        "Force-updating its service.\n",
    );
    await forceUpdate(manager, ServiceID);
    forceUpdated.add(ServiceID);
  }
}

/** Returns why Docker gave up the last rollout of a service, or undefined if it did not. */
export function failedRollout({ Spec, UpdateStatus }: SwarmService): string | undefined {
  switch (UpdateStatus?.State) {
    case "rollback_completed":
      return `${Spec.Name}: its new version did not start, so Docker rolled back to the previous one`;
    case "paused":
    case "rollback_paused":
      return `${Spec.Name}: Docker paused its rollout: ${UpdateStatus.Message ?? UpdateStatus.State}`;
    default:
      return undefined;
  }
}

/**
 * Returns why a service is not ready after its deployment, or undefined if it is.
 *
 * @param seconds time since the deployment.
 */
export function unreadyReason(service: SwarmService, seconds: number): string | undefined {
  const { Spec, PreviousSpec, UpdateStatus } = service;
  if (UpdateStatus?.State !== undefined && UpdateStatus.State !== "completed")
    return `${Spec.Name}: rollout ${UpdateStatus.State} ${UpdateStatus.Message ?? ""}`.trim();
  if (PreviousSpec !== undefined && UpdateStatus === undefined && seconds < beginSeconds)
    return `${Spec.Name}: its rollout may not have started yet`;
  const missing = missingTasks(service);
  return missing !== undefined && needsNoTask(service) ? undefined : missing;
}

/** Returns true if a service has no replicas, or is a job that is done. */
function needsNoTask({ Spec: { Mode }, ServiceStatus }: SwarmService): boolean {
  const { DesiredTasks: desired = 0, CompletedTasks: completed = 0 } = ServiceStatus ?? {};
  if (Mode.ReplicatedJob !== undefined) return completed >= (Mode.ReplicatedJob.TotalCompletions ?? 1);
  return Mode.GlobalJob === undefined ? Mode.Replicated?.Replicas === 0 : desired === 0 && completed > 0;
}

/**
 * Returns how many tasks of a service run, if that is too few or none should run.
 *
 * @param running default: Docker's count, which includes the old tasks of nodes that are down.
 */
export function missingTasks(
  { Spec, ServiceStatus }: SwarmService,
  running = ServiceStatus?.RunningTasks ?? 0,
): string | undefined {
  const desired = ServiceStatus?.DesiredTasks ?? 0;
  return desired > 0 && running >= desired ? undefined : `${Spec.Name}: ${running} of ${desired} tasks run`;
}

/** Lists why tasks of a stack do not run, each service with its different errors. */
async function taskErrors(manager: DockerNode, stack: string): Promise<string> {
  const services = new Map((await listStackServices(manager, stack)).map(({ ID, Spec }) => [ID, Spec.Name]));
  const nodes = new Map((await listNodes(manager)).map(({ ID, Description }) => [ID, Description?.Hostname]));
  const lines = (await listStackTasks(manager, stack))
    .filter(
      ({ DesiredState, Status: { State, Err } }) =>
        Err !== undefined || (DesiredState === "running" && State !== "running"),
    )
    .map(({ ServiceID, NodeID = "", Spec, Status: { State, Err, Message = "" } }) => {
      const [image = "?"] = Spec.ContainerSpec?.Image?.split("@") ?? [];
      return (
        `  ${services.get(ServiceID) ?? ServiceID}: ${image} on ${nodes.get(NodeID) ?? (NodeID || "no node")}: ` +
        `${State} ${Err ?? Message}`
      );
    });
  return [...new Set(lines)].sort().join("\n");
}
