import { expect } from "chai";
import { displacedTasks } from "../../../autoscaler/scheduler/displaced-tasks";
import { newWorker } from "../../../autoscaler/scheduler/new-worker";
import { pendingTasks } from "../../../autoscaler/scheduler/pending-tasks";
import { resourcesOf } from "../../../autoscaler/scheduler/resources";
import { swarmOf } from "../../../autoscaler/scheduler/swarm";
import { withinCpuDeadline } from "../../support/cpu-time";
import { largeSwarm } from "./large-swarm";
import { gib } from "./listing";

describe("a tick over 1,000 nodes and 20,000 tasks", () => {
  it("takes seconds at most on a busy machine", () => {
    const listing = largeSwarm();
    const templates = ["az0", "az1", "az2"].map((az) => ({
      group: az,
      resources: resourcesOf({ NanoCPUs: 16e9, MemoryBytes: 64 * gib }),
      labels: { az },
      platform: {},
    }));
    const [pending, displaced] = withinCpuDeadline(() => {
      const swarm = swarmOf(listing);
      const newWorkers = new Map(templates.map((template) => [template.group, newWorker(swarm, template)]));
      const counts = listing.nodes.slice(0, 30).map(({ ID }) => displacedTasks(swarm, [ID]).length);
      return [pendingTasks(swarm, newWorkers), counts] as const;
    });
    expect(pending.map(({ batch, takenBy }) => [batch.service, takenBy.get("az0")])).to.deep.equal([["name-large", 1]]);
    expect(displaced).to.deep.equal(displaced.map(() => 0));
  });
});
