import type { NetworkInspectInfo } from "dockerode";
import type { DockerNode } from "../../connection/docker";
import { isMissing } from "../../connection/third-party-errors";
import { readPause, type Pause } from "../../swarm/autoscaler-pause";
import type { ObservedNetwork } from "../../swarm/drift-finding";
import { listNodes, type SwarmNodeState } from "../../swarm/nodes";
import { listOverlays } from "../../swarm/overlay-networks";
import { joinTokensOf, tokenRotationsOf, type TokenRotations } from "../../swarm/swarm-keys";
import { inspectSwarm } from "../../swarm/swarm-object";
import { listed, type ListedCertificate } from "../../tls/renew-certificates";
import { readCertificates } from "../../tls/certificate-store";
import {
  listEndedTasks,
  listRunningTasks,
  listServices,
  type SwarmService,
  type SwarmTask,
} from "../../swarm/services";

/** An overlay network, as Docker reports it. */
export interface Overlay extends ObservedNetwork {
  readonly Options?: Readonly<Record<string, string>> | undefined;
  readonly IPAM?:
    { readonly Config?: readonly { readonly Subnet?: string | undefined }[] | null | undefined } | undefined;
  /** Addresses by subnet. Docker 29 reports them, earlier versions do not. */
  readonly Status?:
    | {
        readonly IPAM?: {
          readonly Subnets?: Readonly<
            Record<string, { readonly IPsInUse: number; readonly DynamicIPsAvailable: number }>
          >;
        };
      }
    | undefined;
}

export interface SwarmFacts {
  /** Name of the manager that answered. */
  readonly manager: string;
  readonly id: string;
  /** Milliseconds since 1970. */
  readonly createdAt: number;
  readonly joinTokens: { readonly manager: string; readonly worker: string };
  readonly tokensRotatedAt: TokenRotations;
  readonly nodes: readonly SwarmNodeState[];
  readonly networks: readonly Overlay[];
  readonly services: readonly SwarmService[];
  /** The tasks that should run. */
  readonly tasks: readonly SwarmTask[];
  /** The last tasks that ended. */
  readonly endedTasks: readonly SwarmTask[];
  readonly pause: Pause | undefined;
  /** The certificates for HTTPS; empty without `swarm:tls`. */
  readonly certificates: readonly ListedCertificate[];
}

/** Reads the swarm from a manager with a quorum. */
export async function readSwarm(manager: DockerNode): Promise<SwarmFacts> {
  const [swarm, nodes, overlays, services, tasks, endedTasks, pause, certificates] = await Promise.all([
    inspectSwarm(manager),
    listNodes(manager),
    listOverlays(manager),
    listServices(manager),
    listRunningTasks(manager),
    listEndedTasks(manager),
    readPause(manager),
    readCertificates(manager),
  ]);
  return {
    manager: manager.ssh.target.name,
    id: swarm.ID,
    createdAt: Date.parse(swarm.CreatedAt),
    joinTokens: joinTokensOf(swarm),
    tokensRotatedAt: tokenRotationsOf(swarm),
    nodes,
    networks: await Promise.all(overlays.map(async (overlay) => inspect(manager, overlay))),
    services,
    tasks,
    endedTasks,
    pause,
    certificates: listed(certificates),
  };
}

/** Only an inspection tells the addresses in use. */
async function inspect({ api }: DockerNode, overlay: NetworkInspectInfo): Promise<Overlay> {
  return (api.getNetwork(overlay.Id).inspect() as Promise<Overlay>).catch((error: unknown) => {
    // removed in the meantime
    if (isMissing(error)) return overlay;
    throw error;
  });
}
