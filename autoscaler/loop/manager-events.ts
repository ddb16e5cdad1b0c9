import type { ManagerMemory, Memory } from "../model/memory";
import type { Observation } from "../model/observation";
import type { Verdict } from "../model/verdict";
import { reasonText } from "../model/wording/verdicts";
import { readyWorkers } from "./pending-actions";
import type { ScaleEvent } from "./ports";
import type { SettledUpdate } from "./settle-update";

type Replacement = NonNullable<ManagerMemory["replacement"]>;

/**
 * The events of a manager's replacement in this tick: its start, each update that fails, and its end.
 *
 * @param memory as the tick leaves it.
 */
export function managerEvents(
  { record, replacementError }: Pick<SettledUpdate, "record" | "replacementError">,
  memory: Memory,
  { verdict, observation, now }: { readonly verdict: Verdict; readonly observation: Observation; readonly now: number },
): readonly ScaleEvent[] {
  const [before, after] = [record.memory.managers?.replacement, memory.managers?.replacement];
  const workers = readyWorkers(observation);
  const event = ({ name, since }: Replacement, phase: ScaleEvent["phase"], why: string): ScaleEvent => ({
    operation: `${name}@${since}`,
    kind: "replace",
    phase,
    from: workers,
    to: workers,
    why,
    nodes: [name],
    at: now,
    ...(phase === "started" ? {} : { seconds: Math.round((now - since) / 1000) }),
  });
  if (before === undefined) return after === undefined ? [] : [event(after, "started", reasonText(verdict.reason))];
  if (after !== undefined) return replacementError === undefined ? [] : [event(before, "failed", replacementError)];
  const node = observation.stackManagers?.find(({ name }) => name === before.name);
  return node?.state === "ready" && node.id !== before.id
    ? [event(before, "done", `${before.name} has a new server, which is ready and reachable.`)]
    : [event(before, "failed", `The replacement is cancelled: ${before.name} is back, or the settings have changed.`)];
}
