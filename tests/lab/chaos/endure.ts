import type { DockerNode } from "../../../ops/connection/docker";
import { withManager } from "../../../ops/connection/managers";
import { listNodes, whyNotReady } from "../../../ops/swarm/nodes";
import { isJob, listRunningTasks, listServices, type SwarmService, type SwarmTask } from "../../../ops/swarm/services";
import type { ClusterAccess, ClusterOutputs } from "../../../settings/outputs";
import { waitForLeader, nameOf, runningOn, secondsUntil, secondsUntilSwarm } from "../support/faults";
import type { LabStack } from "../support/stack";
import { say } from "../support/run";
import { failures, underTraffic, type Traffic } from "../support/traffic";
import { courseRows, type Course } from "./course";
import type { Fault, Scene } from "./fault";
import { demo, zoneOfNode } from "./means";
import { Writer } from "./writer";

/** The service works again if it then answers every request for this many seconds. */
const quietSeconds = 10;

/** Looks at the cluster and chooses the nodes that a fault may take. */
async function setScene(cluster: LabStack): Promise<Scene> {
  const outputs = await cluster.outputs();
  const leader = await waitForLeader(outputs.access);
  const candidates = await withManager(outputs.access, (manager) => runningOn(manager, demo));
  const worker = candidates.find((name) => zoneOfNode(outputs, name) === zoneOfNode(outputs, leader)) ?? candidates[0];
  if (worker === undefined) throw new Error(`${demo}: no task runs`);
  return { cluster, outputs, leader, worker };
}

/** Waits until every node is ready and every service has all its tasks. */
export async function untilWhole({ access, nodes }: ClusterOutputs): Promise<void> {
  await secondsUntilSwarm(access, "every node and service to be well", 40, async (manager) => {
    const entries = await listNodes(manager);
    const isReady = nodes.every(({ name, role }) => {
      const own = entries.filter((entry) => nameOf(entry) === name);
      return whyNotReady(role, own) === undefined;
    });
    if (!isReady) return false;
    const [services, tasks] = await Promise.all([listServices(manager), runningTasks(manager)]);
    return services.every((service) => isJob(service) || isComplete(service, tasks));
  });
}

/** Docker's own count of running tasks includes those that a node had before it died, until the node reports on them. */
function isComplete({ ID, ServiceStatus: status }: SwarmService, running: readonly SwarmTask[]): boolean {
  const own = running.filter(({ ServiceID }) => ServiceID === ID).length;
  return own === status?.DesiredTasks && own === status.RunningTasks;
}

async function runningTasks(manager: DockerNode, service?: string): Promise<readonly SwarmTask[]> {
  return (await listRunningTasks(manager, service)).filter(({ Status }) => Status.State === "running");
}

/** The managers that a fault leaves alone, or all if it leaves none. */
function survivors(access: ClusterAccess, hit: readonly string[]): ClusterAccess {
  const managers = access.managers.filter(({ name }) => !hit.includes(name));
  return managers.length === 0 ? access : { ...access, managers };
}

/** Returns a function that waits until the swarm has replaced the demo's tasks that a fault ends, if there are any. */
async function replacement({ outputs: { access } }: Scene, hit: readonly string[]): Promise<() => Promise<void>> {
  const { tasks, lost } = await withManager(access, async (manager) => {
    const ids = (await listNodes(manager)).filter((node) => hit.includes(nameOf(node))).map(({ ID }) => ID);
    const all = await runningTasks(manager, demo);
    return { tasks: all.length, lost: all.filter(({ NodeID = "" }) => ids.includes(NodeID)).map(({ ID }) => ID) };
  });
  return async () => {
    if (lost.length === 0) return;
    await secondsUntilSwarm(survivors(access, hit), `new tasks for ${lost.length} lost ones`, 30, async (manager) => {
      const now = await runningTasks(manager, demo);
      return now.filter(({ ID }) => !lost.includes(ID)).length >= tasks;
    });
  };
}

/**
 * Makes a fault, waits until the cluster has healed, takes the fault back, waits until all is as before, and prints what
 * happened.
 */
export async function endure(cluster: LabStack, fault: Fault): Promise<Course> {
  const course = await measure(await setScene(cluster), fault);
  for (const row of courseRows([course])) say(row.join(" | "));
  return course;
}

async function measure(scene: Scene, fault: Fault): Promise<Course> {
  const { access, demoUrl = "" } = scene.outputs;
  await fault.check?.(scene);
  const tasksBefore = await withManager(access, (manager) => runningTasks(manager));
  const untilReplaced = await replacement(scene, fault.hit(scene));
  const times = { injectedAt: 0, restoredAt: 0, answeredAt: 0, resetAt: 0, wholeAt: 0 };
  let [writeGapSeconds, lostWrites] = [0, 0];
  const tally = await underTraffic(demoUrl, fault.name, async (traffic) => {
    const writer = new Writer(access);
    try {
      const begunAt = await writer.accepted(0);
      try {
        await fault.inject(scene);
        times.injectedAt = Date.now();
        await untilReplaced();
        await untilHealed(scene, fault);
        const replacedAt = Date.now();
        times.restoredAt = Math.max(replacedAt, await writer.accepted(times.injectedAt));
        times.answeredAt = await untilAnswered(traffic, times.injectedAt);
      } finally {
        times.resetAt = Date.now();
        await fault.reset(scene);
      }
      await untilWhole(scene.outputs);
      times.wholeAt = Date.now();
      writeGapSeconds = writer.longestGapSince(begunAt);
    } finally {
      await writer.stop();
    }
    lostWrites = await writer.settle();
  });
  const tasksAfter = new Set((await withManager(access, (manager) => runningTasks(manager))).map(({ ID }) => ID));
  return {
    name: fault.name,
    bound: fault.bound,
    ...times,
    failedRequests: failures(tally),
    requests: tally.answered + failures(tally),
    writeGapSeconds,
    lostWrites,
    lostTasks: tasksBefore.filter(({ ID }) => !tasksAfter.has(ID)).length,
  };
}

async function untilHealed(scene: Scene, { name, isHealed }: Fault): Promise<void> {
  if (isHealed !== undefined) await secondsUntil(`the cluster to heal from ${name}`, 30, () => isHealed(scene));
}

/** Waits until the service answers all requests. Returns when the last one was sent that failed, or `since`. */
async function untilAnswered({ outcomes }: Traffic, since: number): Promise<number> {
  const lastFailure = (): number => Math.max(outcomes.findLast(({ isAnswered }) => !isAnswered)?.sentAt ?? 0, since);
  await secondsUntil("all requests to be answered", 30, () =>
    Promise.resolve((outcomes.at(-1)?.sentAt ?? 0) - lastFailure() >= quietSeconds * 1000),
  );
  return lastFailure();
}
