import { logInToVault } from "../../../ops/vault/login";
import { askVault } from "../../../ops/vault/ask";
import { activeServer, sealStatusOf, withVaultServers, type VaultServer } from "../../../ops/vault/server";
import type { ClusterOutputs } from "../../../settings/outputs";

/** Seconds for an emulated server to answer. */
const answerSeconds = 180;
const secret = "secret/data/shop/db";

/** Runs an action with the active server and the program's token. */
export async function withVault<T>(
  { access, vault }: Pick<ClusterOutputs, "access" | "vault">,
  action: (server: VaultServer, token: string) => Promise<T>,
  activeSeconds = answerSeconds,
): Promise<T> {
  return withVaultServers(access, async (all) => {
    const server = await activeServer(all, activeSeconds);
    return action(server, await logInToVault(server, vault?.keys ?? []));
  });
}

export async function writePassword(server: VaultServer, token: string, password: string): Promise<void> {
  await askVault(server, secret, { method: "POST", token, body: { data: { password } } });
}

/** Writes the password and reads it. The value is not compared, because a standby server may still have the old one. */
export async function writeAndRead(server: VaultServer, token: string, password: string): Promise<void> {
  await writePassword(server, token, password);
  await askVault(server, secret, { token });
}

/** @param activeSeconds time to wait for an active server among the managers that answer now. */
export async function readPassword(outputs: ClusterOutputs, activeSeconds?: number): Promise<unknown> {
  return withVault(
    outputs,
    async (server, token) => {
      const answer = await askVault(server, secret, { token });
      return (answer as { data: { data: { password: unknown } } }).data.data.password;
    },
    activeSeconds,
  );
}

/** Whether each manager has a server that has unsealed itself. */
export async function areUnsealed({ access }: ClusterOutputs): Promise<boolean> {
  return withVaultServers(access, async (all) => {
    const states = await Promise.all(all.map(sealStatusOf));
    return states.length === access.managers.length && states.every(({ sealed }) => !sealed);
  });
}
