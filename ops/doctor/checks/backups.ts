import { check, observation, type Check, type Observation } from "../check";
import type { Facts } from "../facts";
import type { ManagerFacts } from "../readings/managers";

/** Hours and days of the alerts for the same things (stacks/monitoring/rules/backup.yml). */
export const backupLimits = { hours: 3, stateDays: 2, drillDays: 8 };
const hourMilliseconds = 3_600_000;

/** The backups of the swarm. Skipped without `swarm:backup`. */
export const backupChecks: readonly Check[] = [
  check({
    name: "backups",
    should: `the newest backup of the swarm is at most ${backupLimits.hours} hours old`,
    runbook: "BackupOld",
    needs: ["managers"],
    evaluate: (facts) => ageOf(facts, "newest", backupLimits.hours, "docker service logs --tail 20 backup_agent"),
  }),
  check({
    name: "backup-state",
    should: `the newest backup of Pulumi's state is at most ${backupLimits.stateDays} days old`,
    runbook: "BackupStateOld",
    needs: ["managers"],
    evaluate: (facts) => ageOf(facts, "state", backupLimits.stateDays * 24, "swarmctl backup run"),
  }),
  check({
    name: "backup-drill",
    should: `a backup was verified in the last ${backupLimits.drillDays} days`,
    runbook: "BackupNotVerified",
    needs: ["managers"],
    evaluate: (facts) => ageOf(facts, "drill", backupLimits.drillDays * 24, "swarmctl backup verify --identity=FILE"),
  }),
];

/** Judges the latest time that a manager knows. What people have to do is first due `maxHours` after the backups began. */
function ageOf(
  { outputs, managers, now }: Facts & { readonly managers: readonly ManagerFacts[] },
  event: "newest" | "state" | "drill",
  maxHours: number,
  mend: string,
): readonly Observation[] {
  if (outputs.stacks?.["backup"] === undefined) return [];
  const hoursSince = (key: typeof event | "start"): number[] =>
    managers
      .map(({ backups }) => backups?.[key] ?? 0)
      .filter((time) => time > 0)
      .map((time) => (now - time) / hourMilliseconds);
  const judge = (text: string, hours: number): readonly Observation[] => [
    observation(`${text}${hours.toFixed(1)} hours ago`, hours <= maxHours, mend),
  ];
  const [ages, starts] = [hoursSince(event), hoursSince("start")];
  if (ages.length > 0) return judge("", Math.min(...ages));
  if (event === "newest" || starts.length === 0) return [{ saw: "none", mend }];
  return judge("none since the backups began ", Math.max(...starts));
}
