import * as pulumi from "@pulumi/pulumi";
import type { Autolock } from "./autolock";
import { isFirst } from "../settings/key-generations";
import { clusterAccess, type ClusterFacts } from "../settings/outputs";
import { registryLogins } from "../settings/registries";
import type { ClusterSpec } from "./cluster-spec";
import { consulKeysOf } from "./consul-stack";
import type { Identity } from "./identity";
import { logStore } from "./logs";
import type { ManagerQuorum } from "./manager-quorum";
import { labelsOf } from "./membership";
import type { SwarmNode } from "./node";
import { placedGroups, plannedLabels, plannedNetworks } from "./plan";
import type { Stack } from "./stack";
import type { Vault } from "./vault-servers";

/** The facts that `SwarmCluster` also has as separate outputs. */
export interface OwnOutputs {
  readonly clusterId: pulumi.Output<string>;
  readonly ingressAddress?: pulumi.Output<string>;
  readonly ingressIpv6Address?: pulumi.Output<string>;
  readonly demoUrl?: pulumi.Output<string>;
  readonly staleNodes: pulumi.Output<number>;
}

/** The parts of a cluster that its outputs describe. */
export interface DescribedParts extends Pick<ClusterSpec, "settings" | "secrets" | "plan" | "keyGenerations"> {
  readonly identity: Identity;
  readonly quorum: ManagerQuorum;
  readonly nodes: readonly SwarmNode[];
  /** Workers whose servers are stopped. */
  readonly stopped: readonly SwarmNode[];
  readonly stacks: readonly Stack[];
  readonly vault: Vault | undefined;
  readonly locked: Autolock | undefined;
}

/**
 * Returns what other programs can read about the cluster (the type is in settings/outputs.ts). The result is secret.
 */
export function clusterFactsOf(
  { clusterId, ingressAddress, ingressIpv6Address, demoUrl, staleNodes }: OwnOutputs,
  { settings, secrets, plan, keyGenerations, identity, quorum, nodes, stopped, stacks, vault, locked }: DescribedParts,
): pulumi.Output<ClusterFacts> {
  const facts = {
    clusterName: settings.clusterName,
    clusterId,
    madeWith: quorum.made,
    workerGroups: placedGroups(settings),
    ...(settings.autoscale === undefined ? {} : { autoscale: settings.autoscale }),
    deadlines: settings.deadlines,
    ...(settings.rootDisk === undefined ? {} : { rootDisk: settings.rootDisk }),
    ...(settings.dockerDisk === undefined ? {} : { dockerDisk: settings.dockerDisk }),
    workerSets: plan.workerSets,
    nodes: nodeFacts(nodes, plan, identity),
    ...(stopped.length === 0
      ? {}
      : {
          stoppedWorkers: stopped.map(({ place: { name, group, ordinal }, zone, stale }) => {
            return { name, zone, group, ordinal, stale };
          }),
        }),
    networks: plannedNetworks(settings),
    stacks: Object.fromEntries(stacks.map(({ stack, services }) => [stack, services])),
    managerGroupPolicies: quorum.groupPolicies,
    staleNodes,
    ...(ingressAddress === undefined ? {} : { ingressAddress }),
    ...(ingressIpv6Address === undefined ? {} : { ingressIpv6Address }),
    ...(settings.ipv6 === undefined ? {} : { ipv6Cidr: settings.ipv6.cidr }),
    ...(demoUrl === undefined ? {} : { demoUrl }),
    ...(vault === undefined ? {} : { vault: vault.facts }),
    access: quorum.access.apply((access) => clusterAccess.parse(JSON.parse(access))),
    ...(isFirst(keyGenerations.login) && isFirst(keyGenerations.hosts) && keyGenerations.unlock === undefined
      ? {}
      : { keyGenerations }),
    joinTokens: quorum.joinTokens,
    ...(locked === undefined ? {} : { unlockKeys: locked.keys }),
    ...(settings.consul === undefined ? {} : { consulToken: consulKeysOf(identity).token }),
    ...(secrets.registries === undefined
      ? {}
      : { registries: pulumi.output(secrets.registries).apply((text) => registryLogins.parse(JSON.parse(text))) }),
    ...(settings.logs === undefined ? {} : { logs: logStore(plan, identity) }),
  };
  return pulumi.secret(facts) as pulumi.Output<ClusterFacts>;
}

function nodeFacts(nodes: readonly SwarmNode[], plan: ClusterSpec["plan"], identity: Identity) {
  const labels = plannedLabels(plan);
  return nodes.map((node) => ({
    ...node.place,
    zone: node.zone,
    address: node.address,
    ...(node.ipv6Address === undefined ? {} : { ipv6Address: node.ipv6Address }),
    labels: labelsOf(node, labels.get(node.place.name)),
    stale: node.stale,
    serverUrn: node.server.urn,
    hostKey: identity.publicHostKey(node.place.name),
  }));
}
