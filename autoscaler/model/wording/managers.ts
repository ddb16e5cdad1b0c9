import type { LostManager, ManagerRepair, ManagerWait } from "../facts";
import { zoneClause } from "./facts";
import { are, count, seconds } from "./format";

// The replacement of a lost manager, as clauses.

export function lostManagerClause({ name, downSeconds }: LostManager): string {
  return downSeconds === undefined
    ? `${name} has left the swarm, and its replacement is not finished`
    : `${name} has been down and unreachable for ${seconds(downSeconds)}`;
}

export function managerRepairClause({ afterSeconds, manager, wait }: ManagerRepair): string {
  if (afterSeconds === undefined) return "managers are not replaced";
  if (manager === undefined) return "no manager is down and unreachable";
  return `${lostManagerClause(manager)}${wait === undefined ? "" : `, but ${waitClause(wait)}`}`;
}

function waitClause(wait: ManagerWait): string {
  switch (wait.code) {
    case "held":
      return wait.held === "maintenance" ? "it is in maintenance" : `a person has ${wait.held} it`;
    case "zone":
      return zoneClause(wait.zone);
    case "other-managers":
      return `${wait.names.join(", ")} ${are(wait.names.length)} out of service`;
    case "quorum":
      return "the other managers are too few for a quorum";
    case "tolerance":
      return "it may still come back";
    case "backoff":
      return `the autoscaler waits another ${seconds(wait.retryInSeconds)} after ${count(wait.attempts, "attempt")} to replace a manager`;
    case "workers":
      return "workers are being added or removed";
  }
}
