import { expect } from "chai";
import { parseRecord, type AutoscalerRecord } from "../../../autoscaler/loop/record";
import { RecordTime } from "../../../autoscaler/loop/record-time";
import { noon } from "../../support/autoscaler";

const hour = 3_600_000;

/** A record with everything that a record can have. All its instants are `noon`. */
const full = (at: number): AutoscalerRecord => {
  const node = { group: "az1", ordinal: 1 };
  const backoff = {
    failures: 1,
    lastAt: at,
    until: at + 60_000,
    cause: { code: "quota", message: "" },
    down: false,
  } as const;
  return {
    version: 2,
    holder: { instance: "one", host: "here", pid: 1, at },
    memory: {
      lastScaleOutAt: at,
      lastScaleInAt: at,
      lastFlapAt: at,
      lastJoinAt: at,
      lastWakeAt: at,
      spares: [node],
      lowSince: at,
      failuresCountedAt: at,
      inFlight: [{ ...node, zone: "az1", since: at }],
      drains: [{ ...node, since: at, because: "load", drainedAt: at }],
      removed: [{ ...node, at }],
      downSince: { "az1-2": at },
      zones: { az1: backoff },
      groups: { az1: backoff },
      attempts: { web: { nodes: ["az1-1"], at, failedAt: at } },
      quota: backoff,
      stops: backoff,
      managers: {
        lost: { old: { since: at, seenAt: at } },
        replacement: { name: "manager", id: "old", since: at },
        backoff: { attempts: 1, lastAt: at, until: at + 60_000 },
      },
    },
    update: { instance: "one", wanted: {}, failures: 0, at },
    refused: { at, removes: true, message: "" },
    actions: [{ operation: "", kind: "scale-in", why: "", since: at, from: 3, add: [], remove: [] }],
    replicas: { "id-web": { changedAt: at, low: { since: at, replicas: 2 } } },
    rebalance: { since: at, ended: false, done: [], current: { id: "", name: "", since: at } },
    lastDecision: undefined,
    decisions: [],
  };
};

describe("RecordTime", () => {
  for (const jump of [-hour, hour])
    it(`moves every instant of the record with a clock that was set by ${jump / hour} h`, () => {
      const record = full(noon);
      expect(parseRecord(JSON.stringify(record))).to.deep.equal(JSON.parse(JSON.stringify(record)));
      const time = new RecordTime();
      time.noteWritten({ now: noon, elapsed: 0 });
      const now = noon + jump + 5000;
      const { record: moved } = time.translate({ stored: record, record }, { now, elapsed: 5000 });
      expect({ ...moved, holder: undefined }).to.deep.equal({ ...full(noon + jump), holder: undefined });
    });
});
