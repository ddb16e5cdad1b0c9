import type { ExistingManager } from "./addresses";
import { monitoringLabel, monitoringWarnings } from "./monitoring";
import { placeManagers } from "./names";
import { countPossibleNodes } from "./overlays";
import { tolerance } from "./quorum";
import type { Settings } from "./schema";

/** Warnings for settings that are allowed but risky, one line each, for the operator to read before the update. */
export function warningsOf(
  settings: Pick<Settings, "clusterName" | "managers" | "zones" | "autoscale" | "monitoring"> &
    Partial<Pick<Settings, "ingressCidrs" | "ingressMode" | "workerGroups">>,
): string[] {
  const { autoscale, managers, monitoring, ingressCidrs, ingressMode, workerGroups = {} } = settings;
  const blind =
    autoscale === undefined || monitoring !== undefined
      ? []
      : [
          "settings.autoscale: the autoscaler has no CPU metrics without settings.monitoring, so it adds workers only for pending tasks, minimums and repairs, and removes only dead ones; set monitoring ({} takes the defaults).",
        ];
  const closed =
    ingressCidrs?.length === 0 && ingressMode !== "none"
      ? [
          "settings.ingressCidrs: [] blocks all clients outside the cluster; list the networks that may reach the services, or remove the key to allow everyone.",
        ]
      : [];
  const small =
    monitoring === undefined ? [] : monitoringWarnings(monitoring, countPossibleNodes({ managers, workerGroups }));
  return [...managerWarnings(settings), ...blind, ...closed, ...small];
}

function managerWarnings({
  clusterName,
  managers,
  zones,
}: Pick<Settings, "clusterName" | "managers" | "zones">): string[] {
  if (managers === 1) {
    return [
      "settings.managers: 1 is not highly available: while this manager is down, the swarm accepts no changes, and if its disk is lost, so is the swarm; use 3 to survive the loss of one.",
    ];
  }
  const tolerated = tolerance(managers);
  const places = placeManagers(clusterName, zones, managers);
  return zones.flatMap((zone) => {
    const there = places.filter((place) => place.zone === zone).length;
    return there <= tolerated
      ? []
      : [
          `settings.zones: ${JSON.stringify(zone)} has ${there} of ${managers} managers, so the swarm loses its quorum if this zone fails; use at least ${Math.ceil(managers / tolerated)} zones.`,
        ];
  });
}

/**
 * Warnings for managers that the settings no longer have, and that store metrics or logs.
 *
 * @param logStore name of the manager that stores the logs.
 */
export function leavingStoreWarnings(
  { clusterName, zones, managers }: Pick<Settings, "clusterName" | "zones" | "managers">,
  existing: readonly ExistingManager[],
  logStore: string | undefined,
): string[] {
  const planned = placeManagers(clusterName, zones, managers).map(({ name }) => name);
  return existing
    .filter(({ name }) => !planned.includes(name))
    .flatMap(({ name, labels }) => {
      const data = [
        ...(labels?.[monitoringLabel] === "true" ? ["metrics"] : []),
        ...(name === logStore ? ["logs"] : []),
      ];
      return data.length === 0
        ? []
        : [
            `${name}: the update removes this manager and the ${data.join(" and ")} that it stores; save what you need first.`,
          ];
    });
}
