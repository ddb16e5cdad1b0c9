import * as pulumi from "@pulumi/pulumi";
import { readWorkerName } from "../../settings/names";
import type { ClusterFacts } from "../../settings/outputs";
import type { WrappedTokens } from "../../settings/specs";
import { tryOnce, withManager } from "../connection/managers";
import { messageOf } from "../errors";
import { joinTokensOf, rotateUsedWorkerToken } from "../swarm/swarm-keys";
import { inspectSwarm } from "../swarm/swarm-object";
import { serverType } from "../resource-types";
import { wrapJoinTokens } from "../vault/join-tokens";
import { vaultServerOn } from "../vault/server";
import type { Preparation, Prepared } from "./preparation";

/** Time in which a new server must ask Vault. It is created and boots first, which took 10 minutes under emulation. */
const validSeconds = 1800;

/**
 * Asks the swarm for its join token for workers, for the user data of new servers. That in the outputs is from the
 * creation of the swarm, and may have been rotated. Empty if there is no swarm yet, or no manager answers; later steps
 * report that.
 */
export async function currentJoinToken({ access }: Pick<Preparation, "access">): Promise<Prepared["fromSwarm"]> {
  if (access === undefined) return {};
  try {
    return { joinToken: pulumi.secret(joinTokensOf(await withManager(access, inspectSwarm, tryOnce)).worker) };
  } catch {
    return {};
  }
}

/** Names of the workers that the cluster should have and whose servers are not in the state. */
export function newWorkers({ cluster, state, kept }: Pick<Preparation, "cluster" | "state" | "kept">): string[] {
  const servers = new Set(state.filter(({ type }) => type === serverType).map(({ inputs }) => inputs?.["name"]));
  return kept.nodes.filter((name) => readWorkerName(cluster, name) !== undefined && !servers.has(name));
}

/**
 * Gets single-use join tokens for the new workers from Vault. If Vault does not answer or refuses, the workers get the
 * swarm's join token over SSH.
 */
export async function joinTokensForNewWorkers(
  preparation: Preparation,
  say: (line: string) => void,
): Promise<WrappedTokens | undefined> {
  const { access, vault } = preparation;
  const workers = newWorkers(preparation);
  if (access === undefined || vault === undefined || workers.length === 0) return undefined;
  try {
    const tokens = await withManager(
      access,
      async (manager) => {
        const { worker } = joinTokensOf(await inspectSwarm(manager));
        return wrapJoinTokens(vaultServerOn(manager.ssh), vault.keys, worker, workers, validSeconds);
      },
      tryOnce,
    );
    return { tokens, authority: vault.authority };
  } catch (error) {
    say(`Vault returned no join tokens, so new workers get theirs over SSH: ${messageOf(error)}`);
    return undefined;
  }
}

/**
 * Makes the token in the user data of new workers useless. Call it only when all workers of the update have joined: one
 * that still boots needs the token. A failure does not fail the update, because the next one tries again.
 */
export async function retireWorkerToken(
  { access, stoppedWorkers = [] }: Pick<ClusterFacts, "access" | "stoppedWorkers">,
  say: (line: string) => void,
): Promise<void> {
  if (stoppedWorkers.length > 0) {
    say("The workers' join token is not rotated, because stopped workers need it when they start.");
    return;
  }
  try {
    if (await withManager(access, rotateUsedWorkerToken, tryOnce)) say("Rotated the workers' join token.");
  } catch (error) {
    say(`Could not rotate the workers' join token; the next update tries again: ${messageOf(error)}`);
  }
}
