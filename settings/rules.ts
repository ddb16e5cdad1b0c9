import { administrationIsNotOpen } from "./admin-networks";
import { adminsAreApart } from "./admins";
import { firstWorkerHost } from "./addresses";
import { autoscaleRules } from "./autoscale-rules";
import type { Fault } from "./errors";
import { serviceHasItsParts } from "./autoscaler-service";
import { backupHasOnePlace } from "./backup";
import { consulAddresses } from "./consul";
import { snapshotsNeedBackup } from "./data-disk";
import { dnsKeyHasUse, dnsNamesHaveAddress } from "./dns";
import { ipv6ClientsHaveUse, ipv6NetworkIsUsable } from "./dual-stack";
import { prefixOf } from "./ipv4";
import { logsNeedMonitoring } from "./logs";
import { hookKeys } from "./monitoring";
import { poolsHoldNetworks } from "./overlays";
import { placeRules } from "./place-rules";
import { publishedCidrs, publishedPortsAreFree, publishNeedsTraefik3 } from "./publish";
import { cacheHasItsParts } from "./registry-cache";
import { networksAreApart, type AtDefault } from "./network-overlaps";
import type { ItemRule, Rule } from "./rule";
import type { ShapedSettings } from "./schema";
import { peersAreReal } from "./special-networks";
import { dnsChallengeHasServer, tlsSecretsHaveUse, vaultCertifiesItsNames } from "./tls";
import { dashboardHasUsers, flagsAreFree } from "./traefik";
import { userNamespacesFitTheRest } from "./user-namespaces";
import { vaultFitsItsImage, vaultHasOneSeal } from "./vault";

export const itemRules: readonly ItemRule<ShapedSettings>[] = [
  itemsAreNamedOnce,
  ...placeRules,
  peersAreReal,
  administrationIsNotOpen,
  adminsAreApart,
  publishedPortsAreFree,
];

export const rules: readonly Rule<ShapedSettings>[] = [
  networkHasRoom,
  networksAreApart,
  poolsHoldNetworks,
  foreignNetworkKeepsItsServers,
  ipv6NetworkIsUsable,
  ipv6ClientsHaveUse,
  demoHasWorkers,
  cacheHasItsParts,
  monitoringHasItsPlaces,
  hooksNeedMonitoring,
  logsNeedMonitoring,
  userNamespacesFitTheRest,
  serviceHasItsParts,
  vaultFitsItsImage,
  vaultHasOneSeal,
  backupHasOnePlace,
  snapshotsNeedBackup,
  tlsSecretsHaveUse,
  dnsChallengeHasServer,
  vaultCertifiesItsNames,
  dnsNamesHaveAddress,
  dnsKeyHasUse,
  publishNeedsTraefik3,
  flagsAreFree,
  dashboardHasUsers,
  joinsHaveTheirTime,
  ...autoscaleRules,
];

const listsOfDifferentItems = ["zones", "adminCidrs", "ingressCidrs", "dnsServers"] as const;

/** Duplicates would fail later, because each item is part of the name of a resource, or an entry in one. */
function itemsAreNamedOnce(parts: Partial<ShapedSettings>): Fault[] {
  const lists: (readonly [string, readonly string[]])[] = [
    ...listsOfDifferentItems.map((key) => [`settings.${key}`, parts[key] ?? []] as const),
    ...consulAddresses(parts),
    ["settings.tls.acme.names", parts.tls?.acme?.names ?? []] as const,
    ["settings.tls.vault.names", parts.tls?.vault?.names ?? []] as const,
    ["settings.dns.names", parts.dns?.names ?? []] as const,
    ...publishedCidrs(parts),
  ];
  return lists.flatMap(([path, items]) => {
    const twice = new Set(items.filter((item, index) => items.indexOf(item) !== index));
    return [...twice].map((item) => ({
      path,
      problem: `${JSON.stringify(item)} is listed more than once; list it once.`,
    }));
  });
}

function networkHasRoom({ networkCidr, workerGroups = {} }: Partial<ShapedSettings>): Fault[] {
  if (networkCidr === undefined) return [];
  const prefix = prefixOf(networkCidr);
  if (prefix < 16 || prefix > 27) {
    return [{ path: "settings.networkCidr", problem: `"${networkCidr}" has the prefix /${prefix}; use /16 to /27.` }];
  }
  const workers = Object.values(workerGroups).reduce((sum, group) => sum + group.max, 0);
  const room = 2 ** (32 - prefix) - 1 - firstWorkerHost;
  if (workers <= room) return [];
  return [
    {
      path: "settings.networkCidr",
      problem: `"${networkCidr}" has room for ${room} workers, the groups may grow to ${workers}; use a larger network or a smaller max.`,
    },
  ];
}

function foreignNetworkKeepsItsServers({ networkName, dnsServers = [] }: Partial<ShapedSettings>): Fault[] {
  if (networkName === undefined || dnsServers.length === 0) return [];
  return [
    {
      path: "settings.dnsServers",
      problem: `cannot be set for the existing network ${JSON.stringify(networkName)}, whose subnet has its own; remove this key.`,
    },
  ];
}

/** Two replicas need managers in two zones. */
function monitoringHasItsPlaces({ monitoring, managers, zones }: Partial<ShapedSettings>): Fault[] {
  if (monitoring?.replicas !== 2 || managers === undefined || zones === undefined) return [];
  const path = "settings.monitoring.replicas";
  if (managers < 2)
    return [{ path, problem: `2 needs two managers, but settings.managers is ${managers}; use 1, or more managers.` }];
  return zones.length > 1
    ? []
    : [{ path, problem: `2 needs two zones, but settings.zones has ${zones.length}; use 1, or more zones.` }];
}

function hooksNeedMonitoring(settings: Partial<ShapedSettings>, unset: AtDefault): Fault[] {
  if (!unset.has("monitoring")) return [];
  return hookKeys
    .filter((key) => settings[key] !== undefined)
    .map((key) => ({
      path: `settings.${key}`,
      problem: "has no effect without settings.monitoring; set that too ({} takes the defaults), or remove this key.",
    }));
}

function demoHasWorkers({ demo, workerGroups }: Partial<ShapedSettings>): Fault[] {
  if (demo !== true || workerGroups === undefined || Object.values(workerGroups).some(({ min }) => min > 0)) return [];
  return [
    {
      path: "settings.demo",
      problem: "true, but the demo runs on workers and every group's min is 0; raise a min, or remove the demo.",
    },
  ];
}

/**
 * An update waits for a worker for nodeReadyMinutes. With a shorter deadline, the autoscaler would count a slow join as
 * failed.
 */
function joinsHaveTheirTime({ autoscale, deadlines }: Partial<ShapedSettings>): Fault[] {
  const seconds = autoscale?.joinDeadlineSeconds;
  if (seconds === undefined || deadlines === undefined || seconds >= deadlines.nodeReadyMinutes * 60) return [];
  const min = deadlines.nodeReadyMinutes * 60;
  return [
    {
      path: "settings.autoscale.joinDeadlineSeconds",
      problem: `${seconds} is below deadlines.nodeReadyMinutes ${deadlines.nodeReadyMinutes}, ${min} seconds; use ${min} or more, or leave it out.`,
    },
  ];
}
