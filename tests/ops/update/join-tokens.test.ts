import { expect } from "chai";
import { newWorkers, retireWorkerToken } from "../../../ops/update/join-tokens";
import type { ClusterFacts } from "../../../settings/outputs";
import { FakeManager, outputsOf, swarmNode } from "../../support/swarm";

const { withFakeManager } = require("../../support/with-fake-manager.cjs") as {
  withFakeManager: <T>(ports: Readonly<Record<string, number>>, action: () => Promise<T>) => Promise<T>;
};

describe("newWorkers", () => {
  it("names the workers that have no server yet, and no managers", () => {
    const server = (name: string): { urn: string; type: string; inputs: { name: string } } => ({
      urn: `urn:pulumi:prod::swarm::openstack:compute/instance:Instance::${name}-server`,
      type: "openstack:compute/instance:Instance",
      inputs: { name },
    });
    const port = { ...server("c-worker-az2-1"), type: "openstack:networking/port:Port" };
    const nodes = ["c-manager-az1-0", "c-manager-az2-0", "c-worker-az1-0", "c-worker-az2-1"];
    const state = [server("c-manager-az1-0"), server("c-worker-az1-0"), port];
    expect(newWorkers({ cluster: "c", state, kept: { nodes, networks: [], stacks: [] } })).to.deep.equal([
      "c-worker-az2-1",
    ]);
  });
});

describe("retireWorkerToken", () => {
  const { access } = outputsOf("c", {});
  const manager = new FakeManager([]);
  const joined = { CreatedAt: "2020-01-02T00:00:00.123456789Z" };
  let port = 0;
  let rotated: string[] = [];
  let said: string[] = [];
  before(async () => {
    port = await manager.start();
  });
  beforeEach(() => {
    [rotated, said] = [[], []];
    manager.nodes = [swarmNode("c-worker-az1-0", joined)];
    manager.swarm = { Labels: { own: "kept", "swarm.worker-token-rotated": "2020-01-01T00:00:00.000Z" } };
    manager.applySwarmUpdate = (spec, query) => {
      manager.swarm = spec;
      rotated.push(...[...query].filter(([, value]) => value === "true").map(([name]) => name));
    };
  });
  after(() => {
    manager.stop();
  });

  const retire = async (facts: Pick<ClusterFacts, "stoppedWorkers"> = {}): Promise<void> =>
    withFakeManager({ "192.0.2.1": port }, () => retireWorkerToken({ access, ...facts }, (line) => said.push(line)));

  it("rotates the token once after a worker has joined, and keeps the swarm's other labels", async () => {
    await retire();
    await retire();
    expect(rotated).to.deep.equal(["rotateWorkerToken"]);
    expect(said).to.deep.equal(["Rotated the workers' join token."]);
    expect(manager.swarm["Labels"]).to.include({ own: "kept" });
  });

  it("keeps the token if only a manager has joined", async () => {
    manager.nodes = [swarmNode("c-manager-az1-0", joined)];
    await retire();
    expect([rotated, said]).to.deep.equal([[], []]);
  });

  it("keeps the token for stopped workers", async () => {
    await retire({ stoppedWorkers: [{ name: "c-worker-az1-1", zone: "az1", group: "az1", ordinal: 1, stale: false }] });
    expect(rotated).to.deep.equal([]);
    expect(said).to.deep.equal([
      "The workers' join token is not rotated, because stopped workers need it when they start.",
    ]);
  });
});
