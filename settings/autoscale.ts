import { z } from "zod";
import { isDate } from "./instant";
import { allowed, asWritten, fields, integer, keysOf, label, list, text } from "./values";

/** Days of the week as schedules name them, in the order of ISO 8601. */
export const weekDays = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"] as const;

const dayWords = `a day of the week (${weekDays.map((day) => `"${day}"`).join(", ")}) or a date, e.g. "2026-11-27"`;
const day = z
  .string(allowed(dayWords))
  .transform(asWritten)
  .refine((value) => weekDays.some((name) => name === value) || isDate(value), allowed(dayWords));
const timeOfDay = (pattern: RegExp, words: string) => z.string(allowed(words)).regex(pattern, allowed(words));
const timeZoneWords = `a time zone of the IANA database, e.g. "Europe/Zurich" or "UTC"`;

/**
 * True for a name of the IANA time zone database (https://www.iana.org/time-zones), false for an offset such as
 * "+02:00".
 */
export function isTimeZone(name: string): boolean {
  if (!/^[A-Za-z]/.test(name)) return false;
  try {
    new Intl.DateTimeFormat("en", { timeZone: name });
    return true;
  } catch {
    return false;
  }
}

/** A time on some days. A window that ends on the next day belongs to the day on which it starts. */
const times = {
  days: list(day, "days")
    .min(1, allowed("at least one day"))
    .describe(`Days on which the period starts: ${weekDays.join(", ")}, or dates such as "2026-11-27".`),
  from: timeOfDay(/^([01]\d|2[0-3]):[0-5]\d$/, `a time of day from "00:00" to "23:59"`).describe(
    `Start of the period, e.g. "07:00".`,
  ),
  to: timeOfDay(/^(([01]\d|2[0-3]):[0-5]\d|24:00)$/, `a time of day from "00:00" to "24:00"`).describe(
    `End of the period, e.g. "19:00". If it is not later than from, the period ends on the next day.`,
  ),
  timeZone: z
    .string(allowed(timeZoneWords))
    .refine(isTimeZone, allowed(timeZoneWords))
    .describe("Time zone of from and to, e.g. Europe/Zurich."),
};
const timeWindow = fields(times);
export type TimeWindow = z.output<typeof timeWindow>;

/** A minimum by time. */
export const schedule = fields({
  ...times,
  minNodes: integer(0, 1000, "workers").describe("Minimum number of workers during this period."),
});
export type Schedule = z.output<typeof schedule>;

const perWorkerWords = "a number above 0";

/** A figure of Prometheus that asks for workers. */
const signal = fields({
  name: label(30).describe("Name of the signal in `explain` and in traces."),
  query: text(/\S/, "a query in PromQL, in one line or several").describe(
    "PromQL query that returns one series, e.g. sum(rabbitmq_queue_messages).",
  ),
  perWorker: z
    .number(allowed(perWorkerWords))
    .gt(0, allowed(perWorkerWords))
    .describe("How much of the value one worker can handle. The cluster gets at least value / perWorker workers."),
});
export type Signal = z.output<typeof signal>;

/**
 * The autoscaling policy. Each field is also a flag of `swarmctl cluster update`. Sources of the defaults:
 *
 * - `cpuThreshold`: the project's original requirement.
 * - `scaleInCpuThreshold`: so far below `cpuThreshold` that the load stays below it if a scale-in removes a quarter of
 *   the workers (`scaleInPercent`) and the load then returns to what it was. docs/decisions/0035-scale-in-steps.md
 *   compares it with other thresholds.
 * - `windowSeconds`: 12 samples at the node exporter's scrape interval of 5 s, so that a single outlier does not count.
 * - `scaleOutCooldownSeconds`: one window, so that the next average is of the larger cluster alone.
 * - `scaleInCooldownSeconds`: cluster-autoscaler's `--scale-down-delay-after-add` and `--scale-down-unneeded-time`.
 * - `scaleInIntervalSeconds`: a drain of a minute, and a window of the smaller cluster alone.
 * - `scaleInPercent`: own; a cluster of 30 shrinks to 3 within an hour.
 * - `joinDeadlineSeconds`: counts from the decision, `nodeReadyMinutes` from the creation of the server. So the update
 *   fails first, and reports the reason with the node's console.
 * - `repairAfterSeconds`: longer than a reboot. cluster-autoscaler removes an unready node after 20 minutes
 *   (`--scale-down-unready-time`), GKE repairs one after 10
 *   (https://cloud.google.com/kubernetes-engine/docs/how-to/node-auto-repair).
 * - `repairManagerAfterSeconds`: none, because the replacement deletes the manager's data
 *   (docs/decisions/0040-repairs.md).
 * - `maxStep`: two nodes per zone of three. With three nodes, a load that multiplies within minutes stays a third
 *   longer above the threshold (docs/decisions/0035-scale-in-steps.md).
 *
 * @see https://github.com/kubernetes/autoscaler/blob/master/cluster-autoscaler/FAQ.md
 */
export const autoscale = fields({
  cpuThreshold: integer(1, 100, "percent").default(75).describe("Add workers above this average CPU load."),
  scaleInCpuThreshold: integer(0, 99, "percent")
    .optional()
    .describe("Remove workers below this average CPU load.")
    .meta({ derivedDefault: "three quarters of cpuThreshold" }),
  memoryThreshold: integer(1, 100, "percent")
    .optional()
    .describe("Add workers above this memory use, and remove none if the memory use would then exceed it.")
    .meta({ derivedDefault: "memory is ignored" }),
  windowSeconds: integer(15, 3600, "seconds").default(60).describe("Time over which the CPU load is averaged."),
  minNodes: integer(0, 10_000, "workers")
    .optional()
    .describe("Minimum number of workers.")
    .meta({ derivedDefault: "sum of the groups' min" }),
  maxNodes: integer(0, 10_000, "workers")
    .optional()
    .describe("Maximum number of workers.")
    .meta({ derivedDefault: "sum of the groups' max" }),
  scaleOutCooldownSeconds: integer(0, 86_400, "seconds")
    .optional()
    .describe("Time after a scale-out or a join before the next scale-out for CPU load.")
    .meta({ derivedDefault: "windowSeconds" }),
  scaleInCooldownSeconds: integer(0, 86_400, "seconds")
    .default(600)
    .describe(
      "Time after a scale-out or a join before the next scale-in; the load must also have been low for this time.",
    ),
  scaleInIntervalSeconds: integer(0, 86_400, "seconds")
    .default(180)
    .describe("Time after a scale-in before the next one."),
  scaleInPercent: integer(1, 100, "percent")
    .default(25)
    .describe("Maximum share of the workers that one scale-in removes; one worker is always allowed."),
  scaleInMaxStep: integer(1, 1000, "workers")
    .default(100)
    .describe("Maximum number of workers that one scale-in removes."),
  scaleInWindows: list(timeWindow, keysOf(timeWindow))
    .default([])
    .describe(
      "Periods in which the autoscaler can remove workers because of low load or to balance the zones; if empty, always.",
    ),
  joinDeadlineSeconds: integer(30, 9000, "seconds")
    .optional()
    .describe("Maximum time for a new worker to join.")
    .meta({ derivedDefault: "deadlines.nodeReadyMinutes plus two minutes" }),
  repairAfterSeconds: integer(60, 86_400, "seconds")
    .default(600)
    .describe("Time after which the autoscaler replaces a worker that is down."),
  repairManagerAfterSeconds: integer(60, 604_800, "seconds")
    .optional()
    .describe("Time after which the autoscaler replaces a manager that is down and unreachable; its disks are deleted.")
    .meta({ derivedDefault: "no manager is replaced" }),
  maxStep: integer(1, 100, "workers").default(6).describe("Maximum number of workers that one scale-out adds."),
  spareNodes: integer(0, 100, "workers")
    .default(0)
    .describe("Number of extra workers that are ready but paused; they take tasks within seconds when the load rises."),
  stoppedNodes: integer(0, 100, "workers")
    .optional()
    .describe(
      "Number of extra workers whose servers are stopped; starting them takes less time than creating new workers.",
    ),
  signals: list(signal, keysOf(signal))
    .default([])
    .describe("Other metrics of Prometheus for which the autoscaler adds workers."),
  schedules: list(schedule, keysOf(schedule))
    .default([])
    .describe("Minimum numbers of workers for certain hours (docs/autoscaler.md)."),
});
type ShapedAutoscale = z.output<typeof autoscale>;
type Completed = "scaleInCpuThreshold" | "minNodes" | "maxNodes" | "scaleOutCooldownSeconds" | "joinDeadlineSeconds";

/** The validated policy with every default: absent limits and the absent deadline come from other keys. */
export type AutoscaleSettings = Readonly<Omit<ShapedAutoscale, Completed>> & Readonly<Record<Completed, number>>;

/** Limits of a worker group. */
export interface GroupLimits {
  readonly min: number;
  readonly max: number;
}

/** The sum of one of the groups' limits. */
export function sumOf(groups: Readonly<Record<string, GroupLimits>>, limit: keyof GroupLimits): number {
  return Object.values(groups).reduce((sum, group) => sum + group[limit], 0);
}

/** Seconds from a decision to the creation of its server, and from a join until the autoscaler notices it. */
const aroundJoinSeconds = 120;

/** Fills in the defaults that depend on other keys. */
export function completeAutoscale(
  policy: ShapedAutoscale,
  {
    workerGroups,
    deadlines,
  }: {
    readonly workerGroups: Readonly<Record<string, GroupLimits>>;
    readonly deadlines: { readonly nodeReadyMinutes: number };
  },
): AutoscaleSettings {
  return {
    ...policy,
    scaleInCpuThreshold: policy.scaleInCpuThreshold ?? Math.floor(policy.cpuThreshold * 0.75),
    minNodes: policy.minNodes ?? sumOf(workerGroups, "min"),
    maxNodes: policy.maxNodes ?? sumOf(workerGroups, "max"),
    scaleOutCooldownSeconds: policy.scaleOutCooldownSeconds ?? policy.windowSeconds,
    joinDeadlineSeconds: policy.joinDeadlineSeconds ?? deadlines.nodeReadyMinutes * 60 + aroundJoinSeconds,
  };
}
