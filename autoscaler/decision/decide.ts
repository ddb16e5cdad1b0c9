import type { Gate } from "../model/gate";
import type { Memory } from "../model/memory";
import type { Observation } from "../model/observation";
import type { Policy } from "../model/policy";
import type { Verdict } from "../model/verdict";
import { inputsOf } from "./inputs";
import { planManagerRepair } from "./manager-repair";
import { updateMemory } from "./memory/update-memory";
import { planScaleIn } from "./scale-in/scale-in";
import { planScaleOut } from "./scale-out/scale-out";
import { assessSituation } from "./situation/situation";
import { chooseVerdict } from "./verdict/choose-verdict";
import { evaluateGates } from "./verdict/gates";
import { rememberVerdict } from "./verdict/remember-verdict";

export interface Decision {
  readonly verdict: Verdict;
  /** For the next tick, if the verdict is carried out. */
  readonly memory: Memory;
  /** For the next tick, if the verdict is not carried out. */
  readonly memoryWithoutVerdict: Memory;
  readonly gates: readonly Gate[];
}

/**
 * Decides what a tick does: one action at most. Each step has its folder or file, and uses the results of those before it.
 *
 * @param now milliseconds since the epoch.
 * @throws RangeError only if Intl does not know a schedule's time zone.
 */
export function decide(policy: Policy, observation: Observation, memory: Memory, now: number): Decision {
  const inputs = inputsOf(policy, observation, now);
  const updated = updateMemory(inputs, memory);
  const situation = assessSituation(inputs, updated);
  const scaleOut = planScaleOut(situation);
  const scaleIn = planScaleIn(situation);
  const gates = evaluateGates(situation, scaleOut, scaleIn, planManagerRepair(situation));
  const verdict = chooseVerdict(situation, scaleOut, scaleIn, gates);
  return { verdict, gates, memoryWithoutVerdict: situation.memory, memory: rememberVerdict(situation, verdict) };
}
