import { withNodeName } from "../errors";
import { check, observation, type Check } from "./check";
import { backupChecks } from "./checks/backups";
import { cloudChecks } from "./checks/cloud";
import { httpsChecks } from "./checks/https";
import { managerChecks } from "./checks/managers";
import { monitoringChecks } from "./checks/monitoring";
import { networkChecks } from "./checks/network";
import { swarmChecks } from "./checks/swarm";
import type { PartName } from "./facts";

/** All checks, in the order in which they are printed. A new one is an entry in one of the lists. */
export const checks: readonly Check[] = [
  check({
    name: "managers",
    should: "every manager answers to SSH and runs Docker",
    runbook: "A manager dies",
    needs: ["logins"],
    evaluate: ({ logins }) =>
      logins.map(({ name, fault }) =>
        observation(
          fault === undefined ? name : withNodeName(name, fault),
          fault === undefined,
          `openstack server show ${name}`,
        ),
      ),
  }),
  answerCheck(
    "swarm",
    "a manager answers, and the swarm has a quorum",
    "The quorum is lost",
    "docker node ls, on a manager",
  ),
  ...swarmChecks,
  ...managerChecks,
  ...networkChecks,
  ...httpsChecks,
  ...backupChecks,
  answerCheck(
    "cloud",
    "OpenStack answers",
    "OpenStack does not answer",
    "openstack token issue, with the same OS_CLOUD",
  ),
  ...cloudChecks,
  answerCheck("monitoring", "Prometheus answers", "TargetDown", "docker stack ps monitoring"),
  ...monitoringChecks,
];

/** A check for a part that the checks after it need. */
function answerCheck(part: PartName, should: string, runbook: string, mend: string): Check {
  return {
    name: part,
    should,
    runbook,
    needs: [part],
    evaluate: ({ [part]: facts, missing: { [part]: missing } }) => {
      if (facts !== undefined) return [{ saw: "it answers" }];
      return missing?.isFault === true ? [{ saw: missing.reason, mend }] : [];
    },
  };
}
