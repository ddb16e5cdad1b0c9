import { readFileSync } from "node:fs";
import { expect } from "chai";
import type { ClusterOutputs } from "../../settings/outputs";
import type { Generations } from "../../settings/key-generations";
import { certificatePath } from "../support/certificate";
import { FakeManager, outputsOf, swarmNode } from "../support/swarm";
import { TestProject, type Result } from "../support/swarmctl";

const cluster = "prod-swarm-alpha";

describe("swarmctl keys", () => {
  const first = outputsOf(cluster, {});
  const names = first.nodes.map(({ name }) => name);
  const manager = new FakeManager([]);
  let port = 0;
  before(async () => {
    port = await manager.start();
  });
  beforeEach(() => {
    manager.nodes = names.map((name) => swarmNode(name));
    manager.changes.length = 0;
    manager.swarm = { Name: "default" };
    manager.swarmState = {};
    manager.applySwarmUpdate = () => undefined;
  });
  after(() => {
    manager.stop();
  });

  const run = async (project: TestProject, ...words: string[]): Promise<Result> =>
    project.runInProcess(["keys", ...words, "--stack=prod"], {}, { "192.0.2.1": port });
  const withLogin = (...login: readonly number[]): ClusterOutputs => ({
    ...first,
    keyGenerations: { login: login as unknown as Generations, hosts: [1] },
  });
  const steps = (project: TestProject): (string | undefined)[] =>
    project
      .calls()
      .filter((call) => call.startsWith("up "))
      .map((call) => /keys=(\S+)/.exec(call)?.[1]);

  it("rotates the login key in three updates, and continues after one that failed", async () => {
    const project = new TestProject();
    // the second update fails, so it leaves the outputs as they were
    project.setOutputs(first, withLogin(1, 2), withLogin(1, 2), withLogin(2, 1), withLogin(2));
    project.failUpdates("error: the cloud does not answer", { after: 1 });
    expect((await run(project, "rotate", "login")).code).to.equal(1);
    project.repairUpdates();
    const { code, stderr } = await run(project, "rotate", "login");
    expect(code, stderr).to.equal(0);
    expect(steps(project)).to.deep.equal(['{"login":[1,2]}', '{"login":[2,1]}', '{"login":[2,1]}', '{"login":[2]}']);
    expect(stderr.split("\n").filter((line) => line.startsWith("login: "))).to.include.members([
      "login: running an update; after it, the program uses generation 2.",
      "login: running an update; after it, all nodes accept only generation 2.",
    ]);
  });

  it("rotates the unlock key in one update, if there is one", async () => {
    const project = new TestProject();
    project.setOutputs(first);
    expect(await run(project, "rotate", "unlock-key")).to.deep.include({
      code: 2,
      stderr: "unlock-key: the swarm has none, because autolock is off; `swarm:autolock` turns it on.\n",
    });
    const locked = { ...first, unlockKeys: ["SWMKEY-1-a"] };
    project.setOutputs(locked, { ...locked, keyGenerations: { login: [1], hosts: [1], unlock: 2 } });
    const { code, stderr } = await run(project, "rotate", "unlock-key");
    expect(code, stderr).to.equal(0);
    expect(steps(project)).to.deep.equal(['{"unlock":2}']);
  });

  it("rotates the join tokens and the authority of the swarm, and waits for every node", async () => {
    const project = new TestProject();
    project.setOutputs(first);
    const asked: string[] = [];
    const authority = { TLSInfo: { TrustRoot: "new", CertIssuerPublicKey: "new" } };
    manager.applySwarmUpdate = (spec, query) => {
      asked.push(
        `${JSON.stringify(spec)} ${query.get("rotateWorkerToken") ?? ""} ${query.get("rotateManagerToken") ?? ""}`,
      );
      if (spec["CAConfig"] === undefined) return;
      manager.swarmState = { ...authority, RootRotationInProgress: true };
      setTimeout(() => {
        manager.swarmState = authority;
        manager.nodes = names.map((name) => swarmNode(name, { Description: { Hostname: name, ...authority } }));
      }, 500);
    };
    expect((await run(project, "rotate", "join-tokens")).code).to.equal(0);
    manager.swarm = { CAConfig: { ForceRotate: 3 } };
    const { code, stderr } = await run(project, "rotate", "ca");
    expect(code, stderr).to.equal(0);
    expect(asked.map((text) => text.replaceAll(/\d{4}-[\d-]+T[\d:.]+Z/g, "TIME"))).to.deep.equal([
      '{"Name":"default","Labels":{"swarm.manager-token-rotated":"TIME","swarm.worker-token-rotated":"TIME"}} true true',
      '{"CAConfig":{"ForceRotate":4}}  ',
    ]);
  });

  it("refuses what could not end, and names the commands for what Pulumi keeps", async () => {
    const project = new TestProject();
    project.setOutputs(first);
    manager.nodes = names.map((name, index) => swarmNode(name, index === 1 ? { Status: { State: "down" } } : {}));
    expect((await run(project, "rotate", "ca")).stderr).to.include(`${names[1] ?? ""}: not ready`);
    expect(manager.changes).to.deep.equal([]);
    expect(await run(project, "rotate", "backupKey")).to.deep.include({
      code: 2,
      stderr:
        "backupKey: swarmctl cannot create this key. Create a new one where you got it, run `pulumi config set --secret swarm:backupKey --stack prod`, then `pulumi up --stack prod`, and delete the old one.\n",
    });
  });

  it("lists what is in force, and how to change it, without any secret", async () => {
    const project = new TestProject();
    project.setOutputs(withLogin(2, 1));
    manager.swarmState = { TLSInfo: { TrustRoot: readFileSync(certificatePath, "utf8") } };
    const { code, stdout, stderr } = await run(project, "ls");
    expect(code, stderr).to.equal(0);
    const lines = stdout.split("\n");
    expect(lines[1]).to.match(/^login +generation 2, and 1: the rotation is unfinished +swarmctl keys rotate login /);
    expect(lines[2]).to.match(/^hosts +generation 1 +swarmctl keys rotate hosts /);
    expect(lines[3]).to.match(/^join-tokens +rotated +/);
    expect(lines[4]).to.match(/^ca +valid until \d{4}-\d\d-\d\d +/);
    expect(lines[5]).to.match(/^unlock-key +none: autolock is off +-$/);
    expect(lines[6]).to.match(/^passphrase .* swarmctl keys rotate passphrase prod-swarm-alpha$/);
    expect(stdout).not.to.include("SWMTKN");
  });
});
