import { quorumOf, type Quorum } from "../../../settings/quorum";
import { secondsBetween, type Zone } from "../../model/facts";
import type { Memory } from "../../model/memory";
import { zoneNames, type Policy } from "../../model/policy";
import type { Inputs, UpdatedInputs } from "../inputs";
import { assessCpu, type CpuState } from "./cpu";
import { assessMinimum, type MinimumState } from "./minimum";
import { assessTasks, type TaskState } from "./tasks";
import { assessWorkers, type WorkerStates } from "./worker-states";

/** What a decision is based on: the observation in the terms of the plans and gates. */
export interface Situation extends UpdatedInputs, WorkerStates, TaskState, MinimumState, CpuState {
  readonly managers: Quorum;
  /** CPU thresholds as ratios. */
  readonly thresholds: { readonly scaleOut: number; readonly scaleIn: number };
}

/** @param memory already updated with the observation. Here, it learns since when the load has been low. */
export function assessSituation(inputs: Inputs, memory: Memory): Situation {
  const { policy, observation, now } = inputs;
  const updated: UpdatedInputs = { ...inputs, memory, zones: zoneConditions(policy, memory, now) };
  const workers = assessWorkers(updated);
  const tasks = assessTasks(updated, workers.leaving);
  const cpu = assessCpu(inputs, workers);
  const minimum = assessMinimum(inputs, workers.ready.length, cpu.coverage);
  const thresholds = { scaleOut: policy.cpuThreshold / 100, scaleIn: policy.scaleInCpuThreshold / 100 };
  const isLow =
    cpu.isCovered && tasks.pending.length === 0 && minimum.isAboveSignals && cpu.ratioWithoutOne < thresholds.scaleIn;
  const reachable = observation.managers.filter((manager) => manager.reachable).length;
  return {
    ...updated,
    ...workers,
    ...tasks,
    ...minimum,
    ...cpu,
    thresholds,
    managers: quorumOf(observation.managers.length, reachable),
    memory: { ...memory, lowSince: isLow ? (memory.lowSince ?? now) : undefined },
  };
}

/** The condition of every zone of the policy, in the policy's order, by the memory that was updated in this tick. */
export function zoneConditions(policy: Policy, memory: Memory, now: number): ReadonlyMap<string, Zone> {
  return new Map(zoneNames(policy).map((name) => [name, zoneCondition(name, memory, now)]));
}

/** The condition of any zone, also of one without workers. */
export function zoneCondition(name: string, { zones }: Memory, now: number): Zone {
  const failure = zones[name];
  if (failure === undefined) return { name, condition: "healthy" };
  const { cause, until, down } = failure;
  if (down && cause.code === "zone-down") return { name, condition: "down", outage: cause.outage };
  return until > now
    ? { name, condition: "backoff", cause, retryInSeconds: secondsBetween(now, until) }
    : { name, condition: "probation", cause };
}
