import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { StackTarget } from "../../../../autoscaler/loop/adapters/stack-target";
import { gib, noon } from "../../../support/autoscaler";
import { FakeCloud } from "../../../support/fake-cloud";
import { outputsOf } from "../../../support/swarm";
import { TestProject } from "../../../support/swarmctl";
import { until } from "../../../support/until";

/**
 * A stack with a state in a folder, and a clock and a Pulumi of the test's; its outputs are told apart by the cluster's
 * name.
 */
class TestStack {
  now = noon;
  readonly said: string[] = [];
  readonly target: StackTarget;
  private readonly project = new TestProject({ program: true });
  private readonly backend = mkdtempSync(join(tmpdir(), "swarm-test-state-"));

  constructor({
    backend = `file://${this.backend}`,
    cloud = {},
  }: { backend?: string; cloud?: NodeJS.ProcessEnv } = {}) {
    mkdirSync(join(this.backend, ".pulumi", "stacks", "swarm"), { recursive: true });
    this.setState("first", "1");
    const environment = { ...process.env, ...this.project.environment(), PULUMI_BACKEND_URL: backend, ...cloud };
    this.target = new StackTarget(
      { project: this.project.folder, stack: "prod" },
      {
        environment,
        say: (line) => {
          this.said.push(line);
        },
        onPulumiOutput: () => undefined,
        now: () => this.now,
      },
    );
  }

  setState(clusterName: string, text: string, file = "prod.json.gz"): void {
    this.project.setOutputs({ ...outputsOf("test", { az1: [0] }), clusterName });
    writeFileSync(join(this.backend, ".pulumi", "stacks", "swarm", file), text);
  }

  get calls(): readonly string[] {
    return this.project.calls();
  }

  get reads(): number {
    return this.count("stack output");
  }

  /** How many of Pulumi's calls so far begin with these words. */
  count(words: string): number {
    return this.calls.filter((call) => call.startsWith(words)).length;
  }

  async name(fresh = false): Promise<string> {
    return (await this.target.outputs(fresh)).clusterName;
  }

  /** Waits until what is read in the background is known. */
  async knows(clusterName: string): Promise<void> {
    await until(`${clusterName} to be known`, async () => (await this.name()) === clusterName, {
      details: () => `: ${this.said.join("; ")}`,
    });
  }
}

describe("StackTarget", () => {
  it("starts no Pulumi while the state is the same, and reads it in the background where it has changed", async () => {
    const stack = new TestStack();
    expect([await stack.name(), await stack.name(), stack.reads]).to.deep.equal(["first", "first", 1]);
    for (let minute = 0; minute < 3; minute += 1) {
      stack.now += 60_000;
      await stack.name();
      await new Promise((resolve) => {
        setTimeout(resolve, 100);
      });
    }
    expect(stack.reads).to.equal(1);
    stack.setState("second", "22");
    expect(await stack.name(), "within the minute").to.equal("first");
    stack.now += 60_000;
    expect(await stack.name(), "while it is read").to.equal("first");
    await stack.knows("second");
    expect(stack.reads).to.equal(2);
  });

  it("reads again after ten minutes what the backend calls the same", async () => {
    const stack = new TestStack();
    await stack.name();
    stack.now += 600_000;
    await stack.name();
    await until("the second reading", () => stack.reads === 2);
  });

  it("does not take another stack's state, or a copy that Pulumi keeps, for its own", async () => {
    const stack = new TestStack();
    await stack.name();
    stack.setState("first", "of another", "test.json.gz");
    stack.setState("first", "older", "prod.json.gz.bak");
    stack.now += 60_000;
    await stack.name();
    await new Promise((resolve) => {
      setTimeout(resolve, 100);
    });
    expect(stack.reads).to.equal(1);
  });

  it("reads immediately what must be fresh", async () => {
    const stack = new TestStack();
    await stack.name();
    stack.setState("second", "22");
    expect([await stack.name(true), await stack.name(), stack.reads]).to.deep.equal(["second", "second", 2]);
  });

  it("reads once a minute where the backend does not say whether the state has changed", async () => {
    const stack = new TestStack({ backend: "https://api.example" });
    await stack.name();
    stack.setState("second", "22");
    stack.now += 60_000;
    await stack.name();
    await stack.knows("second");
  });

  it("reads the settings for an update ahead, and again if the state has changed since then", async () => {
    const stack = new TestStack();
    const update = async (): Promise<unknown> =>
      stack.target.update(
        { wanted: { az1: [0, 1] }, expected: { az1: [0] }, timeoutSeconds: 60 },
        new AbortController().signal,
      );
    await stack.name();
    for (let tick = 0; tick < 2; tick += 1) stack.target.readAhead();
    await until("the settings to be read", () => stack.count("config refresh") === 1);
    await update();
    expect([stack.count("up "), stack.count("config refresh")]).to.deep.equal([1, 1]);
    stack.setState("second", "22");
    await update();
    expect([stack.count("up "), stack.count("config refresh")]).to.deep.equal([2, 2]);
  });

  it("replaces a manager by the URN of its server, with the settings of the last update", async () => {
    const stack = new TestStack();
    const replace = { name: "test-manager-az2-0", serverUrn: "urn:server" };
    await stack.target.update({ wanted: {}, expected: {}, replace, timeoutSeconds: 60 }, new AbortController().signal);
    expect(stack.calls.find((call) => call.startsWith("up "))).to.include(" --replace urn:server ");
    expect(stack.count("config refresh")).to.equal(1);
  });

  describe("with a cloud", () => {
    const flavors = [{ name: "m1.big", vcpus: 16, ram: 65_536, disk: 0 }];
    const zones = [{ zoneName: "az2", zoneState: { available: false } }];
    let cloud: FakeCloud | undefined;

    async function stackWith(lists: ConstructorParameters<typeof FakeCloud>[0]): Promise<TestStack> {
      cloud = new FakeCloud(lists);
      return new TestStack({ cloud: await cloud.start() });
    }

    afterEach(() => {
      cloud?.close();
    });

    it("knows the flavors at the first look, and keeps them while the cloud does not answer", async () => {
      const stack = await stackWith({ flavors, "os-availability-zone": zones });
      const big = new Map([["m1.big", { cpu: 16, memoryBytes: 64 * gib }]]);
      expect(await stack.target.flavors()).to.deep.equal(big);
      expect(await stack.target.unavailableZones()).to.deep.equal(["az2"]);
      cloud?.close();
      stack.now += 60_000;
      await until("the zones to be forgotten", async () => (await stack.target.unavailableZones()).length === 0);
      expect(await stack.target.flavors()).to.deep.equal(big);
    });

    it("knows the zones although the list of flavors cannot be read", async () => {
      const stack = await stackWith({ flavors: [{ name: "m1.big" }], "os-availability-zone": zones });
      expect((await stack.target.flavors()).size).to.equal(0);
      expect(await stack.target.unavailableZones()).to.deep.equal(["az2"]);
    });
  });
});
