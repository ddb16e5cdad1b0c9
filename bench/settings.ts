import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { deriveSshKeyPair } from "../cloudinit/ssh-keys";
import { renderUserData } from "../cloudinit/render";
import type { ClusterPlan, PlannedManager } from "../components/plan";
import { commonFacts } from "../components/user-data";
import { parseSettings } from "../settings/parse";
import type { NodePlace } from "../settings/names";
import type { Settings } from "../settings/schema";

/**
 * An image with no content. A server with this image is ACTIVE immediately and uses no processor time during the
 * measurement.
 */
export const emptyImage = "bench-empty";

/** Settings that differ from Pulumi.lab.yaml, without the prefix `swarm:`. */
export type Changes = Readonly<Record<string, unknown>>;

/** Returns the lab's settings with some changes. */
export function labSettings(changes: Changes = {}): Settings {
  return parseSettings({
    ...Object.fromEntries(Object.entries(labConfig()).map(([key, value]) => [key.replace(/^swarm:/, ""), value])),
    ...changes,
  });
}

/** Returns the content of a settings file: Pulumi.lab.yaml with some changes. */
export function labConfigText(changes: Changes): string {
  return stringify({
    config: {
      ...labConfig(),
      ...Object.fromEntries(Object.entries(changes).map(([key, value]) => [`swarm:${key}`, value])),
    },
  });
}

function labConfig(): Record<string, unknown> {
  return (parse(readFileSync(join(__dirname, "..", "Pulumi.lab.yaml"), "utf8")) as { config: Record<string, unknown> })
    .config;
}

/** Other networks for administrators and clients; these ranges are reserved for documentation (RFC 5737). */
const editedRules: Changes = { adminCidrs: ["198.51.100.0/24"], ingressCidrs: ["203.0.113.0/24"] };

/**
 * Returns settings like the lab's, for a cluster with this number of nodes: the same managers, and workers that are
 * spread evenly over the groups.
 *
 * @param edited true for other firewall rules.
 * @throws SettingsError when the number leaves no worker for a group, or more than a group may have.
 */
export function benchSettings(nodes: number, edited = false): Settings {
  const { managers, workerGroups } = labSettings();
  const names = Object.keys(workerGroups);
  const groups = Object.fromEntries(
    names.map((group, index) => {
      const count = Math.floor((nodes - managers + names.length - 1 - index) / names.length);
      return [group, { min: count, max: count }];
    }),
  );
  return labSettings({
    clusterName: "bench",
    networkCidr: "10.21.0.0/20",
    image: emptyImage,
    workerGroups: groups,
    ...(edited ? editedRules : {}),
  });
}

/**
 * What the keys and the user data of nodes are derived from. The program uses the same functions with Pulumi outputs.
 */
export interface NodeSource {
  readonly settings: Settings;
  readonly plan: ClusterPlan;
  /** The cluster's seed, 32 bytes in hexadecimal. */
  readonly seed: string;
  /** MTU of the network, in bytes. */
  readonly mtu: number;
  /** Join token for workers. Absent if the swarm does not exist yet. */
  readonly joinToken?: string;
}

/** Renders the same user data that the program gives a node. */
export function userDataFor(
  { settings, plan, seed, mtu, joinToken }: NodeSource,
  place: NodePlace,
  address: string,
  manager?: PlannedManager,
): string {
  const vip =
    manager === undefined || settings.ingressMode !== "vip"
      ? undefined
      : { address: plan.addresses.vip, prefix: plan.addresses.prefix, priority: manager.priority };
  return renderUserData({
    ...commonFacts(settings, plan, mtu, vip),
    name: place.name,
    role: place.role,
    address,
    hostKey: deriveSshKeyPair(seed, `host:${place.name}`),
    adminKey: deriveSshKeyPair(seed, "admin").publicKey,
    ...(joinToken === undefined ? {} : { joinToken }),
  });
}
