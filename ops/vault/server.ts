import { z } from "zod";
import type { ClusterAccess } from "../../settings/outputs";
import { withAnsweringManagers } from "../connection/every-manager";
import { ForwardAgent } from "../connection/forward-agent";
import type { SshConnection } from "../connection/ssh";
import { messageOf, OperationError } from "../errors";
import { Pending, waitFor } from "../wait";
import { askVault, type VaultEndpoint } from "./ask";

/** A Vault server, as the program reaches it: from its own manager. */
export interface VaultServer extends VaultEndpoint {
  /** Runs a shell script as root on the manager, and returns its output. */
  readonly run: (script: string) => Promise<string>;
  /** Ends the server; it starts again by itself. */
  readonly restart: () => Promise<void>;
}

/** Port for those who are logged in on the manager (stacks/vault/server.hcl). */
const localPort = 8202;

/** Deadline in seconds for a script. */
export const scriptSeconds = 600;

/** Ends the server's container, if it runs. Docker starts another one. */
const restartScript =
  "docker ps --quiet --filter label=com.docker.swarm.service.name=vault_vault | xargs -r docker stop >/dev/null";

/**
 * Runs an action with the servers on all managers that answer.
 *
 * @throws OperationError when no manager answers.
 */
export async function withVaultServers<T>(
  access: ClusterAccess,
  action: (servers: readonly VaultServer[]) => Promise<T>,
): Promise<T> {
  return withAnsweringManagers(access, async (connections) => {
    if (connections.length === 0)
      throw new OperationError("Vault: no manager answers; check them with `swarmctl node ls`.");
    return action(connections.map(vaultServerOn));
  });
}

/** The Vault server on the manager that an SSH connection leads to. */
export function vaultServerOn(ssh: SshConnection): VaultServer {
  return {
    name: ssh.target.name,
    url: `http://127.0.0.1:${localPort}`,
    agent: new ForwardAgent(ssh, localPort),
    run: (script) => ssh.run(["sudo", "sh", "-c", script], { timeoutSeconds: scriptSeconds }),
    restart: async () => {
      await ssh.run(["sudo", "sh", "-c", restartScript], { timeoutSeconds: scriptSeconds });
    },
  };
}

const sealStatus = z.object({ initialized: z.boolean(), sealed: z.boolean() });
export type SealStatus = z.output<typeof sealStatus>;

/** Whether a server has data, and whether it can read it. */
export async function sealStatusOf(server: VaultServer): Promise<SealStatus> {
  return sealStatus.parse(await askVault(server, "sys/seal-status"));
}

const leader = z.object({
  is_self: z.boolean(),
  leader_address: z.string().default(""),
  raft_applied_index: z.int().default(0),
});

/**
 * What a server says about the quorum: whether it is the active one, the address of that, and the number of the last
 * change that it has.
 */
export async function leaderStatusOf(server: VaultServer): Promise<z.output<typeof leader>> {
  return leader.parse(await askVault(server, "sys/leader"));
}

/**
 * Waits for the active server. The others pass most requests on to it, but no snapshots.
 *
 * @throws OperationError with what each server says.
 */
export async function activeServer(servers: readonly VaultServer[], deadlineSeconds: number): Promise<VaultServer> {
  return waitFor({ what: "an active Vault server", deadlineSeconds }, async () => {
    const states = await Promise.all(
      servers
        .map(async (server) => {
          const { sealed } = await sealStatusOf(server);
          const isActive = !sealed && (await leaderStatusOf(server)).is_self;
          return { server, state: sealed ? "sealed" : isActive ? "active" : "standby" };
        })
        .map((asked, index) => asked.catch((error: unknown) => ({ server: servers[index], state: messageOf(error) }))),
    );
    const active = states.find(({ state }) => state === "active")?.server;
    return active ?? new Pending(states.map(({ server, state }) => `${server?.name ?? ""}: ${state}`).join(", "));
  }).catch((cause: unknown) => {
    const advice = 'see "A Vault server does not work" in docs/runbook.md';
    throw new OperationError(`Vault: no server is active; ${advice}`, { cause });
  });
}
