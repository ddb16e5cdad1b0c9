import { holdOf, isSpare, protectedLabel } from "../../settings/node-holds";
import type { SwarmNodeState } from "../../ops/swarm/nodes";
import { readWorkerName } from "../../settings/names";
import type { WorkerSets } from "../../settings/ordinals";
import type { ClusterOutputs } from "../../settings/outputs";
import type { Failure, Observation, ObservedManager, ObservedNode, Obstacle } from "../model/observation";
import { swarmOf } from "../scheduler/swarm";
import { fixedCores } from "./fixed-load";
import { stackManagers } from "./observe-managers";
import type { ClusterMetrics, SwarmView } from "./ports";
import { withoutSurge } from "./rebalance";
import type { AutoscalerRecord } from "./record";

/** Everything that a tick has read. `self`: see LoopOptions. */
export interface Readings {
  readonly now: number;
  readonly outputs: Pick<ClusterOutputs, "clusterName" | "workerSets" | "workerGroups" | "nodes" | "stoppedWorkers">;
  readonly view: SwarmView;
  readonly metrics: ClusterMetrics;
  readonly self?: string | undefined;
  readonly failures: readonly Failure[];
  readonly obstacles: readonly Obstacle[];
  readonly unavailableZones: readonly string[];
  readonly record?: Pick<AutoscalerRecord, "rebalance">;
}

/** A node of the swarm that is a worker of one of the cluster's groups. */
export interface OwnNode {
  readonly group: string;
  readonly ordinal: number;
  readonly state: SwarmNodeState;
}

export function ownNodes({ clusterName, workerGroups }: Readings["outputs"], { nodes }: SwarmView): OwnNode[] {
  return nodes.flatMap((state): OwnNode[] => {
    const place = readWorkerName(clusterName, state.Description?.Hostname ?? "");
    return place === undefined || !(place.group in workerGroups) ? [] : [{ ...place, state }];
  });
}

/**
 * Whether an instance runs on the raft leader, and so may act. An instance outside the swarm (`self` is undefined)
 * counts as one that does.
 */
export function isOnLeader({ nodes }: SwarmView, self: string | undefined): boolean {
  return (
    self === undefined ||
    nodes.some(({ Description, ManagerStatus }) => Description?.Hostname === self && ManagerStatus?.Leader === true)
  );
}

/** Translates what was read into the terms of the decision. */
export function observe(readings: Readings): Observation {
  const { now, outputs, view, metrics, self, failures, obstacles, unavailableZones, record } = readings;
  const own = ownNodes(outputs, view);
  const { cpu, fault, memoryRatio, signals = {} } = metrics;
  const swarm = withoutSurge(swarmOf(view), view, record?.rebalance);
  const nodes = observedWorkers(outputs, own, now);
  const workerSets = existingSets(outputs, own);
  return {
    workerSets,
    // a failed update may have started one
    stopped: (outputs.stoppedWorkers ?? []).filter(
      ({ group, ordinal }) => workerSets[group]?.includes(ordinal) !== true,
    ),
    nodes,
    // the memory has the requested workers, the outputs have those that the stack holds
    inFlight: [],
    swarm,
    ...(cpu === undefined ? {} : { cpu }),
    ...(fault === undefined ? {} : { cpuFault: fault }),
    fixedCores: fixedCores(view, swarm, nodes, metrics),
    zoneCpu: metrics.zoneCpu,
    ...(memoryRatio === undefined ? {} : { memoryRatio }),
    signals,
    managers: observedManagers(outputs, view),
    stackManagers: stackManagers(outputs.nodes, view.nodes),
    leader: isOnLeader(view, self),
    unavailableZones,
    failures,
    obstacles,
  };
}

/**
 * The workers that exist: those in the outputs of the last successful update, and those in the swarm that the outputs
 * do not name, because a failed update left them.
 */
function existingSets({ workerSets, workerGroups }: Readings["outputs"], own: readonly OwnNode[]): WorkerSets {
  return Object.fromEntries(
    Object.keys({ ...workerGroups, ...workerSets }).map((name) => {
      const here = own
        .filter(({ group, state }) => group === name && state.Status.State === "ready")
        .map(({ ordinal }) => ordinal);
      return [name, [...new Set([...(workerSets[name] ?? []), ...here])].sort((a, b) => a - b)];
    }),
  );
}

function observedWorkers({ workerGroups }: Readings["outputs"], own: readonly OwnNode[], now: number): ObservedNode[] {
  return own.map(({ group, ordinal, state }): ObservedNode => {
    const { ID, Description, Spec } = state;
    const held = holdOf(state);
    return {
      group,
      ordinal,
      id: ID,
      name: Description?.Hostname ?? "",
      zone: workerGroups[group]?.zone ?? group,
      state: stateOf(state),
      total: {
        cpu: (Description?.Resources?.NanoCPUs ?? 0) / 1e9,
        memoryBytes: Description?.Resources?.MemoryBytes ?? 0,
      },
      joinedAt: joinTime(state, now),
      ...(Spec.Labels?.[protectedLabel] === "true" ? { protected: true } : {}),
      ...(held === undefined ? {} : { held }),
    };
  });
}

/** Seconds by which a manager's clock may be ahead of this machine's. */
const maxSkewSeconds = 60;

/** When a node joined; 0 if that is unknown. A time in the future counts as unknown: a clock was set back. */
export function joinTime({ CreatedAt }: SwarmNodeState, now: number): number {
  const at = CreatedAt === undefined ? 0 : Date.parse(CreatedAt);
  return at - now > maxSkewSeconds * 1000 ? 0 : at;
}

/** A node that takes no new tasks counts as draining, also if a person has paused it. */
function stateOf(node: SwarmNodeState): ObservedNode["state"] {
  const { Status, Spec } = node;
  if (Status.State === "unknown") return "unknown";
  if (Status.State !== "ready") return "down";
  if (isSpare(node)) return "spare";
  return Spec.Availability === "active" ? "ready" : "draining";
}

function observedManagers({ nodes }: Readings["outputs"], view: SwarmView): ObservedManager[] {
  return view.nodes
    .filter(({ ManagerStatus }) => ManagerStatus !== undefined)
    .map(({ Description, Spec, ManagerStatus }) => {
      const name = Description?.Hostname ?? "";
      return {
        name,
        zone: nodes.find((node) => node.name === name)?.zone ?? Spec.Labels?.["az"] ?? "",
        reachable: ManagerStatus?.Reachability === "reachable",
      };
    });
}
