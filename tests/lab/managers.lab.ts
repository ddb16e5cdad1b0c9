import { expect } from "chai";
import { withManager } from "../../ops/connection/managers";
import { isReachable, listNodes } from "../../ops/swarm/nodes";
import type { ClusterOutputs } from "../../settings/outputs";
import { Autoscaler } from "./support/autoscaler";
import { killPulumi, nameOf, secondsUntilHeld, waitForLeader } from "./support/faults";
import { servers } from "./support/lab";
import { signalServers } from "./support/power";
import { say } from "./support/run";
import { labConfiguration, LabStack, type Configuration } from "./support/stack";
import { endWithCluster, startOnNewCloud, reportFailures } from "./support/suite";
import { failures, underTraffic } from "./support/traffic";

/** As `make up` builds it, so that a standing cluster does as well (docs/lab.md). */
const cluster = new LabStack("lab", labConfiguration());

/** The requests that may fail because they are on their way while the ingress address moves to another manager. */
const maxFailures = 2;

describe("edits of the managers and zones of a running cluster", () => {
  reportFailures(cluster);
  let outputs: ClusterOutputs;

  const serverNames = async (): Promise<string[]> => (await servers()).map(({ name }) => name).sort();
  /** The cluster has these nodes and no others: in OpenStack, in the swarm and in the state. */
  const consistsOf = async (managers: readonly string[], workers: readonly string[]): Promise<void> => {
    const all = [...managers.map((place) => `lab-manager-${place}`), ...workers.map((place) => `lab-worker-${place}`)];
    expect(await serverNames()).to.deep.equal(all.sort());
    outputs = await cluster.outputs();
    const nodes = await withManager(outputs.access, listNodes);
    expect(nodes.map(nameOf).sort()).to.deep.equal(all);
    expect(nodes.filter(isReachable), "voters").to.have.length(managers.length);
    const vip = outputs.madeWith.networkCidr.replace(/0\/\d+$/, "5");
    await secondsUntilHeld(
      outputs.access,
      vip,
      "one manager to hold the ingress address",
      5,
      ({ length }) => length === 1,
    );
    await cluster.pulumi("preview", "--expect-no-changes");
  };
  const edit = async (what: string, changes: Configuration, update = async () => cluster.up()): Promise<void> => {
    cluster.editConfig((config) => {
      Object.assign(config, changes);
    });
    const tally = await underTraffic(outputs.demoUrl ?? "", what, async () => {
      const { seconds } = await update();
      say(`${what}: up: ${Math.round(seconds)} s`);
    });
    expect(failures(tally), tally.report).to.be.at.most(maxFailures);
  };

  startOnNewCloud();

  it("has the autoscaler replace a follower that lost its power", async () => {
    // no monitoring: the replacement needs no metrics
    const undo = cluster.editConfig((config) => {
      config["swarm:autoscale"] = { repairManagerAfterSeconds: 60 };
    });
    await cluster.up();
    outputs = await cluster.outputs();
    const { access, demoUrl = "" } = outputs;
    const leader = await waitForLeader(access);
    // the last one, because the first holds the ingress address
    const { name } = access.managers.findLast((manager) => manager.name !== leader) ?? expect.fail("no follower");
    const before = await servers();
    // nothing listens there, so a tick does not wait for SSH to the dead manager
    const autoscaler = new Autoscaler(cluster, ["--prometheus=http://127.0.0.1:9"]);
    try {
      const tally = await underTraffic(demoUrl, `the replacement of ${name}`, async () => {
        await signalServers([name], "SIGKILL");
        const begun = Date.now();
        const { at, why } = await autoscaler.waitForDecision(
          "a replacement",
          15,
          ({ verdict }) => verdict === "replace",
        );
        expect(why).to.include(`${name} has been down and unreachable`);
        await autoscaler.waitForDecision(`a new ${name}`, 40, ({ events }) =>
          events.some(({ phase }) => phase !== "started"),
        );
        const phases = autoscaler.decisions.flatMap(({ events }) => events.map(({ phase }) => phase));
        expect(phases, autoscaler.output.slice(-4000)).to.deep.equal(["started", "done"]);
        const since = (then: number): number => Math.round((then - begun) / 1000);
        say(`${name}: decided ${since(at)} s after the loss of power, replaced after ${since(Date.now())} s`);
      });
      expect(failures(tally), tally.report).to.be.at.most(maxFailures);
    } finally {
      await autoscaler.stop();
    }
    const created = (await servers()).filter(({ id }) => !before.some((old) => old.id === id));
    expect(created.map((server) => server.name)).to.deep.equal([name]);
    await consistsOf(["az1-0", "az2-0", "az3-0"], ["az1-0", "az2-0", "az3-0"]);
    undo();
  });

  it("grows from three managers to five, and replaces none", async () => {
    await cluster.up();
    outputs = await cluster.outputs();
    const before = (await servers()).map(({ id }) => id);
    await edit("three managers become five", { "swarm:managers": 5 });
    await consistsOf(["az1-0", "az2-0", "az3-0", "az1-1", "az2-1"], ["az1-0", "az2-0", "az3-0"]);
    expect((await servers()).map(({ id }) => id)).to.include.members(before);
    expect(outputs.staleNodes).to.equal(0);
  });

  it("goes back to three, although the update is killed while the managers leave", async () => {
    await edit("five managers become three", { "swarm:managers": 3 }, async () => {
      await killPulumi(cluster, "up", /-manager-\S+: leaves the swarm\./);
      return cluster.up();
    });
    await consistsOf(["az1-0", "az2-0", "az3-0"], ["az1-0", "az2-0", "az3-0"]);
  });

  it("gives up a zone: its manager and its worker have successors before they leave", async () => {
    const group = { min: 1, max: 2 };
    await edit("a zone is given up", {
      "swarm:zones": ["az2", "az3"],
      "swarm:workerGroups": { az2: group, az3: group },
    });
    await consistsOf(["az2-0", "az3-0", "az2-1"], ["az2-0", "az2-1", "az3-0"]);
  });

  it("takes the zone back", async () => {
    const group = { min: 1, max: 1 };
    await edit("a zone is added", {
      "swarm:zones": ["az1", "az2", "az3"],
      "swarm:workerGroups": { az1: group, az2: group, az3: group },
    });
    await consistsOf(["az1-0", "az2-0", "az3-0"], ["az1-0", "az2-0", "az3-0"]);
  });

  endWithCluster(cluster);
});
