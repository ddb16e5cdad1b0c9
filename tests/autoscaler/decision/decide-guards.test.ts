import { expect } from "chai";
import type { Observation } from "../../../autoscaler/model/observation";
import { ago, busy, cpu, goodObservation, goodPolicy, noon } from "../../support/autoscaler";
import { decideCase, down, five, itDecides } from "../../support/decisions";

describe("decide, when it may not act", () => {
  const seven = ["az1-0", "az1-1", "az1-2", "az2-0", "az2-1", "az3-0", "az3-1"].map((name) => busy(name, 2));
  itDecides([
    [
      "holds without a CPU utilisation",
      { observation: { cpu: undefined } as unknown as Partial<Observation> },
      "hold",
      "",
      "no-cpu missing",
    ],
    [
      "holds if it is stale",
      { observation: { cpu: cpu(0.1, { newestSampleAt: ago(61) }) } },
      "hold",
      "",
      "no-cpu stale",
    ],
    [
      "holds if it is from the future",
      { observation: { cpu: cpu(0.1, { newestSampleAt: ago(-61) }) } },
      "hold",
      "",
      "no-cpu stale",
    ],
    ["holds if it is invalid", { observation: { cpu: cpu(NaN) } }, "hold", "", "no-cpu invalid"],
    [
      "removes no worker above a maximum while it is stale",
      { policy: { maxNodes: 3 }, observation: { cpu: cpu(0.1, { newestSampleAt: ago(61) }) } },
      "hold",
      "",
      "no-cpu stale",
    ],
    [
      "removes no worker if too few report CPU",
      { observation: { cpu: cpu(0.2, { nodes: 4 }) } },
      "hold",
      "",
      "removal-held coverage",
    ],
    [
      "leaves it to the instance on the leader",
      { observation: { cpu: cpu(1), leader: false } },
      "blocked",
      "",
      "gates-closed leader",
    ],
    [
      "does nothing without a quorum",
      {
        observation: {
          cpu: cpu(1),
          managers: goodObservation([]).managers.map((manager) => ({ ...manager, reachable: manager.zone === "az1" })),
        },
      },
      "blocked",
      "",
      "gates-closed quorum",
    ],
    [
      "freezes while too many workers are down",
      {
        nodes: seven.map((node) => (node.ordinal < 2 && node.group !== "az1" ? { ...node, state: "down" } : node)),
        observation: { cpu: cpu(1) },
      },
      "blocked",
      "",
      "gates-closed unready",
    ],
    [
      "does not freeze if one of two zones is down",
      {
        policy: { groups: goodPolicy().groups.slice(0, 2) },
        nodes: [0, 1, 2, 3].flatMap((ordinal) => [busy(`az1-${ordinal}`, 2), down(`az2-${ordinal}`)]),
        observation: { cpu: cpu(0.8, { nodes: 4 }) },
      },
      "scale-out",
      "+az1-4",
      "workers-needed cpu",
    ],
    [
      "does not freeze for three of a small cluster",
      {
        policy: { minNodes: 5 },
        nodes: five.map((node) => (node.group === "az1" ? node : { ...node, state: "down" })),
        memory: { downSince: { "az2-0": ago(40), "az3-0": ago(40), "az3-1": ago(40) } },
      },
      "scale-out",
      "+az2-1 +az2-2 +az1-2",
      "workers-needed cluster-minimum",
    ],
    [
      "is blocked by an obstacle",
      {
        observation: {
          cpu: cpu(1),
          obstacles: [{ code: "other-program", own: "one", deployed: "another" }],
        },
      },
      "blocked",
      "",
      "gates-closed obstacle",
    ],
  ]);

  it("evaluates every gate even when it is blocked", () => {
    const names = decideCase({ observation: { leader: false } }).gates.map(({ name }) => name);
    expect(names).to.deep.equal([
      "leader",
      "obstacle",
      "quorum",
      "unready",
      "minimum",
      "pending",
      "cpu-out",
      "spares",
      "zones",
      "quota",
      "room",
      "cooldown-out",
      "manager",
      "dead",
      "unfinished",
      "maximum",
      "cpu-in",
      "balance",
      "metrics",
      "drain",
      "coverage",
      "margin",
      "zones-up",
      "in-flight",
      "nothing-pending",
      "allowed-times",
      "cooldown-in",
      "signals",
      "patience",
      "victim",
    ]);
  });

  it("remembers what it requested", () => {
    const { memory } = decideCase({ observation: { cpu: cpu(0.82) } });
    expect([memory.lastScaleOutAt, memory.inFlight]).to.deep.equal([
      noon,
      [{ group: "az2", ordinal: 1, zone: "az2", since: noon }],
    ]);
  });

  it("requests complete sets, including groups that are not the policy's", () => {
    const { verdict } = decideCase({
      observation: { cpu: cpu(0.82), workerSets: { ...goodObservation(five).workerSets, old: [4] } },
    });
    expect("wanted" in verdict && verdict.wanted).to.deep.equal({ old: [4], az1: [0, 1], az2: [0, 1], az3: [0, 1] });
  });
});
