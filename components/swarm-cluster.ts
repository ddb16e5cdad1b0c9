import type * as command from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { clusterType, type ClusterFacts } from "../settings/outputs";
import { createAutolock } from "./autolock";
import { clusterFactsOf } from "./cluster-facts";
import { completeSpec, type ClusterSpec, type SwarmClusterArgs } from "./cluster-spec";
import { requireCompletion } from "./completion";
import { demoPath } from "./demo";
import { createDnsRecords } from "./dns-records";
import { Firewall } from "./firewall";
import type { FirewallGroup } from "./firewall-rules";
import { createHttpsStack } from "./https";
import { Identity } from "./identity";
import { newestImage } from "./image";
import { Ingress } from "./ingress";
import { createIngressHolder } from "./ingress-holder";
import { ManagerQuorum } from "./manager-quorum";
import { Network } from "./network";
import { Overlay, overlayOptions } from "./overlay";
import { plannedNetworks } from "./plan";
import { createServiceLogins } from "./registry-login";
import { retireManagers } from "./retirement";
import type { Stack } from "./stack";
import { stackContext, type ChildOptions } from "./stack-context";
import { createOtherStacks, createTraefikStack } from "./swarm-stacks";
import { createVault } from "./vault-servers";
import { createWorkerGroups } from "./worker-group";

/**
 * A complete Docker Swarm on OpenStack: network, firewall, managers, workers, ingress and the platform's stacks.
 *
 * The name of every child resource begins with `settings.clusterName`, so two clusters in one program need different
 * names. Set the OpenStack provider with `opts.provider` or `opts.providers`. Commands inside the swarm run
 * `ops/main.ts` beside this folder with Node.js and `tsx`.
 *
 * This component runs no checks before an update: `index.ts` runs the plan guard, finds leftovers and drift, and
 * refuses edits of settings that a cluster keeps for life (`immutableKeys`), which would replace every server.
 * `examples/component` is a program without these checks.
 */
export class SwarmCluster extends pulumi.ComponentResource {
  /** Docker's id of the swarm. */
  readonly clusterId: pulumi.Output<string>;
  /** IPv4 address at which clients reach the ingress. Absent with `ingressMode: none`. */
  readonly ingressAddress?: pulumi.Output<string>;
  /** The same for clients with IPv6. Also absent without `settings.ipv6`. */
  readonly ingressIpv6Address?: pulumi.Output<string>;
  /** URL of the demo service. Absent without `settings.demo` or without an ingress address. */
  readonly demoUrl?: pulumi.Output<string>;
  /** Id of the cluster's Neutron network, for your own servers beside the nodes. */
  readonly networkId: pulumi.Output<string>;
  /**
   * Id of its subnet, known as soon as a server in it can reach the outside. Its pool excludes the managers' addresses.
   */
  readonly subnetId: pulumi.Output<string>;
  /** Ids of the security groups. Every node is in `nodes` and in the group of its role. */
  readonly securityGroupIds: Readonly<Record<FirewallGroup, pulumi.Output<string>>>;
  /** Number of stale nodes: a new server would have another image, flavor, key, user data, zone or server group. */
  readonly staleNodes: pulumi.Output<number>;
  /** The owner mark of the cluster's resources on the cloud, e.g. "swarm prod, owner 5f2a…". */
  readonly mark: pulumi.Output<string>;
  /**
   * What other programs can read about the cluster (settings/outputs.ts). Secret: it contains `access` and join tokens.
   */
  readonly facts: pulumi.Output<ClusterFacts>;
  /** Registered when the whole cluster is ready. */
  readonly parts: readonly pulumi.Resource[];

  constructor(name: string, args: SwarmClusterArgs, opts?: pulumi.ComponentResourceOptions) {
    super(clusterType, name, { clusterName: args.settings.clusterName }, opts);
    const spec = completeSpec(args);
    const child: ChildOptions = (more) => this.child(more);
    const foundation = this.createFoundation(spec);
    const swarm = this.createSwarm(spec, foundation);
    const { quorum, overlay } = swarm;
    const { context, https, traefik } = this.createEdge(spec, foundation, swarm);
    const { managers, locked, access, ...joined } = this.joinManagers(spec, foundation, quorum, traefik);
    const { ingress, holder } = this.createIngress(spec, foundation, access, managers);
    const names = createDnsRecords(spec, foundation, quorum, ingress, child);
    const groups = createWorkerGroups(spec, foundation, quorum, child);
    const workers = groups.flatMap(({ memberships }) => memberships);
    const stopped = groups.flatMap((group) => group.stopped);
    const later = { ...context, shared: { ...context.shared, access } };
    const order = { ...swarm, traefik, managers, workers };
    const vault = createVault(later, order, child);
    const edge = [holder, ...ingress.ready, ...names].filter(isPresent);
    const services = createOtherStacks(later, { ...order, vault, edge }, child);
    const stacks = [traefik, https, vault?.stack, ...services].filter(isPresent);
    const deployments = [...stacks.map(({ deployment }) => deployment), vault?.configuration];
    const reserve = stopped.map(({ server }) => server);
    this.parts = [...joined.parts, ...edge, ...workers, ...reserve, ...overlay.networks, ...deployments].filter(
      isPresent,
    );
    requireCompletion(this.parts);
    this.clusterId = quorum.clusterId;
    this.mark = foundation.identity.mark;
    this.networkId = foundation.network.networkId;
    this.subnetId = foundation.network.routedSubnetId;
    this.securityGroupIds = foundation.firewall.groupIds;
    if (ingress.floatingIp !== undefined) {
      this.ingressAddress = ingress.floatingIp.address;
      if (spec.settings.demo) this.demoUrl = pulumi.interpolate`http://${this.ingressAddress}${demoPath}`;
    }
    if (ingress.ipv6Address !== undefined) this.ingressIpv6Address = ingress.ipv6Address;
    const nodes = [...quorum.nodes, ...groups.flatMap((group) => group.nodes)];
    this.staleNodes = pulumi.all(nodes.map(({ stale }) => stale)).apply((stale) => stale.filter(Boolean).length);
    const described = { identity: foundation.identity, quorum, nodes, stopped, stacks, vault, locked };
    this.facts = clusterFactsOf(this, { ...spec, ...described });
    this.registerOutputs({ clusterId: this.clusterId, ingressAddress: this.ingressAddress, demoUrl: this.demoUrl });
  }

  /**
   * Options for a child resource. The alias is for clusters that were created before this component existed, when these
   * resources had no parent. With it Pulumi keeps them, and also their children, which inherit the alias.
   */
  private child<T extends pulumi.ResourceOptions>(more?: T): T & pulumi.ResourceOptions {
    return { ...(more as T), parent: this, aliases: [{ parent: pulumi.rootStackResource }] };
  }

  private createFoundation({ settings, plan, previous, keyGenerations }: ClusterSpec): Foundation {
    const name = settings.clusterName;
    const identity = new Identity(`${name}-identity`, name, keyGenerations, this.child());
    const held = previous.managers.map(({ address }) => address);
    const network = new Network(name, { addresses: plan.addresses, settings, held, mark: identity.mark }, this.child());
    const firewall = new Firewall(name, { settings, mark: identity.mark }, this.child());
    return { identity, network, firewall, imageId: newestImage(settings.image, { parent: this }) };
  }

  private createSwarm(spec: ClusterSpec, foundation: Foundation): Swarm {
    const { settings, repairs, previous } = spec;
    const { identity, network, firewall } = foundation;
    const name = settings.clusterName;
    const options = network.mtu.apply((mtu) => overlayOptions(mtu, settings.overlayEncryption));
    const quorum = new ManagerQuorum(
      `${name}-managers`,
      {
        ...spec,
        ...foundation,
        groupPolicies: previous.managerGroupPolicies,
        overlayOptions: options,
      },
      this.child(),
    );
    const overlay = new Overlay(
      `${name}-overlay`,
      {
        clusterName: name,
        networks: plannedNetworks(settings),
        subnets: quorum.made.apply(({ sharedSubnets = {} }) => sharedSubnets),
        access: spec.prepareNetworks(quorum.access, identity.mark),
        mark: identity.mark,
        options,
        repairs,
        cluster: firewall.anchor,
      },
      this.child({ dependsOn: [quorum.swarm] }),
    );
    return { quorum, overlay, options };
  }

  /** The stacks that every other one is reached through, and what all stacks are built from. */
  private createEdge(spec: ClusterSpec, foundation: Foundation, { quorum, overlay }: Swarm) {
    const name = spec.settings.clusterName;
    const registries = createServiceLogins(
      `${name}-registries`,
      quorum.access,
      spec.secrets.registries,
      this.child({ dependsOn: [quorum.swarm], deletedWith: foundation.firewall.anchor }),
    );
    const context = stackContext(spec, quorum, foundation, registries);
    const https = createHttpsStack(context, overlay, (more) => this.child(more));
    const dependsOn = [overlay, ...(https === undefined ? [] : [https])];
    return { context, https, traefik: createTraefikStack(`${name}-traefik`, context, this.child({ dependsOn })) };
  }

  /** Lets all managers join. Those that the settings no longer have leave. `parts` are registered when this is done. */
  private joinManagers(spec: ClusterSpec, { firewall }: Foundation, quorum: ManagerQuorum, traefik: Stack) {
    const managers = quorum.join(traefik);
    const locked = createAutolock(
      `${spec.settings.clusterName}-managers-autolock`,
      { ...spec, quorum },
      this.child({ dependsOn: [...managers], deletedWith: firewall.anchor }),
    );
    const access = retireManagers(spec, quorum.access, managers);
    return { managers, locked, access, parts: [quorum.configuration, ...managers, locked?.lock].filter(isPresent) };
  }

  private createIngress(
    { settings, plan, repairs }: ClusterSpec,
    { network, firewall, identity }: Foundation,
    access: pulumi.Output<string>,
    managers: readonly pulumi.Resource[],
  ): { readonly ingress: Ingress; readonly holder: command.local.Command | undefined } {
    const name = `${settings.clusterName}-ingress`;
    const holder = createIngressHolder(
      `${name}-holder`,
      { settings, plan, repairs, access },
      this.child({ dependsOn: [...managers], deletedWith: firewall.anchor }),
    );
    return {
      holder,
      ingress: new Ingress(name, { settings, plan, network, mark: identity.mark, holder }, this.child()),
    };
  }
}

function isPresent<T>(part: T | undefined): part is T {
  return part !== undefined;
}

/** What must exist before the first node. */
interface Foundation {
  readonly identity: Identity;
  readonly network: Network;
  readonly firewall: Firewall;
  /** Id of the newest image with the configured name. */
  readonly imageId: pulumi.Output<string | undefined>;
}

/** The swarm and its shared overlay networks. */
interface Swarm {
  readonly quorum: ManagerQuorum;
  readonly overlay: Overlay;
  /** Options of the overlay driver. */
  readonly options: pulumi.Output<Record<string, string>>;
}
