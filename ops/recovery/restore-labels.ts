import { dataDiskLabel } from "../../settings/data-disk";
import { drainLabel, spareLabel } from "../../settings/node-holds";
import type { ClusterOutputs } from "../../settings/outputs";
import { withManager } from "../connection/managers";
import { listNodes, updateNode } from "../swarm/nodes";
import type { BackedUpNode } from "./prepare-copy";

/** Gives the nodes the labels that they had in a backup. A node that joins again gets a new entry, without them. */
export async function restoreLabels(
  { access, clusterName }: Pick<ClusterOutputs, "access" | "clusterName">,
  backedUp: readonly BackedUpNode[],
): Promise<void> {
  await withManager(access, async (manager) => {
    for (const { ID, Description: { Hostname: name = "" } = {}, Spec } of await listNodes(manager)) {
      if (!name.startsWith(`${clusterName}-`)) continue;
      const labels = labelsAt(name.slice(clusterName.length), backedUp);
      if (Object.keys(labels).some((label) => Spec.Labels?.[label] === undefined))
        await updateNode(manager, ID, (spec) => ({ ...spec, Labels: { ...labels, ...spec.Labels } }));
    }
  });
}

/**
 * Returns the labels of the newest node at a place. The manager that made the backup is left out: it keeps its entry,
 * and has the name of the machine that started the copy.
 *
 * @param place the end of a node's name, e.g. "-worker-az1-0", which is the same in another cluster.
 */
function labelsAt(place: string, nodes: readonly BackedUpNode[]): Record<string, string> {
  const [newest] = nodes
    .filter(({ Description, ManagerStatus }) => ManagerStatus === undefined && Description?.Hostname?.endsWith(place))
    .sort((a, b) => Date.parse(b.CreatedAt) - Date.parse(a.CreatedAt));
  return Object.fromEntries(Object.entries(newest?.Spec.Labels ?? {}).filter(([label]) => !describesServer(label)));
}

/** True for the labels with which programs note what a server has, or what they are doing with it. */
function describesServer(label: string): boolean {
  return label.startsWith("swarm.") || [drainLabel, spareLabel, dataDiskLabel].includes(label);
}
