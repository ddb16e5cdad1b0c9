import { expect } from "chai";
import fc from "fast-check";
import { decide } from "../../../../autoscaler/decision/decide";
import type { VerdictReason } from "../../../../autoscaler/model/verdict";
import { gateText } from "../../../../autoscaler/model/wording/gates";
import { reasonText } from "../../../../autoscaler/model/wording/verdicts";
import { memories, observations, policies } from "../../../support/arbitraries";
import { noon } from "../../../support/autoscaler";

const node = (group: string, ordinal = 0) => ({ group, ordinal });
const high = { code: "cpu", load: { ratio: 0.82, windowSeconds: 60, threshold: 0.75 } } as const;
const noHost = { code: "no-valid-host", node: node("az2", 1), message: "No valid host was found" } as const;
const unreachable = { code: "machines-unreachable", unreachable: 3, machines: 3 } as const;
const needed = { code: "workers-needed", demands: [high], kept: [], woken: [], skippedZones: [], limits: [] } as const;

describe("reasonText", () => {
  const rows: readonly (readonly [VerdictReason, string])[] = [
    [{ ...needed, added: [node("az2", 1)] }, "Average CPU is 82 % over 60 s, above 75 %. Adding az2-1."],
    [
      {
        ...needed,
        demands: [{ code: "pending-tasks", tasks: [{ service: "web", count: 3 }] }, high],
        added: [node("az2", 1), node("az1", 2)],
        kept: [node("az3", 1)],
        skippedZones: [{ name: "az3", condition: "down", outage: unreachable }],
        limits: [{ code: "cluster-maximum", maxNodes: 6, leaving: [] }],
      },
      "3 tasks of web need a new worker, and average CPU is 82 % over 60 s, above 75 %. The removal of az3-1 is cancelled. Adding 2 workers: az2-1, az1-2. Skipped: zone az3 is down (3 of 3 machines are unreachable). No more can be added: the cluster is at its maximum of 6 workers.",
    ],
    [
      { ...needed, added: [], woken: [node("az2", 1), node("az3", 1)] },
      "Average CPU is 82 % over 60 s, above 75 %. Activating the spares az2-1, az3-1.",
    ],
    [
      { ...needed, demands: [{ code: "spares", nodes: [node("az2", 1)], wanted: 2 }], added: [node("az2", 1)] },
      "1 of 2 spares is missing. Adding az2-1.",
    ],
    [
      { code: "cannot-grow", demands: [high], limits: [{ code: "cooldown", secondsAgo: 20, cooldownSeconds: 60 }] },
      "Average CPU is 82 % over 60 s, above 75 %. No worker can be added: the last scale-out or join was 20 s ago, and the cooldown is 60 s.",
    ],
    [
      {
        code: "cannot-grow",
        demands: [
          { code: "group-minimum", groups: [{ group: "gpu", workers: 1, min: 2 }] },
          { code: "cluster-minimum", workers: 5, minimum: { nodes: 7, schedule: 0 } },
        ],
        limits: [
          { code: "zone", zone: { name: "az2", condition: "backoff", cause: noHost, retryInSeconds: 50 } },
          { code: "group-maximum", group: "az1", max: 2 },
        ],
      },
      "Group gpu has 1 worker, below its minimum of 2, and the cluster has 5 workers, below the minimum of 7 (settings.autoscale.schedules.0). No worker can be added: zone az2 gets no new workers for 50 s after a failure (az2-1: No valid host was found), group az1 is at its maximum of 2.",
    ],
    [
      {
        code: "dead-workers",
        workers: [
          {
            ...node("az2", 1),
            because: "did-not-join",
            cause: { code: "did-not-join", node: node("az2", 1), deadlineSeconds: 420 },
          },
          { ...node("az2", 2), because: "did-not-join", cause: noHost },
          { ...node("az3"), because: "lost", downSeconds: 1200 },
        ],
      },
      "az2-1 did not join within 420 s. az2-2 did not start (No valid host was found). az3-0 has been down for 1200 s.",
    ],
    [
      { code: "removals-overdue", nodes: [node("az3", 1)], deadlineSeconds: 900 },
      "The removal of az3-1 has taken more than 900 s and is requested again.",
    ],
    [{ code: "above-maximum", workers: 5, max: 3 }, "The cluster has 5 workers, above its maximum of 3."],
    [
      {
        code: "low-load",
        ratio: 0.2,
        windowSeconds: 60,
        ratioWithout: 0.25,
        threshold: 0.45,
        lowForSeconds: 600,
        removed: [node("az1")],
        selection: { code: "emptiest", node: node("az1"), zone: "az1", workersInZone: 2 },
      },
      "Average CPU is 20 % over 60 s. It would be 25 % without az1-0, below the limit of 45 %. The load has been low for 600 s. az1-0 is the emptiest of 2 workers in az1, and its tasks fit elsewhere.",
    ],
    [
      {
        code: "zones-unbalanced",
        from: { zone: "az1", workers: 3 },
        to: { zone: "az3", workers: 1 },
        added: [node("az3", 1)],
        removed: [node("az1")],
      },
      "Zone az1 has 3 workers and zone az3 has 1. az3-1 replaces az1-0.",
    ],
    [
      {
        code: "gates-closed",
        gates: [{ name: "leader", side: "both", role: "guard", passed: false, reason: { isLeader: false } }],
      },
      "This autoscaler does not run on the raft leader; only the autoscaler on the leader acts.",
    ],
    [
      {
        code: "no-cpu",
        reading: { code: "missing", fault: { code: "prometheus-unreachable", message: "ECONNREFUSED" } },
        staleAfterSeconds: 60,
      },
      "There are no CPU metrics: Prometheus does not answer: ECONNREFUSED. No worker is added for CPU load, and only dead ones are removed.",
    ],
    [
      { code: "no-cpu", reading: { code: "stale", ageSeconds: 61 }, staleAfterSeconds: 60 },
      "The newest CPU sample is 61 s old; the limit is 60 s. No worker is added for CPU load, and only dead ones are removed.",
    ],
    [
      {
        code: "enough-in-flight",
        load: { ...high.load, forecast: { ratio: 0.68, once: "joined", nodes: [node("az2", 1)] } },
      },
      "Average CPU is 82 % over 60 s, and will be 68 % once az2-1 has joined. No more workers are needed.",
    ],
    [
      {
        code: "removal-held",
        signal: {
          name: "cpu-in",
          side: "in",
          role: "signal",
          passed: true,
          reason: { ratio: 0.2, windowSeconds: 60, workers: 5, ratioWithoutOne: 0.25, threshold: 0.45 },
        },
        guard: {
          name: "patience",
          side: "in",
          role: "guard",
          passed: false,
          reason: { lowForSeconds: 599, neededSeconds: 600 },
        },
      },
      "Average CPU is 20 % over 60 s, and would be 25 % with 4 of 5 workers, below 45 %. No worker is removed yet: the load has been low for 599 s; a removal needs 600 s of low load.",
    ],
    [
      {
        code: "removal-held",
        signal: {
          name: "balance",
          side: "in",
          role: "signal",
          passed: true,
          reason: { imbalance: { from: { zone: "az1", workers: 3 }, to: { zone: "az3", workers: 1 } } },
        },
        guard: { name: "cooldown-in", side: "in", role: "guard", passed: false, reason: { cooldownSeconds: 600 } },
      },
      "Zone az1 has 3 workers and zone az3 has 1. No worker is moved yet: there was no scale-out, join or scale-in recently; the cooldown is 600 s.",
    ],
    [
      { code: "load-in-range", ratio: 0.6, windowSeconds: 60, scaleOutThreshold: 0.75, scaleInThreshold: 0.45 },
      "Average CPU is 60 % over 60 s. Workers are added above 75 %, and removed if the others stay below 45 %.",
    ],
    [{ code: "autoscaling-off" }, "Autoscaling is off: settings.autoscale is not set."],
    [
      { code: "observation-failed", message: "no manager answers: refused" },
      "The autoscaler cannot read the state of the cluster: no manager answers: refused. Until it can, it adds and removes no workers.",
    ],
    [
      { code: "stack-locked", decided: { ...needed, added: [node("az1", 1)] }, retryInSeconds: 15 },
      "Average CPU is 82 % over 60 s, above 75 %. Adding az1-1. Another update holds the stack's lock, next attempt in 15 s.",
    ],
  ];
  for (const [reason, text] of rows)
    it(`renders ${reason.code} as "${text.slice(0, 50)}…"`, () => {
      expect(reasonText(reason)).to.equal(text);
    });

  it("renders every reason and every gate of any state in whole sentences", () => {
    fc.assert(
      fc.property(policies, observations, memories, (policy, observation, memory) => {
        const { verdict, gates } = decide(policy, observation, memory, noon);
        const texts = [
          reasonText(verdict.reason),
          ...gates.map(gateText).flatMap(({ value, needs }) => [value, needs]),
        ];
        expect(texts[0]).to.match(/^([A-Z0-9]|[a-z]+-\d).*\.$/);
        for (const text of texts)
          expect(text)
            .to.match(/^\S(.*\S)?$/)
            .and.not.to.match(/undefined|\[object|Infinity (%|s)|: \.|, \./);
      }),
      { numRuns: 500 },
    );
  });
});
