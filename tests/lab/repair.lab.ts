import { expect } from "chai";
import { canaries } from "./canaries";
import { secondsUntil } from "./support/faults";
import { cloud, servers } from "./support/lab";
import { refusal, say } from "./support/run";
import { Stage } from "./support/stage";
import { labConfiguration, LabStack } from "./support/stack";
import { endWithCluster, startOnNewCloud, reportFailures } from "./support/suite";
import { swarmctl } from "./support/swarmctl";
import { failures, underTraffic } from "./support/traffic";

/** One manager and two workers, as in the suite of the capacity. */
const cluster = new LabStack("lab", { ...labConfiguration(), "swarm:managers": 1, "swarm:managerFlavor": "c1.medium" });

describe("repairs on the lab", () => {
  const stage = new Stage(cluster);
  const diff = ["cluster", "diff", `--stack=${cluster.name}`] as const;
  let before: readonly string[] = [];
  reportFailures(cluster, () => stage.close());

  startOnNewCloud();

  it("is of a cluster that is the same in OpenStack, in the swarm and in the state", async () => {
    await stage.open({ repairAfterSeconds: 60 });
    before = (await servers()).map(({ name }) => name);
    expect((await swarmctl(cluster, ...diff)).stdout).to.equal("no differences\n");
  });

  it("tells of a worker whose server was stopped, and the autoscaler replaces it: no request fails after its tasks moved", async () => {
    const name = before.find((one) => one.includes("-worker-")) ?? expect.fail("no worker");
    const { id } = (await servers()).find((server) => server.name === name) ?? expect.fail(name);
    await (await cloud()).act(id, { "os-stop": null });
    await secondsUntil(`${name} to be down`, 15, async () => (await stage.notReady()).includes(name));
    expect(await refusal(swarmctl(cluster, ...diff))).to.match(new RegExp(`${name} +yes +SHUTOFF +down`));
    const begun = Date.now();
    const tally = await underTraffic(stage.demoUrl, "a repair", async () => {
      const autoscaler = stage.autoscaler();
      const removal = await autoscaler.waitForDecision("the removal of the lost worker", 60, ({ remove }) =>
        remove.some((node) => stage.nameOf([node]) === name),
      );
      say(`repair: decided ${((removal.at - begun) / 1000).toFixed(0)} s after the worker was down: ${removal.why}`);
      await autoscaler.whileItRuns(stage.waitForNodesInGroups(before, 60));
    });
    say(`repair: complete after ${((Date.now() - begun) / 1000).toFixed(0)} s`);
    expect(failures(tally), tally.report).to.equal(0);
    await stage.waitUntilUnlocked();
    expect((await servers()).map((server) => server.name)).not.to.include(name);
    expect((await swarmctl(cluster, ...diff)).stdout).to.equal("no differences\n");
  });

  it("stops the autoscaler", () => stage.autoscaler().stop());

  canaries(cluster);

  endWithCluster(cluster);
});
