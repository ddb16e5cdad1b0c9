import type { AutoscaleSettings, GroupLimits } from "../../settings/autoscale";
import type { Resources } from "./resources";

/** A worker group as the autoscaler sees it. All its workers have one size and are in one zone. */
export interface GroupPolicy extends GroupLimits {
  readonly name: string;
  readonly zone: string;
  /** Labels of its nodes besides those of their place. */
  readonly labels?: Readonly<Record<string, string>>;
  /** What its flavor offers. It counts while the group has no worker; without it, other groups tell. */
  readonly size?: Resources;
  /** Of the groups in a zone, the highest grows first and the lowest shrinks first; absent: 0. */
  readonly priority?: number;
}

/**
 * Exponential backoff: the first failure counts for `firstSeconds`, each later one `factor` times as long, up to
 * `maxSeconds`.
 */
export interface BackoffPolicy {
  readonly firstSeconds: number;
  readonly factor: number;
  readonly maxSeconds: number;
  /** After this time without a failure, the next failure counts as the first. */
  readonly forgetAfterSeconds: number;
}

/** The part of the policy that nobody can set. Ratios are from 0 to 1. */
export interface FixedPolicy {
  /** From this CPU load on, the missing capacity is unknown: the cores are multiplied by `factor` instead. */
  readonly saturation: { readonly cpuRatio: number; readonly factor: number };
  /**
   * A flap is a scale-in that follows a scale-out within so many cooldowns. For `rememberSeconds` after one, a scale-in
   * waits for as long, so that no other follows.
   */
  readonly flap: { readonly cooldowns: number; readonly rememberSeconds: number };
  /** Age at which the newest CPU sample is stale. */
  readonly staleAfterSeconds: number;
  /** Share of the ready workers that must report CPU before a worker is removed for low load. */
  readonly coverageRatio: number;
  /** How long a worker is down before it no longer counts towards a minimum. */
  readonly lostAfterSeconds: number;
  /** Nothing changes while more than this share of the workers is down, */
  readonly unreadyFreezeRatio: number;
  /** and more than this number. */
  readonly unreadyTolerated: number;
  /** For a zone that fails to start workers or is down, and for an exhausted quota. */
  readonly backoff: BackoffPolicy;
  /** A worker that goes down within this time after its join has failed, and its group is in `repairBackoff`. */
  readonly earlyLossSeconds: number;
  /** Also between two attempts to replace a manager. */
  readonly repairBackoff: BackoffPolicy;
  /** For workers that boot only to be stopped, and cannot be. */
  readonly stopBackoff: BackoffPolicy;
  /** How long the ordinal of a removed worker is not used again. */
  readonly ordinalReuseSeconds: number;
}

/**
 * Everything that decisions depend on besides the observation: `settings.autoscale` under its own names (with its
 * defaults), the worker groups, and what nobody can set.
 */
export interface Policy extends AutoscaleSettings, FixedPolicy {
  readonly groups: readonly GroupPolicy[];
  /** How long a removal may take before it is requested again. */
  readonly drainDeadlineSeconds: number;
}

/**
 * The fixed values with their sources. CA is Kubernetes' cluster-autoscaler,
 * https://github.com/kubernetes/autoscaler/blob/master/cluster-autoscaler/FAQ.md (its parameters' defaults).
 */
export const fixedPolicy: FixedPolicy = {
  /** Own: twice as many, as far as `maxStep` allows. Kubernetes' HorizontalPodAutoscaler also doubles. */
  saturation: { cpuRatio: 0.95, factor: 2 },
  /** Own: one a day at most; see docs/decisions/0035-scale-in-steps.md. */
  flap: { cooldowns: 3, rememberSeconds: 86_400 },
  /** Twelve missed scrapes of 5 s; Prometheus itself would continue for 5 minutes (its lookback). */
  staleAfterSeconds: 60,
  /** One worker in ten may be between two scrapes; with fewer than ten, every worker must report. */
  coverageRatio: 0.9,
  /** Swarm reports a node as down after 15 s (three heartbeats of 5 s): a replacement is requested within a minute. */
  lostAfterSeconds: 30,
  /** CA `--max-total-unready-percentage`. */
  unreadyFreezeRatio: 0.45,
  /** CA `--ok-total-unready-count`. */
  unreadyTolerated: 3,
  /**
   * Own: 1 to 15 minutes, so that a zone that is back is used sooner than with CA's 5 to 30. CA forgets after 3 hours.
   */
  backoff: { firstSeconds: 60, factor: 2, maxSeconds: 900, forgetAfterSeconds: 10_800 },
  /** Own: what breaks every new worker, such as a bad image, shows within minutes. */
  earlyLossSeconds: 600,
  /** Own: up to 12 hours, since each attempt costs a server. It is forgotten after a day without such a loss. */
  repairBackoff: { firstSeconds: 60, factor: 3, maxSeconds: 43_200, forgetAfterSeconds: 86_400 },
  /** Own: 1 to 24 hours, since each attempt costs a server. The usual cause is a missing access rule. */
  stopBackoff: { firstSeconds: 3600, factor: 2, maxSeconds: 86_400, forgetAfterSeconds: 172_800 },
  /** Own: the longest time for which series, caches and address leases of a removed name remain. */
  ordinalReuseSeconds: 3600,
};

/** What a policy is made of: both a stack's settings and its outputs have it. A group's zone defaults to its name. */
export interface PolicySource {
  readonly autoscale?: AutoscaleSettings | undefined;
  readonly workerGroups: Readonly<
    Record<
      string,
      GroupLimits & {
        readonly zone?: string | undefined;
        readonly flavor?: string | undefined;
        readonly labels?: Readonly<Record<string, string>> | undefined;
        readonly priority?: number | undefined;
      }
    >
  >;
  readonly deadlines: { readonly drainMinutes: number };
}

/** Seconds that the update around a drain may take. */
const aroundDrainSeconds = 600;

/** What the cloud's flavors offer, by name. */
export type FlavorSizes = ReadonlyMap<string, Resources>;

/**
 * The policy, or undefined if autoscaling is off.
 *
 * @param flavors as far as they are known.
 */
export function policyOf(
  { autoscale, workerGroups, deadlines }: PolicySource,
  flavors: FlavorSizes = new Map(),
): Policy | undefined {
  if (autoscale === undefined) return undefined;
  return {
    ...fixedPolicy,
    ...autoscale,
    groups: Object.entries(workerGroups).map(
      ([name, { zone = name, min, max, labels = {}, flavor = "", priority = 0 }]) => {
        const size = flavors.get(flavor);
        return {
          name,
          zone,
          min,
          max,
          ...(Object.keys(labels).length === 0 ? {} : { labels }),
          ...(size === undefined ? {} : { size }),
          ...(priority === 0 ? {} : { priority }),
        };
      },
    ),
    drainDeadlineSeconds: deadlines.drainMinutes * 60 + aroundDrainSeconds,
  };
}

/** The zones of the worker groups, in the groups' order. */
export function zoneNames({ groups }: Pick<Policy, "groups">): string[] {
  return [...new Set(groups.map(({ zone }) => zone))];
}
