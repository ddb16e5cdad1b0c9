import { X509Certificate } from "node:crypto";
import type { ClusterAccess } from "../../settings/outputs";
import type { DockerNode } from "../connection/docker";
import { tryOnce, withManager, withManagers } from "../connection/managers";
import { OperationError } from "../errors";
import { Pending, waitFor } from "../wait";
import { listNodes, type SwarmNodeState } from "./nodes";
import { inspectSwarm, updateSwarm, type SwarmObject } from "./swarm-object";

/** The keys that the swarm itself keeps. */
export interface SwarmKeys {
  readonly joinTokens: { readonly manager: string; readonly worker: string };
  /** End of the root certificate, in milliseconds since 1970; undefined if the engine does not report it. */
  readonly authorityEnd: number | undefined;
  readonly isAuthorityRotating: boolean;
  /** True if a restarted manager needs the unlock key. */
  readonly isLocked: boolean;
}

export async function readSwarmKeys(access: ClusterAccess): Promise<SwarmKeys> {
  const swarm = await withManager(access, inspectSwarm, tryOnce);
  const root = swarm.TLSInfo?.TrustRoot;
  return {
    joinTokens: joinTokensOf(swarm),
    authorityEnd: root === undefined ? undefined : Date.parse(new X509Certificate(root).validTo),
    isAuthorityRotating: swarm.RootRotationInProgress === true,
    isLocked: swarm.Spec.EncryptionConfig?.AutoLockManagers === true,
  };
}

export function joinTokensOf({ JoinTokens }: SwarmObject): SwarmKeys["joinTokens"] {
  return { manager: JoinTokens.Manager, worker: JoinTokens.Worker };
}

const allRoles = ["manager", "worker"] as const;
type Role = (typeof allRoles)[number];

/** Docker does not record when it made a token, so a label of the swarm does. */
function rotationLabel(role: Role): string {
  return `swarm.${role}-token-rotated`;
}

/** Milliseconds since 1970, by role. Absent if this program has never rotated the token. */
export type TokenRotations = Readonly<Partial<Record<Role, number>>>;

/** Returns when this program last rotated each join token. A token that Docker's own command rotated is younger. */
export function tokenRotationsOf({ Spec }: SwarmObject): TokenRotations {
  return Object.fromEntries(
    allRoles
      .map((role) => [role, Date.parse(Spec.Labels?.[rotationLabel(role)] ?? "")] as const)
      .filter(([, time]) => !Number.isNaN(time)),
  );
}

/**
 * Makes new join tokens. Nodes in the swarm do not need them; the next update gives them to new nodes.
 *
 * @param roles whose tokens. Default: both.
 */
export async function rotateJoinTokens(access: ClusterAccess, roles: readonly Role[] = allRoles): Promise<void> {
  await withManager(access, (manager) => rotateTokensOn(manager, roles));
}

/**
 * Makes a new join token for workers if a worker has joined since the last rotation. The swarm knows both times, so a
 * later call makes up for one that was interrupted.
 *
 * @returns true if it made one.
 */
export async function rotateUsedWorkerToken(manager: DockerNode): Promise<boolean> {
  const [swarm, nodes] = await Promise.all([inspectSwarm(manager), listNodes(manager)]);
  const { worker: rotatedAt = 0 } = tokenRotationsOf(swarm);
  const isUsed = nodes.some(({ Spec, CreatedAt = "" }) => Spec.Role === "worker" && Date.parse(CreatedAt) > rotatedAt);
  if (isUsed) await rotateTokensOn(manager, ["worker"]);
  return isUsed;
}

async function rotateTokensOn(manager: DockerNode, roles: readonly Role[]): Promise<void> {
  const labels = Object.fromEntries(roles.map((role) => [rotationLabel(role), new Date().toISOString()]));
  await updateSwarm(manager, (spec) => ({ ...spec, Labels: { ...spec.Labels, ...labels } }), {
    rotateManagerToken: roles.includes("manager"),
    rotateWorkerToken: roles.includes("worker"),
  });
}

/** Turns autolock on or off. */
export async function setAutolock(manager: DockerNode, isOn: boolean): Promise<void> {
  await updateSwarm(manager, (spec) =>
    (spec.EncryptionConfig?.AutoLockManagers === true) === isOn
      ? undefined
      : { ...spec, EncryptionConfig: { AutoLockManagers: isOn } },
  );
}

/**
 * Returns the key that unlocks a manager after a restart; secret. There is one only with autolock.
 *
 * @param rotate true to make a new one first. The managers get it within seconds; one that is down then needs the old
 *   key once more.
 */
export async function unlockKey(manager: DockerNode, rotate: boolean): Promise<string> {
  const argv = ["docker", "swarm", "unlock-key", "--quiet", ...(rotate ? ["--rotate"] : [])];
  return (await manager.ssh.run(argv, { timeoutSeconds: unlockKeySeconds })).trim();
}

const unlockKeySeconds = 60;

/**
 * Replaces the swarm's certificate authority, and waits until every node has a certificate of the new one. Until then
 * the nodes trust both. Continues a rotation that was interrupted.
 *
 * @throws OperationError if a node is not ready: the rotation would wait for it forever. Nothing was changed then.
 */
export async function rotateAuthority(access: ClusterAccess, deadlineSeconds: number): Promise<void> {
  await withManagers(access, async (managers) => {
    await managers.use(beginAuthority);
    await waitFor({ what: "every node to have a certificate of the new authority", deadlineSeconds }, async () =>
      managers.use(authorityProgress),
    );
  });
}

async function beginAuthority(manager: DockerNode): Promise<void> {
  if ((await inspectSwarm(manager)).RootRotationInProgress === true) return;
  const absent = (await listNodes(manager)).filter(({ Status }) => Status.State !== "ready");
  if (absent.length > 0)
    throw new OperationError(
      `${absent.map(nameOf).join(", ")}: ` +
        "not ready, and the swarm keeps the old authority until every node has a new certificate. " +
        "Bring each back, or remove it with `swarmctl node replace NODE` or `docker node rm`.",
    );
  await updateSwarm(manager, ({ CAConfig, ...spec }) => ({
    ...spec,
    CAConfig: { ...CAConfig, ForceRotate: (CAConfig?.ForceRotate ?? 0) + 1 },
  }));
}

async function authorityProgress(manager: DockerNode): Promise<true | Pending> {
  const [{ RootRotationInProgress, TLSInfo }, nodes] = await Promise.all([inspectSwarm(manager), listNodes(manager)]);
  const old = nodes.filter(
    ({ Description }) =>
      Description?.TLSInfo?.TrustRoot !== TLSInfo?.TrustRoot ||
      Description?.TLSInfo?.CertIssuerPublicKey !== TLSInfo?.CertIssuerPublicKey,
  );
  if (old.length > 0)
    return new Pending(`${old.map(nameOf).join(", ")} ${old.length === 1 ? "has" : "have"} the old one`);
  return RootRotationInProgress === true ? new Pending("the swarm is finishing the rotation") : true;
}

function nameOf({ ID, Description }: SwarmNodeState): string {
  return Description?.Hostname ?? ID;
}
