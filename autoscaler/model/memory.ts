import { z } from "zod";
import { cloudFailures, groupFailures, zoneFailures } from "./failure-kinds";

// What is kept from tick to tick, and over restarts: plain JSON. Instants are milliseconds since the epoch.

const nodeRef = { group: z.string(), ordinal: z.int() };

/**
 * Why a worker is removed. `did-not-join` and `lost` workers run nothing; the others are drained first. A `spare` only
 * becomes a stopped worker.
 */
export const removalReasons = ["did-not-join", "lost", "limits", "load", "balance", "spare"] as const;
export type RemovalReason = (typeof removalReasons)[number];

/**
 * Whether nothing is wrong with a worker that is removed. Its removal can be cancelled while it is drained, and its
 * server can be stopped instead of deleted.
 */
export function isFit(because: RemovalReason): boolean {
  return because === "load" || because === "balance" || because === "spare";
}

/** Why a zone counts as down: the cloud reports it as unavailable, or its machines are unreachable. */
const outage = z
  .discriminatedUnion("code", [
    z.object({ code: z.literal("reported-by-cloud") }),
    z.object({ code: z.literal("machines-unreachable"), unreachable: z.int(), machines: z.int() }),
  ])
  .readonly();
export type Outage = z.output<typeof outage>;

/** Why a worker did not start, or why a zone or the whole cloud is in backoff. */
const failureCause = z
  .discriminatedUnion("code", [
    /** An update failed; `message` is the cloud's own, about `node` if one is named. */
    z.object({
      code: z.enum([...zoneFailures, ...groupFailures, ...cloudFailures]),
      node: z.object(nodeRef).optional(),
      message: z.string(),
    }),
    z.object({ code: z.literal("did-not-join"), node: z.object(nodeRef), deadlineSeconds: z.number() }),
    /** It joined, and was down soon after. */
    z.object({ code: z.literal("went-down"), node: z.object(nodeRef), upSeconds: z.number() }),
    z.object({ code: z.literal("zone-down"), outage }),
    /** It was to become a stopped worker. */
    z.object({ code: z.literal("not-stopped"), node: z.object(nodeRef) }),
  ])
  .readonly();
export type FailureCause = z.output<typeof failureCause>;

const backoff = z
  .object({
    failures: z.int(),
    lastAt: z.number(),
    until: z.number(),
    cause: failureCause,
    /** True while the zone itself is down; its backoff starts when it returns. */
    down: z.boolean(),
  })
  .readonly();
export type Backoff = z.output<typeof backoff>;

const inFlight = z
  .object({
    ...nodeRef,
    zone: z.string(),
    since: z.number(),
    /** Why the worker will not come; such a worker is removed. */
    failure: failureCause.optional(),
  })
  .readonly();
export type InFlight = z.output<typeof inFlight>;

const drain = z
  .object({
    ...nodeRef,
    since: z.number(),
    because: z.enum(removalReasons),
    /** When the drain began. A worker that is replaced waits for the new one. */
    drainedAt: z.number().optional(),
  })
  .readonly();
export type Drain = z.output<typeof drain>;

/** Workers that were added for pending tasks, until one of them takes such a task. */
const attempt = z
  .object({
    /** By `<group>-<ordinal>`. */
    nodes: z.array(z.string()).readonly(),
    at: z.number(),
    /** When they counted as no help. */
    failedAt: z.number().optional(),
  })
  .readonly();
export type Attempt = z.output<typeof attempt>;

/** What the replacement of managers has to remember. */
const managerMemory = z
  .object({
    /** Lost managers by the id of their entry: since when, and about when they were last seen so. */
    lost: z.record(z.string(), z.object({ since: z.number(), seenAt: z.number() }).readonly()).readonly(),
    /** The replacement that has begun, until a manager of this name is ready. `id` is that of the old entry. */
    replacement: z.object({ name: z.string(), id: z.string(), since: z.number() }).readonly().optional(),
    /** Recent updates that were started to replace a manager, however they ended. None follows before `until`. */
    backoff: z.object({ attempts: z.int(), lastAt: z.number(), until: z.number() }).readonly().optional(),
  })
  .readonly();
export type ManagerMemory = z.output<typeof managerMemory>;

/** The shape of the memory, to read it back. */
export const memorySchema = z
  .object({
    lastScaleOutAt: z.number().optional(),
    lastScaleInAt: z.number().optional(),
    /** When a scale-in for low load last followed a scale-out too soon. */
    lastFlapAt: z.number().optional(),
    /** When a requested worker last became ready. */
    lastJoinAt: z.number().optional(),
    /** When a spare was last activated. */
    lastWakeAt: z.number().optional(),
    /** Since when the load has been low enough to remove a worker. */
    lowSince: z.number().optional(),
    /** Failures up to this instant have been counted. */
    failuresCountedAt: z.number().optional(),
    /** Workers that were requested and are not ready yet. */
    inFlight: z.array(inFlight).readonly(),
    /** Workers whose removal was requested and that still exist. */
    drains: z.array(drain).readonly(),
    /** Workers that are kept paused until they are needed, also those in flight; older records have none. */
    spares: z.array(z.object(nodeRef).readonly()).readonly().optional(),
    /** Removed workers, until their ordinals may be used again; older records have no reasons. */
    removed: z
      .array(z.object({ ...nodeRef, at: z.number(), because: z.enum(removalReasons).optional() }).readonly())
      .readonly(),
    /** Since when a worker has been down, by `<group>-<ordinal>`. */
    downSince: z.record(z.string(), z.number()).readonly(),
    /** Zones that failed. After its backoff, a zone is on probation until a worker joins there. */
    zones: z.record(z.string(), backoff).readonly(),
    /** Worker groups whose flavor the cloud refused, or whose new workers went down; older records have none. */
    groups: z.record(z.string(), backoff).readonly().optional(),
    /** By the fingerprint of the tasks; older records have none. */
    attempts: z.record(z.string(), attempt).readonly().optional(),
    /** Set while a failure bars growth in every zone: a quota, no free address, or the image. */
    quota: backoff.optional(),
    /** Set while no worker is requested to be stopped, because others could not be. */
    stops: backoff.optional(),
    /** Set while a manager is lost, and after a replacement. */
    managers: managerMemory.optional(),
  })
  .readonly();

export type Memory = z.output<typeof memorySchema>;

/** The memory of an autoscaler that starts for the first time. */
export const emptyMemory: Memory = { inFlight: [], drains: [], removed: [], downSince: {}, zones: {} };
