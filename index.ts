import * as pulumi from "@pulumi/pulumi";
import { plannedParts } from "./components/plan";
import { startPlugin } from "./components/start-plugin";
import { SwarmCluster } from "./components/swarm-cluster";
import { checkout } from "./components/swarm-command";
import { madeWithFromState } from "./ops/stack-state/made-with";
import { managersWithPorts } from "./ops/stack-state/managers";
import { growthOf, managersAtOnce } from "./ops/openstack/growth";
import type { StateResource } from "./ops/stack-state/state";
import { runningWorkers } from "./ops/stack-state/workers";
import {
  removeLeftoverNetworks,
  prepareUpdate,
  recordCompletedUpdate,
  readPreviousState,
  rotateTokenAfterJoins,
} from "./ops/update/prepare";
import { imageTag, programFingerprint } from "./ops/update/program";
import { loadSettings } from "./settings/load";
import type { ExistingParts } from "./settings/previous";
import { planWorkerSets } from "./settings/ordinals";
import { withSuccessors } from "./settings/successors";
import { clusterOutput, outputsVersion } from "./settings/outputs";

/**
 * Builds one cluster: reads the settings, prepares the update, creates the cluster and exports its outputs.
 * `SwarmCluster` does not depend on this program; use this file as an example for your own program.
 */
export = async (): Promise<Record<string, unknown>> => {
  const stateRead = readPreviousState(pulumi.getStack());
  const [{ settings, secrets, previous, made, keyGenerations, wanted, stopped }, state] = await Promise.all([
    loadSettings(async () => existingParts((await stateRead).state)),
    stateRead,
  ]);
  startPlugin();
  const name = settings.clusterName;
  const workerSets = planWorkerSets(settings.workerGroups, withSuccessors(settings, previous), wanted);
  const planned = plannedParts(settings, workerSets);
  const { serial, access, vault } = previous;
  const prepared = await prepareUpdate({
    ...state,
    cluster: name,
    serial,
    environment: process.env,
    ...(access === undefined ? {} : { access }),
    ...(vault === undefined || settings.vault === undefined ? {} : { vault }),
    kept: planned,
    growth: growthOf({ ...settings, managers: managersAtOnce(settings, previous.managers) }, previous),
    publish: settings.publish,
    closesSsh: settings.adminCidrs.length === 0,
  });

  const cluster = new SwarmCluster(name, {
    settings,
    secrets,
    workerSets,
    stoppedWorkers: stopped,
    previous: { ...previous, ...prepared.fromSwarm },
    made,
    keyGenerations,
    repairs: prepared.repairs,
    failedServers: prepared.failedServers,
    leavingManagers: prepared.leavingManagers,
    ...(prepared.wrappedTokens === undefined ? {} : { wrappedTokens: prepared.wrappedTokens }),
    ...(settings.autoscalerService === undefined ? {} : { autoscalerImageTag: imageTag(checkout) }),
    prepareNetworks: (access, mark) => removeLeftoverNetworks(prepared, name, planned.networks, access, mark),
  });

  const completed = recordCompletedUpdate(prepared, name, cluster.mark, cluster.parts);
  return outputsOf(cluster, settings.rotateWorkerToken ? rotateTokenAfterJoins(cluster.facts, completed) : completed);
};

function existingParts(state: readonly StateResource[]): ExistingParts {
  return {
    made: madeWithFromState(state),
    managers: managersWithPorts(state),
    runningWorkers: runningWorkers(state),
  };
}

/** The stack's outputs: a few values for people, and `cluster`, the one output that other programs read. */
function outputsOf(cluster: SwarmCluster, serial: pulumi.Output<number>): Record<string, unknown> {
  const { ingressAddress, ingressIpv6Address, demoUrl, staleNodes, facts } = cluster;
  const update = { version: outputsVersion, program: programFingerprint(checkout) };
  return {
    ...(ingressAddress === undefined ? {} : { ingressAddress }),
    ...(ingressIpv6Address === undefined ? {} : { ingressIpv6Address }),
    ...(demoUrl === undefined ? {} : { demoUrl }),
    staleNodes,
    [clusterOutput]: pulumi.secret(
      pulumi.all([facts, serial]).apply(([clusterFacts, number]) => ({ ...clusterFacts, ...update, serial: number })),
    ),
  };
}
