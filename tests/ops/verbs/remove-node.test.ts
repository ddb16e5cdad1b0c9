import { expect } from "chai";
import type { SwarmNodeState } from "../../../ops/swarm/nodes";
import { swarmNode } from "../../support/swarm";
import { access, first, second, specOf, useVerbs } from "../../support/verbs";

describe("remove-node", () => {
  const { fake, run, changes } = useVerbs();

  const spec = (role: string, availability: string): string =>
    JSON.stringify({ Role: role, Availability: availability });
  const drained = (role: string): string =>
    JSON.stringify({ Role: role, Availability: "drain", Labels: { "swarm.drained-by": "remove-node TIME" } });

  it("removes a manager in order: ingress address, tasks, vote, entry", async () => {
    fake.runningTasks = [1, 0];
    const { code, stderr } = await run("remove-node", specOf(first));
    expect([code, stderr]).to.deep.equal([0, ""]);
    expect(changes()[0]).to.match(/^command: sudo sh -c .*systemctl stop keepalived/);
    expect(changes().slice(1)).to.deep.equal([
      `POST /nodes/id-${first}/update ${drained("manager")}`,
      `POST /nodes/id-${first}/update ${drained("worker")}`,
      `DELETE /nodes/id-${first} `,
    ]);
    expect(fake.runningTasks, "it waited for the tasks").to.deep.equal([]);
  });

  it("removes a manager that is down without connecting to it", async () => {
    const dead: SwarmNodeState = swarmNode(second, {
      Status: { State: "down" },
      ManagerStatus: { Reachability: "unreachable" },
    });
    fake.nodes = fake.nodes.map((node) => (node.ID === dead.ID ? dead : node));
    expect((await run("remove-node", specOf(second))).code).to.equal(0);
    expect(changes()).to.deep.equal([
      `POST /nodes/id-${second}/update ${spec("worker", "active")}`,
      `DELETE /nodes/id-${second} `,
    ]);
  });

  it("refuses to remove the only manager", async () => {
    const words = (name: string): string =>
      `${name}: it is the only manager, and removing it destroys the swarm; raise settings.managers to 3 first. Nothing was changed.\n`;
    const alone = { ...access, managers: access.managers.filter(({ name }) => name === first) };
    expect(await run("remove-node", specOf(first), { known: alone })).to.deep.equal({
      code: 1,
      stdout: "",
      stderr: words(first),
    });
    fake.nodes = fake.nodes.filter(({ ManagerStatus, ID }) => ManagerStatus === undefined || ID === `id-${first}`);
    expect(await run("remove-node", specOf(first))).to.deep.equal({ code: 1, stdout: "", stderr: words(first) });
    expect(changes()).to.deep.equal([]);
  });

  it("refuses to remove a manager that the quorum needs, and changes nothing", async () => {
    fake.nodes = fake.nodes.map((node) =>
      node.ID === `id-${second}`
        ? swarmNode(second, { Status: { State: "down" }, ManagerStatus: { Reachability: "unreachable" } })
        : node,
    );
    const { code, stderr } = await run("remove-node", specOf(first));
    expect([code, stderr]).to.deep.equal([
      1,
      `${first}: the quorum needs it: 1 of the 2 other managers are reachable and 2 are needed; see "A manager cannot be removed" in docs/runbook.md. Nothing was changed.\n`,
    ]);
    expect(changes()).to.deep.equal([]);
  });

  for (const service of ["vault_vault", "consul_server"])
    it(`keeps a manager until the other servers of ${service} have its data`, async () => {
      fake.services = [{ ID: service, Version: { Index: 1 }, Spec: { Name: service, Mode: { Global: {} } } }];
      const spec = { ...specOf(first), readySeconds: 1 };
      const { code, stderr } = await run("remove-node", spec);
      expect(code).to.equal(1);
      expect(stderr).to.include(`${first}: ${service} would lose its quorum, and maybe its data; see `);
      expect(stderr).to.include(`not ready on ${second}, ${access.managers[2]?.name ?? ""}`);
      expect(changes().filter((change) => /POST|DELETE|keepalived/.test(change))).to.deep.equal([]);
      // without its own deadline, a script on a manager whose Docker hangs would discard the answers of the others
      fake.commandOutput = (command) => (command.startsWith("sudo timeout ") ? "ready\n" : "");
      expect((await run("remove-node", spec)).code).to.equal(0);
      expect(changes().at(-1)).to.equal(`DELETE /nodes/id-${first} `);
    });

  it("reports an empty list of managers", async () => {
    const { code, stderr } = await run("remove-node", specOf("test-worker-az1-0"), {
      known: { ...access, managers: [] },
    });
    expect([code, stderr]).to.deep.equal([
      1,
      "managers: the list is empty; run `pulumi up`, which writes it to the stack's output `cluster`.\n",
    ]);
  });

  it("undoes a removal that the swarm refuses: the manager gets its tasks and keepalived back", async () => {
    const before = { Role: "manager", Availability: "active", Labels: { az: "az1" } } as const;
    fake.nodes = fake.nodes.map((node) => (node.ID === `id-${first}` ? { ...node, Spec: before } : node));
    fake.commandOutput = (command) => (command.includes("stop keepalived") ? "stopped\n" : "");
    fake.refuse = (_, path, body) =>
      path.endsWith("/update") && body.includes(`"worker"`)
        ? { status: 400, message: "the change is refused" }
        : undefined;
    const { code, stderr } = await run("remove-node", specOf(first));
    expect(code).to.equal(1);
    expect(stderr).to.match(/^Docker refused the request \(.*the change is refused/);
    expect(fake.nodes.find(({ ID }) => ID === `id-${first}`)?.Spec).to.deep.equal(before);
    expect(changes().at(-1)).to.match(/^command: sudo sh -c .*systemctl start keepalived/);
  });

  it("counts a node as removed that a killed update removes at the same time", async () => {
    fake.refuse = (_, path, body) =>
      path.endsWith("/update") && body.includes(`"worker"`) ? { status: 404, message: "node not found" } : undefined;
    expect(await run("remove-node", specOf(first))).to.deep.equal({ code: 0, stdout: "", stderr: "" });
  });

  it("keeps a manager drained, and keepalived stopped, if that was so before", async () => {
    fake.nodes = fake.nodes.map((node) =>
      node.ID === `id-${first}` ? swarmNode(first, { availability: "drain" }) : node,
    );
    fake.refuse = (method) => (method === "DELETE" ? { status: 400, message: "the change is refused" } : undefined);
    expect((await run("remove-node", specOf(first))).code).to.equal(1);
    expect(fake.nodes.find(({ ID }) => ID === `id-${first}`)?.Spec).to.deep.equal({
      Role: "manager",
      Availability: "drain",
    });
    expect(changes().filter((change) => change.includes("start keepalived"))).to.deep.equal([]);
  });

  it("removes a worker, which has no keepalived", async () => {
    expect((await run("remove-node", specOf("test-worker-az1-0"))).code).to.equal(0);
    expect(changes()).to.deep.equal([
      `POST /nodes/id-test-worker-az1-0/update ${drained("worker")}`,
      "DELETE /nodes/id-test-worker-az1-0 ",
    ]);
  });
});
