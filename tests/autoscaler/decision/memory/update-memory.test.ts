import { expect } from "chai";
import { inputsOf } from "../../../../autoscaler/decision/inputs";
import { updateMemory } from "../../../../autoscaler/decision/memory/update-memory";
import { emptyMemory, type Memory } from "../../../../autoscaler/model/memory";
import type { Failure, Observation } from "../../../../autoscaler/model/observation";
import { ago, busy, goodPolicy, goodObservation, noon } from "../../../support/autoscaler";

const policy = goodPolicy();
const nodes = [busy("az1-0", 1), busy("az2-0", 1), busy("az3-0", 1)];
const update = (observation: Observation, memory: Memory, now: number): Memory =>
  updateMemory(inputsOf(policy, observation, now), memory);
const updated = (observation: Partial<Observation>, memory: Partial<Memory> = {}, now = noon): Memory =>
  update(goodObservation(nodes, observation), { ...emptyMemory, ...memory }, now);
const noHost: Failure = {
  kind: "no-valid-host",
  zone: "az2",
  nodes: [{ group: "az2", ordinal: 1 }],
  at: ago(1),
  message: "No valid host was found",
};
const cause = { code: "no-valid-host", node: { group: "az2", ordinal: 1 }, message: noHost.message } as const;
const flight = { group: "az2", ordinal: 1, zone: "az2", since: ago(20) };

describe("updateMemory", () => {
  it("changes nothing if nothing is new", () => {
    expect(updated({})).to.deep.equal({
      ...emptyMemory,
      groups: undefined,
      managers: undefined,
      quota: undefined,
      stops: undefined,
    });
  });

  it("counts a failure once", () => {
    const once = updated({ failures: [noHost] }, { inFlight: [flight] });
    expect(once.zones).to.deep.equal({
      az2: { failures: 1, lastAt: noon, until: noon + 60_000, cause, down: false },
    });
    expect(once.inFlight).to.deep.equal([{ ...flight, failure: cause }]);
    expect(update(goodObservation(nodes, { failures: [noHost] }), once, noon + 70_000).zones).to.deep.equal(once.zones);
  });

  it("doubles the backoff with each later failure, up to its maximum", () => {
    let memory: Memory = emptyMemory;
    const durations: number[] = [];
    let now = noon;
    for (let failure = 0; failure < 6; failure += 1) {
      memory = update(goodObservation(nodes, { failures: [{ ...noHost, at: now }] }), memory, now);
      const until = memory.zones["az2"]?.until ?? 0;
      durations.push((until - now) / 1000);
      now = until + 1000;
    }
    expect(durations).to.deep.equal([60, 120, 240, 480, 900, 900]);
  });

  it("counts failures within a backoff as one", () => {
    const once = updated({ failures: [noHost] });
    const twice = update(goodObservation(nodes, { failures: [{ ...noHost, at: noon + 5000 }] }), once, noon + 10_000);
    expect(twice.zones["az2"]).to.deep.equal({
      failures: 1,
      lastAt: noon + 10_000,
      until: noon + 60_000,
      cause,
      down: false,
    });
  });

  it("forgets a failure after three hours", () => {
    const once = updated({ failures: [noHost] });
    expect(update(goodObservation(nodes), once, noon + 10_801_000).zones).to.deep.equal({});
  });

  it("puts every zone into backoff for a quota, and none for a refusal", () => {
    const quota = updated(
      { failures: [{ ...noHost, kind: "quota", message: "Quota exceeded" }] },
      { inFlight: [flight] },
    );
    expect([quota.quota?.until, quota.zones]).to.deep.equal([noon + 60_000, {}]);
    const refused = updated({ failures: [{ ...noHost, kind: "refused" }] }, { inFlight: [flight] });
    expect([refused.quota, refused.zones, refused.inFlight]).to.deep.equal([undefined, {}, []]);
  });

  it("keeps a refused worker in flight if it is observed anyway", () => {
    const refused: Failure = { ...noHost, kind: "refused" };
    expect(
      updated({ failures: [refused], inFlight: [{ ...flight, since: ago(10) }] }, { inFlight: [flight] }).inFlight,
    ).to.deep.equal([{ ...flight, since: ago(10) }]);
    expect(
      updated({ failures: [refused], workerSets: { az2: [0, 1] } }, { inFlight: [flight] }).inFlight,
    ).to.deep.equal([{ ...flight, since: noon }]);
  });

  it("drops a removal that was refused", () => {
    const drains = [{ group: "az1", ordinal: 0, because: "load" as const, since: ago(5) }];
    expect(
      updated(
        { failures: [{ kind: "refused", nodes: [{ group: "az1", ordinal: 0 }], at: ago(1), message: "locked" }] },
        { drains },
      ).drains,
    ).to.deep.equal([]);
    expect(updated({}, { drains }).drains).to.deep.equal(drains);
  });

  it("counts a worker that does not join, once", () => {
    const late = updated({}, { inFlight: [{ ...flight, since: ago(421) }] });
    const failure = { code: "did-not-join", node: { group: "az2", ordinal: 1 }, deadlineSeconds: 420 };
    expect([late.zones["az2"]?.cause, late.inFlight[0]?.failure]).to.deep.equal([failure, failure]);
    expect(update(goodObservation(nodes), late, noon + 70_000).zones["az2"]?.failures).to.equal(1);
  });

  it("ends the probation of a zone when a worker joins", () => {
    const zones = { az2: { failures: 2, lastAt: ago(100), until: ago(40), cause, down: false } };
    const joined = update(
      goodObservation([...nodes, busy("az2-1", 0)]),
      { ...emptyMemory, inFlight: [flight], zones },
      noon,
    );
    expect([joined.inFlight, joined.zones, joined.lastJoinAt]).to.deep.equal([[], {}, noon]);
  });

  it("does not end the probation for a worker that was requested before the failure", () => {
    const zones = { az2: { failures: 2, lastAt: ago(10), until: noon + 50_000, cause, down: false } };
    expect(
      update(goodObservation([...nodes, busy("az2-1", 0)]), { ...emptyMemory, inFlight: [flight], zones }, noon).zones,
    ).to.deep.equal(zones);
  });

  it("takes workers that the stack holds and the swarm does not know as in flight, after a restart without memory", () => {
    expect(
      updated({
        workerSets: { az1: [0], az2: [0, 1], az3: [0] },
        inFlight: [{ group: "az3", ordinal: 1, zone: "az3", since: ago(50) }],
      }).inFlight,
    ).to.deep.equal([
      { group: "az3", ordinal: 1, zone: "az3", since: ago(50) },
      { group: "az2", ordinal: 1, zone: "az2", since: noon },
    ]);
  });

  it("notes since when a worker is down, until it is back", () => {
    const broken = goodObservation([...nodes.slice(0, 2), busy("az3-0", 1, { state: "down" })]);
    const once = update(broken, emptyMemory, noon);
    expect(once.downSince).to.deep.equal({ "az3-0": noon });
    expect(update(broken, once, noon + 10_000).downSince).to.deep.equal({ "az3-0": noon });
    expect(update(goodObservation(nodes), once, noon + 20_000).downSince).to.deep.equal({});
  });

  it("skips a zone while it is down, and for its backoff after that", () => {
    const gone = updated({ unavailableZones: ["az3"] });
    const still = update(goodObservation(nodes, { unavailableZones: ["az3"] }), gone, noon + 600_000);
    const back = update(goodObservation(nodes), still, noon + 610_000);
    expect([gone, still, back].map(({ zones }) => zones["az3"])).to.deep.equal([
      {
        failures: 1,
        lastAt: noon,
        until: noon + 60_000,
        cause: { code: "zone-down", outage: { code: "reported-by-cloud" } },
        down: true,
      },
      {
        failures: 1,
        lastAt: noon + 600_000,
        until: noon + 660_000,
        cause: { code: "zone-down", outage: { code: "reported-by-cloud" } },
        down: true,
      },
      {
        failures: 1,
        lastAt: noon + 600_000,
        until: noon + 660_000,
        cause: { code: "zone-down", outage: { code: "reported-by-cloud" } },
        down: false,
      },
    ]);
  });

  it("ends a removal when nothing of the worker is left, and reserves its ordinal for an hour", () => {
    const drains = [{ group: "az1", ordinal: 7, because: "load" as const, since: ago(60) }];
    const gone = updated({}, { drains });
    expect([gone.drains, gone.removed]).to.deep.equal([[], [{ group: "az1", ordinal: 7, because: "load", at: noon }]]);
    expect(update(goodObservation(nodes), gone, noon + 3_601_000).removed).to.deep.equal([]);
  });
});
