import { retryOnConflict, type DockerNode } from "../connection/docker";

/** The fields of Docker's swarm object that this program reads (Engine API, GET /swarm). Periods are in nanoseconds. */
export interface SwarmObject {
  readonly ID: string;
  readonly CreatedAt: string;
  readonly Version: { readonly Index: number };
  readonly Spec: {
    readonly Labels?: Readonly<Record<string, string>> | null;
    readonly Dispatcher?: { readonly HeartbeatPeriod?: number };
    readonly CAConfig?: { readonly NodeCertExpiry?: number; readonly ForceRotate?: number };
    readonly EncryptionConfig?: { readonly AutoLockManagers?: boolean };
  };
  readonly JoinTokens: { readonly Manager: string; readonly Worker: string };
  /** The certificate authority that nodes should use. */
  readonly TLSInfo?: NodeAuthority;
  /** True until every node has a certificate of the new authority. */
  readonly RootRotationInProgress?: boolean;
}

/** The authority of a certificate: its own certificate (PEM), and the key that signed. */
export interface NodeAuthority {
  readonly TrustRoot?: string;
  readonly CertIssuerPublicKey?: string;
}

export async function inspectSwarm(manager: DockerNode): Promise<SwarmObject> {
  return (await manager.api.swarmInspect()) as SwarmObject;
}

/**
 * Changes the swarm's specification.
 *
 * @param change returns the new specification; undefined to change nothing.
 * @param query more parameters of POST /swarm/update.
 */
export async function updateSwarm(
  manager: DockerNode,
  change: (spec: SwarmObject["Spec"], swarm: SwarmObject) => SwarmObject["Spec"] | undefined,
  query: Readonly<Record<string, boolean>> = {},
): Promise<void> {
  await retryOnConflict(async () => {
    const swarm = await inspectSwarm(manager);
    const spec = change(swarm.Spec, swarm);
    if (spec !== undefined)
      await manager.api.swarmUpdate({ _query: { version: swarm.Version.Index, ...query }, _body: spec });
  });
}
