import type { Gate, GateName, GateReasons, NamedGate, NoCpu, UpdateState } from "../gate";
import {
  cooldownClause,
  deadClause,
  excessClause,
  imbalanceClause,
  limitClause,
  loadClause,
  minimumClause,
  obstacleClause,
  readingClause,
  selectionClause,
  signalClause,
  tasksClause,
  unplaceableClause,
  unrepairedClause,
  zoneClause,
} from "./facts";
import { barClause, causeClause, passingClause } from "./failures";
import { are, count, firstOf, list, names, percent, seconds } from "./format";
import { managerRepairClause } from "./managers";

/** A gate for people: what is the case, and what the gate needs. `value; needs` reads as one sentence. */
export interface GateText {
  readonly value: string;
  readonly needs: string;
}

const texts: { readonly [Name in GateName]: (reason: GateReasons[Name]) => GateText } = {
  leader: ({ isLeader }) => ({
    value: `this autoscaler ${isLeader ? "runs" : "does not run"} on the raft leader`,
    needs: "only the autoscaler on the leader acts",
  }),
  update: (state) => ({ value: updateClause(state), needs: "only one update runs at a time" }),
  obstacle: ({ obstacles }) => {
    const clauses = obstacles.map(obstacleClause);
    return {
      value: clauses.length === 0 ? "nothing prevents actions" : clauses.map(({ value }) => value).join(", "),
      needs:
        clauses.length === 0
          ? "the autoscaler acts unless it is paused or another instance is active"
          : clauses.map(({ needs }) => needs).join(", "),
    };
  },
  quorum: ({ reachable, managers, needed }) => ({
    value: `${reachable} of ${count(managers, "manager")} ${are(reachable)} reachable`,
    needs: `the quorum needs ${needed}`,
  }),
  unready: ({ down, workers, ratio, toleratedWorkers, toleratedRatio }) => ({
    value: `${down} of ${count(workers, "worker")} ${are(down)} down (${percent(ratio, toleratedRatio)})`,
    needs: `the autoscaler does nothing while more than ${toleratedWorkers} and more than ${percent(toleratedRatio)} are down`,
  }),
  minimum: ({ workers, minimum, groups }) => ({
    value: [
      `${count(workers, "worker")} running or in flight`,
      ...firstOf(groups.map(({ group, min }) => `group ${group} below its minimum of ${min}`)),
    ].join(", "),
    needs: `workers are added below ${minimumClause(minimum)}`,
  }),
  pending: ({ tasks, unplaceable }) => ({
    value: [tasksClause(tasks), ...(unplaceable.length === 0 ? [] : [unplaceableClause(unplaceable)])].join("; "),
    needs: "workers are added for pending tasks that they can run",
  }),
  "cpu-out": (reason) => ({
    value: isNoCpu(reason) ? readingClause(reason.reading) : loadClause(reason),
    needs: `workers are added above ${percent(reason.threshold)}`,
  }),
  spares: ({ spares, wanted, stopped }) => ({
    value: [
      `${count(spares, "spare")} ready or in flight`,
      ...(stopped === undefined ? [] : [count(stopped.workers, "stopped worker")]),
      ...(stopped?.barred === undefined ? [] : [causeClause(stopped.barred.cause)]),
    ].join(", "),
    needs: [
      `the cluster keeps ${count(wanted, "spare")}`,
      ...(stopped === undefined ? [] : [count(stopped.wanted, "stopped worker")]),
      ...(stopped?.barred === undefined ? [] : [`next attempt in ${seconds(stopped.barred.retryInSeconds)}`]),
    ].join(", "),
  }),
  zones: ({ zones }) => ({
    value: zones.length === 0 ? "every zone is healthy" : list(zones, zoneClause),
    needs: "workers are added in healthy zones",
  }),
  quota: ({ exhausted }) => ({
    value:
      exhausted === undefined
        ? "no quota is exhausted"
        : `${barClause(exhausted.cause)}, last seen ${seconds(exhausted.secondsAgo)} ago (${causeClause(exhausted.cause)})`,
    needs:
      exhausted === undefined || exhausted.retryInSeconds === 0
        ? "workers are added while quotas allow it"
        : `next attempt in ${seconds(exhausted.retryInSeconds)}`,
  }),
  room: ({ workers, maxNodes, limits }) => ({
    value: limits.length === 0 ? count(workers, "worker") : list(limits, limitClause),
    needs: `workers are added up to the maximum of their group, and ${maxNodes} in the cluster`,
  }),
  "cooldown-out": (cooldown) => ({
    value: cooldownClause(cooldown),
    needs: `the cooldown for CPU load is ${seconds(cooldown.cooldownSeconds)}`,
  }),
  dead: ({ removable, held, unrepaired }) => ({
    value:
      removable.length + held.length + unrepaired.length === 0
        ? "no worker is dead"
        : [
            ...(removable.length + held.length === 0 ? [] : [list([...removable, ...held], deadClause)]),
            ...(held.length === 0 ? [] : [`${names(held)} ${are(held.length)} kept until a new worker is ready`]),
            ...(unrepaired.length === 0 ? [] : [list(unrepaired, unrepairedClause)]),
          ].join(", "),
    needs: "workers that did not join, or stay down, are removed",
  }),
  manager: (repair) => ({
    value: managerRepairClause(repair),
    needs:
      repair.afterSeconds === undefined
        ? "settings.autoscale.repairManagerAfterSeconds turns this on"
        : `a manager is replaced after ${seconds(repair.afterSeconds)}`,
  }),
  unfinished: ({ overdue, deadlineSeconds }) => ({
    value: overdue.length === 0 ? "no removal is overdue" : `the removal of ${names(overdue)} is overdue`,
    needs: `a removal is requested again after ${seconds(deadlineSeconds)}`,
  }),
  maximum: ({ excess, isHeld = false }) => ({
    value:
      excess === undefined
        ? "no maximum is exceeded"
        : `${excessClause(excess)}${isHeld ? ", but every worker is needed for a minimum or runs a task that cannot move" : ""}`,
    needs: "workers above a maximum are removed",
  }),
  balance: ({ imbalance }) => ({
    value: imbalance === undefined ? "the workers are spread evenly over the zones" : imbalanceClause(imbalance),
    needs: "a worker moves if another zone has at least two fewer",
  }),
  "cpu-in": (reason) => ({
    value: lowLoadClause(reason),
    needs: `workers are removed if the others stay below ${percent(reason.threshold)}`,
  }),
  metrics: ({ reading, staleAfterSeconds }) => ({
    value: readingClause(reading),
    needs: `a removal needs a CPU sample from the last ${seconds(staleAfterSeconds)}`,
  }),
  drain: ({ leaving }) => ({
    value:
      leaving.length === 0 ? "no removal is in progress" : `${names(leaving)} ${are(leaving.length)} being removed`,
    needs: "one removal runs at a time",
  }),
  coverage: ({ reporting, workers, neededRatio }) => ({
    value: `${reporting} of ${count(workers, "worker")} ${reporting === 1 ? "reports" : "report"} CPU`,
    needs: `a removal needs ${percent(neededRatio)}`,
  }),
  margin: ({ reachable, managers, needed }) => ({
    value: `${reachable} of ${count(managers, "manager")} ${are(reachable)} reachable`,
    needs: `a removal needs more than ${needed} reachable managers, or all of them`,
  }),
  "zones-up": ({ zones }) => ({
    value: zones.length === 0 ? "no zone is down" : list(zones, zoneClause),
    needs: "no ready worker is removed while a zone is down",
  }),
  "in-flight": ({ nodes }) => ({
    value: nodes.length === 0 ? "no worker is in flight" : `${names(nodes)} ${are(nodes.length)} in flight`,
    needs: "no worker is removed while another joins",
  }),
  "nothing-pending": ({ tasks }) => ({
    value: tasksClause(tasks),
    needs: "no worker is removed while tasks need a new one",
  }),
  signals: ({ needs }) => ({
    value: needs.length === 0 ? "CPU is the only signal" : needs.map(signalClause).join(", "),
    needs: "a removal needs a value of every signal, and enough other workers even if the signals rise by 10 %",
  }),
  "allowed-times": ({ windows }) => ({
    value:
      windows.length === 0
        ? "workers can be removed at any time"
        : `workers can be removed ${windows.map(({ days, from, to, timeZone }) => `${days.join(",")} ${from}-${to} ${timeZone}`).join(", ")}`,
    needs: "at other times, no worker is removed for low load or balance",
  }),
  "cooldown-in": ({ last, cooldownSeconds }) => ({
    value:
      last === undefined
        ? "there was no scale-out, join or scale-in recently"
        : `the last ${last.event === "scale-in" ? "scale-in" : "scale-out or join"} was ${seconds(last.secondsAgo)} ago`,
    needs: `the cooldown is ${seconds(cooldownSeconds)}`,
  }),
  patience: ({ lowForSeconds, neededSeconds }) => ({
    value: lowForSeconds === undefined ? "the load is not low" : `the load has been low for ${seconds(lowForSeconds)}`,
    needs: `a removal needs ${seconds(neededSeconds)} of low load`,
  }),
  victim: (reason) => ({
    value: selectionClause(reason),
    needs: "a removal needs a worker whose load and tasks fit on the others",
  }),
};

export function gateText<Name extends GateName>({ name, reason }: NamedGate<Name>): GateText {
  return texts[name](reason);
}

/** A gate as a clause. */
export function gateClause(gate: Gate): string {
  const { value, needs } = gateText(gate);
  return `${value}; ${needs}`;
}

function isNoCpu(reason: GateReasons["cpu-out" | "cpu-in"]): reason is NoCpu {
  return "reading" in reason;
}

export function lowLoadClause(reason: GateReasons["cpu-in"]): string {
  if (isNoCpu(reason)) return readingClause(reason.reading);
  const { ratio, windowSeconds, workers, ratioWithoutOne, threshold } = reason;
  const measured = `average CPU is ${percent(ratio)} over ${seconds(windowSeconds)}`;
  return ratioWithoutOne === undefined
    ? `${measured}, and no other worker could take the load`
    : `${measured}, and would be ${percent(ratioWithoutOne, threshold)} with ${workers - 1} of ${count(workers, "worker")}`;
}

function updateClause(state: UpdateState): string {
  switch (state.code) {
    case "none":
      return "no update runs";
    case "running":
      return `an update has run for ${seconds(state.forSeconds)}${state.interrupted ? " and is being interrupted" : ""}`;
    case "running-elsewhere":
      return `the autoscaler on ${state.host} has run an update for ${seconds(state.forSeconds)}`;
    case "locked": {
      const { holder = "another update", retryInSeconds } = state;
      const retry = retryInSeconds === undefined ? "" : `, next attempt in ${seconds(retryInSeconds)}`;
      return `${holder} holds the stack's lock${retry}`;
    }
    case "unfinished":
      return "the last update was interrupted, and the next one completes it";
    case "failed":
      return `${
        state.failures === 1 ? "the last update failed" : `the last ${state.failures} updates failed`
      }, and the autoscaler tries again${
        state.fault === undefined ? "" : `: ${passingClause(state.fault.code)} (${state.fault.message})`
      }`;
  }
}
