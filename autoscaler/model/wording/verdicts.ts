import type { VerdictReason } from "../verdict";
import {
  deadClause,
  demandClause,
  excessClause,
  limitClause,
  loadClause,
  readingClause,
  selectionClause,
  zoneClause,
  zoneSizesClause,
} from "./facts";
import { firstOf, list, names, percent, seconds, sentence } from "./format";
import { gateClause, gateText, lowLoadClause } from "./gates";
import { lostManagerClause } from "./managers";

type ReasonOf<Code extends VerdictReason["code"]> = Extract<VerdictReason, { code: Code }>;

/** Why a verdict is what it is, in whole sentences. */
export function reasonText(reason: VerdictReason): string {
  return clausesOf(reason).map(sentence).join(" ");
}

function clausesOf(reason: VerdictReason): readonly string[] {
  switch (reason.code) {
    case "workers-needed":
      return workersNeeded(reason);
    case "cannot-grow": {
      const demands = reason.demands.map(demandClause).join(", and ");
      return [demands, `no worker can be added: ${list(reason.limits, limitClause)}`];
    }
    case "gates-closed":
      return reason.gates.map(gateClause);
    case "no-cpu": {
      const limit = reason.reading.code === "stale" ? `; the limit is ${seconds(reason.staleAfterSeconds)}` : "";
      return [
        `${readingClause(reason.reading)}${limit}`,
        "no worker is added for CPU load, and only dead ones are removed",
      ];
    }
    case "enough-in-flight":
      return [loadClause(reason.load), "no more workers are needed"];
    case "removal-held":
      return removalHeld(reason);
    case "load-in-range":
      return loadInRange(reason);
    case "lost-manager":
      return [lostManagerClause(reason.manager), "a new server replaces it"];
    case "dead-workers":
    case "removals-overdue":
    case "above-maximum":
    case "low-load":
    case "zones-unbalanced":
      return removalClauses(reason);
    default:
      return loopClauses(reason);
  }
}

function loadInRange(reason: ReasonOf<"load-in-range">): readonly string[] {
  const { ratio, windowSeconds, scaleOutThreshold, scaleInThreshold } = reason;
  return [
    `average CPU is ${percent(ratio)} over ${seconds(windowSeconds)}`,
    `workers are added above ${percent(scaleOutThreshold)}, ` +
      `and removed if the others stay below ${percent(scaleInThreshold)}`,
  ];
}

function removalHeld({ signal, guard }: ReasonOf<"removal-held">): readonly string[] {
  if (signal.name === "balance") return [gateText(signal).value, `no worker is moved yet: ${gateClause(guard)}`];
  return [
    `${lowLoadClause(signal.reason)}, below ${percent(signal.reason.threshold)}`,
    `no worker is removed yet: ${gateClause(guard)}`,
  ];
}

/** Reasons to remove workers. */
function removalClauses(
  reason: ReasonOf<"dead-workers" | "removals-overdue" | "above-maximum" | "low-load" | "zones-unbalanced">,
): readonly string[] {
  switch (reason.code) {
    case "dead-workers":
      return firstOf([...new Set(reason.workers.map(deadClause))]);
    case "removals-overdue": {
      const { nodes, deadlineSeconds } = reason;
      return [`the removal of ${names(nodes)} has taken more than ${seconds(deadlineSeconds)} and is requested again`];
    }
    case "above-maximum":
      return [excessClause(reason)];
    case "low-load":
      return lowLoad(reason);
    case "zones-unbalanced": {
      const { from, to, added, removed } = reason;
      return [
        zoneSizesClause(from, to),
        `${names(added)} ${added.length === 1 ? "replaces" : "replace"} ${names(removed)}`,
      ];
    }
  }
}

/** Reasons that the loop adds to those of the decision. */
function loopClauses(
  reason: ReasonOf<"autoscaling-off" | "observation-failed" | "stack-locked" | "update-running" | "plan-refused">,
): readonly string[] {
  switch (reason.code) {
    case "autoscaling-off":
      return ["autoscaling is off: settings.autoscale is not set"];
    case "observation-failed":
      return [
        `the autoscaler cannot read the state of the cluster: ${reason.message}`,
        "until it can, it adds and removes no workers",
      ];
    case "stack-locked":
      return [
        reasonText(reason.decided),
        `another update holds the stack's lock, next attempt in ${seconds(reason.retryInSeconds)}`,
      ];
    case "update-running": {
      const interrupted = reason.interrupted ? " and is being interrupted" : "";
      return [
        reasonText(reason.decided),
        `the change waits for an update that has run for ${seconds(reason.forSeconds)}${interrupted}`,
      ];
    }
    case "plan-refused":
      return [
        reasonText(reason.decided),
        `the plan guard refused the change: ${reason.message}`,
        `next attempt in ${seconds(reason.retryInSeconds)}; see "A plan is refused" in docs/runbook.md`,
      ];
  }
}

function workersNeeded({
  demands,
  added,
  kept,
  woken,
  skippedZones,
  limits,
}: ReasonOf<"workers-needed">): readonly string[] {
  return [
    demands.map(demandClause).join(", and "),
    ...(kept.length > 0 ? [`the removal of ${names(kept)} is cancelled`] : []),
    ...(woken.length > 0 ? [`activating the ${woken.length === 1 ? "spare" : "spares"} ${names(woken)}`] : []),
    ...(added.length > 0 ? [`adding ${added.length === 1 ? "" : `${added.length} workers: `}${names(added)}`] : []),
    ...(added.length > 0 && skippedZones.length > 0 ? [`skipped: ${list(skippedZones, zoneClause)}`] : []),
    ...(limits.length > 0 ? [`no more can be added: ${list(limits, limitClause)}`] : []),
  ];
}

function lowLoad(reason: ReasonOf<"low-load">): readonly string[] {
  const { ratio, windowSeconds, ratioWithout, threshold, lowForSeconds, removed, selection } = reason;
  return [
    `average CPU is ${percent(ratio)} over ${seconds(windowSeconds)}`,
    `it would be ${percent(ratioWithout, threshold)} without ${names(removed)}, below the limit of ${percent(threshold)}`,
    ...(lowForSeconds === undefined ? [] : [`the load has been low for ${seconds(lowForSeconds)}`]),
    selectionClause(selection),
  ];
}
