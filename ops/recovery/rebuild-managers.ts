import { utils } from "ssh2";
import { parseDocument } from "yaml";
import { z } from "zod";
import { parseAs } from "../../settings/json";
import type { ClusterAccess } from "../../settings/outputs";
import { hostKeyVariable } from "../../settings/specs";
import { OperationError } from "../errors";
import { OpenStack } from "../openstack/client";
import { listServers } from "../openstack/find-marked";
import { serversIn, type StateResource } from "../stack-state/state";
import { Pending, waitFor } from "../wait";
import { withRaftManagers } from "./raft-manager";
import { silentManagers, type ClusterRecovery } from "./recover-cluster";

/** Deadline in seconds for Nova to accept a rebuild. It refuses one while it records that the server has lost power. */
const acceptSeconds = 120;

/** A request to Nova that gives a server a new disk (Compute API, "Rebuild Server"). */
export interface Rebuild {
  readonly name: string;
  readonly id: string;
  /** 2.57 accepts new user data; 2.93 also replaces the content of a root volume. */
  readonly microversion: "2.57" | "2.93";
  readonly imageRef: string;
  /** Secret: it contains the host key. */
  readonly userData: string;
}

/**
 * Erases the disks of managers, and waits until they have booted. The servers keep their ids and addresses, so the
 * stack's state stays right. An update cannot do this: it removes a manager from the swarm before it replaces it.
 *
 * @param state the stack's state, with its secrets in clear text.
 * @throws OperationError if the state or the cloud lacks one of the servers. Nothing was changed then.
 */
export async function rebuildManagers(
  { outputs, environment, say }: ClusterRecovery,
  names: readonly string[],
  state: readonly StateResource[],
): Promise<void> {
  if (names.length === 0) return;
  const rebuilds = names.map((name) => planRebuild(name, outputs.access, state));
  const cloud = await OpenStack.open(environment);
  const servers = await listServers(cloud, outputs.clusterName);
  const gone = rebuilds.find(({ id }) => !servers.some((server) => server.id === id));
  if (gone !== undefined)
    throw new OperationError(`${gone.name}: the cloud does not have its server; add --lost=${gone.name}.`);
  for (const { name, id, microversion, imageRef, userData } of rebuilds) {
    say(`${name}: rebuilding its server.`);
    const rebuild = { imageRef, user_data: Buffer.from(userData).toString("base64") };
    await waitFor({ what: `Nova to accept the rebuild of ${name}`, deadlineSeconds: acceptSeconds, say }, () =>
      cloud.act(id, { rebuild }, microversion),
    );
  }
  const deadlineSeconds = outputs.deadlines.nodeReadyMinutes * 60;
  await waitFor({ what: "the rebuilt managers to boot", deadlineSeconds, intervalSeconds: 10, say }, async () => {
    const waiting = (await listServers(cloud, outputs.clusterName)).filter(
      ({ id, status }) => status !== "ACTIVE" && rebuilds.some((rebuild) => rebuild.id === id),
    );
    // a server that was off stays off
    for (const { id, status } of waiting) if (status === "SHUTOFF") await cloud.act(id, { "os-start": null });
    if (waiting.length > 0) return new Pending(waiting.map(({ name, status }) => `${name} is ${status}`).join(", "));
    return withRaftManagers(outputs, async (managers) => {
      const silent = silentManagers(outputs, managers).filter((name) => names.includes(name));
      if (silent.length > 0) return new Pending(`no answer from ${silent.join(", ")}`);
      // if the swarm came first, Docker would create this network itself, with the wrong MTU
      await Promise.all(managers.map(({ run }) => run("docker network inspect docker_gwbridge")));
      return true;
    });
  });
}

const serverInputs = z.object({
  userData: z.string().startsWith("#cloud-config"),
  blockDevices: z.array(z.object({ uuid: z.string().optional(), destinationType: z.string() })).default([]),
});
const membershipInputs = z.object({ environment: z.object({ SWARM_SPEC: z.string(), [hostKeyVariable]: z.string() }) });

/**
 * Plans the rebuild of a manager from its image and its first user data. That has the SSH keys of that time, so it gets
 * the current ones. Pure.
 */
export function planRebuild(name: string, { privateKey }: ClusterAccess, state: readonly StateResource[]): Rebuild {
  const server = serversIn(state).find(({ inputs }) => inputs?.["name"] === name);
  const inputs = serverInputs.safeParse(server?.inputs).data;
  const root = inputs?.blockDevices[0];
  const imageRef = root?.uuid ?? server?.outputs?.["imageId"];
  if (server?.id === undefined || inputs === undefined || typeof imageRef !== "string")
    throw new OperationError(`${name}: the stack's state lacks its image or user data; add --lost=${name}.`);
  const config = parseDocument(inputs.userData);
  // the user after "default" (cloudinit/render.ts)
  config.setIn(["users", 1, "ssh_authorized_keys"], [publicKeyOf(privateKey)]);
  const hostKey = rotatedHostKey(name, state);
  if (hostKey !== undefined) config.set("ssh_keys", { ed25519_private: hostKey, ed25519_public: publicKeyOf(hostKey) });
  const microversion = root?.destinationType === "volume" ? "2.93" : "2.57";
  return { name, id: server.id, microversion, imageRef, userData: config.toString({ lineWidth: 0 }) };
}

/** The private host key that the node's membership gives it; undefined if host keys were never rotated. */
function rotatedHostKey(name: string, state: readonly StateResource[]): string | undefined {
  return state
    .flatMap(({ inputs }) => membershipInputs.safeParse(inputs).data?.environment ?? [])
    .find(({ SWARM_SPEC: spec }) => parseAs(z.object({ name: z.string() }), spec)?.name === name)?.[hostKeyVariable];
}

function publicKeyOf(privateKey: string): string {
  const key = utils.parseKey(privateKey);
  if (key instanceof Error) throw new OperationError("the stack's state has a damaged SSH key", { cause: key });
  return `${key.type} ${key.getPublicSSH().toString("base64")}`;
}
