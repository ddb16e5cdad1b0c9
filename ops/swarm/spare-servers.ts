import type { ClusterAccess } from "../../settings/outputs";
import { majority } from "../../settings/quorum";
import type { DockerNode } from "../connection/docker";
import { onEveryManager } from "../connection/every-manager";
import { OperationError } from "../errors";
import { listServices } from "./services";
import { DeadlineError, Pending, waitFor } from "../wait";

/**
 * The services that keep a copy of their data on every manager, with a script for each. It prints "ready" if the server
 * on this manager has the data and a vote, and "empty" if the service has no data yet.
 */
export const readyScripts: Readonly<Record<string, string>> = {
  vault_vault:
    "curl -sS --max-time 10 http://127.0.0.1:8202/v1/sys/seal-status | " +
    `sed -n 's/.*"initialized":false.*/empty/p; s/.*"sealed":false.*/ready/p'`,
  // A server that has just joined gets its vote after some seconds. Until it has the whole log, it may still list the vote
  // of the server that its manager had before. That one has the same name, but another id.
  consul_server:
    'docker exec "$(docker ps --quiet --filter label=com.docker.swarm.service.name=consul_server)" ' +
    "sh -c 'cat /var/lib/consul/node-id; echo; consul operator raft list-peers -stale' | " +
    `awk 'NR == 1 { id = $1 } $2 == id && $5 == "true" { print "ready" }'`,
};

/** Deadline in seconds for a script. A manager whose Docker hangs counts as not ready, and the others still count. */
const scriptSeconds = 45;

/**
 * Waits until Vault and Consul can spare their servers on a manager that is drained or deleted next. The server on a
 * manager that was just replaced may still be empty. Without this check, a rollout could delete all copies.
 *
 * @param manager any manager.
 * @throws OperationError when too few other servers are ready after the deadline.
 */
export async function waitUntilSpare(
  access: ClusterAccess,
  manager: DockerNode,
  name: string,
  deadlineSeconds: number,
): Promise<void> {
  const running = new Set((await listServices(manager)).map(({ Spec }) => Spec.Name));
  const needed = majority(access.managers.length);
  for (const [service, script] of Object.entries(readyScripts)) {
    if (!running.has(service)) continue;
    await waitFor({ what: `${needed} other servers of ${service}`, deadlineSeconds }, async () => {
      const answers = await onEveryManager(access, ["sudo", "timeout", String(scriptSeconds), "sh", "-c", script]);
      const stateOf = new Map(answers.map((answer) => [answer.name, answer.output?.trim()]));
      if (stateOf.get(name) === "empty") return true;
      const others = [...stateOf].filter(([other]) => other !== name);
      const missing = others.filter(([, state]) => state !== "ready").map(([other]) => other);
      return others.length - missing.length >= needed ? true : new Pending(`not ready on ${missing.join(", ")}`);
    }).catch((cause: unknown) => {
      if (!(cause instanceof DeadlineError)) throw cause;
      const advice = 'see "A manager cannot be removed" in docs/runbook.md. Nothing was changed.';
      throw new OperationError(`${name}: ${service} would lose its quorum, and maybe its data; ${advice}`, { cause });
    });
  }
}
