import type { DockerNode } from "../connection/docker";
import { listStackTasks, type SwarmService } from "../swarm/services";

/** Seconds for which a new task must run. Without a health check, Docker counts it as running as soon as it starts. */
export const settleSeconds = 10;

/**
 * Watches the tasks that a deploy starts. Call it before the deploy.
 *
 * @returns a function that names the services whose new tasks have not run long enough. Call it repeatedly. Tasks may
 *   end some times before they keep running, e.g. until their database is ready.
 */
export async function watchNewTasks(
  before: DockerNode,
  stack: string,
): Promise<(manager: DockerNode, services: readonly SwarmService[]) => Promise<string[]>> {
  const old = new Set((await listStackTasks(before, stack)).map(({ ID }) => ID));
  const firstSeen = new Map<string, number>();
  return async (manager, services) => {
    const now = performance.now();
    const unsettled = (await listStackTasks(manager, stack)).filter(({ ID, DesiredState, Status }) => {
      // a task that replaces a failed one is "ready" until the restart delay is over
      if (old.has(ID) || !["ready", "running"].includes(DesiredState)) return false;
      if (Status.State === "running" && !firstSeen.has(ID)) firstSeen.set(ID, now);
      return Status.State !== "running" || now - (firstSeen.get(ID) ?? now) < settleSeconds * 1000;
    });
    return services
      .filter(({ ID }) => unsettled.some(({ ServiceID }) => ServiceID === ID))
      .map(({ Spec }) => `${Spec.Name}: a task has not run for ${settleSeconds} s yet`);
  };
}
