import * as pulumi from "@pulumi/pulumi";
import { clusterAccess, type ClusterFacts } from "../../settings/outputs";
import { refusal } from "../../settings/refusal";
import { leaveReport } from "../../settings/report";
import { noRepairs, type LeavingManager, type Repairs } from "../../settings/specs";
import { desiredFromState } from "../swarm/desired-swarm";
import { tryOnce, withManager } from "../connection/managers";
import { messageOf } from "../errors";
import { guardUpdate, PlanRefusedError } from "../guard/guard-update";
import { ownInvocation, updatesAll } from "../guard/invocation";
import { endWithUpdate, isNested } from "../guard/nested-preview";
import { serverType } from "../resource-types";
import { isBehindJournal, refuseToIgnoreJournal } from "../stack-state/journal";
import { endWithPulumi } from "../pulumi/end-with";
import { recordLockHolder } from "../stack-state/locks";
import { leavingManagers } from "../stack-state/managers";
import { sweepNetworks } from "../swarm/overlay-networks";
import { findLeftovers, recordEnd } from "../openstack/find-leftovers";
import { knownResources } from "../openstack/cloud-resource";
import { refusePortsInUse } from "../swarm/published-ports";
import { reconcile } from "../swarm/reconcile";
import { refuseClosedSsh } from "./closed-ssh";
import { refuseGoneServers } from "./gone-servers";
import { previewCloud } from "./preview-cloud";
import { currentJoinToken, joinTokensForNewWorkers, retireWorkerToken } from "./join-tokens";
import type { Preparation, Prepared, PreviousState } from "./preparation";
import { failedServers, isInitialized, readState, resourceNamed, type StackState } from "../stack-state/state";

/**
 * Reads the state that the last update left. This is the first thing that an update does, so it also records who holds
 * the stack's lock, and starts the plan guard, whose preview takes longer than all other checks. In a preview the
 * result is empty if the state cannot be read, e.g. because the stack is new, or is not complete, and always for the
 * preview that the plan guard runs: the update around it has read the state already.
 */
export async function readPreviousState(stack: string): Promise<PreviousState> {
  const none: StackState = { state: [], pending: [] };
  if (pulumi.runtime.isDryRun()) {
    if (!isNested(process.env)) {
      const [isBehind, state] = await Promise.all([warnOfJournal(stack), readState(stack).catch(() => none)]);
      return isBehind ? none : state;
    }
    await endWithUpdate(process.env);
    return none;
  }
  await endWithPulumi();
  const preview = new AbortController();
  const planVerdict = guardUpdate({ stack, environment: process.env, now: new Date(), say, signal: preview.signal });
  // Pulumi's runner gets every refusal this way, and would hold the lock until the preview ends
  process.once("unhandledRejection", () => {
    preview.abort();
  });
  // read later, with the results of the other checks
  planVerdict.catch(() => undefined);
  const recorded = recordLockHolder(stack, process.env).catch((error: unknown) => {
    process.stderr.write(`Could not record which process holds the stack's lock: ${messageOf(error)}\n`);
  });
  const [state] = await refuseOnError(
    "State",
    Promise.all([readState(stack), refuseToIgnoreJournal(stack, process.env)]),
  ).catch((error: unknown) => {
    preview.abort();
    throw error;
  });
  await recorded;
  if (state.state.some(({ type }) => type === serverType)) return { ...state, planVerdict };
  preview.abort();
  return state;
}

/** Returns true if the state may lack resources that exist, and says so in the preview. */
async function warnOfJournal(stack: string): Promise<boolean> {
  const isBehind = await isBehindJournal(stack, process.env).catch(() => false);
  if (isBehind)
    await pulumi.log.warn(
      "An update is running or was killed, and its last steps are only in its journal. This preview ignores them; the next update does not.",
    );
  return isBehind;
}

/**
 * Does everything that must happen before the first resource: judges the plan, removes leftovers of killed updates, and
 * finds drift in the swarm to repair. Every update waits for this, so add further checks here and run them in parallel
 * where possible. A preview changes nothing and contacts no node; it only reports which leftovers the update would
 * remove, and whether it would be refused.
 *
 * @throws RunError with the reasons if the update is refused. Nothing was changed then.
 */
export async function prepareUpdate(preparation: Preparation): Promise<Prepared> {
  const { state, pending } = preparation;
  if (pulumi.runtime.isDryRun()) {
    return {
      reported: previewCloud(preparation),
      state: [],
      pending: [],
      failedServers: new Set(),
      leavingManagers: [],
      repairs: noRepairs,
      serial: preparation.serial,
      fromSwarm: {},
    };
  }
  await refuseOnError("Firewall", refuseClosedSsh(preparation));
  const { access, publish = {} } = preparation;
  if (access !== undefined) await refusePortsInUse(access, publish, say);
  const [repairs, serial, fromSwarm, wrappedTokens] = await Promise.all([
    repairsFor(preparation),
    judgePlanAndRemoveLeftovers(preparation),
    currentJoinToken(preparation),
    joinTokensForNewWorkers(preparation, say),
  ]);
  return {
    state,
    pending,
    failedServers: failedServers(state),
    leavingManagers: await managersToRetire(preparation),
    repairs,
    serial,
    fromSwarm,
    ...(wrappedTokens === undefined ? {} : { wrappedTokens }),
  };
}

/**
 * Judges the plan, and compares the state with the cloud, in parallel. Leftovers are removed only if no check refuses
 * the update.
 *
 * @returns the number of this update.
 */
async function judgePlanAndRemoveLeftovers(preparation: Preparation): Promise<number> {
  const [plan, leftovers, gone] = await Promise.allSettled([
    preparation.planVerdict,
    findLeftovers(preparation, say),
    refuseGoneServers(preparation),
  ]);
  if (plan.status === "fulfilled" && leftovers.status === "fulfilled" && gone.status === "fulfilled")
    return refuseOnError("Leftovers", leftovers.value());
  const reasons = [errorOf("Plan", plan), errorOf("Leftovers", leftovers), errorOf("State", gone)].flat().join("\n");
  if (plan.status === "rejected" && plan.reason instanceof PlanRefusedError)
    leaveReport(preparation.environment, { kind: "plan-refused", words: reasons });
  throw refusal(reasons);
}

function errorOf(subject: string, step: PromiseSettledResult<unknown>): string[] {
  return step.status === "rejected" ? [`${subject}: ${messageOf(step.reason)}`] : [];
}

/** An update that destroys the stack, or changes only some of its resources, leaves the managers to Pulumi. */
async function managersToRetire({ state, kept }: Preparation): Promise<LeavingManager[]> {
  const leaving = leavingManagers(state, kept.nodes);
  if (leaving.length === 0) return [];
  if (!updatesAll(await ownInvocation())) return [];
  say(`${leaving.map(({ name }) => name).join(", ")}: leaving the swarm as soon as all other managers are in it.`);
  return leaving;
}

/** Finds the parts of the swarm that this update has to repair. */
async function repairsFor({ cluster, state, access, kept }: Preparation): Promise<Repairs> {
  const { mark } = knownResources(cluster, state);
  if (access === undefined || mark === undefined) return noRepairs;
  return reconcile({ access, desired: desiredFromState(state, kept), mark, say, now: Date.now() });
}

function say(line: string): void {
  process.stderr.write(`${line}\n`);
}

/** Ends the program with the step's error as a plain message, without a stack trace. */
async function refuseOnError<T>(subject: string, step: Promise<T>): Promise<T> {
  return step.catch((error: unknown) => {
    throw refusal(`${subject}: ${messageOf(error)}`);
  });
}

/**
 * Removes shared overlay networks that a killed update created and that the state does not have. If no manager answers,
 * it only writes a message: later steps that need a manager report the failure.
 *
 * @param networks names of the shared networks that the cluster should have.
 * @returns the access to the cluster, once this is done.
 */
export function removeLeftoverNetworks(
  { state, pending, repairs }: Prepared,
  cluster: string,
  networks: readonly string[],
  access: pulumi.Output<string>,
  mark: pulumi.Output<string>,
): pulumi.Output<string> {
  const missing = !isInitialized(state, cluster)
    ? []
    : networks.filter(
        (network) =>
          resourceNamed(state, `${cluster}-overlay-${network}`) === undefined || repairs.networks.has(network),
      );
  return missing.length === 0
    ? access
    : pulumi.all([access, mark]).apply(async ([text, ownMark]) => {
        await withManager(
          clusterAccess.parse(JSON.parse(text)),
          (manager) => sweepNetworks(manager, missing, ownMark, pending, say),
          tryOnce,
        ).catch((error: unknown) => {
          say(`Could not look for leftover overlay networks: ${messageOf(error)}`);
        });
        return text;
      });
}

/**
 * Records on the cloud that this update is complete.
 *
 * @param done resources that must be registered first.
 * @returns the number of this update, for the stack's outputs. In a preview: the number of the last complete update, so
 *   that the preview shows no change.
 */
export function recordCompletedUpdate(
  { serial, reported }: Prepared,
  cluster: string,
  mark: pulumi.Output<string>,
  done: readonly pulumi.Resource[],
): pulumi.Output<number> {
  // the program ends when its outputs are known, so a preview ends after its reports
  if (pulumi.runtime.isDryRun()) return pulumi.output(reported).apply(() => serial);
  return pulumi.all([mark, pulumi.all(done.map(({ urn }) => urn))]).apply(async ([ownMark]) => {
    await recordEnd(cluster, ownMark, serial, process.env);
    return serial;
  });
}

/**
 * Rotates the workers' join token at the end of an update. A preview changes nothing.
 *
 * @param serial from `recordCompletedUpdate`: it is known when all workers have joined.
 * @returns the same number, once this is done.
 */
export function rotateTokenAfterJoins(
  facts: pulumi.Output<ClusterFacts>,
  serial: pulumi.Output<number>,
): pulumi.Output<number> {
  if (pulumi.runtime.isDryRun()) return serial;
  return serial.apply((number) => facts.apply((known) => retireWorkerToken(known, say)).apply(() => number));
}
