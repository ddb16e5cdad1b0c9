import type * as command from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import type { Admin } from "../settings/admins";
import { hostKeyVariable, type NodeSpec, type Repairs } from "../settings/specs";
import type { Settings } from "../settings/schema";
import { userNamespacesLabel } from "../settings/user-namespaces";
import type { DataDisk } from "./data-disk";
import type { NodeKeys } from "./identity";
import type { SwarmNode } from "./node";
import { createSwarmCommand } from "./swarm-command";

export interface MembershipArgs {
  readonly node: SwarmNode;
  readonly keys: NodeKeys;
  /** People with an account on the node. */
  readonly admins: readonly Admin[];
  readonly labels: pulumi.Input<Readonly<Record<string, string>>>;
  /** Stacks whose global services must run on the node before it counts as ready. Default: none. */
  readonly stacks?: readonly string[];
  /** IPv4 addresses of Consul's servers; empty without Consul. */
  readonly consulServers: readonly string[];
  /** The node's data disk, which is attached to its server already. Default: none. */
  readonly dataDisk?: DataDisk | undefined;
  readonly deadlines: Settings["deadlines"];
  /** The parts of the swarm that this update repairs. */
  readonly repairs: Repairs;
  /** Access to the cluster; secret. */
  readonly access: pulumi.Input<string>;
  /** A resource that is deleted only with the whole cluster. In that case the node does not need to leave the swarm. */
  readonly cluster: pulumi.Resource;
}

/**
 * The planned labels of a node, with those that describe its server: an edit of the group's `zone` or `userNamespaces`
 * does not change existing servers.
 */
export function labelsOf(
  node: SwarmNode,
  planned: Readonly<Record<string, string>> = {},
): pulumi.Output<Record<string, string>> {
  return pulumi.all([node.zone, node.hasUserNamespaces]).apply(([az, hasUserNamespaces]): Record<string, string> => ({
    ...planned,
    az,
    ...(hasUserNamespaces ? { [userNamespacesLabel]: "true" } : {}),
  }));
}

function diskSpec({ volume: { id, size } }: DataDisk): pulumi.Output<NonNullable<NodeSpec["dataDisk"]>> {
  return pulumi.all([id, size]).apply(([volume, gigabytes]) => ({ volume, gigabytes }));
}

/**
 * A node's membership of the swarm. It counts as created when the node is ready, has its labels and runs the services
 * of the given stacks. Deleting it drains the node and removes it from the swarm, before the server is deleted. A
 * replaced server gets a new membership.
 */
export function createMembership(
  name: string,
  args: MembershipArgs,
  opts: pulumi.CustomResourceOptions,
): command.local.Command {
  const { node, deadlines } = args;
  const spec: pulumi.Input<{ [Key in keyof NodeSpec]: pulumi.Input<NodeSpec[Key]> }> = {
    name: node.place.name,
    role: node.place.role,
    address: node.address,
    hostKey: args.keys.hostKey,
    serverId: node.server.id,
    labels: args.labels,
    holdsToken: node.holdsToken,
    stacks: [...(args.stacks ?? [])],
    ...(args.consulServers.length === 0 ? {} : { consulServers: [...args.consulServers] }),
    ...(args.admins.length === 0 ? {} : { admins: args.admins.map(({ name, keys }) => ({ name, keys: [...keys] })) }),
    ...(args.keys.loginKeys === undefined ? {} : { loginKeys: args.keys.loginKeys }),
    ...(args.dataDisk === undefined ? {} : { dataDisk: diskSpec(args.dataDisk) }),
    readySeconds: deadlines.nodeReadyMinutes * 60,
    drainSeconds: deadlines.drainMinutes * 60,
  };
  return createSwarmCommand(
    name,
    {
      create: "admit-node",
      delete: "remove-node",
      access: args.access,
      spec,
      ...(args.keys.newHostKey === undefined ? {} : { secrets: { [hostKeyVariable]: args.keys.newHostKey } }),
      repair: args.repairs.nodes.get(node.place.name),
    },
    // without `replaceWith` a replaced server would not be drained: Pulumi would only update the membership with the
    // new id
    pulumi.mergeOptions(opts, { deletedWith: args.cluster, replaceWith: [node.server] }),
  );
}
