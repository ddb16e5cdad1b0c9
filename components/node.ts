import * as openstack from "@pulumi/openstack";
import * as pulumi from "@pulumi/pulumi";
import { isAddress } from "../settings/ipv4";
import { slaacAddress } from "../settings/ipv6";
import type { NodePlace } from "../settings/names";
import type { ServerDiskSettings } from "../settings/server-disks";
import { userNamespacesLabel } from "../settings/user-namespaces";

/** The network that a node's port is created in. */
export interface ClusterNetworkRef {
  readonly networkId: pulumi.Input<string>;
  readonly subnetId: pulumi.Input<string>;
  /** Absent if the network has only IPv4. */
  readonly ipv6?: Ipv6Subnet | undefined;
}

/** A subnet in which each port of the network gets an address by itself (SLAAC). */
export interface Ipv6Subnet {
  readonly cidr: string;
  readonly subnetId: pulumi.Input<string>;
  /** Resources that must exist before the ports. Empty for a subnet that the program did not create. */
  readonly made: readonly pulumi.Resource[];
}

export interface SwarmNodeArgs {
  readonly cluster: string;
  /** The owner mark of the cluster's resources. */
  readonly mark: pulumi.Input<string>;
  readonly place: NodePlace;
  readonly network: ClusterNetworkRef;
  readonly securityGroupIds: readonly pulumi.Input<string>[];
  /** Fixed IPv4 address. Default: Neutron assigns one from the subnet's pool. */
  readonly address?: string;
  /** Further addresses that the port accepts: the virtual ingress address, of each IP version. Default: none. */
  readonly sharedAddresses?: readonly string[];
  readonly flavor: string;
  readonly image: string;
  /** Id of the newest image with this name; undefined if the cloud has none. */
  readonly imageId?: pulumi.Input<string | undefined>;
  /** Default: the disk of the flavor. */
  readonly rootDisk?: ServerDiskSettings | undefined;
  /** A disk for what Docker stores. Default: the root disk. */
  readonly dockerDisk?: ServerDiskSettings | undefined;
  readonly keyPair?: string;
  /** Hash of everything that cannot change on an existing server (`templateHash`). */
  readonly template: pulumi.Input<string>;
  /** Other hashes of servers that are up to date. Default: none. */
  readonly otherTemplates?: pulumi.Input<readonly string[]>;
  readonly serverGroupId?: pulumi.Input<string>;
  /** Logical names of servers that exist in ERROR and never ran. They are replaced. */
  readonly failedServers: ReadonlySet<string>;
  /** True if the user data contains a join token. */
  readonly holdsToken: boolean;
  /** True if the user data turns on user namespaces. Default: false. */
  readonly hasUserNamespaces?: boolean;
  /**
   * Returns a resource that takes the node out of the swarm. The server is then stopped. Default: it runs.
   *
   * @param address the node's address.
   */
  readonly stopAfter?: (address: pulumi.Output<string>) => pulumi.Resource;
  /** Renders the user data from the node's address. The result is secret: it contains the host key. */
  readonly userData: (address: pulumi.Output<string>) => pulumi.Output<string>;
}

/** Value of the metadata key `token` for a server whose user data contains a join token. */
const tokenGiven = "user-data";

/**
 * Inputs that Nova cannot change on an existing server. An edit must not replace the server, so Pulumi ignores changes
 * of them. New servers get the new values.
 */
const fixedInputs = [
  "availabilityZone",
  "imageName",
  "imageId",
  "blockDevices",
  "flavorName",
  "flavorId",
  "userData",
  "keyPair",
  "metadata",
  "schedulerHints",
  "configDrive",
] as const;

/**
 * One server of the swarm and its port. Both carry the node's name, role, group and ordinal, so that an update can
 * recognize leftovers. The membership (components/membership.ts) adds the server to the swarm.
 */
export class SwarmNode extends pulumi.ComponentResource {
  readonly place: NodePlace;
  readonly port: openstack.networking.Port;
  readonly server: openstack.compute.Instance;
  /** IPv4 address. */
  readonly address: pulumi.Output<string>;
  /** Absent if the network has only IPv4. */
  readonly ipv6Address?: pulumi.Output<string>;
  /** True if the user data of the existing server contains a join token. */
  readonly holdsToken: pulumi.Output<boolean>;
  /** True if the existing server has user namespaces. */
  readonly hasUserNamespaces: pulumi.Output<boolean>;
  /** The zone that the server runs in. After an edit of `zone` a new server may be created in another one. */
  readonly zone: pulumi.Output<string>;
  /** True if a new server would have another template, image, zone or server group. */
  readonly stale: pulumi.Output<boolean>;

  constructor(name: string, args: SwarmNodeArgs, opts?: pulumi.ComponentResourceOptions) {
    super("swarm:compute:Node", name, { ...args.place }, opts);
    this.place = args.place;
    this.port = this.makePort(name, args);
    this.address = this.port.allFixedIps.apply((addresses) => addresses.find(isAddress) ?? "");
    const { ipv6 } = args.network;
    // not from the port's addresses: the state of a port that is older than the subnet does not have it
    if (ipv6 !== undefined) this.ipv6Address = this.port.macAddress.apply((mac) => slaacAddress(ipv6.cidr, mac));
    this.server = this.makeServer(name, args);
    this.holdsToken = this.server.metadata.apply((metadata) => metadata?.["token"] === tokenGiven);
    this.hasUserNamespaces = this.server.metadata.apply((metadata) => metadata?.[userNamespacesLabel] === "true");
    this.zone = this.server.availabilityZone;
    this.stale = this.differs(args);
    this.registerOutputs({});
  }

  private makePort(name: string, args: SwarmNodeArgs): openstack.networking.Port {
    return new openstack.networking.Port(
      `${name}-port`,
      {
        name: args.place.name,
        description: args.mark,
        networkId: args.network.networkId,
        fixedIps: [
          { subnetId: args.network.subnetId, ...(args.address === undefined ? {} : { ipAddress: args.address }) },
        ],
        securityGroupIds: [...args.securityGroupIds],
        // set at creation: neighbours on the network may not learn of a later change
        allowedAddressPairs: (args.sharedAddresses ?? []).map((ipAddress) => ({ ipAddress })),
        tags: Object.entries(marksOf(args)).map(([key, value]) => `${key}=${value}`),
      },
      { parent: this, dependsOn: [...(args.network.ipv6?.made ?? [])] },
    );
  }

  private makeServer(name: string, args: SwarmNodeArgs): openstack.compute.Instance {
    const stopAfter = args.stopAfter?.(this.address);
    return new openstack.compute.Instance(
      `${name}-server`,
      {
        name: args.place.name,
        availabilityZone: args.place.zone,
        flavorName: args.flavor,
        ...disksOf(args),
        ...(args.keyPair === undefined ? {} : { keyPair: args.keyPair }),
        networks: [{ port: this.port.id }],
        ...(args.serverGroupId === undefined ? {} : { schedulerHints: [{ group: args.serverGroupId }] }),
        // a config drive avoids DHCP and the metadata service during the first boot
        configDrive: true,
        // the provider's default is "active"
        ...(stopAfter === undefined ? {} : { powerState: "shutoff" }),
        userData: pulumi.secret(args.userData(this.address)),
        metadata: {
          ...marksOf(args),
          mark: args.mark,
          template: args.template,
          ...(args.holdsToken ? { token: tokenGiven } : {}),
          ...(args.hasUserNamespaces === true ? { [userNamespacesLabel]: "true" } : {}),
        },
      },
      {
        parent: this,
        ...(stopAfter === undefined ? {} : { dependsOn: [stopAfter] }),
        // for `pulumi up --replace`: the new server needs the port of the old one
        deleteBeforeReplace: true,
        // Pulumi counts a failed creation as a change only with "*"
        ...(args.failedServers.has(`${name}-server`) ? { replaceOnChanges: ["*"] } : {}),
        ignoreChanges: [...fixedInputs],
      },
    );
  }

  /**
   * Compares the existing server with a new one. Values that are unknown, e.g. for a server of an older provider, are
   * skipped.
   */
  private differs(args: SwarmNodeArgs): pulumi.Output<boolean> {
    const { template, otherTemplates = [], imageId, serverGroupId, place } = args;
    const { metadata, imageId: ownImage, blockDevices, schedulerHints } = this.server;
    const own = pulumi
      .all([metadata, ownImage, blockDevices, schedulerHints, this.zone])
      .apply(([data, image, disks, hints, zone]) => ({
        template: data?.["template"] as string | undefined,
        // the provider has no image for a server with a root volume
        image: disks?.[0]?.uuid ?? image,
        zone,
        group: hints?.[0]?.group,
      }));
    return pulumi
      .all([own, template, otherTemplates, imageId, serverGroupId])
      .apply(
        ([had, wanted, others, image, group]) =>
          (had.template !== wanted && !others.some((other) => other === had.template)) ||
          isOther(had.zone, place.zone) ||
          isOther(had.image, image) ||
          isOther(had.group, group),
      );
  }
}

/**
 * Names the image by its id if the cloud has it: several images can have one name, and the provider refuses that name.
 */
function imageOf({ image, imageId }: SwarmNodeArgs): Pick<openstack.compute.InstanceArgs, "imageId" | "imageName"> {
  const id = pulumi.output(imageId);
  return {
    imageId: id as pulumi.Output<string>,
    imageName: id.apply((found) => (found === undefined ? image : undefined)) as pulumi.Output<string>,
  };
}

/** What a server boots from, and its disk for Docker. Nova creates the volumes, and deletes them with the server. */
function disksOf(args: SwarmNodeArgs): Pick<openstack.compute.InstanceArgs, "imageId" | "imageName" | "blockDevices"> {
  const { image, imageId, rootDisk, dockerDisk } = args;
  if (rootDisk === undefined && dockerDisk === undefined) return imageOf(args);
  // a missing image is named in Nova's error
  const root = { sourceType: "image", uuid: pulumi.output(imageId).apply((id) => id ?? image), bootIndex: 0 };
  return {
    // the provider needs the image of a server without a root volume here too
    ...(rootDisk === undefined ? imageOf(args) : {}),
    blockDevices: [
      rootDisk === undefined
        ? { ...root, destinationType: "local", deleteOnTermination: true }
        : { ...root, ...volume(rootDisk) },
      ...(dockerDisk === undefined ? [] : [{ sourceType: "blank", bootIndex: -1, ...volume(dockerDisk) }]),
    ],
  };
}

function volume({
  gigabytes,
  type,
}: ServerDiskSettings): Omit<openstack.types.input.compute.InstanceBlockDevice, "sourceType"> {
  return {
    destinationType: "volume",
    volumeSize: gigabytes,
    ...(type === undefined ? {} : { volumeType: type }),
    deleteOnTermination: true,
  };
}

/** The node's place in the cluster, for the tags of the port and the metadata of the server. */
function marksOf({ cluster, place: { role, group, ordinal } }: SwarmNodeArgs): Record<string, string> {
  return { cluster, role, group, ordinal: String(ordinal) };
}

function isOther(had: string | undefined, wanted: string | undefined): boolean {
  return had !== undefined && had !== "" && wanted !== undefined && had !== wanted;
}
