import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { planWorkerSets, setsOf, type WorkerSets } from "../../settings/ordinals";
import type { Settings } from "../../settings/schema";
import { wantedVariable } from "../../settings/wanted-workers";
import { BusyError, LockedError, OperationError } from "../errors";
import { adoptResources, plannedCreates } from "../openstack/adopted-state";
import { OpenStack } from "../openstack/client";
import { knownResources, type CloudResource } from "../openstack/cloud-resource";
import { consentVariable } from "../openstack/consent";
import { resourceTitle, unknownTo } from "../openstack/judge-leftovers";
import { listMarked } from "../openstack/remove-leftovers";
import { serialGroups, newestUpdate } from "../openstack/update-serial";
import { errorLine, runPulumi, type StackPlace } from "../pulumi/run";
import { lockHolderIn } from "../stack-state/locks";
import { overlayNetworkType } from "../resource-types";
import { parseState } from "../stack-state/state";

export interface AdoptOptions {
  readonly cluster: string;
  readonly groups: Settings["workerGroups"];
  readonly environment: NodeJS.ProcessEnv;
  /**
   * Runs Pulumi on the cluster's stack, with more environment variables. @returns its standard output. @throws
   * OperationError when it fails.
   */
  readonly pulumi: (words: readonly string[], more?: NodeJS.ProcessEnv) => Promise<string>;
  readonly say: (line: string) => void;
}

/** Deadline in seconds for one command of Pulumi. It reads every resource of the cluster at most once. */
const commandSeconds = 1800;

/** Returns a function that runs Pulumi on a stack. It throws a LockedError when another update holds the lock. */
export function pulumiOn(place: StackPlace, environment: NodeJS.ProcessEnv): AdoptOptions["pulumi"] {
  return async (words, more) => {
    const { code, stdout, stderr, end, interrupted } = await runPulumi(place, words, {
      environment: { ...environment, ...more },
      timeoutSeconds: commandSeconds,
    });
    if (code === 0) return stdout;
    const holder = lockHolderIn(end);
    if (holder !== undefined) throw new LockedError(place.stack, holder, interrupted);
    throw new OperationError(`stack ${place.stack}: \`pulumi ${words.join(" ")}\` failed: ${errorLine(stderr)}`);
  };
}

/** What the next update needs to keep the adopted resources. */
export interface Adopted {
  /** The workers on the cloud, within the limits of their groups. */
  readonly workerSets: WorkerSets;
  readonly environment: NodeJS.ProcessEnv;
}

/**
 * Adds the cluster's cloud resources to a state that does not have them, e.g. because the state is from a backup. It
 * adopts a resource if the next update would otherwise create it again. It changes neither the cloud nor the swarm. Run
 * it again to continue an adoption that was interrupted.
 *
 * @throws BusyError when another update changed the state in the meantime.
 */
export async function adopt({ cluster, groups, environment, pulumi, say }: AdoptOptions): Promise<Adopted> {
  // the state may have the ids of servers that were replaced later
  await refresh(pulumi);
  const exported = await pulumi(["stack", "export"]);
  const known = knownResources(cluster, parseState(exported));
  if (known.mark === undefined)
    throw new OperationError(
      `cluster ${cluster}: the stack's state has no owner mark, so nothing on the cloud can be recognized; ` +
        "import a state of this cluster first.",
    );
  const cloud = await OpenStack.open(environment);
  const marked = await listMarked(cloud, { known, pending: [] });
  const workerSets = planWorkerSets(groups, workersAmong(marked));
  const wanted = { [wantedVariable]: JSON.stringify(workerSets) };
  const creates = plannedCreates(JSON.parse(await pulumi(["preview", "--json"], wanted)));
  const unknown = unknownTo(known, await listMarked(cloud, { known, pending: creates }));
  const { text, adopted } = adoptResources(exported, creates, unknown);
  if (adopted.length > 0) {
    if ((await pulumi(["stack", "export"])) !== exported)
      throw new BusyError(`cluster ${cluster}: another update changed the state in the meantime; try again.`);
    await importState(text, pulumi);
    for (const { resource } of adopted) say(`${resourceTitle(resource)} is in the state now.`);
    // completes the outputs of what was adopted
    await refresh(pulumi);
  }
  const newest = newestUpdate(serialGroups(cluster, marked));
  const consent = [environment[consentVariable] ?? "", ...(newest === undefined ? [] : [`behind=${newest.number}`])];
  return { workerSets, environment: { ...environment, [consentVariable]: consent.join(" ").trim() } };
}

/**
 * Makes the state refer to the shared networks of a restored swarm. They have other ids if the backup is from another
 * cluster, or older than a repair. An update cannot replace them, because services use them.
 */
export async function adoptNetworks(
  networks: readonly { readonly Id: string; readonly Name: string }[],
  pulumi: AdoptOptions["pulumi"],
): Promise<void> {
  const exported = await pulumi(["stack", "export"]);
  const text = parseState(exported).reduce((result, { type, id, inputs }) => {
    const restored = type === overlayNetworkType ? networks.find(({ Name }) => Name === inputs?.["name"]) : undefined;
    return id === undefined || restored === undefined ? result : result.replaceAll(`"${id}"`, `"${restored.Id}"`);
  }, exported);
  if (text !== exported) await importState(text, pulumi);
}

/** Reads the state's cloud resources again, and forgets those that the cloud no longer has. */
async function refresh(pulumi: AdoptOptions["pulumi"]): Promise<void> {
  await pulumi(["refresh", "--yes", "--skip-preview", "--skip-pending-creates", "--target", "urn:**openstack:**"]);
}

/**
 * Returns the ordinals of the workers by group, from the servers' metadata. A replacement that was interrupted can
 * leave two servers with the same one.
 */
export function workersAmong(resources: readonly CloudResource[]): WorkerSets {
  return setsOf(
    resources.flatMap(({ metadata: { role, group, ordinal } = {} }) =>
      role !== "worker" || group === undefined ? [] : [{ group, ordinal: Number(ordinal) }],
    ),
  );
}

/** Replaces the state of the stack. The file has the secrets as the export has them: encrypted. */
async function importState(text: string, pulumi: AdoptOptions["pulumi"]): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), "swarm-adopt-"));
  try {
    const file = join(folder, "state.json");
    await writeFile(file, text, { mode: 0o600 });
    await pulumi(["stack", "import", "--file", file]);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
