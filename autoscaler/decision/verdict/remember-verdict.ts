import type { Demand } from "../../model/facts";
import type { Drain, Memory } from "../../model/memory";
import { nodeKey, refOf } from "../../model/observation";
import { isAction, type Verdict } from "../../model/verdict";
import { isFlap } from "../cooldowns";
import { zoneOf } from "../inputs";
import { withAttempts } from "../memory/attempts";
import { withReplacement } from "../memory/managers";
import type { Situation } from "../situation/situation";

/** The memory once the verdict is carried out. If the action is refused, the failure `refused` reverts this. */
export function rememberVerdict(situation: Situation, verdict: Verdict): Memory {
  const { memory, now, pending } = situation;
  if (verdict.kind === "replace") return withReplacement(situation, memory, verdict.reason.manager);
  if (!isAction(verdict)) return memory;
  const { add, remove, keep, kind, reason } = verdict;
  const gone = new Set(remove.map(nodeKey));
  const settled = new Set([...remove, ...keep].map(nodeKey));
  // a stopped worker that is started is no removed one
  const started = new Set(add.map(nodeKey));
  const { demands, woken } = reason.code === "workers-needed" ? reason : { demands: [], woken: [] };
  const isForTasks = add.length > 0 && demands.some(({ code }) => code === "pending-tasks");
  const isForLoad = woken.length === 0 && demands.some(({ code }) => code === "pending-tasks" || code === "cpu");
  const isWorkRemoved = remove.some(({ because }) => because !== "did-not-join" && because !== "lost");
  return {
    ...memory,
    ...(isForLoad ? { lastScaleOutAt: now } : {}),
    ...(woken.length > 0 ? { lastWakeAt: now } : {}),
    spares: sparesAfter(memory, demands, settled),
    removed: memory.removed.filter((node) => !started.has(nodeKey(node))),
    ...(isForTasks ? { attempts: withAttempts(memory, pending, add, now) } : {}),
    ...(kind === "scale-in" && isWorkRemoved ? { lastScaleInAt: now } : {}),
    ...(reason.code === "low-load" && isFlap(situation) ? { lastFlapAt: now } : {}),
    inFlight: [
      ...memory.inFlight.filter((node) => !gone.has(nodeKey(node))),
      ...add.map((node) => ({ ...refOf(node), zone: zoneOf(situation, node), since: now })),
    ],
    drains: [
      ...memory.drains.filter((node) => !settled.has(nodeKey(node))),
      ...remove.map((node): Drain => ({ ...refOf(node), because: node.because, since: now })),
    ],
  };
}

function sparesAfter(
  { spares = [] }: Memory,
  demands: readonly Demand[],
  settled: ReadonlySet<string>,
): Memory["spares"] {
  const requested = demands.flatMap((demand) =>
    demand.code === "spares" || demand.code === "stopped-workers" ? demand.nodes : [],
  );
  const next = [...spares.filter((spare) => !settled.has(nodeKey(spare))), ...requested.map(refOf)];
  return next.length === 0 ? undefined : next;
}
