import { isJob, type SwarmService, type SwarmTask } from "../../swarm/services";
import { replacedImage } from "../../swarm/stack-images";
import { failedRollout, missingTasks } from "../../swarm/stack-rollout";
import { check, problemsOr, observation, type Check } from "../check";

/** A replica is in a restart loop if its tasks end this often. By default, Docker keeps four ended tasks of each. */
const restartLoop = { endings: 3, minutes: 10 };

/** The states in which a task ends and Docker then restarts it, by the restart condition of the service. */
const restartedStates: Readonly<Record<string, readonly string[]>> = {
  any: ["complete", "failed", "rejected"],
  "on-failure": ["failed", "rejected"],
};

/** What the services of the swarm do, and the images that they run. */
export const serviceChecks: readonly Check[] = [
  check({
    name: "tasks",
    should: "every service runs all of its tasks",
    runbook: "SwarmTasksPending",
    needs: ["swarm"],
    evaluate: ({ swarm }) =>
      problemsOr(
        swarm.services.filter(wantsTasks).flatMap((service) => {
          const own = swarm.tasks.filter(({ ServiceID }) => ServiceID === service.ID);
          const saw = missingTasks(service, own.filter(({ Status }) => Status.State === "running").length);
          return saw === undefined ? [] : [{ saw, mend: `docker service ps --no-trunc ${service.Spec.Name}` }];
        }),
        "all run",
      ),
  }),
  check({
    name: "restarts",
    should: "no task ends and restarts again and again",
    runbook: "Tasks end again and again",
    needs: ["swarm"],
    evaluate: ({ swarm, now }) =>
      problemsOr(
        swarm.services.flatMap(({ ID, Spec: { Name } }) => {
          const ended = swarm.endedTasks.filter(({ ServiceID }) => ServiceID === ID);
          const last = lastOfRestartLoop(ended, now);
          if (last === undefined) return [];
          const { State, Err = State } = last.Status;
          return [
            { saw: `${Name}: its tasks end again and again: ${Err}`, mend: `docker service logs --tail 50 ${Name}` },
          ];
        }),
        "none does",
      ),
  }),
  check({
    name: "rollouts",
    should: "the last rollout of each service is complete",
    runbook: "A new version of a stack does not run",
    advises: true,
    needs: ["swarm"],
    evaluate: ({ swarm }) =>
      problemsOr(
        swarm.services.flatMap((service) => {
          const saw = failedRollout(service);
          return saw === undefined ? [] : [{ saw, mend: `docker service ps --no-trunc ${service.Spec.Name}` }];
        }),
        "all are complete",
      ),
  }),
  check({
    name: "images-by-hand",
    should: "services run the images that they were deployed with",
    runbook: "A tag has moved, and the new image is wanted",
    advises: true,
    needs: ["swarm"],
    evaluate: ({ swarm }) =>
      problemsOr(
        swarm.services.flatMap((service) => {
          const { Name, TaskTemplate } = service.Spec;
          const reference = replacedImage(service);
          const saw = `${Name}: ${TaskTemplate.ContainerSpec?.Image ?? "none"}, not ${reference ?? ""}`;
          return reference === undefined ? [] : [{ saw, mend: `docker service update --image ${reference} ${Name}` }];
        }),
        "as deployed",
      ),
  }),
  check({
    name: "registries",
    should: "one manager finds one running image in each registry",
    runbook: "An image cannot be resolved",
    needs: ["registries"],
    evaluate: ({ registries }) =>
      registries.map(({ image, fault }) =>
        observation(fault === undefined ? image : `${image}: ${fault}`, fault === undefined, `docker pull ${image}`),
      ),
  }),
];

/** Jobs end, and a person may have scaled a service to 0. */
function wantsTasks(service: SwarmService): boolean {
  return !isJob(service) && service.ServiceStatus?.DesiredTasks !== 0;
}

/**
 * Returns the last task that ended in a restart loop, or undefined if there is no loop.
 *
 * @param endedTasks the ended tasks of one service.
 */
function lastOfRestartLoop(endedTasks: readonly SwarmTask[], now: number): SwarmTask | undefined {
  const endedAt = ({ Status }: SwarmTask): number => Date.parse(Status.Timestamp ?? "");
  // a global service has one task on each node instead of numbered replicas
  const replicaOf = ({ Slot, NodeID }: SwarmTask): number | string | undefined => Slot ?? NodeID;
  const recent = endedTasks
    .filter(
      (task) =>
        restartedStates[task.Spec.RestartPolicy?.Condition ?? "any"]?.includes(task.Status.State) === true &&
        now - endedAt(task) < restartLoop.minutes * 60_000,
    )
    .sort((one, other) => endedAt(other) - endedAt(one));
  return recent.find(
    (task) => recent.filter((other) => replicaOf(other) === replicaOf(task)).length >= restartLoop.endings,
  );
}
