import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import { request, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { OperationError } from "../errors";
import { Pending, waitFor } from "../wait";
import { writeSnapshot } from "../write-snapshot";
import { logInToVault } from "./login";
import { askVault, VaultRefusal } from "./ask";
import { activeServer, leaderStatusOf, sealStatusOf, type VaultServer } from "./server";

/** Deadline in seconds for the active server to answer. */
const activeSeconds = 60;
/** Deadline in seconds for a server to be back after its restart. */
const restartSeconds = 600;
/** Deadline in seconds for a transfer. */
const transferSeconds = 600;

const snapshotPath = "sys/storage/raft/snapshot";

/** Writes a snapshot of all data to a new file. The data in it stays encrypted. */
export async function saveSnapshot(
  servers: readonly VaultServer[],
  keys: readonly string[],
  path: string,
): Promise<void> {
  const server = await activeServer(servers, activeSeconds);
  await writeSnapshot(path, await send(server, "GET", await logInToVault(server, keys)));
}

/**
 * Replaces all data with that of a snapshot, then restarts the servers that run. The snapshot may come from another cluster, and
 * without a restart the servers would keep their old keys in memory, for the data and for the connections between them.
 *
 * @throws OperationError when Vault refuses it, because it is damaged, the disk is full, or the servers could not
 *   unseal its data. Nothing was changed then.
 */
export async function restoreSnapshot(
  all: readonly VaultServer[],
  keys: readonly string[],
  path: string,
): Promise<void> {
  const server = await activeServer(all, activeSeconds);
  // the others get the data when they start
  const states = await Promise.all(all.map((one) => sealStatusOf(one).catch(() => ({ sealed: true }))));
  const servers = all.filter((one, index) => one === server || states[index]?.sealed === false);
  const token = await logInToVault(server, keys);
  try {
    // Not "snapshot-force", as Vault advises in its refusal: that would take data that nobody can unseal.
    (await send(server, "POST", token, path)).resume();
  } catch (cause) {
    if (!(cause instanceof VaultRefusal)) throw cause;
    const advice = cause.message.includes("no space left on device")
      ? 'free some space, see "NodeDiskFull" in docs/runbook.md'
      : "use a complete one that was saved with the current or the previous vaultKey, or the same transit key";
    throw new OperationError(`${path}: Vault refuses the snapshot; ${advice}`, { cause });
  }
  await waitFor({ what: `Vault on ${server.name} to restore the data`, deadlineSeconds: restartSeconds }, () =>
    hasRestored(server, token),
  );
  const { raft_applied_index: restoredIndex } = await leaderStatusOf(server);
  const onEach = async (what: string, probe: (server: VaultServer) => Promise<true | Pending>): Promise<void> => {
    await Promise.all(
      servers.map((one) =>
        waitFor({ what: `Vault on ${one.name} to ${what}`, deadlineSeconds: restartSeconds }, () => probe(one)),
      ),
    );
  };
  await onEach("have the restored data", (one) => hasApplied(one, restoredIndex));
  await Promise.all(servers.map((one) => one.restart()));
  await onEach("unseal", async (one) => ((await sealStatusOf(one)).sealed ? new Pending("it is sealed") : true));
  await activeServer(servers, restartSeconds);
}

/**
 * Whether the active server has the data of a snapshot. It answers the request before it restores the data.
 *
 * @param token a token that is newer than the snapshot, so the restored Vault does not know it.
 */
async function hasRestored(server: VaultServer, token: string): Promise<true | Pending> {
  try {
    await askVault(server, "auth/token/lookup-self", { token });
    return new Pending("it still has the old data");
  } catch (error) {
    if (error instanceof VaultRefusal) return true;
    throw error;
  }
}

/**
 * Whether a server has applied a change of the raft log. Once it has data that it cannot decrypt, it answers every
 * request with 500.
 */
async function hasApplied(server: VaultServer, index: number): Promise<true | Pending> {
  try {
    const { raft_applied_index: applied } = await leaderStatusOf(server);
    return applied >= index ? true : new Pending(`it has applied ${applied} of ${index} changes`);
  } catch (error) {
    if (error instanceof VaultRefusal && error.status === 500) return true;
    throw error;
  }
}

/**
 * Sends a request whose body or response is a snapshot. Both are streamed, because a snapshot can be large.
 *
 * @param file file to send as the body.
 */
async function send(
  server: VaultServer,
  method: "GET" | "POST",
  token: string,
  file?: string,
): Promise<IncomingMessage> {
  const length = file === undefined ? {} : { "Content-Length": (await stat(file)).size };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const sent = request(new URL(`/v1/${snapshotPath}`, server.url), {
      method,
      signal: AbortSignal.timeout(transferSeconds * 1000),
      headers: { "X-Vault-Token": token, ...length },
      ...(server.agent === undefined ? {} : { agent: server.agent }),
    });
    sent.on("response", resolve).on("error", reject);
    if (file === undefined) sent.end();
    else pipeline(createReadStream(file), sent).catch(reject);
  }).catch((cause: unknown) => {
    throw new OperationError(`Vault on ${server.name}: ${method} ${snapshotPath}: no response`, { cause });
  });
  const { statusCode = 0 } = response;
  if (statusCode >= 200 && statusCode < 300) return response;
  throw new VaultRefusal(
    `Vault on ${server.name}: ${method} ${snapshotPath}: ${statusCode} ${(await text(response)).trim()}`,
    statusCode,
  );
}
