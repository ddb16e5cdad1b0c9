import { randomUUID } from "node:crypto";
import { z } from "zod";
import type { CloudAccess } from "../../settings/specs";
import { OperationError } from "../errors";
import { OpenStack } from "./client";
import { createCredential, removeCredential } from "./credentials";

const service = "dns";

/**
 * Creates an application credential that can change the records of one zone in Designate, and nothing else there.
 *
 * @param environment names the cloud, as for `OpenStack.open`.
 * @param name start of the credential's name.
 * @returns the credential, with the URL of the zone's record sets.
 * @throws OperationError when the cloud has no such zone, or refuses the credential. Nothing is left then.
 */
export async function grantZone(environment: NodeJS.ProcessEnv, name: string, zone: string): Promise<CloudAccess> {
  const cloud = await OpenStack.open(environment);
  // Designate writes names with the dot at their end
  const [found] = await cloud.list(service, `/v2/zones?name=${zone}.`, "zones", z.object({ id: z.string() }));
  if (found === undefined)
    throw new OperationError(`settings.dns.zone: Designate has no zone "${zone}"; \`openstack zone list\` lists them.`);
  const records = `/v2/zones/${found.id}/recordsets`;
  const url = `${cloud.endpointOf(service)}${records}`;
  const { pathname: path } = new URL(url);
  const rules = [
    ...["GET", "POST"].map((method) => ({ service, method, path })),
    ...["GET", "PUT", "DELETE"].map((method) => ({ service, method, path: `${path}/*` })),
  ];
  let credential: CloudAccess["credential"] | undefined;
  try {
    credential = await createCredential(cloud, `${name}-${randomUUID()}`, { role: "member", rules });
    await (await OpenStack.open(environment, credential)).request(service, records, z.unknown());
    return { url, authUrl: cloud.endpointOf("identity"), credential };
  } catch (error) {
    if (credential !== undefined) await removeCredential(cloud, credential);
    throw new OperationError(
      `designate: cannot create a credential for the zone ${zone}; docs/https.md#designate says what this needs`,
      { cause: error },
    );
  }
}

/**
 * Deletes the credential of `grantZone`.
 *
 * @param say receives a message if Keystone keeps it, because another user has created it.
 */
export async function revokeZone(
  environment: NodeJS.ProcessEnv,
  { credential }: CloudAccess,
  say: (line: string) => void,
): Promise<void> {
  const refusal = await removeCredential(await OpenStack.open(environment), credential);
  if (refusal !== undefined)
    say(
      `The application credential ${credential.id} can still change DNS records. ` +
        `Ask the person who created it to run \`openstack application credential delete ${credential.id}\`. ${refusal}`,
    );
}
