import { firewallRuleType, serverType } from "../resource-types";
import type { OpenStack } from "./client";
import type { CloudResource } from "./cloud-resource";
import {
  byName,
  findAttachments,
  findBalancers,
  findDnsRecords,
  findFloatingIps,
  findGroups,
  findInterfaces,
  findPorts,
  findRules,
  findServerGroups,
  findServers,
  findVolumes,
  type FindResources,
} from "./find-marked";

/** A kind of cloud resource: its type in Pulumi, how to list it, and where its API is. */
interface Kind {
  readonly kind: CloudResource["kind"];
  readonly type: string;
  readonly find: FindResources;
  /** Type of the service that has the API, as in the cloud's catalogue. */
  readonly service: string;
  /** Path of the list of these resources, with a slash at its end. */
  readonly path: string;
}

/** All kinds in the order of removal: a resource is removed after everything that uses it. */
export const resourceKinds: readonly Kind[] = [
  { kind: "server", type: serverType, find: findServers, service: "compute", path: "/servers/" },
  {
    kind: "volume attachment",
    type: "openstack:compute/volumeAttach:VolumeAttach",
    find: findAttachments,
    service: "compute",
    path: "/servers/",
  },
  {
    kind: "volume",
    type: "openstack:blockstorage/volume:Volume",
    find: findVolumes,
    service: "block-storage",
    path: "/volumes/",
  },
  {
    kind: "load balancer",
    type: "openstack:loadbalancer/loadBalancer:LoadBalancer",
    find: findBalancers,
    service: "load-balancer",
    path: "/v2/lbaas/loadbalancers/",
  },
  {
    kind: "floating IP",
    type: "openstack:networking/floatingIp:FloatingIp",
    find: findFloatingIps,
    service: "network",
    path: "/v2.0/floatingips/",
  },
  {
    kind: "router interface",
    type: "openstack:networking/routerInterface:RouterInterface",
    find: findInterfaces,
    service: "network",
    path: "/v2.0/routers/",
  },
  { kind: "port", type: "openstack:networking/port:Port", find: findPorts, service: "network", path: "/v2.0/ports/" },
  {
    kind: "router",
    type: "openstack:networking/router:Router",
    find: byName("router", "routers"),
    service: "network",
    path: "/v2.0/routers/",
  },
  {
    kind: "subnet",
    type: "openstack:networking/subnet:Subnet",
    find: byName("subnet", "subnets"),
    service: "network",
    path: "/v2.0/subnets/",
  },
  {
    kind: "network",
    type: "openstack:networking/network:Network",
    find: byName("network", "networks"),
    service: "network",
    path: "/v2.0/networks/",
  },
  {
    kind: "security rule",
    type: firewallRuleType,
    find: findRules,
    service: "network",
    path: "/v2.0/security-group-rules/",
  },
  {
    kind: "security group",
    type: "openstack:networking/secGroup:SecGroup",
    find: findGroups,
    service: "network",
    path: "/v2.0/security-groups/",
  },
  {
    kind: "server group",
    type: "openstack:compute/serverGroup:ServerGroup",
    find: findServerGroups,
    service: "compute",
    path: "/os-server-groups/",
  },
  {
    kind: "DNS record",
    type: "openstack:dns/recordSet:RecordSet",
    find: findDnsRecords,
    service: "dns",
    path: "/v2/zones/",
  },
];

/**
 * Kinds that only clusters with data disks have. For others, Cinder is not asked: a credential may not have the right.
 */
export const diskKinds: ReadonlySet<CloudResource["kind"]> = new Set(["volume", "volume attachment"]);

/** Returns what is known of a kind. */
export function kindNamed(name: CloudResource["kind"]): Kind {
  const kind = resourceKinds.find((one) => one.kind === name);
  if (kind === undefined) throw new Error(`${name}: missing in resourceKinds`);
  return kind;
}

/** The path of a resource. The id of a DNS record has its zone before it, that of an attachment its server. */
function pathOf({ kind, path }: Kind, id: string): string {
  return `${path}${id.replace("/", kind === "DNS record" ? "/recordsets/" : "/os-volume_attachments/")}`;
}

/** Whether the cloud has the resource of an id. */
export async function existsOnCloud(cloud: OpenStack, name: CloudResource["kind"], id: string): Promise<boolean> {
  // the id of a router interface is that of its port
  const kind = kindNamed(name === "router interface" ? "port" : name);
  return cloud.exists(kind.service, pathOf(kind, id));
}

/** Deletes a cloud resource. Does nothing if it does not exist. */
export async function deleteResource(cloud: OpenStack, { kind: name, id, createdWith }: CloudResource): Promise<void> {
  const kind = kindNamed(name);
  if (name === "router interface")
    await cloud.put(kind.service, `${kind.path}${createdWith["routerId"] ?? ""}/remove_router_interface`, {
      port_id: id,
    });
  else await cloud.delete(kind.service, `${pathOf(kind, id)}${name === "load balancer" ? "?cascade=true" : ""}`);
}
