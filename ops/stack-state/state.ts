import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { z } from "zod";
import { projectName } from "../../settings/schema";
import { ownPulumi } from "../pulumi/find-pulumi";
import { openBackend } from "./open-backend";
import { OperationError } from "../errors";
import { initSuffix, serverType } from "../resource-types";

/** The fields of an exported state that this file reads (`pulumi stack export`, version 3 of the deployment). */
const exportSchema = z.object({
  deployment: z.object({
    resources: z
      .array(
        z.object({
          urn: z.string(),
          type: z.string(),
          id: z.string().optional(),
          inputs: z.record(z.string(), z.unknown()).optional(),
          outputs: z.record(z.string(), z.unknown()).optional(),
          initErrors: z.array(z.string()).nullish(),
        }),
      )
      .nullish(),
    // operations that were running when an update was killed
    pending_operations: z
      .array(
        z.object({
          type: z.string(),
          resource: z.object({
            urn: z.string(),
            type: z.string(),
            inputs: z.record(z.string(), z.unknown()).optional(),
          }),
        }),
      )
      .nullish(),
  }),
});
export type StateResource = NonNullable<z.output<typeof exportSchema>["deployment"]["resources"]>[number];

/** A resource that an update was creating when it was killed. It may or may not exist on the cloud. */
export interface PendingCreate {
  readonly type: string;
  readonly inputs: Readonly<Record<string, unknown>>;
}

/** The content of a stack's state. */
export interface StackState {
  readonly state: readonly StateResource[];
  /**
   * Pulumi writes each of them before it sends the request to the cloud, and keeps them until `pulumi refresh` clears
   * them (pkg/backend/snapshot.go).
   */
  readonly pending: readonly PendingCreate[];
}

/** Deadline in seconds for the export. The backend can be slow. */
const exportSeconds = 300;

/** Maximum size of an exported state in bytes. 1,000 nodes produce about 40 MB. */
const exportLimit = 512 * 1024 * 1024;

/** Reads the state of a stack. */
export async function readState(stack: string): Promise<StackState> {
  const exported = await exportOwnState(stack);
  return { state: parseState(exported), pending: parsePending(exported) };
}

/** Exports the state of a stack with the Pulumi that runs this program. Secrets stay encrypted. */
export async function exportOwnState(stack: string): Promise<string> {
  const { stdout } = await promisify(execFile)(await ownPulumi(), ["stack", "export", "--stack", stack], {
    maxBuffer: exportLimit,
    timeout: exportSeconds * 1000,
  }).catch((error: unknown) => {
    throw new OperationError(`stack ${stack}: \`pulumi stack export\` failed`, { cause: error });
  });
  return stdout;
}

/**
 * Folder of the project's states (pkg/backend/diy/store.go). The suffix shows if a state is compressed:
 * PULUMI_DIY_BACKEND_GZIP and PULUMI_DIY_BACKEND_ZSTD set that.
 */
const stateFolder = `.pulumi/stacks/${projectName}/`;
const stateSuffixes = [".json", ".json.gz", ".json.zst"];

/**
 * Returns a version of the stack's state that differs after each change. Callers can compare versions instead of
 * starting Pulumi to read the state.
 *
 * @param backendUrl `PULUMI_BACKEND_URL`.
 * @returns undefined if there is no state, or if the backend is neither files nor S3.
 * @throws OperationError when the bucket does not answer.
 */
export async function stateVersion(stack: string, backendUrl: string | undefined): Promise<string | undefined> {
  const backend = openBackend(backendUrl);
  if (backend === undefined) return undefined;
  const versions = await Promise.all(
    stateSuffixes.map(async (suffix) => backend.version(`${stateFolder}${stack}${suffix}`)),
  );
  return versions.every((version) => version === undefined) ? undefined : JSON.stringify(versions);
}

export function serversIn(state: readonly StateResource[]): readonly StateResource[] {
  return state.filter(({ type }) => type === serverType);
}

/**
 * Returns the logical names of servers that never ran, e.g. because Nova found no host for them. They exist on the
 * cloud in ERROR, and the state has them with the error. Without special treatment the next update would take them for
 * repaired.
 */
export function failedServers(state: readonly StateResource[]): ReadonlySet<string> {
  const failed = serversIn(state).filter(({ initErrors }) => (initErrors ?? []).length > 0);
  return new Set(failed.map(({ urn }) => urn.split("::").at(-1) ?? urn));
}

/** Finds a resource by its logical name. */
export function resourceNamed(state: readonly StateResource[], name: string): StateResource | undefined {
  return state.find(({ urn }) => urn.endsWith(`::${name}`));
}

/** Returns true if the swarm of a cluster was initialized. */
export function isInitialized(state: readonly StateResource[], cluster: string): boolean {
  return resourceNamed(state, `${cluster}${initSuffix}`) !== undefined;
}

/** Reads the resources that killed updates were creating from an exported state. */
export function parsePending(text: string): PendingCreate[] {
  return (exportSchema.parse(JSON.parse(text)).deployment.pending_operations ?? [])
    .filter(({ type }) => type === "creating")
    .map(({ resource: { type, inputs = {} } }) => ({ type, inputs }));
}

/** The field that marks a secret in a state (sdk/go/common/resource/sig). */
const secret = z.object({ "4dabf18193072939515e22adb298388d": z.string(), plaintext: z.string() });

/** Reads the resources from a state that was exported with `--show-secrets`. Secrets become ordinary values. */
export function parseStateWithSecrets(text: string): StateResource[] {
  const reveal = (_: string, value: unknown): unknown => {
    const plaintext = secret.safeParse(value).data?.plaintext;
    return plaintext === undefined ? value : JSON.parse(plaintext, reveal);
  };
  return exportSchema.parse(JSON.parse(text, reveal)).deployment.resources ?? [];
}

/** Reads the resources from an exported state. */
export function parseState(text: string): StateResource[] {
  return exportSchema.parse(JSON.parse(text)).deployment.resources ?? [];
}
