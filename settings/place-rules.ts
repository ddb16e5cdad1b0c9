import { dataDiskLabel } from "./data-disk";
import type { Fault } from "./errors";
import { protectedLabel } from "./node-holds";
import { managerGroup, zoneLabel } from "./names";
import type { WorkerSets } from "./ordinals";
import type { ItemRule } from "./rule";
import type { Settings, ShapedSettings } from "./schema";
import { userNamespacesLabel } from "./user-namespaces";
import { placeLabelKeys } from "./worker-groups";

/** Longest host name that Linux takes: 63 characters of a DNS label (RFC 1123). */
const hostNameLength = 63;

/** The rules of zones and worker groups: where nodes are and what they are called. */
export const placeRules: readonly ItemRule<ShapedSettings>[] = [
  zonesGiveTheirOwnNames,
  groupsLieInZones,
  groupLimitsAreOrdered,
  groupsWithDisksKeepTheirSize,
  namesAreFree,
  groupLabelsAreFree,
  nodeNamesFit,
];

/**
 * A fault for a new worker group with the name of the managers' group. A constraint on the label `group` would match
 * both, so tasks for these workers would also run on the managers. A group that exists keeps its name, because another
 * one would replace its workers.
 *
 * @param existing the worker sets of the last update; empty for a new cluster.
 */
export function managerGroupFaults({ workerGroups }: Pick<Settings, "workerGroups">, existing: WorkerSets): Fault[] {
  if (!Object.hasOwn(workerGroups, managerGroup) || Object.hasOwn(existing, managerGroup)) return [];
  return [
    {
      path: `settings.workerGroups.${managerGroup}`,
      problem:
        `the managers have the label group=${managerGroup} too, so constraints on it would match both; ` +
        "use another name.",
    },
  ];
}

function zonesGiveTheirOwnNames({ zones = [] }: Partial<ShapedSettings>): Fault[] {
  return zones.flatMap((zone, index) => {
    const other = zones.slice(0, index).find((one) => one !== zone && zoneLabel(one) === zoneLabel(zone));
    return other === undefined
      ? []
      : [
          {
            path: "settings.zones",
            problem: `"${other}" and "${zone}" both give managers the name part "${zoneLabel(zone)}"; use one of them.`,
          },
        ];
  });
}

function groupsLieInZones({ workerGroups = {} }: Partial<ShapedSettings>, { zones }: Partial<ShapedSettings>): Fault[] {
  if (zones === undefined) return [];
  return Object.entries(workerGroups)
    .filter(([name, group]) => !zones.includes(group.zone ?? name))
    .map(([name, group]) => ({
      path: `settings.workerGroups.${name}.zone`,
      problem:
        `${JSON.stringify(group.zone ?? name)} is not among settings.zones; ` +
        `use ${zones.map((zone) => JSON.stringify(zone)).join(", ")}.`,
    }));
}

function groupLimitsAreOrdered({ workerGroups = {} }: Partial<ShapedSettings>): Fault[] {
  return Object.entries(workerGroups)
    .filter(([, group]) => group.min > group.max)
    .map(([name, group]) => ({
      path: `settings.workerGroups.${name}.min`,
      problem: `${group.min} is above max ${group.max}; use ${group.max} at most, or raise max.`,
    }));
}

/** The autoscaler must not remove a worker together with its data, so it must not add one with a data disk either. */
function groupsWithDisksKeepTheirSize({ workerGroups = {} }: Partial<ShapedSettings>): Fault[] {
  return Object.entries(workerGroups)
    .filter(([, { dataDisk, min, max }]) => dataDisk !== undefined && min < max)
    .map(([name, { min, max }]) => ({
      path: `settings.workerGroups.${name}.max`,
      problem: `${max} is above min ${min}, but a group with a dataDisk has a fixed size; use the same number for both.`,
    }));
}

/** In JavaScript, every object already has properties with some names, e.g. "constructor". */
function namesAreFree({ workerGroups = {}, zones = [] }: Partial<ShapedSettings>): Fault[] {
  const names = [
    ...Object.keys(workerGroups).map((name) => ({ path: `settings.workerGroups.${name}`, name })),
    ...zones.map((name, index) => ({ path: `settings.zones.${index}`, name })),
  ];
  return names
    .filter(({ name }) => name in Object.prototype)
    .map(({ path, name }) => ({ path, problem: `"${name}" is a reserved name; use another one.` }));
}

function groupLabelsAreFree({ workerGroups = {} }: Partial<ShapedSettings>): Fault[] {
  return Object.entries(workerGroups).flatMap(([name, { labels, dataDisk }]) =>
    [...placeLabelKeys, userNamespacesLabel, ...(dataDisk === undefined ? [] : [dataDiskLabel, protectedLabel])]
      .filter((key) => Object.hasOwn(labels, key))
      .map((key) => ({
        path: `settings.workerGroups.${name}.labels.${key}`,
        problem: `the program sets this label itself; leave it out or use another name.`,
      })),
  );
}

function nodeNamesFit({ clusterName, zones = [], workerGroups = {} }: Partial<ShapedSettings>): Fault[] {
  if (clusterName === undefined) return [];
  const names = [
    ...zones.map((zone) => ({ path: "settings.zones", name: `${clusterName}-manager-${zoneLabel(zone)}-0` })),
    ...Object.keys(workerGroups).map((group) => ({
      path: `settings.workerGroups.${group}`,
      name: `${clusterName}-worker-${group}-0000`,
    })),
  ];
  return names
    .filter(({ name }) => name.length > hostNameLength)
    .map(({ path, name }) => ({
      path,
      problem:
        `gives the host name ${JSON.stringify(name)} of ${name.length} characters; ` +
        `the limit is ${hostNameLength}, so use a shorter name or a shorter clusterName.`,
    }));
}
