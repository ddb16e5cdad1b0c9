import type { WorkerSets } from "../../settings/ordinals";
import type { Decision } from "../decision/decide";
import type { LoopEvent } from "../model/events";
import { findGate, type Gate } from "../model/gate";
import type { Memory } from "../model/memory";
import type { Observation } from "../model/observation";
import { isAction, type Action, type Verdict } from "../model/verdict";
import { keepReplacement, withDrainStart } from "./correct-memory";
import { deferVerdict, type CurrentUpdates } from "./defer-verdict";
import { managerEvents } from "./manager-events";
import type { ScaleEvent } from "./ports";
import { settleActions, startAction, startEvent, withoutCancelledRemovals } from "./pending-actions";
import type { ClusterReading } from "./read-cluster";
import { dueRebalance, nextRebalanceStep, type RebalanceStep } from "./rebalance";
import { planReplicas, type ReplicasPlan, type ReplicasStep } from "./replicas";
import {
  loggedDecisionOf,
  loggedReplicas,
  withDecision,
  type AutoscalerRecord,
  type Holder,
  type PendingAction,
  type StartedUpdate,
} from "./record";
import { blockIfRefused } from "./refused-plans";
import type { SettledUpdate } from "./settle-update";
import { planSteps, sameSets, type Steps } from "./steps";
import { updateGate } from "./update-gate";

/** Everything that a tick will do. Nothing of it has happened yet. */
export interface TickPlan {
  readonly verdict: Verdict;
  /** The verdict, if it must be carried out. */
  readonly accepted: Action | undefined;
  readonly active: boolean;
  /** Whether this instance keeps the record: it is active, or would be without a person's pause. */
  readonly keepsRecord: boolean;
  readonly gates: readonly Gate[];
  readonly record: AutoscalerRecord;
  readonly steps: Steps;
  /** The sets of an update that is to start now. */
  readonly startUpdate: WorkerSets | undefined;
  /** Workers, by key, for which the running update must be interrupted. */
  readonly interruptFor: readonly string[];
  /** The service to force-update. */
  readonly forceUpdate: string | undefined;
  readonly replicas: readonly ReplicasStep[];
  readonly events: readonly ScaleEvent[];
  readonly log: readonly LoopEvent[];
}

/** What a tick is planned from. */
export interface TickState {
  readonly reading: ClusterReading & Pick<SettledUpdate, "replacementError">;
  readonly observation: Observation;
  readonly decision: Decision;
  readonly updates: CurrentUpdates;
  readonly own: Holder;
}

/**
 * Seconds until a failed update is started again with the same sets; doubled each time. If no worker is to blame, an
 * attempt costs the cloud nothing.
 */
const retry = { firstSeconds: 30, maxSeconds: 900, maxSecondsWithoutBlame: 60 };

const noSteps: Steps = { activate: [], pause: [], drain: [] };

export function planTick(state: TickState): TickPlan {
  const { reading, observation, decision, updates, own } = state;
  const { stored, record } = reading;
  const { at: now } = own;
  const keepsRecord = observation.leader && observation.obstacles.every(({ code }) => code === "paused");
  const active = keepsRecord && observation.obstacles.length === 0;
  const gate = updateGate({ ...reading, ...updates, update: record.update, holder: stored?.holder, own, now });
  const { verdict, interruptFor, accepted } = settleVerdict(state, active);
  const memory = nextMemory(state, verdict);
  const { actions, events } = planEvents(state, verdict, accepted, memory);
  const { steps, startUpdate, rebalance, replicas } = planChanges(state, active, verdict, memory);
  const logged = loggedDecisionOf(verdict, now);
  return {
    verdict,
    accepted,
    active,
    keepsRecord,
    steps,
    startUpdate,
    interruptFor,
    events,
    gates: [...decision.gates, gate],
    forceUpdate: rebalance?.step.kind === "force" ? rebalance.step.candidate.id : undefined,
    replicas: replicas.steps,
    log: [...(rebalance === undefined ? [] : eventsOf(rebalance.step)), ...eventsOfReplicas(replicas)],
    record: {
      ...record,
      memory: withDrainStart(memory, steps, now),
      actions,
      lastDecision: { at: now, kind: logged.kind, why: logged.why },
      // an update that still runs is finished by the instance that started it; otherwise the next one need not wait
      holder: keepsRecord || updates.job !== undefined ? own : undefined,
      decisions: withReplicas(withDecision(record.decisions, logged), replicas, now),
      replicas: replicas.known,
      ...(startUpdate === undefined ? {} : { update: startedUpdate(own, startUpdate, record.update) }),
      ...(rebalance === undefined ? {} : { rebalance: rebalance.next }),
    },
  };
}

function nextMemory({ reading, decision, updates }: TickState, verdict: Verdict): Memory {
  const memory = verdict === decision.verdict ? decision.memory : decision.memoryWithoutVerdict;
  return updates.job?.order.replace === undefined ? memory : keepReplacement(memory, reading.record.memory);
}

/** Plans what the tick changes in the swarm, and the update that it starts. */
function planChanges(
  { reading, observation, decision, updates, own: { at: now } }: TickState,
  active: boolean,
  verdict: Verdict,
  memory: Memory,
): Pick<TickPlan, "steps" | "startUpdate"> & {
  readonly rebalance: PlannedRebalance | undefined;
  readonly replicas: ReplicasPlan;
} {
  const { update } = reading.record;
  const replacesManager = verdict.kind === "replace";
  const unsettled = updates.job === undefined && !isManagerRemoved(decision) ? update : undefined;
  const isBlocked = !active || decision.verdict.kind === "blocked";
  const steps = isBlocked ? noSteps : planSteps({ ...reading, observation, memory, unsettled, replacesManager, now });
  // a replacement has had its own backoff
  const startUpdate = replacesManager ? steps.wanted : setsToUpdate(steps, updates, update, now);
  const mayRebalance = active && updates.job === undefined && startUpdate === undefined;
  return {
    steps,
    startUpdate,
    rebalance: mayRebalance ? planRebalanceStep(reading, decision, now) : undefined,
    replicas: planReplicasOf(reading, decision.gates, isBlocked, now),
  };
}

/**
 * Whether an unfinished replacement has removed a manager from the swarm. Only its next attempt finishes the update:
 * any other would wait for the old server to join, if it still exists.
 */
function isManagerRemoved({ gates }: Decision): boolean {
  const manager = findGate(gates, "manager")?.reason.manager;
  return manager !== undefined && manager.downSeconds === undefined;
}

/** The actions that continue, including a new one, and the events of those that start or end. */
function planEvents(
  { reading, observation, own }: TickState,
  verdict: Verdict,
  accepted: Action | undefined,
  memory: Memory,
): { readonly actions: readonly PendingAction[]; readonly events: readonly ScaleEvent[] } {
  const { at: now, instance } = own;
  const known = reading.record.actions;
  const { open, events: ended } = settleActions(
    accepted ? withoutCancelledRemovals(known, accepted) : known,
    memory,
    observation,
    now,
  );
  const events = [...ended, ...managerEvents(reading, memory, { verdict, observation, now })];
  const started = accepted && startAction(accepted, observation, `${instance}@${now}`, now);
  return started === undefined
    ? { actions: open, events }
    : { actions: [...open, started], events: [...events, startEvent(started, now)] };
}

/**
 * The verdict after it was compared with running updates and refused plans. An instance that may not act keeps the
 * decision's verdict.
 */
function settleVerdict(
  { reading, decision, updates, own }: TickState,
  active: boolean,
): { readonly verdict: Verdict; readonly interruptFor: readonly string[]; readonly accepted: Action | undefined } {
  const deferred = active ? deferVerdict(decision, updates, own.at) : { verdict: decision.verdict, interruptFor: [] };
  const verdict = active ? blockIfRefused(deferred.verdict, reading.record.refused, own.at) : deferred.verdict;
  const isUnchanged = verdict === decision.verdict;
  return {
    verdict,
    interruptFor: deferred.interruptFor,
    accepted: isUnchanged && isAction(verdict) ? verdict : undefined,
  };
}

/** The sets of an update that is to start now; undefined if none is needed or it has to wait. */
function setsToUpdate(
  { wanted }: Steps,
  { job, lockedUntil }: CurrentUpdates,
  unsettled: StartedUpdate | undefined,
  now: number,
): WorkerSets | undefined {
  if (wanted === undefined || job !== undefined || now < lockedUntil) return undefined;
  if (unsettled === undefined || unsettled.failures === 0 || !sameSets(unsettled.wanted, wanted)) return wanted;
  const maxSeconds = unsettled.fault === undefined ? retry.maxSeconds : retry.maxSecondsWithoutBlame;
  const pause = Math.min(maxSeconds, retry.firstSeconds * 2 ** (unsettled.failures - 1));
  return now - unsettled.at >= pause * 1000 ? wanted : undefined;
}

function startedUpdate({ instance, at }: Holder, wanted: WorkerSets, before: StartedUpdate | undefined): StartedUpdate {
  return { instance, wanted, failures: before?.failures ?? 0, at, fault: before?.fault };
}

/** Plans the replicas of the labelled services. They do not change while the autoscaler may not act. */
function planReplicasOf(
  { view, metrics, outputs: { autoscale }, record: { replicas: known = {} } }: ClusterReading,
  gates: readonly Gate[],
  isBlocked: boolean,
  now: number,
): ReplicasPlan {
  if (isBlocked || autoscale === undefined) return { steps: [], known };
  const load = { ...metrics, isCovered: findGate(gates, "coverage")?.passed === true };
  return planReplicas(view.services, load, autoscale, known, now);
}

/** Adds the changes of replicas to the logged decisions. */
function withReplicas(
  decisions: AutoscalerRecord["decisions"],
  { steps }: ReplicasPlan,
  now: number,
): AutoscalerRecord["decisions"] {
  return steps.reduce((all, { change }) => withDecision(all, loggedReplicas(change, now)), decisions);
}

function eventsOfReplicas({ steps }: ReplicasPlan): readonly LoopEvent[] {
  return steps.map(({ change }) => ({ code: "replicas-changed", change }));
}

interface PlannedRebalance {
  readonly step: RebalanceStep;
  /** What the record then says about the rebalance. */
  readonly next: NonNullable<AutoscalerRecord["rebalance"]>;
}

/** The next step of a rebalance; undefined if none is due or the tick does anything else. */
function planRebalanceStep(
  { view, metrics, record }: ClusterReading,
  { memoryWithoutVerdict, verdict }: Decision,
  now: number,
): PlannedRebalance | undefined {
  const due = verdict.kind === "hold" ? dueRebalance(record.rebalance, memoryWithoutVerdict) : undefined;
  if (due === undefined) return undefined;
  const step = nextRebalanceStep(due, view, metrics, now);
  return { step, next: step.kind === "force" ? step.next : { ...due, ended: step.kind === "end" } };
}

function eventsOf(step: RebalanceStep): readonly LoopEvent[] {
  switch (step.kind) {
    case "wait":
      return [];
    case "force":
      return [{ code: "service-updated", service: step.candidate.name, tasks: step.candidate.moves }];
    case "end":
      return [{ code: "rebalance-ended", end: step.end }];
  }
}
