import type { Backoff, ManagerMemory, Memory } from "../model/memory";
import type { ClusterReading } from "./read-cluster";
import type { AutoscalerRecord, Holder } from "./record";

/** A moment by both clocks of this machine, in milliseconds. */
export interface Moment {
  /** Since 1970. Somebody may set this clock. */
  readonly now: number;
  /** Since any fixed moment. This clock never jumps. */
  readonly elapsed: number;
}

/** Difference of the clocks from which on one of them was set. NTP corrects smaller ones by slewing. */
const minJumpSeconds = 2;

/**
 * Translates the instants of a record into the time of this machine. If its clock was set after this instance had
 * written the record, they move with it. Instants in the future, which other clocks leave, become now. So no wait
 * outlasts its own duration.
 */
export class RecordTime {
  /** When this instance last wrote the record. */
  private written: Moment | undefined;
  private lease: { readonly holder: Holder; readonly since: number; readonly isRenewed: boolean } | undefined;

  noteWritten(moment: Moment): void {
    this.written = moment;
  }

  translate<R extends Pick<ClusterReading, "stored" | "record">>(reading: R, moment: Moment): R {
    const { now } = moment;
    const { stored, record } = reading;
    const jump = stored?.holder === undefined ? 0 : this.jumpSince(stored.holder, moment);
    const holder = stored?.holder && { ...stored.holder, at: now - this.leaseAge(stored.holder, moment) };
    return {
      ...reading,
      stored: stored && { ...stored, holder },
      record: mapInstants(record, (at) => Math.min(now, at + jump)),
    };
  }

  /** Milliseconds by which the clock was set since this instance wrote the record; 0 if another instance wrote it. */
  private jumpSince({ at }: Holder, { now, elapsed }: Moment): number {
    if (this.written?.now !== at) return 0;
    const jump = now - at - (elapsed - this.written.elapsed);
    return Math.abs(jump) < minJumpSeconds * 1000 ? 0 : jump;
  }

  /** Milliseconds since the holder renewed its lease. Once it was seen to renew it, its own clock does not matter. */
  private leaseAge(holder: Holder, { now, elapsed }: Moment): number {
    const { lease } = this;
    const isSame = lease?.holder.instance === holder.instance;
    if (lease === undefined || !isSame || lease.holder.at !== holder.at)
      this.lease = { holder, since: elapsed, isRenewed: isSame };
    const unchanged = elapsed - (this.lease?.since ?? elapsed);
    return this.lease?.isRenewed === true ? unchanged : Math.max(unchanged, now - holder.at);
  }
}

type Change = (at: number) => number;

function mapInstants(record: AutoscalerRecord, change: Change): AutoscalerRecord {
  const { memory, actions, update, refused, rebalance, replicas } = record;
  const since = <T extends { readonly since: number }>(one: T): T => ({ ...one, since: change(one.since) });
  const at = <T extends { readonly at: number }>(one: T): T => ({ ...one, at: change(one.at) });
  return {
    ...record,
    memory: mapMemory(memory, change),
    actions: actions.map(since),
    ...(update === undefined ? {} : { update: at(update) }),
    ...(refused === undefined ? {} : { refused: at(refused) }),
    ...(replicas === undefined
      ? {}
      : {
          replicas: mapValues(replicas, ({ changedAt, low }) => ({
            changedAt: changedAt === undefined ? undefined : change(changedAt),
            low: low && since(low),
          })),
        }),
    ...(rebalance === undefined
      ? {}
      : { rebalance: { ...since(rebalance), current: rebalance.current && since(rebalance.current) } }),
  };
}

/** Each field must be named, so that none is forgotten. */
type EachField<T> = { readonly [Key in keyof Required<T>]: T[Key] };

function mapMemory(memory: Memory, change: Change): EachField<Memory> {
  const optional = (at: number | undefined): number | undefined => (at === undefined ? undefined : change(at));
  const backoff = (one: Backoff): Backoff => mapBackoff(one, change);
  return {
    lastScaleOutAt: optional(memory.lastScaleOutAt),
    lastScaleInAt: optional(memory.lastScaleInAt),
    lastFlapAt: optional(memory.lastFlapAt),
    lastJoinAt: optional(memory.lastJoinAt),
    lastWakeAt: optional(memory.lastWakeAt),
    spares: memory.spares,
    lowSince: optional(memory.lowSince),
    failuresCountedAt: optional(memory.failuresCountedAt),
    inFlight: memory.inFlight.map((node) => ({ ...node, since: change(node.since) })),
    drains: memory.drains.map((node) => ({
      ...node,
      since: change(node.since),
      drainedAt: optional(node.drainedAt),
    })),
    removed: memory.removed.map((node) => ({ ...node, at: change(node.at) })),
    downSince: mapValues(memory.downSince, change),
    zones: mapValues(memory.zones, backoff),
    groups: memory.groups && mapValues(memory.groups, backoff),
    attempts:
      memory.attempts &&
      mapValues(memory.attempts, (one) => ({ ...one, at: change(one.at), failedAt: optional(one.failedAt) })),
    quota: memory.quota && backoff(memory.quota),
    stops: memory.stops && backoff(memory.stops),
    managers: memory.managers && mapManagers(memory.managers, change),
  };
}

function mapManagers({ lost, replacement, backoff }: ManagerMemory, change: Change): EachField<ManagerMemory> {
  return {
    lost: mapValues(lost, ({ since, seenAt }) => ({ since: change(since), seenAt: change(seenAt) })),
    replacement: replacement && { ...replacement, since: change(replacement.since) },
    backoff: backoff && mapBackoff(backoff, change),
  };
}

/** A backoff keeps its length. */
function mapBackoff<T extends Pick<Backoff, "lastAt" | "until">>(one: T, change: Change): T {
  const lastAt = change(one.lastAt);
  return { ...one, lastAt, until: lastAt + one.until - one.lastAt };
}

function mapValues<T>(values: Readonly<Record<string, T>>, change: (value: T) => T): Record<string, T> {
  return Object.fromEntries(Object.entries(values).map(([key, value]) => [key, change(value)]));
}
