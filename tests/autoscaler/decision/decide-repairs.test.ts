import { expect } from "chai";
import { findGate } from "../../../autoscaler/model/gate";
import type { Memory } from "../../../autoscaler/model/memory";
import { gateText } from "../../../autoscaler/model/wording/gates";
import { ago, busy, cpu, goodPolicy, noon } from "../../support/autoscaler";
import { backoff, changesOf, decideCase, down, five, itDecides, type Case } from "../../support/decisions";
import type { TestNode } from "../../support/swarm-model";

const downSince = (seconds: number, ...names: string[]): Memory["downSince"] =>
  Object.fromEntries(names.map((name) => [name, ago(seconds)]));

/** A cluster in which these workers have been down for eleven minutes. */
function broken(names: readonly string[], nodes: readonly TestNode[] = five, more: Partial<Memory> = {}): Case {
  return {
    nodes: nodes.map((node) => (names.includes(`${node.group}-${node.ordinal}`) ? down(node.id) : node)),
    memory: { downSince: downSince(660, ...names), ...more },
  };
}

/** Eight workers in each of three zones. */
const many = ["az1", "az2", "az3"].flatMap((zone) =>
  Array.from({ length: 8 }, (_, ordinal) => busy(`${zone}-${ordinal}`, 1)),
);
const large = {
  groups: goodPolicy().groups.map((group) => ({ ...group, max: 20 })),
  maxNodes: 60,
};

describe("decide, workers that stay down", () => {
  itDecides([
    ["replaces one after ten minutes", broken(["az3-1"]), "scale-out", "+az3-2 -az3-1", "workers-needed lost-workers"],
    [
      "waits until then",
      { ...broken(["az3-1"]), memory: { downSince: downSince(590, "az3-1") } },
      "hold",
      "",
      "load-in-range",
    ],
    [
      "waits for as long as the setting says",
      { ...broken(["az3-1"]), policy: { repairAfterSeconds: 900 } },
      "hold",
      "",
      "load-in-range",
    ],
    [
      "only removes it if another worker has come since",
      broken(["az3-1"], [...five, busy("az2-1", 2, { joinedAt: ago(300) })]),
      "scale-in",
      "-az3-1",
      "dead-workers",
    ],
    [
      "only removes it if the load is so low that a worker would be removed",
      { ...broken(["az3-1"]), observation: { cpu: cpu(0.1) } },
      "scale-in",
      "-az3-1",
      "dead-workers",
    ],
    [
      "leaves one alone that a person protects",
      { ...broken(["az3-1"]), nodes: [...five.slice(0, 4), busy("az3-1", 2, { state: "down", protected: true })] },
      "hold",
      "",
      "load-in-range",
    ],
    [
      "leaves one alone that a person has drained",
      {
        ...broken(["az3-1"]),
        nodes: [...five.slice(0, 4), busy("az3-1", 2, { state: "down", held: { code: "drained" } })],
      },
      "hold",
      "",
      "load-in-range",
    ],
    [
      "replaces one while nothing is known of the load",
      { ...broken(["az3-1"]), observation: { cpu: cpu(0.1, { newestSampleAt: ago(300) }) } },
      "scale-out",
      "+az3-2 -az3-1",
      "workers-needed lost-workers",
    ],
    [
      "removes one that another has replaced while nothing is known of the load",
      {
        ...broken(["az3-1"], [...five, busy("az2-1", 2, { joinedAt: ago(300) })]),
        observation: { cpu: cpu(0.6, { newestSampleAt: ago(300) }) },
      },
      "scale-in",
      "-az3-1",
      "dead-workers",
    ],
    [
      "repairs none in a zone that is down",
      { ...broken(["az3-1"]), observation: { unavailableZones: ["az3"] } },
      "hold",
      "",
      "load-in-range",
    ],
    [
      "repairs none in a zone in backoff",
      broken(["az3-1"], five, { zones: backoff("az3", 50) }),
      "hold",
      "",
      "load-in-range",
    ],
    [
      "repairs one at a time in a zone on probation",
      { ...broken(["az3-0", "az3-1"], many, { zones: backoff("az3", -10) }), policy: large },
      "scale-out",
      "+az3-8 -az3-0",
      "workers-needed lost-workers",
    ],
    [
      "changes nothing while most workers are down",
      broken(["az1-0", "az1-1", "az2-0", "az3-0"]),
      "blocked",
      "",
      "gates-closed unready",
    ],
  ]);

  it("repairs a few at a time, those first that went down first", () => {
    const names = ["az1-0", "az1-1", "az2-0", "az2-1", "az3-0"];
    const given = { ...broken(names, many), policy: { ...large, maxStep: 3 } };
    const memory = { downSince: { ...downSince(660, ...names), "az3-0": ago(700) } };
    const { verdict, memory: next, gates } = decideCase({ ...given, memory });
    expect(changesOf(verdict)).to.equal("+az3-8 +az1-8 +az1-9 -az3-0 -az1-0 -az1-1");
    const gate = findGate(gates, "dead") ?? expect.fail("no gate");
    expect(gateText(gate).value).to.include(
      "az2-1 has been down for 660 s and will be replaced later: other workers are being replaced",
    );
    const second = decideCase({ ...given, memory: { ...next, downSince: memory.downSince } });
    expect(second.verdict.kind, "the next wait until these are gone").to.equal("hold");
  });
});

describe("decide, workers that go down soon after they joined", () => {
  const short = (seconds: number): Case => ({
    nodes: [...five.slice(0, 4), busy("az3-1", 2, { state: "down", joinedAt: ago(seconds + 120) })],
    memory: { downSince: downSince(seconds, "az3-1") },
  });

  it("bars their group, longer each time, and repairs none meanwhile", () => {
    const first = decideCase(short(40)).memory.groups?.["az3"];
    expect(first).to.deep.equal({
      failures: 1,
      lastAt: noon,
      until: noon + 60_000,
      down: false,
      cause: { code: "went-down", node: { group: "az3", ordinal: 1 }, upSeconds: 120 },
    });
    if (first === undefined) return;
    const again = { ...first, lastAt: ago(900), until: ago(840) };
    const later = short(700);
    const { verdict, memory } = decideCase({ ...later, memory: { ...later.memory, groups: { az3: again } } });
    expect(memory.groups?.["az3"]?.until).to.equal(noon + 180_000);
    expect(verdict.kind).to.equal("hold");
  });

  it("counts a loss once", () => {
    const { memory } = decideCase(short(40));
    expect(decideCase({ ...short(40), memory }).memory.groups).to.deep.equal(memory.groups);
  });

  it("forgets it once a later one stays", () => {
    const groups = decideCase(short(40)).memory.groups ?? {};
    const old = Object.fromEntries(
      Object.entries(groups).map(([name, one]) => [name, { ...one, lastAt: ago(2000), until: ago(1900) }]),
    );
    const nodes = [...five.slice(0, 4), busy("az3-2", 1, { joinedAt: ago(700) })];
    expect(decideCase({ nodes, memory: { groups: old } }).memory.groups).to.equal(undefined);
  });

  it("does not blame a group for its zone", () => {
    const given = short(40);
    const { memory } = decideCase({ ...given, observation: { unavailableZones: ["az3"] } });
    expect(memory.groups).to.equal(undefined);
  });

  it("does not add a worker to such a group", () => {
    const { memory } = decideCase(short(40));
    const { verdict } = decideCase({ ...short(40), memory, observation: { cpu: cpu(0.82) } });
    expect(changesOf(verdict)).to.match(/^\+az2-1/);
  });
});
