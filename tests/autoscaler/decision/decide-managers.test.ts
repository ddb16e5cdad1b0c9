import { expect } from "chai";
import { findGate } from "../../../autoscaler/model/gate";
import type { ManagerMemory } from "../../../autoscaler/model/memory";
import type { StackManager } from "../../../autoscaler/model/observation";
import { gateText } from "../../../autoscaler/model/wording/gates";
import { reasonText } from "../../../autoscaler/model/wording/verdicts";
import { ago, cpu, noon, zones } from "../../support/autoscaler";
import { backoff, decideCase, down, five, inFlight, type Case } from "../../support/decisions";

type Changes = Readonly<Record<number, Partial<StackManager>>>;

/** Managers m-0, m-1, … of which m-0 has been lost for 31 minutes. */
function lost(changes: Changes = {}, memory: Partial<ManagerMemory> = {}, more: Case = {}, count = 3): Case {
  const stackManagers = Array.from({ length: count }, (_, index): StackManager => ({
    name: `m-${index}`,
    zone: zones[index % 3] ?? "",
    id: `id-${index}`,
    state: index === 0 ? "lost" : "ready",
    ...changes[index],
  }));
  const managers = stackManagers
    .filter(({ state }) => state !== "removed")
    .map(({ name, zone, state }) => ({ name, zone, reachable: state !== "lost" }));
  return {
    policy: { repairManagerAfterSeconds: 1800 },
    ...more,
    observation: { managers, stackManagers, ...more.observation },
    memory: { managers: { lost: { "id-0": { since: ago(1860), seenAt: ago(10) } }, ...memory }, ...more.memory },
  };
}

const begun = { replacement: { name: "m-0", id: "id-0", since: ago(100) } };
const recently = { backoff: { attempts: 2, lastAt: ago(100), until: ago(-80) } };
const due = "m-0 has been down and unreachable for 1860 s";
const fresh = "m-0 has been down and unreachable for 0 s";
const unfinished = "m-0 has left the swarm, and its replacement is not finished";
const none = "no manager is down and unreachable";

describe("decide, a lost manager", () => {
  const rows: readonly (readonly [what: string, given: Case, kind: string, value: string])[] = [
    ["replaces it after the tolerance", lost(), "replace", due],
    ["needs no CPU metrics", lost({}, {}, { observation: { cpu: cpu(0.6, { newestSampleAt: 0 }) } }), "replace", due],
    ["leaves it without the setting", lost({}, {}, { policy: {} }), "hold", "managers are not replaced"],
    [
      "waits for the tolerance",
      lost({}, {}, { policy: { repairManagerAfterSeconds: 1861 } }),
      "hold",
      `${due}, but it may still come back`,
    ],
    [
      "starts to count again after a time without observations",
      lost({}, { lost: { "id-0": { since: ago(9000), seenAt: ago(301) } } }),
      "hold",
      `${fresh}, but it may still come back`,
    ],
    ["leaves one that is only down or only unreachable", lost({ 0: { state: "unsure" } }), "hold", none],
    ["leaves one in maintenance", lost({ 0: { held: "maintenance" } }), "hold", `${fresh}, but it is in maintenance`],
    ["leaves a protected one", lost({ 0: { held: "protected" } }), "hold", `${fresh}, but a person has protected it`],
    [
      "waits while another is in maintenance",
      lost({ 1: { held: "maintenance" } }),
      "hold",
      `${due}, but m-1 is out of service`,
    ],
    ["ignores that another is drained", lost({ 1: { held: "drained" } }), "replace", due],
    [
      "replaces none of two that are lost, although five keep their quorum",
      lost({ 1: { state: "lost" } }, {}, {}, 5),
      "hold",
      `${due}, but m-1 is out of service`,
    ],
    [
      "waits while the swarm lacks another",
      lost({ 1: { state: "removed" } }, {}, {}, 5),
      "hold",
      `${due}, but m-1 is out of service`,
    ],
    ["leaves the only one", lost({}, {}, {}, 1), "blocked", `${due}, but the other managers are too few for a quorum`],
    [
      "changes nothing while the cluster is frozen",
      lost({}, {}, { nodes: five.map((node, index) => (index === 0 ? node : down(node.id))) }),
      "blocked",
      `${fresh}, but zone az1 is down (2 of 3 machines are unreachable)`,
    ],
    [
      "does not count the time in which its zone is down",
      lost({}, {}, { observation: { unavailableZones: ["az1"] } }),
      "hold",
      `${fresh}, but zone az1 is down (the cloud reports it as unavailable)`,
    ],
    [
      "takes a zone without workers for down",
      lost({ 0: { zone: "az4" } }),
      "hold",
      `${fresh}, but zone az4 is down (1 of 1 machine is unreachable)`,
    ],
    [
      "waits for workers in flight",
      lost({}, {}, { memory: { inFlight: [inFlight("az2-1", 10)] } }),
      "hold",
      `${due}, but workers are being added or removed`,
    ],
    [
      "backs off after earlier attempts",
      lost({}, recently),
      "hold",
      `${due}, but the autoscaler waits another 80 s after 2 attempts to replace a manager`,
    ],
    ["finishes a replacement that has removed it", lost({ 0: { state: "removed" } }, begun), "replace", unfinished],
    [
      "finishes that replacement before it begins another",
      lost({ 0: { state: "removed" }, 1: { state: "lost" } }, begun, {}, 5),
      "replace",
      unfinished,
    ],
    [
      "waits until the new server of another is ready",
      lost({ 1: { state: "unsure" } }, { replacement: { ...begun.replacement, name: "m-1", id: "old" } }),
      "hold",
      `${due}, but m-1 is out of service`,
    ],
    ["leaves a new server that joins", lost({ 0: { state: "removed", id: "new" } }, begun), "hold", none],
    [
      "gives a new server the whole tolerance",
      lost({ 0: { id: "new" } }, begun),
      "hold",
      `${fresh}, but it may still come back`,
    ],
    ["leaves one that a person has removed", lost({ 0: { state: "removed" } }), "hold", none],
  ];
  for (const [what, given, kind, value] of rows)
    it(what, () => {
      const { verdict, gates } = decideCase(given);
      const gate = findGate(gates, "manager") ?? expect.fail("no gate");
      expect([verdict.kind, gateText(gate).value]).to.deep.equal([kind, value]);
    });

  it("is blocked while the workers of other zones are down", () => {
    const nodes = [...five.slice(0, 2), ...["az2-0", "az2-1", "az3-0", "az3-1"].map(down)];
    const { verdict, gates } = decideCase(lost({}, {}, { nodes }));
    expect([verdict.kind, findGate(gates, "manager")?.passed]).to.deep.equal(["blocked", true]);
  });

  it("waits while its zone is in backoff", () => {
    const { gates } = decideCase(lost({}, {}, { memory: { zones: backoff("az1", 50) } }));
    expect(findGate(gates, "manager")?.reason.wait?.code).to.equal("zone");
  });

  it("says why, and waits three times as long after each attempt", () => {
    const { verdict, memory } = decideCase(lost({}, { backoff: { attempts: 2, lastAt: ago(900), until: ago(720) } }));
    expect(reasonText(verdict.reason)).to.equal(`${due}. A new server replaces it.`);
    expect(memory.managers?.backoff).to.deep.equal({ attempts: 3, lastAt: noon, until: noon + 540_000 });
    expect(memory.managers?.replacement).to.deep.equal({ name: "m-0", id: "id-0", since: noon });
  });

  it("forgets a manager that is back, and its attempts after a day", () => {
    const old = { ...begun, backoff: { attempts: 2, lastAt: ago(86_401), until: ago(86_000) } };
    expect(decideCase(lost({ 0: { state: "ready" } }, old)).memory.managers).to.equal(undefined);
  });
});
