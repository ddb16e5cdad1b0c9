import { z } from "zod";
import type { StoredSecret } from "../../settings/specs";
import { OperationError } from "../errors";
import { OpenStack } from "./client";
import { createCredential, removeCredential } from "./credentials";

const keyManager = "key-manager";

/**
 * Stores a text in Barbican, and creates an application credential that can read only this text, and change nothing.
 *
 * @param environment names the cloud, as for `OpenStack.open`.
 * @param name name of the secret in Barbican.
 * @throws OperationError when the cloud refuses one of them. Nothing is stored then.
 */
export async function storeSecret(environment: NodeJS.ProcessEnv, name: string, text: string): Promise<StoredSecret> {
  const cloud = await OpenStack.open(environment);
  if (!cloud.has(keyManager))
    throw new OperationError(
      "settings.vault.barbican: this cloud has no Barbican; remove the key, or use settings.vault.transit.",
    );
  const { secret_ref: reference } = await cloud.request(
    keyManager,
    "/v1/secrets",
    z.object({ secret_ref: z.string() }),
    { name, payload: text, payload_content_type: "text/plain" },
  );
  // the host in the reference is wrong on many clouds, because clients use only the id
  const id = reference.split("/").at(-1) ?? "";
  const url = `${cloud.endpointOf(keyManager)}${pathOf(id)}/payload`;
  let reader: StoredSecret["credential"] | undefined;
  try {
    // the ACL lets the role "reader" read the secret
    await cloud.put(keyManager, `${pathOf(id)}/acl`, { read: { users: [cloud.userId] } });
    const rules = [{ service: keyManager, method: "GET", path: new URL(url).pathname }];
    reader = await createCredential(cloud, `${name}-${id}`, { role: "reader", rules });
    await (await OpenStack.open(environment, reader)).text(keyManager, `${pathOf(id)}/payload`);
    return { id, url, authUrl: cloud.endpointOf("identity"), credential: reader };
  } catch (error) {
    await cloud.delete(keyManager, pathOf(id));
    if (reader !== undefined) await removeCredential(cloud, reader);
    throw new OperationError(
      "barbican: cannot create a credential that reads only one secret; docs/vault.md#use-barbican says what this needs",
      { cause: error },
    );
  }
}

/**
 * Deletes the secret and its credential.
 *
 * @param say receives a message if Keystone keeps the credential: only the user who created it can delete it. Without
 *   the secret, it can read nothing.
 */
export async function removeSecret(
  environment: NodeJS.ProcessEnv,
  { id, credential }: StoredSecret,
  say: (line: string) => void,
): Promise<void> {
  const cloud = await OpenStack.open(environment);
  await cloud.delete(keyManager, pathOf(id));
  const refusal = await removeCredential(cloud, credential);
  if (refusal !== undefined)
    say(`The application credential ${credential.id} still exists, but can no longer read anything: ${refusal}`);
}

function pathOf(id: string): string {
  return `/v1/secrets/${id}`;
}
