import { z } from "zod";
import { cloudAccess, type CloudAccess } from "../../settings/specs";
import { messageOf } from "../errors";
import type { OpenStack } from "./client";

type Credential = CloudAccess["credential"];

/** What an application credential may do. */
export interface Rights {
  /** Keystone ignores access rules for its own API, so this should be the least role that works. */
  readonly role: string;
  /** The only requests that it may send. In a path, "*" stands for one segment. */
  readonly rules: readonly { readonly service: string; readonly method: string; readonly path: string }[];
}

/**
 * Creates an application credential of the user who is logged in.
 *
 * @param name must differ from those of the user's other credentials.
 */
export async function createCredential(cloud: OpenStack, name: string, { role, rules }: Rights): Promise<Credential> {
  const created = await cloud.request(
    "identity",
    credentialsOf(cloud),
    z.object({ application_credential: cloudAccess.shape.credential }),
    { application_credential: { name, roles: [{ name: role }], access_rules: rules } },
  );
  return created.application_credential;
}

/**
 * Deletes an application credential. Only the user who created it can do that.
 *
 * @returns why it still exists; undefined if it is deleted.
 */
export async function removeCredential(cloud: OpenStack, { id }: Credential): Promise<string | undefined> {
  return cloud.delete("identity", `${credentialsOf(cloud)}/${id}`).then(() => undefined, messageOf);
}

function credentialsOf({ userId }: OpenStack): string {
  return `/users/${userId}/application_credentials`;
}
