import { expect } from "chai";
import { FakeManager, outputsOf, swarmNode } from "../support/swarm";
import { TestProject, type Result } from "../support/swarmctl";

const cluster = "prod-swarm-alpha";
const [m1, m2, m3] = ["az1", "az2", "az3"].map((zone) => `${cluster}-manager-${zone}-0`) as [string, string, string];
const all = outputsOf(cluster, { az1: [0] });
const outputs = { ...all, nodes: all.nodes.map((node) => ({ ...node, serverUrn: `urn:${node.name}` })) };

/** Real engines show the rest: tests/ops/recovery/recover.live.ts. */
describe("swarmctl cluster recover", () => {
  const removed = { ...swarmNode(m2), Status: { State: "down" as const } };
  delete removed.ManagerStatus;
  const manager = new FakeManager([
    swarmNode(m1),
    removed,
    { ...removed, ID: `id-${m3}`, Description: { Hostname: m3 } },
    swarmNode(`${cluster}-worker-az1-0`),
  ]);
  let port = 0;
  before(async () => {
    port = await manager.start();
  });
  after(() => {
    manager.stop();
  });
  const recover = async (project: TestProject, ...words: string[]): Promise<Result> =>
    project.runInProcess(["cluster", "recover", cluster, ...words], {}, { "192.0.2.1": port });

  it("replaces the managers that are gone after an earlier run was interrupted", async () => {
    manager.commandOutput = (command) =>
      command.includes("ManagerStatus")
        ? `id-1 manager ${m1} reachable\nid-2 manager ${m2} \nid-3 manager ${m3} \n`
        : '{"LocalNodeState":"active","NodeID":"id-1"}\nquorum\n';
    const project = new TestProject();
    // before, and after each update
    project.setOutputs(outputs, outputs, outputs);
    const { code, stderr } = await recover(project);
    expect(code, stderr).to.equal(0);
    expect(stderr).to.include(`${m1}: the swarm has a quorum.`);
    const replaced = project.calls().flatMap((call) => /--replace (\S+)/.exec(call)?.[1] ?? []);
    expect(replaced).to.deep.equal([`urn:${m2}`, `urn:${m3}`]);
    expect(manager.changes.join("\n")).not.to.match(/force-new-cluster|swarm leave/);
  });

  for (const [State, updates] of [
    ["down", 1],
    ["ready", 0],
  ] as const)
    it(`runs ${updates} updates if the only manager leads and a worker is ${State}`, async () => {
      const worker = `${cluster}-worker-az1-0`;
      manager.nodes = [swarmNode(m1), swarmNode(worker, { Status: { State } })];
      manager.commandOutput = (command) =>
        command.includes("ManagerStatus")
          ? `id-1 manager ${m1} reachable\n`
          : '{"LocalNodeState":"active","NodeID":"id-1"}\nquorum\n';
      const single = {
        ...outputs,
        access: { ...outputs.access, managers: outputs.access.managers.slice(0, 1) },
        nodes: outputs.nodes.filter(({ name }) => [m1, worker].includes(name)),
      };
      const project = new TestProject();
      project.setOutputs(single, single);
      const { code, stderr } = await recover(project);
      expect(code, stderr).to.equal(0);
      expect(project.calls().filter((call) => call.startsWith("up "))).to.have.length(updates);
    });

  it("refuses a lost manager that the cluster does not have, before it asks anybody", async () => {
    const project = new TestProject();
    project.setOutputs(outputs);
    const { code, stderr } = await recover(project, "--lost=other");
    expect(code).to.equal(2);
    expect(stderr).to.include("other");
  });
});
