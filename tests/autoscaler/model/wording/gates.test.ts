import { expect } from "chai";
import type { GateName, GateReasons } from "../../../../autoscaler/model/gate";
import { gateClause } from "../../../../autoscaler/model/wording/gates";

const node = { group: "az2", ordinal: 1 };
const quorum = { managers: 3, reachable: 2, needed: 2, margin: 0 };
const reading = { code: "fresh", ageSeconds: 8 } as const;

/** What each gate says, of a typical state. */
const texts: { readonly [Name in GateName]: readonly [GateReasons[Name], string] } = {
  leader: [{ isLeader: true }, "this autoscaler runs on the raft leader; only the autoscaler on the leader acts"],
  update: [
    { code: "locked", holder: "ann@laptop's update", retryInSeconds: 10 },
    "ann@laptop's update holds the stack's lock, next attempt in 10 s; only one update runs at a time",
  ],
  obstacle: [
    { obstacles: [{ code: "other-program", own: "one", deployed: "another" }] },
    "the program of this checkout (one) is not the deployed one (another); run `pulumi up` from this checkout, or run the autoscaler from the deployed one",
  ],
  quorum: [quorum, "2 of 3 managers are reachable; the quorum needs 2"],
  unready: [
    { down: 4, workers: 7, ratio: 4 / 7, toleratedWorkers: 3, toleratedRatio: 0.45 },
    "4 of 7 workers are down (57 %); the autoscaler does nothing while more than 3 and more than 45 % are down",
  ],
  minimum: [
    { workers: 5, minimum: { nodes: 3 }, groups: [{ group: "az2", workers: 1, min: 2 }] },
    "5 workers running or in flight, group az2 below its minimum of 2; workers are added below the minimum of 3",
  ],
  pending: [
    { tasks: [{ service: "web", count: 1 }], unplaceable: [{ service: "db", count: 1, reasons: ["constraints"] }] },
    "1 task of web needs a new worker; a new worker could not run 1 task of db (constraints); workers are added for pending tasks that they can run",
  ],
  "cpu-out": [
    { ratio: 0.7512, windowSeconds: 60, threshold: 0.75 },
    "average CPU is 75.1 % over 60 s; workers are added above 75 %",
  ],
  spares: [{ spares: 1, wanted: 2 }, "1 spare ready or in flight; the cluster keeps 2 spares"],
  zones: [
    { zones: [{ name: "az2", condition: "down", outage: { code: "reported-by-cloud" } }] },
    "zone az2 is down (the cloud reports it as unavailable); workers are added in healthy zones",
  ],
  quota: [
    { exhausted: { secondsAgo: 5, retryInSeconds: 55, cause: { code: "quota", node, message: "Quota exceeded" } } },
    "a quota is exhausted, last seen 5 s ago (az2-1: Quota exceeded); next attempt in 55 s",
  ],
  room: [
    { workers: 5, maxNodes: 5, limits: [{ code: "cluster-maximum", maxNodes: 5, leaving: [node] }] },
    "the cluster is at its maximum of 5 workers, including az2-1, which is being removed; workers are added up to the maximum of their group, and 5 in the cluster",
  ],
  "cooldown-out": [{ cooldownSeconds: 60 }, "there was no scale-out or join; the cooldown for CPU load is 60 s"],
  manager: [{}, "managers are not replaced; settings.autoscale.repairManagerAfterSeconds turns this on"],
  dead: [
    {
      removable: [],
      held: [{ ...node, because: "lost", downSeconds: 1200 }],
      unrepaired: [{ group: "az3", ordinal: 0, because: "lost", downSeconds: 700, until: { code: "other-repairs" } }],
    },
    "az2-1 has been down for 1200 s, az2-1 is kept until a new worker is ready, az3-0 has been down for 700 s and will be replaced later: other workers are being replaced; workers that did not join, or stay down, are removed",
  ],
  unfinished: [
    { overdue: [node], deadlineSeconds: 900 },
    "the removal of az2-1 is overdue; a removal is requested again after 900 s",
  ],
  maximum: [
    { excess: { group: "az2", workers: 3, max: 2 } },
    "group az2 has 3 workers, above its maximum of 2; workers above a maximum are removed",
  ],
  balance: [
    {
      imbalance: {
        from: { zone: "az1", workers: 3 },
        to: { zone: "az2", workers: 1 },
        limits: [{ code: "group-maximum", group: "az2", max: 1 }],
      },
    },
    "zone az1 has 3 workers and zone az2 has 1, but group az2 is at its maximum of 1; a worker moves if another zone has at least two fewer",
  ],
  "cpu-in": [
    { ratio: 0.1, windowSeconds: 60, workers: 1, threshold: 0.45 },
    "average CPU is 10 % over 60 s, and no other worker could take the load; workers are removed if the others stay below 45 %",
  ],
  metrics: [
    { reading, staleAfterSeconds: 60 },
    "the newest CPU sample is 8 s old; a removal needs a CPU sample from the last 60 s",
  ],
  drain: [{ leaving: [node] }, "az2-1 is being removed; one removal runs at a time"],
  coverage: [{ reporting: 4, workers: 5, neededRatio: 0.9 }, "4 of 5 workers report CPU; a removal needs 90 %"],
  margin: [quorum, "2 of 3 managers are reachable; a removal needs more than 2 reachable managers, or all of them"],
  "zones-up": [{ zones: [] }, "no zone is down; no ready worker is removed while a zone is down"],
  "in-flight": [{ nodes: [node] }, "az2-1 is in flight; no worker is removed while another joins"],
  "nothing-pending": [{ tasks: [] }, "no task needs a new worker; no worker is removed while tasks need a new one"],
  signals: [
    {
      needs: [
        { signal: "queue", reading: { value: 640 }, workers: { needed: 7, kept: 8 } },
        { signal: "memory", reading: { fault: "it has not been read" } },
      ],
    },
    "the signal queue is 640 and needs 7 workers, the signal memory has no value (it has not been read); a removal needs a value of every signal, and enough other workers even if the signals rise by 10 %",
  ],
  "allowed-times": [
    { windows: [{ days: ["sat", "sun"], from: "22:00", to: "06:00", timeZone: "UTC" }] },
    "workers can be removed sat,sun 22:00-06:00 UTC; at other times, no worker is removed for low load or balance",
  ],
  "cooldown-in": [
    { last: { event: "scale-in", secondsAgo: 299 }, cooldownSeconds: 600 },
    "the last scale-in was 299 s ago; the cooldown is 600 s",
  ],
  patience: [{ neededSeconds: 600 }, "the load is not low; a removal needs 600 s of low load"],
  victim: [
    { code: "tasks-do-not-fit", node, service: "web" },
    "the tasks of web on az2-1 do not fit elsewhere; a removal needs a worker whose load and tasks fit on the others",
  ],
};

describe("gateClause", () => {
  for (const [name, [reason, text]] of Object.entries(texts))
    it(`renders ${name}`, () => {
      const gate = { name, side: "in", role: "guard", passed: false, reason } as Parameters<typeof gateClause>[0];
      expect(gateClause(gate)).to.equal(text);
    });
});
