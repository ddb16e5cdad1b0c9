import { createHash } from "node:crypto";
import { gunzipSync, gzipSync } from "node:zlib";
import { replicasLabel, stackLabel } from "../../settings/names";
import type { DockerNode } from "../connection/docker";
import type { SwarmService } from "../swarm/services";
import { createFiles, swarmFile } from "../swarm/stack-files";

/** Name of the config of a stack that holds its description. The dot keeps it apart from the stack's own configs. */
const recordName = ".deployed";

const commentStart = "# services ";

/**
 * A comment for the end of a description, with a hash of the services as they are after the deploy. It leaves out what
 * the autoscaler changes. Whoever can read the description can read the services too.
 */
export function servicesComment(services: readonly SwarmService[]): string {
  const specs = services.map(({ Spec }) =>
    JSON.stringify({
      ...Spec,
      Mode: Spec.Labels?.[replicasLabel] === undefined ? Spec.Mode : {},
      TaskTemplate: { ...Spec.TaskTemplate, ForceUpdate: 0 },
    }),
  );
  return `${commentStart}${createHash("sha256").update(specs.sort().join()).digest("hex").slice(0, 8)}\n`;
}

/** Whether somebody has changed the services since their description was stored. False if it has no hash of them. */
export function isChangedByHand(description: string, services: readonly SwarmService[]): boolean {
  return description.includes(`\n${commentStart}`) && !description.endsWith(servicesComment(services));
}

/** Reads the description that an application was last deployed from; empty if there is none. */
export async function readDescription({ api }: DockerNode, stack: string): Promise<string> {
  const configs = (await api.listConfigs({ filters: { label: [`${stackLabel}=${stack}`] } })) as readonly {
    readonly Spec?: { readonly Name?: string; readonly Data?: string };
  }[];
  const found = configs.find(({ Spec }) => Spec?.Name?.startsWith(`${stack}_${recordName}`) === true);
  return found === undefined ? "" : gunzipSync(Buffer.from(found.Spec?.Data ?? "", "base64")).toString();
}

/**
 * Stores the description in a config of the stack, so that it is removed with the stack. Call it after
 * `removeUnusedFiles`, which removes the last one: no service uses it.
 */
export async function recordDescription(manager: DockerNode, stack: string, description: string): Promise<void> {
  if (description === "") return;
  await createFiles(manager, stack, [swarmFile(stack, "configs", recordName, gzipSync(description))]);
}
