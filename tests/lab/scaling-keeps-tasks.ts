import { expect } from "chai";
import type { DockerNode } from "../../ops/connection/docker";
import { withManager } from "../../ops/connection/managers";
import { listNodes } from "../../ops/swarm/nodes";
import { listServices, listTasks, type SwarmTask } from "../../ops/swarm/services";
import { placeWorker } from "../../settings/names";
import type { ClusterAccess } from "../../settings/outputs";
import { FakePrometheus } from "../support/fake-prometheus";
import { Autoscaler, type DecisionLine } from "./support/autoscaler";
import { nameOf, runningOn, secondsUntil, secondsUntilSwarm } from "./support/faults";
import { makeJob, makeService } from "./support/load";
import { onManager } from "./support/on-manager";
import { say } from "./support/run";
import type { LabStack } from "./support/stack";
import { explain } from "./support/swarmctl";

/** Only az3 can grow, and only the worker that comes there can go again. */
const workerGroups = { az1: { min: 1, max: 1 }, az2: { min: 1, max: 1 }, az3: { min: 0, max: 2 } };
const first = "lab-worker-az1-0";
const second = "lab-worker-az2-0";
const drained = "lab-worker-az3-0";

/** Services of which a worker takes one task each: those of the job reserve more than half of its core. */
const job = "kept-job";
const hostPort = "kept-host-port";
const spread = "kept-max-replicas";
const idle = "setInterval(() => {}, 1e6)";

/**
 * Registers the step that proves, on a cluster as `make up` builds it, that no task is lost when a worker comes and
 * goes. Prometheus is a fake: the load does not matter here, and monitoring would cost minutes.
 */
export function scalingKeepsTasks(cluster: LabStack): void {
  it("scales out and in, and keeps a job, a host port, max_replicas_per_node and a person's drain", async () => {
    const restore = cluster.editConfig((config) => {
      Object.assign(config, {
        "swarm:autoscale": { scaleInCooldownSeconds: 15 },
        "swarm:workerGroups": workerGroups,
      });
    });
    const { seconds } = await cluster.up();
    const { access, nodes } = await cluster.outputs();
    const workers = nodes.filter(({ role }) => role === "worker").map(({ name }) => name);
    expect(workers, "the workers of a cluster that `make up` has built").to.have.members([first, second, drained]);
    await onManager(access, `docker node update --availability drain ${drained}`);
    await makeServices(access);
    say(`limits for the autoscaler: up: ${Math.round(seconds)} s`);

    const prometheus = new FakePrometheus(workers.length, 0.1, Object.keys(workerGroups));
    const metrics = `--prometheus=${await prometheus.start()}`;
    const autoscaler = new Autoscaler(cluster, [metrics]);
    try {
      const { name, tasks } = await followScaleOut(cluster, autoscaler, access);
      await heldByTasks(cluster, metrics);
      await followScaleIn(cluster, autoscaler, access, name);
      await expectKept(access, tasks);
    } finally {
      await autoscaler.stop();
      prometheus.stop();
    }
    await onManager(
      access,
      `docker service rm ${job} ${hostPort} ${spread}; docker node update --availability active ${drained}`,
    );
    restore();
  });
}

/** Makes services with three tasks each, for two workers. */
async function makeServices(access: ClusterAccess): Promise<void> {
  // the task on the new worker is soon done, the others continue
  const script = `setTimeout(() => {}, process.env.NODE.startsWith("lab-worker-az3-") ? 1e3 : 36e5)`;
  await makeJob(access, job, script, 3, [
    ["--env", "NODE={{.Node.Hostname}}"],
    ["--reserve-cpu", "0.6"],
  ]);
  await makeService(access, hostPort, idle, 3, [["--publish", "mode=host,target=80,published=8088"]]);
  await makeService(access, spread, idle, 3, [["--replicas-max-per-node", "1"]]);
}

/** One worker comes for all tasks that find no room. Returns its name, and the ids of the job's tasks. */
async function followScaleOut(
  cluster: LabStack,
  autoscaler: Autoscaler,
  access: ClusterAccess,
): Promise<{ readonly name: string; readonly tasks: readonly string[] }> {
  const begun = Date.now();
  const out = await autoscaler.waitForDecision("a scale-out", 3, ({ verdict }) => verdict === "scale-out");
  expect(out.topic).to.include("pending-tasks");
  const name = workerOf(cluster, out.add);
  let tasks: readonly SwarmTask[] = [];
  await autoscaler.whileItRuns(
    secondsUntilSwarm(access, `three tasks of each service, one of each on ${name}`, 12, async (manager) => {
      tasks = await tasksOf(manager, job);
      const places = await Promise.all([runningOn(manager, hostPort), runningOn(manager, spread)]);
      return (
        places.every((on) => on.join() === [first, second, name].join()) &&
        tasks.length === 3 &&
        tasks.every(({ Status }) => ["running", "complete"].includes(Status.State))
      );
    }),
  );
  say(
    `scale-out of ${name}: decided after ${secondsFrom(begun, out.at)} s, every task runs after ${secondsFrom(begun, Date.now())} s`,
  );
  return { name, tasks: tasks.map(({ ID }) => ID) };
}

/** The worker stays once the job is done there, because the others cannot take its tasks. */
async function heldByTasks(cluster: LabStack, metrics: string): Promise<void> {
  const seconds = await secondsUntil("a service that keeps the worker", 5, async () => {
    const { gates } = await explain(cluster, metrics);
    const reason = gates.find(({ name, passed }) => name === "victim" && !passed)?.reason;
    return reason?.code === "tasks-do-not-fit" && [hostPort, spread].some((name) => name === reason.service);
  });
  say(`a service keeps the worker: seen after ${seconds.toFixed(0)} s`);
}

/** The worker goes when the others can take its tasks. */
async function followScaleIn(
  cluster: LabStack,
  autoscaler: Autoscaler,
  access: ClusterAccess,
  name: string,
): Promise<void> {
  const begun = Date.now();
  await onManager(access, `docker service scale --detach ${hostPort}=2 ${spread}=2`);
  const decision = await autoscaler.waitForDecision("a scale-in", 5, ({ verdict }) => verdict === "scale-in");
  expect(decision.at, "when it was decided").to.be.above(begun);
  expect(workerOf(cluster, decision.remove)).to.equal(name);
  await autoscaler.whileItRuns(
    secondsUntilSwarm(access, `${name} to be gone`, 5, async (manager) =>
      (await listNodes(manager)).every((node) => nameOf(node) !== name),
    ),
  );
  // an autoscaler that is stopped interrupts its update
  await autoscaler.whileItRuns(secondsUntil("the update to be over", 5, async () => !(await cluster.isLocked())));
  say(
    `scale-in of ${name}: decided ${secondsFrom(begun, decision.at)} s after its tasks fit elsewhere, done after ${secondsFrom(begun, Date.now())} s`,
  );
}

/** The services are whole, no task of the job was started twice, and the person's drain is as it was. */
async function expectKept(access: ClusterAccess, jobTasks: readonly string[]): Promise<void> {
  await secondsUntilSwarm(access, "the services to be whole on two workers", 3, async (manager) => {
    const places = await Promise.all([runningOn(manager, hostPort), runningOn(manager, spread)]);
    return places.every((on) => on.join() === [first, second].join());
  });
  const [nodes, tasks] = await withManager(access, async (manager) =>
    Promise.all([listNodes(manager), tasksOf(manager, job)]),
  );
  expect(nodes.find((node) => nameOf(node) === drained)?.Spec.Availability, drained).to.equal("drain");
  expect(
    tasks.map(({ ID }) => ID),
    "tasks of the job",
  ).to.have.members(jobTasks);
  const states = tasks.map(({ Status }) => Status.State).sort();
  expect(states, "their states").to.deep.equal(["complete", "running", "running"]);
}

/** All tasks of a service, also those that have ended. */
async function tasksOf(manager: DockerNode, name: string): Promise<readonly SwarmTask[]> {
  const service = (await listServices(manager)).find(({ Spec }) => Spec.Name === name);
  return (await listTasks(manager)).filter(({ ServiceID }) => ServiceID === service?.ID);
}

/** Name of the only worker that a decision adds or removes. */
function workerOf({ name }: LabStack, workers: DecisionLine["add"]): string {
  expect(workers, "workers of the decision").to.have.length(1);
  const [{ group, ordinal } = expect.fail("no worker")] = workers;
  return placeWorker(name, group, group, ordinal).name;
}

function secondsFrom(from: number, to: number): string {
  return ((to - from) / 1000).toFixed(0);
}
