import * as pulumi from "@pulumi/pulumi";
import type { Repairs, WrappedTokens } from "../settings/specs";
import type { ClusterSpec } from "./cluster-spec";
import { createDataDisk } from "./data-disk";
import type { ManagerQuorum } from "./manager-quorum";
import { createMembership, labelsOf } from "./membership";
import { SwarmNode } from "./node";
import type { NodeSources } from "./node-sources";
import { createParking } from "./parking";
import type { PlannedWorker } from "./plan";
import type { ChildOptions } from "./stack-context";
import { templateHash, userDataOf, type UserDataArgs } from "./user-data";

export interface WorkerGroupArgs extends NodeSources {
  /** The workers of the group. Each becomes a server and a membership. */
  readonly workers: readonly PlannedWorker[];
  /** Workers of the group whose servers are stopped. They have no membership. */
  readonly stopped: readonly PlannedWorker[];
  readonly quorum: ManagerQuorum;
  /** The parts of the swarm that this update repairs. */
  readonly repairs: Repairs;
  /** Join token for workers, from the last update; secret. Absent while there is no swarm, and with Vault. */
  readonly joinToken?: pulumi.Output<string>;
  /** Join tokens that Vault accepts once, by node. */
  readonly wrappedTokens?: WrappedTokens;
}

/** What the user data of a worker has to join the swarm with; nothing if the program sends the token over SSH. */
function joinTokenOf(
  { joinToken, wrappedTokens }: Pick<WorkerGroupArgs, "joinToken" | "wrappedTokens">,
  name: string,
): Pick<UserDataArgs, "joinToken" | "vaultAuthority"> {
  const wrapped = wrappedTokens?.tokens.get(name);
  if (wrappedTokens !== undefined && wrapped !== undefined)
    return { joinToken: pulumi.secret(wrapped), vaultAuthority: wrappedTokens.authority };
  return joinToken === undefined ? {} : { joinToken };
}

/** The template of a group's workers, which all have the same settings. It is rendered once for all of them. */
function templateOf({ settings, plan, network, workers, stopped }: WorkerGroupArgs): pulumi.Output<string> {
  const [worker = { flavor: "" }] = [...workers, ...stopped];
  return network.mtu.apply((mtu) => templateHash(settings, plan, mtu, worker));
}

/**
 * The workers of one group: their servers, their data disks if they have any, and their memberships of the swarm. The
 * plan decides which ordinals exist.
 */
export class WorkerGroup extends pulumi.ComponentResource {
  readonly nodes: readonly SwarmNode[];
  readonly stopped: readonly SwarmNode[];
  /** Registered when every worker of the group is ready. */
  readonly memberships: readonly pulumi.Resource[];

  constructor(name: string, args: WorkerGroupArgs, opts?: pulumi.ComponentResourceOptions) {
    super("swarm:compute:WorkerGroup", name, { workers: args.workers.length }, opts);
    const template = templateOf(args);
    this.nodes = args.workers.map((worker) => this.node(name, args, worker, { template }));
    this.stopped = args.stopped.map((worker) => this.node(name, args, worker, { template, isStopped: true }));
    this.memberships = this.nodes.map((node, index) => this.membership(name, args, node, args.workers[index]));
    this.registerOutputs({});
  }

  private node(
    name: string,
    args: WorkerGroupArgs,
    { place, flavor, hasUserNamespaces = false }: PlannedWorker,
    { template, isStopped = false }: { readonly template: pulumi.Output<string>; readonly isStopped?: boolean },
  ): SwarmNode {
    const { settings, plan, network, firewall, identity, quorum } = args;
    const token = joinTokenOf(args, place.name);
    return new SwarmNode(
      `${name}-${place.ordinal}`,
      {
        cluster: settings.clusterName,
        mark: identity.mark,
        place,
        network,
        securityGroupIds: firewall.workerGroupIds,
        flavor,
        failedServers: args.failedServers,
        image: settings.image,
        imageId: args.imageId,
        rootDisk: settings.rootDisk,
        dockerDisk: settings.dockerDisk,
        ...(settings.keyPair === undefined ? {} : { keyPair: settings.keyPair }),
        template,
        holdsToken: "joinToken" in token,
        hasUserNamespaces,
        ...(isStopped
          ? {
              stopAfter: (address) =>
                createParking(
                  `${name}-parking-${place.ordinal}`,
                  { place, address, keys: identity.keysOf(place.name), settings, access: quorum.access },
                  { parent: this, deletedWith: firewall.anchor },
                ),
            }
          : {}),
        userData: userDataOf({ settings, plan, identity, mtu: network.mtu, hasUserNamespaces, ...token }, place),
      },
      { parent: this },
    );
  }

  private membership(
    name: string,
    { settings, plan, identity, firewall, quorum, repairs }: WorkerGroupArgs,
    node: SwarmNode,
    worker?: PlannedWorker,
  ): pulumi.Resource {
    const disk =
      worker?.dataDisk === undefined
        ? undefined
        : createDataDisk(
            `${name}-data-${node.place.ordinal}`,
            { node, mark: identity.mark, disk: worker.dataDisk },
            { parent: this },
          );
    return createMembership(
      `${name}-membership-${node.place.ordinal}`,
      {
        node,
        keys: identity.keysOf(node.place.name),
        admins: settings.admins,
        labels: labelsOf(node, worker?.labels),
        consulServers: plan.consulServers,
        dataDisk: disk,
        deadlines: settings.deadlines,
        repairs,
        access: quorum.access,
        cluster: firewall.anchor,
      },
      {
        parent: this,
        dependsOn: [node.server, quorum.swarm, ...firewall.rules, ...(disk === undefined ? [] : [disk.attachment])],
      },
    );
  }
}

/** Creates the groups of a cluster. */
export function createWorkerGroups(
  spec: ClusterSpec,
  foundation: Pick<WorkerGroupArgs, "identity" | "network" | "firewall" | "imageId">,
  quorum: ManagerQuorum,
  child: ChildOptions,
): readonly WorkerGroup[] {
  const { settings, plan, previous } = spec;
  return Object.entries(plan.workers).map(
    ([group, workers]) =>
      new WorkerGroup(
        `${settings.clusterName}-workers-${group}`,
        {
          ...spec,
          ...foundation,
          workers,
          stopped: plan.stopped[group] ?? [],
          quorum,
          ...(previous.joinToken === undefined ? {} : { joinToken: previous.joinToken }),
        },
        child({}),
      ),
  );
}
