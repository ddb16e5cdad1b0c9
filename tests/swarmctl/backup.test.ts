import { execFileSync } from "node:child_process";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { expect } from "chai";
import { encryptArchive, packArchive, unpackArchive } from "../../ops/recovery/archive";
import { overlayNetworkType } from "../../ops/resource-types";
import { clusterOutput } from "../../settings/outputs";
import { FakeCloud } from "../support/fake-cloud";
import { FakeManager, outputsOf, swarmNode } from "../support/swarm";
import { TestProject, type Result } from "../support/swarmctl";
import { until } from "../support/until";

const cluster = "prod-swarm-alpha";
const backup = `${cluster}/2026-12-23T20-00-00Z.age`;
const beside = `${cluster}/2026-12-23T20-00-00Z.platform.age`;

describe("swarmctl backup run", () => {
  const manager = new FakeManager([swarmNode(`${cluster}-manager-az1-0`)]);
  let consulStatus = 200;
  const consul = createServer((_, response) => response.writeHead(consulStatus).end("all of Consul"));
  let port = 0;
  before(async () => {
    consul.listen(0, "127.0.0.1");
    await until("Consul", () => consul.listening);
    manager.commandOutput = (command) => (command.includes("agent.cjs attach") ? beside : backup);
    manager.loopback.set(8500, (consul.address() as AddressInfo).port);
    port = await manager.start();
  });
  after(() => {
    manager.stop();
    consul.close();
  });
  const backUp = async (project = new TestProject()): Promise<Result> => {
    project.setOutputs({ ...outputsOf(cluster, { az1: [0] }), consulToken: "a-token" });
    return project.swarmctl(["backup", "run", "--stack=prod"], {
      NODE_OPTIONS: `--require ${join(__dirname, "..", "support", "with-fake-manager.cjs")}`,
      SWARM_TEST_SSH: JSON.stringify({ "192.0.2.1": port }),
    });
  };

  /** What was stored beside the backup. */
  const filesBeside = async (): Promise<ReadonlyMap<string, Buffer>> => {
    const sent = manager.changes.find((change) => change.includes("agent.cjs attach")) ?? "";
    return unpackArchive(Buffer.from(/<([^<>]+)>$/.exec(sent)?.[1] ?? "", "base64"));
  };

  it("stores the stack's state and Consul's data beside the backup of the swarm", async () => {
    const { code, stdout, stderr } = await backUp();
    expect(code, stderr).to.equal(0);
    expect(stdout).to.equal(`${backup}\n`);
    const files = await filesBeside();
    expect([...files.keys()]).to.deep.equal(["pulumi-state.json", "consul.snapshot"]);
    expect(files.get("consul.snapshot")?.toString()).to.equal("all of Consul");
    expect(files.get("pulumi-state.json")?.toString()).to.include(cluster);
  });

  it("stores the stack's state, and fails, if Consul gives no snapshot", async () => {
    manager.changes.length = 0;
    consulStatus = 500;
    const { code, stdout, stderr } = await backUp();
    consulStatus = 200;
    expect([code, stdout]).to.deep.equal([1, `${backup}\n`]);
    expect(stderr).to.match(/Z\.age: the backup is incomplete: consul\.snapshot: .*: 500 all of Consul/);
    expect([...(await filesBeside()).keys()]).to.deep.equal(["pulumi-state.json"]);
  });

  it("stores nothing beside the backup without the state, so that the last state is never deleted", async () => {
    manager.changes.length = 0;
    const project = new TestProject();
    project.refuseExport();
    const { code, stdout, stderr } = await backUp(project);
    expect([code, stdout]).to.deep.equal([1, `${backup}\n`]);
    expect(stderr).to.include("Pulumi cannot read the state: no state");
    expect(manager.changes.join("\n")).not.to.include("agent.cjs attach");
  });

  it("prints the backup of the swarm, and fails, if the rest cannot be stored", async () => {
    manager.commandCode = (command) => (command.includes("agent.cjs attach") ? 1 : 0);
    const { code, stdout, stderr } = await backUp();
    expect([code, stdout]).to.deep.equal([1, `${backup}\n`]);
    expect(stderr).to.include("backups: the command failed on every manager");
  });
});

describe("swarmctl backup verify", () => {
  const newest = `${cluster}/2026-12-23T21-00-00Z.age`;
  const manager = new FakeManager([]);
  const project = new TestProject();
  let port = 0;
  before(async () => {
    const identity = await generateX25519Identity();
    project.write("key.txt", identity);
    const encrypted = async (content: string, ...paths: string[]): Promise<string> =>
      encryptArchive(await packArchive(paths.map((path) => ({ path, content: Buffer.from(content) }))), [
        await identityToRecipient(identity),
      ]);
    const answers = Object.entries({
      "list-complete": `${backup}\n`,
      "agent.cjs list": `${backup}\n${newest}\n`,
      [beside]: await encrypted('{"deployment":{}}', "pulumi-state.json"),
      [newest]: await encrypted("", "certificates/swarm-node.key", "certificates/swarm-node.crt"),
      unshare: '{"nodes":1,"services":1,"networks":1,"secrets":1,"configs":1}',
    });
    manager.commandOutput = (command) => answers.find(([part]) => command.includes(part))?.[1] ?? "";
    project.setOutputs(outputsOf(cluster, {}));
    port = await manager.start();
  });
  after(() => {
    manager.stop();
  });

  for (const [what, words, isDrill] of [
    ["checks the newest backup and the newest state, which counts as a drill", [], true],
    ["does not count a backup without Pulumi's state as a drill", [newest], false],
  ] as const)
    it(what, async () => {
      manager.changes.length = 0;
      const options = ["--stack=prod", `--identity=${join(project.folder, "key.txt")}`];
      const verb = ["backup", "verify", ...words, ...options];
      const { code, stdout, stderr } = await project.runInProcess(verb, {}, { "192.0.2.1": port });
      expect(code, stderr).to.equal(0);
      expect(stdout.includes("RESOURCES")).to.equal(isDrill);
      expect(manager.changes.some((change) => change.includes("note-drill"))).to.equal(isDrill);
    });
});

describe("swarmctl cluster restore", function () {
  this.timeout(60_000);
  const [first = "", ...others] = outputsOf(cluster, {}).access.managers.map(({ name }) => name);
  const [second = "", third = ""] = others;
  const [manager, maker] = [new FakeManager([]), new FakeManager([])];
  const cloud = new FakeCloud({ servers: others.map((name) => ({ id: name, name, metadata: {}, status: "ACTIVE" })) });
  const project = new TestProject();
  let identity = "";
  let port = 0;
  before(async () => {
    port = await manager.start();
    await cloud.start();
    identity = await generateX25519Identity();
    project.write("key.txt", `# created: today\n${identity}\n`);
  });
  after(() => {
    manager.stop();
    maker.stop();
    cloud.close();
  });

  const store = async (file: string, content: Buffer, key = identity): Promise<void> => {
    project.write(file, await encryptArchive(content, [await identityToRecipient(key)]));
  };
  /** Stores the backup of a swarm, as far as the program reads it. */
  const storeBackup = async (file: string, swarm: string): Promise<void> => {
    const subject = `/O=${swarm}/OU=swarm-manager/CN=node`;
    const words = `req -x509 -newkey ed25519 -nodes -keyout ${join(project.folder, "node.key")} -subj ${subject}`;
    const certificate = execFileSync("openssl", words.split(" "), { stdio: ["ignore", "pipe", "ignore"] });
    const parts = { crt: certificate, key: Buffer.from(project.read("node.key")) };
    const files = Object.entries(parts).map(([end, content]) => ({ path: `certificates/swarm-node.${end}`, content }));
    await store(file, await packArchive(files));
  };
  const ports: Record<string, number> = {};
  const restore = async (file: string, ...words: string[]): Promise<Result> => {
    manager.changes.length = 0;
    maker.changes.length = 0;
    const all = outputsOf(cluster, {});
    const nodes = all.nodes.map((node) => ({ ...node, serverUrn: `urn:${node.name}` }));
    const resources = [{ urn: "proxy", type: overlayNetworkType, id: "old-id", inputs: { name: "proxy" } }];
    // the fake Pulumi prints the same for the outputs and the state
    const stack = { [clusterOutput]: { ...all, nodes }, deployment: { resources } } as never;
    project.setOutputs(stack, stack, stack);
    const options = ["--stack=prod", `--identity=${join(project.folder, "key.txt")}`, ...words];
    const verb = ["cluster", "restore", join(project.folder, file), ...options];
    return project.runInProcess(verb, cloud.environment, { "192.0.2.1": port, ...ports });
  };

  it("says that a file is no backup, or that the key is not its own, before it asks for the cluster", async () => {
    project.write("notes.txt", "buy milk");
    await store("others.age", Buffer.of(1), await generateX25519Identity());
    for (const file of ["notes.txt", "others.age", "Pulumi.yaml"]) {
      const { code, stderr } = await restore(file);
      expect(code, stderr).to.equal(1);
      expect(stderr).to.match(/^the backup cannot be decrypted; use a file that `swarmctl backup run` has written, /);
    }
    expect(project.calls()).to.deep.equal([]);
  });

  it("refuses the archive beside a backup, from which Docker would start an empty swarm", async () => {
    await store("state.age", await packArchive([{ path: "pulumi-state.json", content: Buffer.from("{}") }]));
    const { code, stderr } = await restore("state.age");
    expect([code, manager.changes]).to.deep.equal([1, []]);
    expect(stderr).to.match(/^the file has no data of a swarm; use the backup whose name ends with the time/);
  });

  it("refuses the backup of another cluster unless it is told to accept one", async () => {
    await storeBackup("other.age", "other-id");
    const { code, stderr } = await restore("other.age");
    expect([code, manager.changes]).to.deep.equal([1, []]);
    expect(stderr).to.match(/^the backup is from the swarm other-id, but prod-swarm-alpha had the swarm cluster-id\./);
    expect((await restore("other.age", "--other-cluster")).stderr).to.match(
      /does not answer, but its server is ACTIVE/,
    );
  });

  /** Lets the managers answer as new ones do, and the maker of the backup as a leader once it has the swarm. */
  const answerAsNew = async (): Promise<void> => {
    const files = ["crt", "key"].map((end) => ({ path: `certificates/swarm-node.${end}`, content: Buffer.of() }));
    const node = (Hostname: string, Labels: object) => ({ CreatedAt: "", Spec: { Labels }, Description: { Hostname } });
    const copy = JSON.stringify({
      nodes: [
        { ...node(first, { of: "the maker" }), ManagerStatus: { Addr: "10.20.0.11:2377" } },
        node("source-manager-az1-0", { disk: "fast", az: "other", "swarm.maintenance": "x" }),
      ],
      networks: [{ Id: "new-id", Name: "proxy" }],
      data: (await packArchive(files)).toString("base64"),
    });
    let mark: string | undefined;
    for (const one of [manager, maker])
      one.commandOutput = (command) => {
        mark ??= /echo (\w{64}) >/.exec(command)?.[1];
        const leads = one === maker && mark !== undefined;
        const answers = Object.entries({
          unshare: copy,
          "json .Swarm": leads
            ? '{"LocalNodeState":"active","NodeID":"id"}\nquorum\n'
            : '{"LocalNodeState":"pending","NodeID":""}\nnone\n',
          "wal-v3-encrypted": "",
          ControlAvailable: "inactive false\n",
          ManagerStatus: `id manager ${second} reachable\n`,
          "docker node ls": "yes\n",
          'cat "$folder/restoring"': mark ?? "",
        });
        return answers.find(([part]) => command.includes(part))?.[1] ?? "/docker/swarm\n";
      };
    const Spec = { Role: "manager", Availability: "active", Labels: { az: "az1" } } as const;
    manager.nodes = [swarmNode(first, { Spec }), swarmNode(second)];
  };

  it("refuses while managers may come back with the old swarm, or none has the address of the backup", async () => {
    await storeBackup("own.age", "cluster-id");
    await answerAsNew();
    const refused = await restore("own.age");
    expect([refused.code, manager.changes]).to.deep.equal([1, []]);
    for (const name of others) expect(refused.stderr).to.include(`${name}: does not answer, but its server is ACTIVE`);
    const { code, stderr } = await restore("own.age", ...others.map((name) => `--lost=${name}`));
    expect(code, stderr).to.equal(1);
    expect(stderr).to.include("the backup is from the manager at 10.20.0.11");
    expect(manager.changes.join("\n")).not.to.include("stop docker");
  });

  it("restores on the manager that made the backup, and completes an interrupted run", async () => {
    await storeBackup("own.age", "cluster-id");
    await answerAsNew();
    ports["192.0.2.2"] = await maker.start();
    project.failUpdates("interrupted", { once: true });
    const failed = await restore("own.age", `--lost=${third}`);
    expect(failed.code, failed.stderr).to.equal(1);
    expect(failed.stderr).to.include(`${second}: runs the restored swarm.`);
    const steps = [
      "tar -xz",
      "stop swarm-join",
      "stop docker",
      "mv /docker/swarm.restored",
      "start docker",
      "force-new",
    ];
    const found = steps.map((step) => maker.changes.findIndex((change) => change.includes(step)));
    expect(found).to.deep.equal([...found].sort((a, b) => a - b));
    expect(found).not.to.include(-1);

    const { code, stderr } = await restore("own.age", `--lost=${third}`);
    expect(code, stderr).to.equal(0);
    expect(maker.changes.join("\n")).to.include('rm -f "$folder/restoring"').and.not.include("stop docker");
    const changing = project.calls().flatMap((call) => /^(stack import|up)/.exec(call)?.[1] ?? []);
    expect(changing).to.deep.equal(["stack import", "up", "stack import", "up"]);
    expect(manager.nodes[0]?.Spec.Labels).to.deep.equal({ az: "az1", disk: "fast" });
  });

  it("rebuilds nothing while a manager has a swarm", async () => {
    await storeBackup("another.age", "cluster-id");
    manager.commandOutput = (command) =>
      command.includes("json .Swarm") ? '{"LocalNodeState":"active","NodeID":"id"}\nnone\n' : "";
    const { stderr } = await restore("another.age", "--rebuild");
    expect([stderr.includes("still in a swarm"), cloud.requests]).to.deep.equal([true, []]);
  });
});
