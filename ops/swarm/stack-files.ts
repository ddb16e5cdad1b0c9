import { createHash, createHmac } from "node:crypto";
import { parseDocument } from "yaml";
import { stackLabel } from "../../settings/names";
import type { DockerNode } from "../connection/docker";
import { inBody } from "../connection/in-body";
import { isFinalRefusal } from "../connection/third-party-errors";
import { OperationError } from "../errors";

/** A config or secret of the swarm. Its content cannot change, so new content gets a new name. */
export interface SwarmFile {
  readonly kind: "configs" | "secrets";
  readonly name: string;
  readonly content: string | Buffer;
}

/** Contents of configs and secrets by the variable that a compose file names, e.g. the environment of this process. */
export type FileValues = Readonly<Record<string, string | Buffer | undefined>>;

/** Maximum length of a name in Docker. */
const nameLength = 64;
/** Length of the content's hash in a name. */
const hashLength = 12;

/**
 * Extracts the configs and secrets of a compose file (`configs.<name>.content`, and `environment` of both). The Compose
 * specification has these fields, but `docker stack deploy` does not support them. So the program creates the configs
 * and secrets itself and names them after their content.
 *
 * @param secretKey a secret of the cluster, for stacks whose secrets a person may have chosen. Every reader of the
 *   services sees the names, and could check a guess against a hash without a key.
 * @returns the compose file, which refers to them as external, and the files to create before it is deployed.
 * @throws OperationError when the environment lacks a secret.
 */
export function stackFiles(
  stack: string,
  compose: string,
  environment: FileValues,
  secretKey?: string,
): { readonly compose: string; readonly files: readonly SwarmFile[] } {
  const document = parseDocument(compose);
  const tree = document.toJS() as Partial<
    Record<SwarmFile["kind"], Record<string, { content?: string; environment?: string }>>
  >;
  const files: SwarmFile[] = [];
  for (const kind of ["configs", "secrets"] as const) {
    for (const [name, { content: given, environment: variable }] of Object.entries(tree[kind] ?? {})) {
      const content = variable === undefined ? (kind === "configs" ? given : undefined) : environment[variable];
      if (variable !== undefined && (content === undefined || content === "")) {
        throw new OperationError(
          `stack ${stack}: the variable ${variable} of ${kind.slice(0, -1)} ${name} is not set; this is a bug.`,
        );
      }
      if (content === undefined) continue;
      const file = swarmFile(stack, kind, name, content, kind === "secrets" ? secretKey : undefined);
      document.setIn([kind, name], { name: file.name, external: true });
      files.push(file);
    }
  }
  return { compose: files.length === 0 ? compose : document.toString({ lineWidth: 0 }), files };
}

/**
 * Names a file after its content.
 *
 * @param name its name in the compose file.
 * @param key key of the hash in the name. Default: none.
 */
export function swarmFile(
  stack: string,
  kind: SwarmFile["kind"],
  name: string,
  content: SwarmFile["content"],
  key?: string,
): SwarmFile {
  const hasher = key === undefined ? createHash("sha256") : createHmac("sha256", key);
  const hash = hasher.update(content).digest("hex").slice(0, hashLength);
  return { kind, name: `${`${stack}_${name}`.slice(0, nameLength - hashLength - 1)}-${hash}`, content };
}

/** Creates the files that the swarm does not have yet. Their label makes `docker stack rm` remove them. */
export async function createFiles({ api }: DockerNode, stack: string, files: readonly SwarmFile[]): Promise<void> {
  for (const { kind, name, content } of files) {
    const Data = (typeof content === "string" ? Buffer.from(content) : content).toString("base64");
    const spec = inBody({ Name: name, Labels: { [stackLabel]: stack }, Data });
    const known =
      kind === "configs"
        ? await api.listConfigs({ filters: { name: [name] } })
        : await api.listSecrets({ filters: { name: [name] } });
    if (known.some((one) => (one as { Spec?: { Name?: string } }).Spec?.Name === name)) continue;
    await (kind === "configs" ? api.createConfig(spec) : api.createSecret(spec));
  }
}

/** The fields of a service that say which configs and secrets it uses (Engine API, ServiceSpec). */
interface FileUser {
  readonly TaskTemplate?: {
    readonly ContainerSpec?: {
      readonly Configs?: readonly { ConfigID?: string }[];
      readonly Secrets?: readonly { SecretID?: string }[];
    };
  };
}

/** Returns the ids of files that services use, or would use after a rollback. */
export function filesInUse(
  services: readonly { readonly Spec?: FileUser; readonly PreviousSpec?: FileUser }[],
): ReadonlySet<string> {
  const specs = services
    .flatMap(({ Spec, PreviousSpec }) => [Spec, PreviousSpec])
    .map((spec) => spec?.TaskTemplate?.ContainerSpec);
  const ids = specs.flatMap((spec) => [
    ...(spec?.Configs ?? []).map(({ ConfigID }) => ConfigID),
    ...(spec?.Secrets ?? []).map(({ SecretID }) => SecretID),
  ]);
  return new Set(ids.filter((id) => id !== undefined));
}

/** Removes the stack's files that no service uses any more. */
export async function removeUnusedFiles({ api }: DockerNode, stack: string): Promise<void> {
  const filters = { label: [`${stackLabel}=${stack}`] };
  const used = filesInUse((await api.listServices({ filters })) as Parameters<typeof filesInUse>[0]);
  const [configs, secrets] = [await api.listConfigs({ filters }), await api.listSecrets({ filters })] as {
    ID: string;
  }[][];
  const unused = [
    ...(configs ?? []).filter(({ ID }) => !used.has(ID)).map(({ ID }) => api.getConfig(ID)),
    ...(secrets ?? []).filter(({ ID }) => !used.has(ID)).map(({ ID }) => api.getSecret(ID)),
  ];
  for (const file of unused)
    await file.remove().catch((error: unknown) => {
      // a service of another stack uses it, or somebody else has removed it
      if (!isFinalRefusal(error)) throw error;
    });
}
