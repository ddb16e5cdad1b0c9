import type { SwarmService } from "../../ops/swarm/services";
import type { AutoscaleSettings } from "../../settings/autoscale";
import { replicasLabel } from "../../settings/names";
import type { ReplicasChange } from "../model/events";
import { serviceCoresOf } from "./cluster-metrics";
import type { ClusterMetrics } from "./ports";
import { isUpdated } from "./rebalance";
import type { KnownReplicas } from "./record";

/** A change of a service's number of replicas. */
export interface ReplicasStep {
  readonly id: string;
  readonly change: ReplicasChange;
}

/** What a tick does about replicas, and what it remembers, by the services' ids. */
export interface ReplicasPlan {
  readonly steps: readonly ReplicasStep[];
  readonly known: Readonly<Record<string, KnownReplicas>>;
}

/** The cores that services use. `isCovered`: whether enough workers report them, so that replicas may be removed. */
interface ServiceLoad extends Pick<ClusterMetrics, "serviceCores"> {
  readonly isCovered: boolean;
}

type Settings = Pick<AutoscaleSettings, "cpuThreshold" | "scaleOutCooldownSeconds" | "scaleInCooldownSeconds">;

/** Replicas grow to this multiple at most in one step: the load is measured again before the next one. */
const maxGrowth = 2;
/** Share by which the load may rise once replicas have been removed, without them being missed. */
const margin = 0.1;

/**
 * Plans the replicas of the labelled services, so that each uses no more of its reserved CPU than the threshold.
 * Replicas are removed after the load has been low for a cooldown, down to what the highest load of that time needs,
 * and to one at least: a service without tasks has no load. A service keeps its replicas if a person has stopped it, if
 * its load is unknown, if its tasks do not all run, or if its last update has not ended or has failed. It loses none
 * while too few workers report, because tasks on the other workers seem to be idle.
 */
export function planReplicas(
  services: readonly SwarmService[],
  load: ServiceLoad,
  settings: Settings,
  known: ReplicasPlan["known"],
  now: number,
): ReplicasPlan {
  const plans = services.flatMap((service) => {
    const limits = limitsOf(service);
    if (limits === undefined) return [];
    const { ID: id, Spec } = service;
    const usedCores = serviceCoresOf(Spec.Name, load);
    const state = { service, limits, usedCores, isCovered: load.isCovered, known: known[id] ?? {} };
    return [{ id, ...planService(state, settings, now) }];
  });
  return {
    steps: plans.flatMap(({ id, change }) => (change === undefined ? [] : [{ id, change }])),
    known: Object.fromEntries(plans.map(({ id, next }) => [id, next])),
  };
}

interface Limits {
  readonly min: number;
  readonly max: number;
}

function limitsOf({ Spec }: SwarmService): Limits | undefined {
  const [, min, max] = /^(\d{1,4})-(\d{1,4})$/.exec(Spec.Labels?.[replicasLabel] ?? "")?.map(Number) ?? [];
  const isValid = min !== undefined && max !== undefined && min <= max && max > 0;
  return Spec.Mode.Replicated === undefined || !isValid ? undefined : { min: Math.max(1, min), max };
}

interface ServiceState {
  readonly service: SwarmService;
  readonly limits: Limits;
  /** Undefined if it is unknown. */
  readonly usedCores: number | undefined;
  readonly isCovered: boolean;
  readonly known: KnownReplicas;
}

interface ServicePlan {
  readonly change?: ReplicasChange;
  readonly next: KnownReplicas;
}

function planService(
  { service, limits, usedCores, isCovered, known }: ServiceState,
  settings: Settings,
  now: number,
): ServicePlan {
  const { Name, Mode, TaskTemplate } = service.Spec;
  const from = Mode.Replicated?.Replicas ?? 0;
  const within = (count: number): number => Math.min(limits.max, Math.max(limits.min, count));
  const changeTo = (to: number, ratio?: number): ServicePlan => ({
    change: { service: Name, from, to, ...limits, ...(ratio === undefined ? {} : { ratio }) },
    next: { changedAt: now },
  });
  const unchanged: ServicePlan = { next: { ...known, low: undefined } };
  if (from === 0 || !isUpdated(service)) return unchanged;
  if (within(from) !== from) return changeTo(within(from));
  const reserved = (TaskTemplate.Resources?.Reservations?.NanoCPUs ?? 0) / 1e9;
  if (usedCores === undefined || reserved === 0 || !isComplete(service)) return unchanged;
  const perReplica = (reserved * settings.cpuThreshold) / 100;
  const ratio = usedCores / (reserved * from);
  const needed = within(Math.ceil(usedCores / perReplica));
  if (needed > from) {
    const isCooling = now - (known.changedAt ?? -Infinity) < settings.scaleOutCooldownSeconds * 1000;
    return isCooling ? unchanged : changeTo(Math.min(needed, from * maxGrowth), ratio);
  }
  const kept = within(Math.ceil((usedCores * (1 + margin)) / perReplica));
  if (kept >= from || !isCovered) return unchanged;
  const low = { since: known.low?.since ?? now, replicas: Math.max(kept, known.low?.replicas ?? 0) };
  return now - low.since >= settings.scaleInCooldownSeconds * 1000
    ? changeTo(low.replicas, ratio)
    : { next: { ...known, low } };
}

/** Whether all tasks of a service run. */
function isComplete({ ServiceStatus }: SwarmService): boolean {
  const { RunningTasks: running = 0, DesiredTasks: desired = 0 } = ServiceStatus ?? {};
  return running >= desired;
}
