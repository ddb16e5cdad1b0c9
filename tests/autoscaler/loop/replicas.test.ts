import { expect } from "chai";
import type { KnownReplicas } from "../../../autoscaler/loop/record";
import { planReplicas } from "../../../autoscaler/loop/replicas";
import { replicasLabel } from "../../../settings/names";
import type { SwarmService } from "../../../ops/swarm/services";
import { ago, noon } from "../../support/autoscaler";
import { LoopWorld } from "../../support/loop-world";

const settings = { cpuThreshold: 75, scaleOutCooldownSeconds: 60, scaleInCooldownSeconds: 600 };

/** A service whose replicas reserve half a core each. */
function web(replicas: number, changes: Partial<SwarmService> = {}, label = "2-10"): SwarmService {
  return {
    ID: "id-web",
    Version: { Index: 1 },
    ServiceStatus: { RunningTasks: replicas, DesiredTasks: replicas },
    ...changes,
    Spec: {
      Name: "web",
      Labels: { [replicasLabel]: label },
      Mode: { Replicated: { Replicas: replicas } },
      TaskTemplate: { Resources: { Reservations: { NanoCPUs: 5e8 } } },
      ...changes.Spec,
    },
  };
}

describe("planReplicas", () => {
  const low = (seconds: number, replicas = 2): KnownReplicas => ({ low: { since: ago(seconds), replicas } });
  const own = { Spec: { ...web(4).Spec, Name: "constructor" } };
  const rows: readonly (readonly [string, SwarmService, number | undefined, KnownReplicas, number | undefined])[] = [
    ["adds the replicas that the load needs", web(4), 2, {}, 6],
    ["doubles them at most", web(2), 3, {}, 4],
    ["adds none above the label's maximum", web(8), 8, {}, 10],
    ["adds none within the threshold", web(4), 1.5, {}, undefined],
    ["waits for a cooldown", web(4), 2, { changedAt: ago(59) }, undefined],
    ["adds more after a cooldown", web(4), 2, { changedAt: ago(60) }, 6],
    ["removes none immediately", web(6), 0.5, {}, undefined],
    ["removes some once the load has been low for long", web(6), 0.5, low(600), 2],
    ["keeps what the highest load of that time needed", web(6), 0.5, low(600, 4), 4],
    ["corrects replicas outside the label's limits immediately", web(1), undefined, {}, 2],
    ["keeps them while the load is unknown", web(6), undefined, low(600), undefined],
    [
      "keeps them while tasks are missing",
      web(4, { ServiceStatus: { RunningTasks: 3, DesiredTasks: 4 } }),
      2,
      {},
      undefined,
    ],
    ["keeps them during an update", web(4, { UpdateStatus: { State: "updating" } }), 2, {}, undefined],
    ["keeps them after an update that failed", web(1, { UpdateStatus: { State: "paused" } }), undefined, {}, undefined],
    ["leaves a service stopped that a person has stopped", web(0), undefined, {}, undefined],
    ["keeps one, because a service without tasks has no load", web(2, {}, "0-5"), 0, low(600, 0), 1],
    ["keeps them of a service that is called as objects' own properties", web(4, own), undefined, low(600), undefined],
    ["keeps them without a valid label", web(4, {}, "many"), 2, {}, undefined],
    ["keeps them if the limits are reversed", web(4, {}, "9-2"), 2, {}, undefined],
  ];
  for (const [what, service, cores, known, replicas] of rows)
    it(what, () => {
      const serviceCores: Record<string, number> = cores === undefined ? {} : { web: cores };
      const { steps } = planReplicas([service], { serviceCores, isCovered: true }, settings, { "id-web": known }, noon);
      expect(steps.map(({ change }) => change.to)).to.deep.equal(replicas === undefined ? [] : [replicas]);
    });

  it("starts again when the load returns in between", () => {
    const known = { "id-web": low(599) };
    const load = { serviceCores: { web: 2.2 }, isCovered: true };
    const returned = planReplicas([web(6)], load, settings, known, noon);
    expect(returned.known["id-web"]?.low).to.equal(undefined);
  });
});

describe("Loop, replicas", () => {
  it("follows the load of a labelled service, and has it among its decisions", async () => {
    const world = new LoopWorld();
    world.services = [web(2)];
    world.serviceCores = { web: 1 };
    await world.start("one").ticks(1);
    expect(world.services[0]?.Spec.Mode.Replicated?.Replicas).to.equal(3);
    const [decision] = world.record?.decisions ?? [];
    expect([decision?.kind, decision?.topic, decision?.why]).to.deep.equal([
      "scale-out",
      "replicas web",
      "Service web gets 3 replicas instead of 2: its tasks use 100 % of the CPU that they reserve.",
    ]);
  });

  it("removes none while few workers report", async () => {
    const world = new LoopWorld();
    world.services = [web(6)];
    world.serviceCores = { web: 0.5 };
    world.silentWorkers = 2;
    const loop = world.start("one");
    await loop.ticks(12);
    expect(world.services[0]?.Spec.Mode.Replicated?.Replicas).to.equal(6);
    world.silentWorkers = 0;
    await loop.ticks(12);
    expect(world.services[0]?.Spec.Mode.Replicated?.Replicas).to.equal(2);
  });

  it("changes none while a person has paused the autoscaler", async () => {
    const world = new LoopWorld();
    world.services = [web(2)];
    world.serviceCores = { web: 1 };
    world.pause = { since: world.now };
    await world.start("one").ticks(12);
    expect(world.services[0]?.Spec.Mode.Replicated?.Replicas).to.equal(2);
  });
});
