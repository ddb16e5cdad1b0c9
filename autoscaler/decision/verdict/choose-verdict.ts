import type { WorkerSets } from "../../../settings/ordinals";
import { isFailing } from "../../model/facts";
import { findGate, type Gate, type GateName } from "../../model/gate";
import { nodeKey, type NodeRef } from "../../model/observation";
import type { Change, Verdict, VerdictReason } from "../../model/verdict";
import { removalOf } from "../scale-in/removal";
import { deadToHold, type ScaleInPlan } from "../scale-in/scale-in";
import type { ScaleOutPlan } from "../scale-out/scale-out";
import type { Situation } from "../situation/situation";

/** What a decision chooses: a verdict, whose change is not complete yet. */
type Choice =
  | Exclude<Verdict, Change>
  | {
      readonly kind: "scale-out" | "scale-in";
      readonly reason: VerdictReason;
      readonly change: Omit<Change, "wanted">;
    };

/** Chooses one action, or none. Scale-out comes first, then the replacement of a manager, then scale-in. */
export function chooseVerdict(
  situation: Situation,
  scaleOut: ScaleOutPlan,
  scaleIn: ScaleInPlan,
  gates: readonly Gate[],
): Verdict {
  const choice =
    block(gates) ??
    addWorkers(situation, scaleOut) ??
    replaceManager(gates) ??
    removeWorkers(scaleIn, gates) ??
    hold(situation, scaleOut, gates);
  return completeVerdict(situation, choice);
}

function block(gates: readonly Gate[]): Choice | undefined {
  const closed = gates.filter(({ side, passed }) => side === "both" && !passed);
  return closed.length === 0 ? undefined : { kind: "blocked", reason: { code: "gates-closed", gates: closed } };
}

function addWorkers(situation: Situation, plan: ScaleOutPlan): Choice | undefined {
  const { kept, woken, demands, limits } = plan;
  // new workers follow at the next tick: the activation of spares must not wait for an update
  const added = woken.length > 0 ? [] : plan.added;
  if (added.length + kept.length + woken.length === 0) return undefined;
  const skippedZones = [...situation.zones.values()].filter(isFailing);
  return {
    kind: "scale-out",
    reason: { code: "workers-needed", demands, added, kept, woken, skippedZones, limits },
    change: { add: added, remove: [], keep: [...kept, ...woken] },
  };
}

function replaceManager(gates: readonly Gate[]): Choice | undefined {
  const gate = findGate(gates, "manager");
  const manager = gate?.passed === true ? gate.reason.manager : undefined;
  return manager && { kind: "replace", reason: { code: "lost-manager", manager } };
}

/** The first removal that its gates allow. Removals that stop no task come first and need fewer gates. */
function removeWorkers(plan: ScaleInPlan, gates: readonly Gate[]): Choice | undefined {
  const passes = (name: GateName): boolean => findGate(gates, name)?.passed === true;
  const closed = closedGuards(gates);
  const byMetrics =
    plan.overdue ??
    (passes("drain") ? plan.aboveMaximum : undefined) ??
    (passes("cpu-in") && closed.length === 0 ? plan.lowLoad : undefined) ??
    (closed.every(isForLoadOnly) ? plan.zoneMove : undefined);
  // dead workers run nothing, and the metrics may be missing because of them
  const removal = plan.dead ?? (passes("metrics") ? byMetrics : undefined);
  if (removal === undefined) return undefined;
  const { reason, add, remove } = removal;
  return { kind: "scale-in", reason, change: { add, remove, keep: [] } };
}

function closedGuards(gates: readonly Gate[]): readonly Gate[] {
  return gates.filter(({ side, role, passed }) => side === "in" && role === "guard" && !passed);
}

/** Guards of removals for low load that do not apply to moves between zones. */
function isForLoadOnly({ name }: Gate): boolean {
  return name === "patience" || name === "victim" || name === "signals";
}

function hold(situation: Situation, { demands, limits, cpu: demand }: ScaleOutPlan, gates: readonly Gate[]): Choice {
  const { cpu, cpuReading: reading, policy, thresholds } = situation;
  const { staleAfterSeconds, windowSeconds } = policy;
  if (demands.length > 0) return { kind: "hold", reason: { code: "cannot-grow", demands, limits } };
  if (cpu === undefined || demand === undefined)
    return { kind: "hold", reason: { code: "no-cpu", reading, staleAfterSeconds } };
  if (cpu.ratio > thresholds.scaleOut) return { kind: "hold", reason: { code: "enough-in-flight", load: demand.load } };
  const held = heldRemoval(gates);
  if (held !== undefined) return { kind: "hold", reason: held };
  const { scaleOut: scaleOutThreshold, scaleIn: scaleInThreshold } = thresholds;
  return {
    kind: "hold",
    reason: { code: "load-in-range", ratio: cpu.ratio, windowSeconds, scaleOutThreshold, scaleInThreshold },
  };
}

/** The removal for low load or the move between zones that a guard prevents. */
function heldRemoval(gates: readonly Gate[]): Extract<VerdictReason, { code: "removal-held" }> | undefined {
  const closed = closedGuards(gates);
  const signals = [
    { signal: findGate(gates, "cpu-in"), guard: closed[0] },
    { signal: findGate(gates, "balance"), guard: closed.find((gate) => !isForLoadOnly(gate)) },
  ];
  for (const { signal, guard } of signals)
    if (signal?.passed === true && guard !== undefined) return { code: "removal-held", signal, guard };
  return undefined;
}

function completeVerdict(situation: Situation, choice: Choice): Verdict {
  if (!("change" in choice)) return choice;
  const { kind, reason, change } = choice;
  return { kind, reason, ...completeChange(situation, change) };
}

/**
 * The complete change that adds, removes and keeps the given workers. Dead ones go with it, unless a minimum counts
 * them or the change needs no update without them.
 */
function completeChange(situation: Situation, nodes: Omit<Change, "wanted">): Change {
  const { dead, policy, observation, sets } = situation;
  const needsUpdate = nodes.add.length + nodes.remove.length > 0;
  const held = needsUpdate ? deadToHold(situation, [...nodes.add, ...nodes.keep]) : dead;
  const named = new Set(nodes.remove.map(nodeKey));
  const deadToRemove = dead.filter((worker) => !held.includes(worker) && !named.has(nodeKey(worker)));
  const remove = [...nodes.remove, ...deadToRemove.map((worker) => removalOf(worker, worker.because))];
  const removed = new Set(remove.map(nodeKey));
  const staying: readonly NodeRef[] = [...held, ...nodes.add, ...nodes.keep];
  const ordinalsOf = (name: string): readonly number[] => {
    const more = staying.filter(({ group }) => group === name).map(({ ordinal }) => ordinal);
    return [...new Set([...(sets.get(name) ?? []), ...more])]
      .filter((ordinal) => !removed.has(nodeKey({ group: name, ordinal })))
      .sort((a, b) => a - b);
  };
  const wanted: WorkerSets = Object.fromEntries([
    // other groups than the policy's stay as they are
    ...Object.entries(observation.workerSets).filter(([name]) => !sets.has(name)),
    ...policy.groups.map(({ name }) => [name, ordinalsOf(name)] as const),
  ]);
  return { wanted, add: nodes.add, remove, keep: nodes.keep };
}
