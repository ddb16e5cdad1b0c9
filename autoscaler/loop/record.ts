import { z } from "zod";
import { parseAs } from "../../settings/json";
import type { WorkerSets } from "../../settings/ordinals";
import { passingFailures } from "../model/failure-kinds";
import type { ReplicasChange } from "../model/events";
import { emptyMemory, memorySchema } from "../model/memory";
import { isActionKind, topicOf, type Verdict } from "../model/verdict";
import { replicasText } from "../model/wording/events";
import { reasonText } from "../model/wording/verdicts";

// What the autoscaler keeps in the swarm for its next tick, and for the instance that takes over. Instants are
// milliseconds since the epoch. `why` is always the sentence for people; nothing reads its meaning.

const holder = z
  .object({
    /** Identifies the process: machine, process number and start. */
    instance: z.string(),
    host: z.string(),
    pid: z.int(),
    /** When it last renewed its lease. */
    at: z.number(),
  })
  .readonly();
export type Holder = z.output<typeof holder>;

const decision = z.object({
  at: z.number(),
  kind: z.enum(["scale-out", "scale-in", "replace", "hold", "blocked"]),
  why: z.string(),
});
const loggedDecision = decision
  .extend({
    /** The codes of its reason: a decision on the same topic is not logged again. */
    topic: z.string(),
  })
  .readonly();
export type LoggedDecision = z.output<typeof loggedDecision>;

/** An action that was decided and is not complete. */
const action = z
  .object({
    /** Unique: the instance and the time of the decision. */
    operation: z.string(),
    kind: z.enum(["scale-out", "scale-in"]),
    why: z.string(),
    since: z.number(),
    /** Ready workers at the time of the decision. */
    from: z.int(),
    /** Workers by `<group>-<ordinal>`. */
    add: z.array(z.string()).readonly(),
    remove: z.array(z.string()).readonly(),
  })
  .readonly();
export type PendingAction = z.output<typeof action>;

const sets: z.ZodType<WorkerSets> = z.record(z.string(), z.array(z.int()));

/** Why an update failed that no worker is to blame for. */
const updateFault = z.object({ code: z.enum(passingFailures), message: z.string() }).readonly();
export type UpdateFault = z.output<typeof updateFault>;

/** An update that was started and is not known to have succeeded. */
const update = z
  .object({
    instance: z.string(),
    wanted: sets,
    failures: z.int(),
    /** When it last started or failed. */
    at: z.number(),
    /** Kept until it succeeds or a worker fails. */
    fault: updateFault.optional(),
  })
  .readonly();
export type StartedUpdate = z.output<typeof update>;

/** A change that the plan guard refused. */
const refusedChange = z
  .object({
    at: z.number(),
    /** True if it removed workers; else it added some. */
    removes: z.boolean(),
    /** The plan guard's message. */
    message: z.string(),
  })
  .readonly();
export type RefusedChange = z.output<typeof refusedChange>;

const rebalance = z
  .object({
    /** When the workers joined that it is for. */
    since: z.number(),
    ended: z.boolean(),
    /** Ids of the services that were force-updated. */
    done: z.array(z.string()).readonly(),
    current: z.object({ id: z.string(), name: z.string(), since: z.number() }).readonly().optional(),
  })
  .readonly();
export type Rebalance = z.output<typeof rebalance>;

/** What is kept of a service whose replicas follow its load. */
const knownReplicas = z
  .object({
    /** When its replicas were last changed. */
    changedAt: z.number().optional(),
    /** Since when it has needed fewer replicas, and the most that it has needed since then. */
    low: z.object({ since: z.number(), replicas: z.int() }).readonly().optional(),
  })
  .readonly();
export type KnownReplicas = z.output<typeof knownReplicas>;

const recordSchema = z
  .object({
    version: z.literal(2),
    holder: holder.optional(),
    memory: memorySchema,
    update: update.optional(),
    refused: refusedChange.optional(),
    actions: z.array(action).readonly(),
    rebalance: rebalance.optional(),
    /** By the services' ids; older records have none. */
    replicas: z.record(z.string(), knownReplicas).readonly().optional(),
    /** The decision of the last tick. */
    lastDecision: decision.readonly().optional(),
    /** Recent decisions, the newest first; a topic is not repeated until the next action. */
    decisions: z.array(loggedDecision).readonly(),
  })
  .readonly();
export type AutoscalerRecord = z.output<typeof recordSchema>;

export const emptyRecord: AutoscalerRecord = { version: 2, memory: emptyMemory, actions: [], decisions: [] };

/** Name of the swarm's config that holds the record. */
export const recordName = "swarm-autoscaler";

/** Maximum number of decisions that are kept: some days of a quiet cluster, an hour of a restless one. */
const maxDecisions = 50;

/** @returns undefined if the text is not a record of this version. */
export function parseRecord(text: string): AutoscalerRecord | undefined {
  return parseAs(recordSchema, text);
}

/** A verdict as the record and the log show it. */
export function loggedDecisionOf({ kind, reason }: Verdict, at: number): LoggedDecision {
  return { at, kind, topic: topicOf(reason), why: reasonText(reason) };
}

/** A change of replicas as the record shows it. */
export function loggedReplicas(change: ReplicasChange, at: number): LoggedDecision {
  const kind = change.to > change.from ? "scale-out" : "scale-in";
  return { at, kind, topic: `replicas ${change.service}`, why: replicasText(change) };
}

/** Whether a decision is worth logging: it acts, or its topic is new since the last action. */
export function isNews(decisions: readonly LoggedDecision[], next: LoggedDecision): boolean {
  const lastAction = decisions.findIndex(({ kind }) => isActionKind(kind));
  const since = lastAction < 0 ? decisions : decisions.slice(0, lastAction);
  return isActionKind(next.kind) || since.every(({ kind, topic }) => kind !== next.kind || topic !== next.topic);
}

export function withDecision(decisions: readonly LoggedDecision[], next: LoggedDecision): readonly LoggedDecision[] {
  return isNews(decisions, next) ? [next, ...decisions].slice(0, maxDecisions) : decisions;
}

/** Seconds after which a holder that does not renew its lease is taken for dead: several ticks, and an election. */
export const leaseSeconds = 60;
/** Seconds after which a holder renews its lease. */
export const renewSeconds = 20;

/** Whether another instance holds the record and its lease has not expired. */
export function isHeldByOther(holder: Holder, own: Holder): boolean {
  return holder.instance !== own.instance && own.at - holder.at < leaseSeconds * 1000;
}

/** Whether the record must be written: the lease must be renewed, or more than the last decision has changed. */
export function mustWrite(before: AutoscalerRecord | undefined, next: AutoscalerRecord, now: number): boolean {
  if (before?.holder === undefined || before.holder.instance !== next.holder?.instance) return true;
  return now - before.holder.at >= renewSeconds * 1000 || substance(before) !== substance(next);
}

function substance(record: AutoscalerRecord): string {
  return JSON.stringify({ ...record, holder: undefined, lastDecision: undefined });
}
