import { assignAddresses, planAddresses, type AddressPlan, type ExistingManager } from "../settings/addresses";
import { addressWith } from "../settings/ipv6";
import { dataDiskLabel, dataDiskName, type DataDiskSettings } from "../settings/data-disk";
import { protectedLabel } from "../settings/node-holds";
import { monitoringLabel } from "../settings/monitoring";
import { placeManagers, placeWorker, type NodePlace } from "../settings/names";
import { setsOf, planWorkerSets, type WorkerSets } from "../settings/ordinals";
import type { Settings } from "../settings/schema";
import type { SharedNetwork } from "../settings/overlays";
import { namedRegistry } from "../settings/registries";
import type { KeptParts } from "../settings/specs";
import { stoppedWithinLimits, refsOf } from "../settings/stopped-workers";
import { issuedNames } from "../settings/tls";
import { groupLabels, groupsWithUserNamespaces } from "../settings/user-namespaces";
import { monitoringNetwork } from "./monitoring";
import { chooseStorageManagers } from "./storage-managers";

export interface PlannedManager {
  readonly place: NodePlace;
  readonly address: string;
  readonly flavor: string;
  /** VRRP priority; that of the lowest address is the highest. */
  readonly priority: number;
  /** Labels of the swarm node: az, group, ordinal, and whether the manager stores the metrics. */
  readonly labels: Readonly<Record<string, string>>;
}

export interface PlannedWorker {
  readonly place: NodePlace;
  readonly flavor: string;
  /** Labels of the swarm node: az, group, ordinal, the group's own, and those of a data disk. */
  readonly labels: Readonly<Record<string, string>>;
  readonly dataDisk?: DataDiskSettings;
  /** True if a new server gets user namespaces. Default: false. */
  readonly hasUserNamespaces?: boolean;
}

/** All nodes that the cluster should have, and their addresses. */
export interface ClusterPlan {
  readonly addresses: AddressPlan;
  /** In the order of their addresses. */
  readonly managers: readonly PlannedManager[];
  /** Name of the manager that stores the logs, if the settings ask for that. */
  readonly logStore: string;
  /** IPv4 addresses of Consul's servers, one on each manager; empty without Consul. */
  readonly consulServers: readonly string[];
  readonly workerSets: WorkerSets;
  /** Workers by group, in the order of the settings. */
  readonly workers: Readonly<Record<string, readonly PlannedWorker[]>>;
  /** Workers whose servers are stopped, by group; empty without `autoscale.stoppedNodes`. */
  readonly stopped: Readonly<Record<string, readonly PlannedWorker[]>>;
  /** True if a worker has user namespaces, or a new one would get them. */
  readonly usesUserNamespaces: boolean;
}

/** Highest VRRP priority of a node that does not own the address (RFC 5798, section 5.2.4). */
const highestPriority = 254;

/** The part of an existing cluster that the plan keeps. */
export interface ExistingParts {
  /** The managers, including those that leave. */
  readonly managers: readonly ExistingManager[];
  /** Name of the manager that stores the logs. */
  readonly logStore?: string | undefined;
  /** Workers whose servers must be stopped, as far as the limits allow it. */
  readonly stopped?: WorkerSets | undefined;
  readonly workersWithUserNamespaces?: readonly string[] | undefined;
}

/**
 * Plans the nodes of the cluster.
 *
 * @param previous the worker sets of the last update; they are brought within the limits of their groups.
 * @param existing Default: there is no cluster yet.
 */
export function planCluster(
  settings: Settings,
  previous: WorkerSets,
  existing: ExistingParts = { managers: [] },
): ClusterPlan {
  const managers = planManagers(settings, existing.managers);
  const own = planAddresses(settings.networkCidr, 0);
  const addresses: AddressPlan = {
    ...own,
    managers: managers.map(({ address }) => address),
    ...(settings.ipv6 === undefined
      ? {}
      : { ipv6: { cidr: settings.ipv6.cidr, vip: addressWith(settings.ipv6.cidr, own.vip) } }),
  };
  const workerSets = planWorkerSets(settings.workerGroups, previous);
  const stoppedSets = setsOf(plannedStopped(settings, workerSets, existing.stopped));
  const consulServers = settings.consul === undefined ? [] : addresses.managers;
  const places = managers.map(({ place }) => place);
  const logStore =
    chooseStorageManagers(places, 1, existing.logStore === undefined ? [] : [existing.logStore])[0]?.name ?? "";
  return {
    addresses,
    managers,
    logStore,
    consulServers,
    workerSets,
    workers: planWorkers(settings, workerSets),
    stopped: planWorkers(settings, stoppedSets),
    usesUserNamespaces:
      [...groupsWithUserNamespaces(settings.workerGroups), ...(existing.workersWithUserNamespaces ?? [])].length > 0,
  };
}

function planWorkers(settings: Settings, sets: WorkerSets): ClusterPlan["workers"] {
  return Object.fromEntries(
    Object.entries(settings.workerGroups).map(([group, { zone = group, flavor, labels, dataDisk, userNamespaces }]) => [
      group,
      (sets[group] ?? []).map((ordinal): PlannedWorker => {
        const place = placeWorker(settings.clusterName, group, zone, ordinal);
        const worker = {
          place,
          flavor: flavor ?? settings.workerFlavor,
          ...(userNamespaces === true ? { hasUserNamespaces: true } : {}),
        };
        return dataDisk === undefined
          ? { ...worker, labels: { ...labels, ...placeLabels(place) } }
          : { ...worker, dataDisk, labels: { ...labels, ...placeLabels(place), ...diskLabels(place) } };
      }),
    ]),
  );
}

function plannedStopped(
  { autoscale, workerGroups }: Settings,
  running: WorkerSets,
  stopped: WorkerSets = {},
): ReturnType<typeof refsOf> {
  const groups = Object.entries(workerGroups).map(([name, { max }]) => ({ name, max }));
  return autoscale === undefined ? [] : stoppedWithinLimits({ ...autoscale, groups }, running, refsOf(stopped));
}

function planManagers(settings: Settings, existing: readonly ExistingManager[]): PlannedManager[] {
  const { clusterName, zones, networkCidr, managerFlavor, monitoring } = settings;
  const byName = new Map(placeManagers(clusterName, zones, settings.managers).map((place) => [place.name, place]));
  const addresses = assignAddresses(networkCidr, [...byName.keys()], existing);
  if (addresses === undefined) throw new Error("managers: there are not enough addresses for them; this is a bug.");
  const fixed = addresses.flatMap(({ name, ...address }) => {
    const place = byName.get(name);
    return place === undefined ? [] : [{ place, ...address }];
  });
  const stores = chooseStorageManagers(
    fixed.map(({ place }) => place),
    monitoring?.replicas ?? 0,
    existing.filter(({ labels }) => labels?.[monitoringLabel] === "true").map(({ name }) => name),
  );
  return fixed.map(({ place, address, position }) => ({
    place,
    address,
    flavor: managerFlavor,
    priority: highestPriority - position,
    labels: { ...placeLabels(place), [monitoringLabel]: String(stores.includes(place)) },
  }));
}

/** Names of all nodes, shared networks and stacks that the cluster has with these settings and workers. */
export function plannedParts(settings: Settings, workerSets: WorkerSets): KeptParts & { networks: SharedNetwork[] } {
  const { managers, workers } = planCluster(settings, workerSets);
  return {
    nodes: [...managers, ...Object.values(workers).flat()].map(({ place }) => place.name),
    networks: plannedNetworks(settings),
    stacks: plannedStacks(settings),
  };
}

/** Labels of all nodes of a plan, by node name. */
export function plannedLabels({
  managers,
  workers,
}: ClusterPlan): ReadonlyMap<string, Readonly<Record<string, string>>> {
  return new Map([...managers, ...Object.values(workers).flat()].map(({ place, labels }) => [place.name, labels]));
}

/** Names of the shared overlay networks that these settings need. */
export function plannedNetworks({ monitoring }: Pick<Settings, "monitoring">): SharedNetwork[] {
  return ["proxy", ...(monitoring === undefined ? [] : [monitoringNetwork])];
}

function plannedStacks(settings: Settings): string[] {
  const { monitoring, autoscalerService, consul, demo, vault, backup, logs, registryCache, tls } = settings;
  return [
    "traefik",
    ...(monitoring === undefined ? [] : ["monitoring"]),
    ...(autoscalerService === undefined ? [] : ["autoscaler"]),
    ...(consul === undefined ? [] : ["consul"]),
    ...(demo ? ["demo"] : []),
    ...(vault === undefined ? [] : ["vault"]),
    ...(backup === undefined ? [] : ["backup"]),
    ...(logs === undefined ? [] : ["logs"]),
    ...(registryCache === undefined ? [] : ["registry-cache"]),
    ...(tls === undefined ? [] : ["tls"]),
    ...(tls === undefined || issuedNames(tls).length === 0 ? [] : ["tls-acme"]),
  ];
}

/** Returns the full reference of an image: `prefix` is added if the image names no registry. */
export function imageReference(image: string, prefix: string | undefined): string {
  return prefix === undefined || namedRegistry(image) !== undefined ? image : `${prefix}/${image}`;
}

/** The labels that every node of the swarm has. Services use them in placement constraints. */
export function placeLabels(place: NodePlace): Record<string, string> {
  return { az: place.zone, group: place.group, ordinal: String(place.ordinal) };
}

/** Labels of a worker with a data disk: its name, and that the autoscaler must not remove the worker. */
function diskLabels(place: NodePlace): Record<string, string> {
  return { [dataDiskLabel]: dataDiskName(place), [protectedLabel]: "true" };
}

/** The worker groups as the outputs list them: with the zone and the flavor filled in. */
export function placedGroups({ workerGroups, workerFlavor }: Settings): Record<
  string,
  {
    readonly zone: string;
    readonly min: number;
    readonly max: number;
    readonly labels: Readonly<Record<string, string>>;
    readonly flavor: string;
    readonly priority: number;
    readonly dataDisk?: { readonly gigabytes: number; readonly snapshotDays?: number };
  }
> {
  return Object.fromEntries(
    Object.entries(workerGroups).map(
      ([name, { zone = name, flavor = workerFlavor, min, max, labels, priority, dataDisk, userNamespaces }]) => [
        name,
        {
          zone,
          min,
          max,
          labels: groupLabels({ labels, userNamespaces }),
          flavor,
          priority,
          ...(dataDisk === undefined ? {} : { dataDisk: recordedDisk(dataDisk) }),
        },
      ],
    ),
  );
}

function recordedDisk({ gigabytes, snapshotDays }: DataDiskSettings): { gigabytes: number; snapshotDays?: number } {
  return { gigabytes, ...(snapshotDays === undefined ? {} : { snapshotDays }) };
}
