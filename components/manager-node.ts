import type * as openstack from "@pulumi/openstack";
import type * as pulumi from "@pulumi/pulumi";
import type { VipFacts } from "../cloudinit/ingress";
import { SwarmNode } from "./node";
import type { NodeSources } from "./node-sources";
import type { ClusterPlan, PlannedManager } from "./plan";
import { grownHashes, templateHash, userDataOf } from "./user-data";

/** What the servers of all managers are made from. */
export interface ManagerNodeArgs extends NodeSources {
  /** `managers` has those of the last complete update. */
  readonly previous: { readonly managers: readonly { readonly name: string }[] };
}

/**
 * Creates the server of a manager in a server group. Its user data has no join token: cloud-init keeps the user data on
 * the disk, and whoever has the managers' token controls the swarm.
 */
export function createManagerNode(
  name: string,
  args: ManagerNodeArgs,
  planned: PlannedManager,
  group: openstack.compute.ServerGroup,
  parent: pulumi.Resource,
): SwarmNode {
  const { settings, plan, network, firewall, identity } = args;
  const vip = settings.ingressMode === "vip" ? virtualAddressOf(plan, planned) : undefined;
  return new SwarmNode(
    `${name}-${planned.place.zone}-${planned.place.ordinal}`,
    {
      cluster: settings.clusterName,
      mark: identity.mark,
      place: planned.place,
      network,
      securityGroupIds: firewall.managerGroupIds,
      address: planned.address,
      sharedAddresses: vip === undefined ? [] : [vip.address, ...(vip.ipv6 === undefined ? [] : [vip.ipv6])],
      flavor: planned.flavor,
      failedServers: args.failedServers,
      image: settings.image,
      imageId: args.imageId,
      rootDisk: settings.rootDisk,
      dockerDisk: settings.dockerDisk,
      ...(settings.keyPair === undefined ? {} : { keyPair: settings.keyPair }),
      serverGroupId: group.id,
      template: network.mtu.apply((mtu) => templateHash(settings, plan, mtu, planned, vip)),
      otherTemplates: network.mtu.apply((mtu) => grownHashes(settings, plan, mtu, planned, vip)),
      holdsToken: false,
      userData: userDataOf(
        { settings, plan, identity, mtu: network.mtu },
        planned.place,
        isAdded(args, planned) ? undefined : vip,
      ),
    },
    { parent },
  );
}

/**
 * True for a manager that is added to an existing cluster. Its user data has no keepalived: the running managers do not
 * know the new one yet, so that it would take the ingress address from them. `hold-ingress` starts keepalived there
 * when the others know it.
 */
function isAdded({ previous }: ManagerNodeArgs, { place }: PlannedManager): boolean {
  return previous.managers.length > 0 && !previous.managers.some(({ name }) => name === place.name);
}

/** What keepalived on a manager needs to know about the virtual address. */
export function virtualAddressOf(
  { addresses: { vip, prefix, ipv6 } }: ClusterPlan,
  { priority }: PlannedManager,
): VipFacts {
  return { address: vip, prefix, priority, ...(ipv6 === undefined ? {} : { ipv6: ipv6.vip }) };
}
