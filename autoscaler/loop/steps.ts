import { isLabelledByAutoscaler, isSpare } from "../../settings/node-holds";
import type { SwarmTask } from "../../ops/swarm/services";
import { setsOf, type WorkerSets } from "../../settings/ordinals";
import type { ClusterOutputs } from "../../settings/outputs";
import type { Drain, Memory } from "../model/memory";
import { keysOf, nodeKey, type Observation } from "../model/observation";
import { joinTime, ownNodes, type OwnNode } from "./observe";
import type { SwarmView } from "./ports";
import type { StartedUpdate } from "./record";
import { stoppedAfter } from "./stopped-after";

/**
 * The steps that bring the cluster to the state that the memory asks for. Each step can be repeated, because the memory
 * is written before the first one.
 */
export interface Steps {
  /** Workers that take tasks again: their removal was cancelled, or they are no longer spares. */
  readonly activate: readonly OwnNode[];
  /** Workers to pause as spares, each with the value of its label: since when. */
  readonly pause: readonly { readonly node: OwnNode; readonly label: string }[];
  /** Workers to drain, each with the value of its label: why, and since when. */
  readonly drain: readonly { readonly node: OwnNode; readonly label: string }[];
  /** Sets that an update is to create; absent if none is needed. */
  readonly wanted?: WorkerSets;
  /** Workers whose servers it stops or leaves stopped; absent if there are none. */
  readonly stopped?: WorkerSets;
}

/** What the steps are planned from. */
interface State {
  readonly outputs: Pick<
    ClusterOutputs,
    "clusterName" | "workerSets" | "workerGroups" | "nodes" | "stoppedWorkers" | "deadlines" | "autoscale"
  >;
  readonly observation: Observation;
  readonly view: SwarmView;
  readonly memory: Memory;
  /** An update that did not succeed: the next one finishes its work. */
  readonly unsettled: StartedUpdate | undefined;
  /** True if an update is started to replace a manager. */
  readonly replacesManager?: boolean;
  readonly now: number;
}

export function planSteps(state: State): Steps {
  const { outputs, view, memory, now } = state;
  const own = ownNodes(outputs, view);
  const drains = new Map(memory.drains.map((drain) => [nodeKey(drain), drain]));
  const started = memory.drains.filter((drain) => mayDrain(drain, memory));
  const drain = started.flatMap((requested) =>
    own
      .filter(
        (node) =>
          nodeKey(node) === nodeKey(requested) &&
          node.state.Status.State === "ready" &&
          node.state.Spec.Availability === "active",
      )
      .map((node) => ({ node, label: `${requested.because} ${Math.floor(now / 1000)}` })),
  );
  const spares = new Set(memory.spares?.map(nodeKey));
  const activate = own.filter(({ state: node, ...place }) => {
    const isKept = drains.has(nodeKey(place)) || (isSpare(node) && spares.has(nodeKey(place)));
    return isLabelledByAutoscaler(node) && !isKept;
  });
  const pause = own
    .filter((node) => spares.has(nodeKey(node)) && isSettled(node, now))
    .map((node) => ({ node, label: `${Math.floor(now / 1000)}` }));
  return { activate, pause, drain, ...planUpdate(state, own, started) };
}

/**
 * The update that is needed, if one is: to add workers, to remove drained ones or delete stopped ones, to replace a
 * manager, or to finish an earlier update.
 */
function planUpdate(
  state: State,
  own: readonly OwnNode[],
  started: readonly Drain[],
): Pick<Steps, "wanted" | "stopped"> {
  const { outputs, observation, memory } = state;
  const { workerSets, stoppedWorkers = [] } = outputs;
  const due = started.filter((requested) =>
    mayRemove(
      requested,
      own.filter((node) => nodeKey(node) === nodeKey(requested)),
      state,
    ),
  );
  const wanted = wantedSets(observation.workerSets, memory, new Set(due.map(nodeKey)));
  const stopped = stoppedAfter(state, wanted, due);
  const held = new Set(keysOf(workerSets));
  const off = new Set(stopped.map(nodeKey));
  const isNeeded =
    state.replacesManager === true ||
    state.unsettled !== undefined ||
    due.some((node) => held.has(nodeKey(node))) ||
    stoppedWorkers.some((node) => !off.has(nodeKey(node))) ||
    memory.inFlight.some((node) => node.failure === undefined && !held.has(nodeKey(node)));
  if (!isNeeded) return {};
  return { wanted, ...(stopped.length + stoppedWorkers.length === 0 ? {} : { stopped: setsOf(stopped) }) };
}

/**
 * Seconds for which a worker that has joined is not paused: swarm starts the global services in that time, and starts
 * none on a paused node.
 */
const settleSeconds = 10;

function isSettled({ state }: OwnNode, now: number): boolean {
  const isActive = state.Status.State === "ready" && state.Spec.Availability === "active";
  return isActive && now - joinTime(state, now) >= settleSeconds * 1000;
}

/** A worker that is replaced is not drained before the new one has joined. */
function mayDrain({ because }: Drain, { inFlight }: Memory): boolean {
  return (because !== "balance" && because !== "limits") || inFlight.every(({ failure }) => failure !== undefined);
}

/** Whether a drained worker may be removed: it is down, its tasks have left, or the drain deadline has passed. */
function mayRemove(
  { because, since, drainedAt }: Drain,
  entries: readonly OwnNode[],
  { outputs, observation, view, now }: State,
): boolean {
  if (because === "did-not-join" || because === "lost") return true;
  return entries.every((node) => {
    const { ID, Status, Spec } = node.state;
    if (Status.State !== "ready") return true;
    // it runs global services only, whose images it may still pull
    if (isSpare(node.state))
      return now - since >= outputs.deadlines.drainMinutes * 60_000 || !view.tasks.some((task) => isStarting(task, ID));
    if (Spec.Availability !== "drain") return false;
    return now - (drainedAt ?? now) >= outputs.deadlines.drainMinutes * 60_000 || !observation.swarm.running.has(ID);
  });
}

function isStarting({ NodeID, DesiredState, Status }: SwarmTask, node: string): boolean {
  return NodeID === node && DesiredState === "running" && Status.State !== "running";
}

/** The sets that the memory asks for: the existing workers and those in flight, without the given ones. */
function wantedSets(existing: WorkerSets, { inFlight }: Memory, without: ReadonlySet<string>): WorkerSets {
  return Object.fromEntries(
    Object.entries(existing).map(([group, ordinals]) => {
      const all = new Set([
        ...ordinals,
        ...inFlight.filter((node) => node.group === group).map(({ ordinal }) => ordinal),
      ]);
      return [group, [...all].filter((ordinal) => !without.has(nodeKey({ group, ordinal }))).sort((a, b) => a - b)];
    }),
  );
}

/** Whether the sets have the same workers, in any order. */
export function sameSets(one: WorkerSets, other: WorkerSets): boolean {
  const normal = (sets: WorkerSets): string => keysOf(sets).sort().join(" ");
  return normal(one) === normal(other);
}
