import { expect } from "chai";
import { eventAlert } from "../../../autoscaler/loop/alerts";
import { DryStack } from "../../../autoscaler/loop/dry-run";
import { stackManagers } from "../../../autoscaler/loop/observe-managers";
import type { StackPort, UpdateOrder } from "../../../autoscaler/loop/ports";
import { LoopMetrics } from "../../../autoscaler/loop/serving/metrics";
import type { SwarmNodeState } from "../../../ops/swarm/nodes";
import { RefusedError, UpdateError } from "../../../ops/update/update";
import { LoopWorld } from "../../support/loop-world";
import { outputsOf, swarmNode } from "../../support/swarm";

const name = "test-manager-az2-0";
const lost = { Status: { State: "down" }, ManagerStatus: { Reachability: "unreachable" } } as const;

/** A cluster in which the server of a follower is dead. Updates take the steps that Pulumi takes. */
class ManagerWorld extends LoopWorld {
  server: "dead" | "deleted" | "booted" | "joined" = "dead";
  /** What has happened to servers, and updates that waited for the dead one. */
  readonly history: string[] = [];
  /** Error of each attempt to create the server. */
  createFault: string | undefined;

  constructor() {
    super(undefined, { repairManagerAfterSeconds: 60 });
    this.setEntry(swarmNode(name, lost));
    this.updateManagers = async (order, point) => this.replace(order, point);
  }

  setEntry(entry?: SwarmNodeState): void {
    this.nodes = [...this.nodes.filter((node) => node.Description?.Hostname !== name), ...(entry ? [entry] : [])];
  }

  get entry(): SwarmNodeState | undefined {
    return this.nodes.find((node) => node.Description?.Hostname === name);
  }

  get phases(): string[] {
    return this.events.filter(({ kind }) => kind === "replace").map(({ phase }) => phase);
  }

  private async replace({ replace }: UpdateOrder, point: (what: string) => Promise<void>): Promise<void> {
    if (replace !== undefined && this.server !== "deleted") {
      expect(replace).to.deep.equal({ name, serverUrn: `urn:${name}` });
      if (this.entry !== undefined) {
        const { ID, Version, Spec } = this.entry;
        this.setEntry({ ID, Version, Spec, Description: { Hostname: name }, Status: { State: "down" } });
      }
      await point("after the demotion");
      this.setEntry();
      await point("after the entry was removed");
      this.history.push(`deleted a ${this.server} server`);
      this.server = "deleted";
      await point("after the server was deleted");
    }
    if (this.server === "dead" && this.entry?.ManagerStatus === undefined) this.history.push("waited for the dead");
    if (this.server === "deleted") {
      if (this.createFault !== undefined) throw new UpdateError(this.createFault, [], false);
      this.server = "booted";
      await point("after the server was created");
    }
    if (this.server !== "booted") return;
    this.server = "joined";
    this.setEntry(swarmNode(name, { ID: "new" }));
    await point("after the join");
  }
}

describe("the loop, with a lost manager", () => {
  it("replaces it with one update, and reports the start and the end", async () => {
    const world = new ManagerWorld();
    const ticks = await world.start("one").ticks(12);
    expect(ticks.findIndex(({ verdict }) => verdict.kind === "replace")).to.equal(6);
    expect([world.updates, world.history, world.entry?.ID]).to.deep.equal([1, ["deleted a dead server"], "new"]);
    expect(world.record?.decisions.map(({ kind }) => kind)).to.include("replace");
    const alerts = world.events.map((event) => eventAlert("test", event));
    expect(
      alerts.map(({ labels, annotations }) => [labels["direction"], labels["phase"], annotations["summary"]]),
    ).to.deep.equal(["started", "done"].map((phase) => ["manager", phase, `replacement of ${name}`]));
    const metrics = new LoopMetrics();
    for (const tick of ticks) metrics.note(tick);
    expect(await metrics.registry.metrics()).to.include(`swarm_autoscaler_manager_replacements_total{phase="done"} 1`);
  });

  it("finishes the replacement after a kill at any moment, and deletes no server that has joined", async () => {
    const tell = async (killAt: number): Promise<ManagerWorld> => {
      const world = new ManagerWorld();
      world.killAt = killAt;
      let loop = world.start("first");
      for (let tick = 0; tick < 20; tick += 1) {
        await loop.tick();
        if (!loop.life.alive) loop = world.start("second");
      }
      return world;
    };
    const { points } = await tell(Infinity);
    const last = points.indexOf("after the outputs") + 5;
    for (let moment = points.indexOf("before an update") - 3; moment <= last; moment += 1) {
      const world = await tell(moment);
      const point = points[moment - 1];
      const again = point === "after the server was created" ? ["deleted a booted server"] : [];
      expect(world.history, point).to.deep.equal(["deleted a dead server", ...again]);
      const { update, memory } = world.record ?? {};
      expect([world.entry?.ID, update, memory?.managers?.replacement], point).to.deep.equal([
        "new",
        undefined,
        undefined,
      ]);
    }
  });

  it("waits for a person's update without a backoff, and leaves a manager that came back meanwhile", async () => {
    const world = new ManagerWorld();
    world.locked = true;
    const loop = world.start("one");
    await loop.ticks(30);
    expect(world.record?.memory.managers?.backoff?.attempts).to.be.at.most(1);
    world.setEntry(swarmNode(name));
    world.locked = false;
    await loop.ticks(10);
    expect([world.history, world.phases]).to.deep.equal([[], ["started", "failed"]]);
  });

  it("runs one update at a time, and does not cancel a replacement whose update runs", async () => {
    const world = new ManagerWorld();
    const { updateManagers } = world;
    let proceed = (): void => undefined;
    world.updateManagers = async (...words) => {
      await new Promise<void>((resolve) => (proceed = resolve));
      await updateManagers?.(...words);
    };
    const loop = world.start("one");
    expect((await loop.ticks(20)).at(-1)?.verdict.reason.code).to.equal("update-running");
    world.setEntry(swarmNode(name));
    await loop.ticks(2);
    proceed();
    await loop.ticks(3);
    expect([world.updates, world.phases]).to.deep.equal([1, ["started", "done"]]);
  });

  it("tries less and less often while the cloud creates no server", async () => {
    const world = new ManagerWorld();
    world.createFault = "No valid host was found.";
    const loop = world.start("one");
    await loop.ticks(70);
    // at 60 s, 120 s and 300 s
    expect([world.updates, world.phases]).to.deep.equal([3, ["started", "failed", "failed", "failed"]]);
    world.createFault = undefined;
    await loop.ticks(20);
    expect([world.updates, world.entry?.ID, world.phases.at(-1)]).to.deep.equal([4, "new", "done"]);
  });

  it("still adds workers after the plan guard has refused the replacement", async () => {
    const world = new ManagerWorld();
    world.updateFault = new RefusedError("the update exceeds the limits\nthe table");
    const loop = world.start("one");
    await loop.ticks(8);
    expect(world.events.at(-1)).to.include({ phase: "failed", why: "the update exceeds the limits" });
    world.updateFault = undefined;
    world.cpu = 0.9;
    expect((await loop.tick()).verdict.kind).to.equal("scale-out");
  });

  it("only names the manager in a dry run", async () => {
    const said: string[] = [];
    const stack = new DryStack({ program: "" } as StackPort, (line) => said.push(line));
    await stack.update({ wanted: {}, expected: {}, timeoutSeconds: 1, replace: { name, serverUrn: "urn" } });
    expect(said).to.deep.equal([`dry run: an update would replace ${name} in place.`]);
  });
});

describe("stackManagers", () => {
  const spec = (Labels: Record<string, string>): SwarmNodeState["Spec"] => ({
    Role: "manager",
    Availability: "active",
    Labels,
  });
  const rows: readonly (readonly [string, readonly Partial<SwarmNodeState>[], object])[] = [
    ["down and unreachable", [lost], { state: "lost" }],
    ["down, but reachable", [{ Status: lost.Status }], { state: "unsure" }],
    ["unreachable, but ready", [{ ManagerStatus: lost.ManagerStatus }], { state: "unsure" }],
    ["being patched", [{ ...lost, Spec: spec({ "swarm.patching": "true" }) }], { held: "maintenance" }],
    ["protected", [{ ...lost, Spec: spec({ "autoscaler.protected": "true" }) }], { held: "protected" }],
    ["drained", [{ ...lost, Spec: { Role: "manager", Availability: "drain" } }], { held: "drained" }],
    ["ready beside a dead entry", [lost, { ID: "new" }], { id: "new", state: "ready" }],
    [
      "joining beside a dead entry",
      [lost, { ID: "new", CreatedAt: "2026-01-01T00:00:00Z", Status: { State: "unknown" } }],
      { id: "new", state: "unsure" },
    ],
  ];
  for (const [what, entries, expected] of rows)
    it(`reads a manager that is ${what}`, () => {
      const states = entries.map((entry) => swarmNode(name, entry));
      expect(stackManagers(outputsOf("test", {}).nodes, states)[1]).to.include(expected);
    });
});
