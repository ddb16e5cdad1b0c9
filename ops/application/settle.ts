import type { StackSpec } from "../../settings/specs";
import type { Managers } from "../connection/managers";
import { listStackServices, listStackTasks } from "../swarm/services";
import { waitForServices } from "../swarm/stack-rollout";

/** Seconds for which a new task must run. Without a health check, Docker counts it as running as soon as it starts. */
const settleSeconds = 10;

/**
 * Waits until the new tasks of a stack keep running. They may end some times before that, e.g. until their database is
 * ready.
 *
 * @param old ids of the tasks from before the deploy.
 * @throws OperationError as `waitForServices` does.
 */
export async function waitUntilSettled(managers: Managers, spec: StackSpec, old: ReadonlySet<string>): Promise<void> {
  const firstSeen = new Map<string, number>();
  await waitForServices(managers, spec, "keep running", async (manager) => {
    const now = performance.now();
    const unsettled = (await listStackTasks(manager, spec.name)).filter(({ ID, DesiredState, Status }) => {
      // a task that replaces a failed one is "ready" until the restart delay is over
      if (old.has(ID) || !["ready", "running"].includes(DesiredState)) return false;
      if (Status.State === "running" && !firstSeen.has(ID)) firstSeen.set(ID, now);
      return Status.State !== "running" || now - (firstSeen.get(ID) ?? now) < settleSeconds * 1000;
    });
    return (await listStackServices(manager, spec.name))
      .filter(({ ID }) => unsettled.some(({ ServiceID }) => ServiceID === ID))
      .map(({ Spec }) => `${Spec.Name}: a task has run for less than ${settleSeconds} s`);
  });
}
