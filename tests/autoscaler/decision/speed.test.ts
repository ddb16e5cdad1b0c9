import { expect } from "chai";
import { decide } from "../../../autoscaler/decision/decide";
import type { ObservedNode } from "../../../autoscaler/model/observation";
import { swarmOf, type Listing } from "../../../autoscaler/scheduler/swarm";
import { calm, cpu, goodObservation, goodPolicy, noon, worker } from "../../support/autoscaler";
import { withinCpuDeadline } from "../../support/cpu-time";
import { largeSwarm } from "../scheduler/large-swarm";

/** The kind of the decision at a CPU load. Fails if the decision takes too long. */
function decidedInTime(listing: Listing, ratio: number, maxSeconds?: number): string {
  const groups = ["az0", "az1", "az2"].map((name) => ({ name, zone: name, min: 0, max: 1000 }));
  const policy = goodPolicy({ groups, minNodes: 0, maxNodes: 3000 });
  const nodes = listing.nodes.map(({ ID }, index): ObservedNode => {
    const { name, total, joinedAt } = worker("az0-0");
    const group = `az${index % 3}`;
    return { group, zone: group, ordinal: Math.floor(index / 3), id: ID, name, state: "ready", total, joinedAt };
  });
  const workerSets = Object.fromEntries(
    groups.map(({ name }) => [name, nodes.filter(({ group }) => group === name).map(({ ordinal }) => ordinal)]),
  );
  return withinCpuDeadline(() => {
    const observation = { ...goodObservation([]), nodes, workerSets, swarm: swarmOf(listing), cpu: cpu(ratio) };
    return decide(policy, observation, calm(), noon).verdict.kind;
  }, maxSeconds);
}

describe("a decision over 1,000 workers and 20,000 tasks", () => {
  it("adds workers for pending tasks in time", () => {
    const kind = decidedInTime(largeSwarm(), 0.6);
    expect(kind).to.equal("scale-out");
  });

  it("removes a worker in time", () => {
    const swarm = largeSwarm();
    const kind = decidedInTime({ ...swarm, tasks: swarm.tasks.filter(({ NodeID }) => NodeID !== undefined) }, 0.1);
    expect(kind).to.equal("scale-in");
  });

  it("keeps workers in time that nothing can replace", () => {
    const swarm = largeSwarm();
    const tasks = swarm.tasks.filter(({ NodeID }) => NodeID !== undefined);
    // every task has its own node
    const bound = tasks.map((task) => ({
      ...task,
      Spec: { ...task.Spec, Placement: { Constraints: [`node.id==${task.NodeID ?? ""}`] } },
    }));
    // it took 5.7 s on a busy machine with 2.0 GHz
    const kind = decidedInTime({ ...swarm, tasks: bound }, 0.1, 18);
    expect(kind).to.equal("hold");
  });
});
