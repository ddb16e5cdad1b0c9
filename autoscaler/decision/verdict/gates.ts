import { isFailing, secondsBetween, type ManagerRepair, type UnplaceableTasks } from "../../model/facts";
import type { Gate, GateReasons } from "../../model/gate";
import { isDown, nodeKey } from "../../model/observation";
import type { PendingTasks } from "../../scheduler/pending-tasks";
import { isWithin } from "../cooldowns";
import type { ScaleInPlan } from "../scale-in/scale-in";
import type { ScaleOutPlan } from "../scale-out/scale-out";
import type { Situation } from "../situation/situation";
import { taskCounts } from "../situation/tasks";
import { removalGates } from "./removal-gates";

/**
 * Every gate, in the order in which `explain` shows them. They report the situation and the plans; they plan nothing.
 */
export function evaluateGates(
  situation: Situation,
  scaleOut: ScaleOutPlan,
  scaleIn: ScaleInPlan,
  repair: ManagerRepair,
): readonly Gate[] {
  const isDue = repair.manager !== undefined && repair.wait === undefined;
  return [
    ...guards(situation),
    ...scaleOutSignals(situation, scaleOut),
    ...scaleOutGuards(situation, scaleOut),
    { name: "manager", side: "in", role: "signal", passed: isDue, reason: repair },
    ...removalGates(situation, scaleIn),
  ];
}

/** Nothing is done at all unless these pass. */
function guards({ observation: { leader: isLeader, obstacles }, managers, policy, ...situation }: Situation): Gate[] {
  const guard = { side: "both", role: "guard" } as const;
  const requested = new Set([...situation.memory.drains, ...situation.memory.inFlight].map(nodeKey));
  const lostZone = onlyLostZone(situation);
  const workers = [...situation.workers.values()].filter(
    (node) => !requested.has(nodeKey(node)) && node.held === undefined && node.zone !== lostZone,
  );
  const down = workers.filter(isDown).length;
  const ratio = workers.length === 0 ? 0 : down / workers.length;
  const { unreadyTolerated: toleratedWorkers, unreadyFreezeRatio: toleratedRatio } = policy;
  return [
    { name: "leader", ...guard, passed: isLeader, reason: { isLeader } },
    { name: "obstacle", ...guard, passed: obstacles.length === 0, reason: { obstacles } },
    { name: "quorum", ...guard, passed: managers.margin >= 0, reason: managers },
    {
      name: "unready",
      ...guard,
      passed: down <= toleratedWorkers || ratio <= toleratedRatio,
      reason: { down, workers: workers.length, ratio, toleratedWorkers, toleratedRatio },
    },
  ];
}

/** The zone that is down, if it is the only one of several. Its loss explains why its workers are down. */
function onlyLostZone({ zones }: Pick<Situation, "zones">): string | undefined {
  const [lost, another] = [...zones.values()].filter(({ condition }) => condition === "down");
  return another === undefined && zones.size > 1 ? lost?.name : undefined;
}

/** Ask for more workers. */
function scaleOutSignals({ minimum, pending, unplaceable, ...situation }: Situation, plan: ScaleOutPlan): Gate[] {
  const signal = { side: "out", role: "signal" } as const;
  const { workers, shortGroups: groups } = plan.before;
  return [
    {
      name: "minimum",
      ...signal,
      passed: groups.length > 0 || workers < minimum.nodes,
      reason: { workers, minimum, groups },
    },
    {
      name: "pending",
      ...signal,
      passed: pending.length > 0,
      reason: { tasks: taskCounts(pending), unplaceable: unplaceable.map(unplaceableTasks) },
    },
    {
      name: "cpu-out",
      ...signal,
      passed: plan.cpu !== undefined && plan.cpu.wants !== "nothing",
      reason: plan.cpu?.load ?? { reading: situation.cpuReading, threshold: situation.thresholds.scaleOut },
    },
    {
      name: "spares",
      ...signal,
      passed: plan.demands.some(({ code }) => code === "spares" || code === "stopped-workers"),
      reason: {
        spares: situation.spares.length,
        wanted: situation.policy.spareNodes,
        ...(situation.policy.stoppedNodes === undefined ? {} : { stopped: stoppedWorkers(situation) }),
      },
    },
  ];
}

function stoppedWorkers({
  stopped,
  policy: { stoppedNodes: wanted = 0 },
  memory: { stops },
  now,
}: Pick<Situation, "stopped" | "policy" | "memory" | "now">): NonNullable<GateReasons["spares"]["stopped"]> {
  const workers = stopped.length;
  if (stops === undefined || stops.until <= now) return { workers, wanted };
  return { workers, wanted, barred: { retryInSeconds: secondsBetween(now, stops.until), cause: stops.cause } };
}

/** Must let workers be added. */
function scaleOutGuards({ zones, memory: { quota }, policy, now }: Situation, plan: ScaleOutPlan): Gate[] {
  const guard = { side: "out", role: "guard" } as const;
  const all = [...zones.values()];
  const { total: workers, limits } = plan.before;
  const exhausted = quota && {
    secondsAgo: secondsBetween(quota.lastAt, now),
    retryInSeconds: Math.max(0, secondsBetween(now, quota.until)),
    cause: quota.cause,
  };
  return [
    {
      name: "zones",
      ...guard,
      passed: all.some((zone) => !isFailing(zone)),
      reason: { zones: all.filter(({ condition }) => condition !== "healthy") },
    },
    {
      name: "quota",
      ...guard,
      passed: quota === undefined || quota.until <= now,
      reason: exhausted === undefined ? {} : { exhausted },
    },
    {
      name: "room",
      ...guard,
      passed: limits.length === 0,
      reason: { workers, maxNodes: policy.maxNodes, limits },
    },
    { name: "cooldown-out", ...guard, passed: !isWithin(plan.cooldown), reason: plan.cooldown },
  ];
}

function unplaceableTasks({ batch: { service, count }, reasons, takenBy, rejectedBy }: PendingTasks): UnplaceableTasks {
  if (takenBy.size > 0) return { service, count, reasons: ["did-not-help"] };
  return { service, count, reasons: [...new Set(rejectedBy.size > 0 ? rejectedBy.values() : reasons.keys())] };
}
