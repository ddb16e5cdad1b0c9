import { createHash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import type { VipFacts } from "../cloudinit/ingress";
import { renderUserData, type NodeFacts } from "../cloudinit/render";
import { planAddresses } from "../settings/addresses";
import { bridgePrefix } from "../settings/network-overlaps";
import type { Settings } from "../settings/schema";
import { containerNetwork } from "../settings/special-networks";
import type { Identity } from "./identity";
import type { ClusterPlan, PlannedWorker } from "./plan";

/** What the user data of a cluster's nodes is rendered from. */
export interface UserDataArgs {
  readonly settings: Settings;
  readonly plan: ClusterPlan;
  readonly identity: Identity;
  /** MTU of the Neutron network, in bytes. */
  readonly mtu: pulumi.Output<number>;
  /** True for a worker whose containers run in a user namespace. Default: false. */
  readonly hasUserNamespaces?: boolean;
  /** Join token for the node's role; secret. Absent while there is no swarm. */
  readonly joinToken?: pulumi.Output<string>;
  /** Certificate (PEM) of the authority of Vault's servers. Present if `joinToken` is one that Vault changes for it. */
  readonly vaultAuthority?: string;
}

/** Facts that nodes have in common. None is secret. */
type CommonFacts = Omit<
  NodeFacts,
  "name" | "role" | "address" | "hostKey" | "adminKey" | "joinToken" | "vaultAuthority"
>;

/** Returns a function that renders a node's user data from its address. The result is secret. */
export function userDataOf(
  args: UserDataArgs,
  { name, role }: Pick<NodeFacts, "name" | "role">,
  vip?: VipFacts,
): (address: pulumi.Output<string>) => pulumi.Output<string> {
  const { settings, plan, identity, mtu, joinToken, vaultAuthority, hasUserNamespaces = false } = args;
  return (address) =>
    pulumi
      .all([address, mtu, identity.hostKey(name), identity.adminKey, joinToken])
      .apply(([ownAddress, networkMtu, hostKey, adminKey, token]) =>
        renderUserData({
          ...commonFacts(settings, plan, networkMtu, vip),
          hasUserNamespaces,
          name,
          role,
          address: ownAddress,
          hostKey,
          adminKey: adminKey.publicKey,
          ...(token === undefined ? {} : { joinToken: token }),
          ...(vaultAuthority === undefined ? {} : { vaultAuthority }),
        }),
      );
}

/** Returns the facts of a node except its name, role, address, keys and token. */
export function commonFacts(
  settings: Settings,
  plan: ClusterPlan,
  mtu: number,
  vip: VipFacts | undefined,
): CommonFacts {
  return {
    managers: plan.addresses.managers,
    mtu,
    bridges: { base: settings.bridgePool, size: bridgePrefix },
    registryMirrors: settings.registryMirrors,
    insecureRegistries: settings.insecureRegistries,
    registryCertificates: settings.registryCertificates,
    ...(settings.proxy === undefined ? {} : { proxy: settings.proxy }),
    ntpServers: settings.ntpServers,
    ...(settings.dockerDisk === undefined ? {} : { dockerGigabytes: settings.dockerDisk.gigabytes }),
    ...(settings.hardening ? { isHardened: true } : {}),
    ...(settings.ipv6 === undefined ? {} : { containerNetwork }),
    ...(vip === undefined ? {} : { vip }),
  };
}

/**
 * Hash of everything that Nova cannot change on an existing server: image, flavor, key pair, disks and user data.
 * Secrets, the node's own name and address, and what is needed only for joining the swarm do not count. A server with
 * another hash is stale.
 *
 * @param managers number of managers that keepalived knows of.
 */
export function templateHash(
  settings: Settings,
  plan: ClusterPlan,
  mtu: number,
  { flavor, hasUserNamespaces = false }: Pick<PlannedWorker, "flavor" | "hasUserNamespaces">,
  vip?: VipFacts,
  managers: number = settings.managers,
): string {
  const facts = commonFacts(settings, plan, mtu, vip);
  const none = { privateKey: "", publicKey: "" };
  const userData = renderUserData({
    ...facts,
    hasUserNamespaces,
    managers: vip === undefined ? [] : planAddresses(settings.networkCidr, managers).managers,
    name: "",
    role: vip === undefined ? "worker" : "manager",
    address: "",
    hostKey: none,
    adminKey: "",
  });
  // servers of clusters without these settings keep their hash
  const disks = [settings.rootDisk, settings.dockerDisk].filter((disk) => disk !== undefined);
  return createHash("sha256")
    .update(JSON.stringify([settings.image, flavor, settings.keyPair, userData, ...disks]))
    .digest("hex")
    .slice(0, 12);
}

/**
 * The hashes of managers that are up to date although they were created with another number of managers: `hold-ingress`
 * gives keepalived the current list.
 */
export function grownHashes(...[settings, plan, mtu, node, vip]: Parameters<typeof templateHash>): string[] {
  return vip === undefined
    ? []
    : [1, 3, 5, 7].map((managers) => templateHash(settings, plan, mtu, node, vip, managers));
}
