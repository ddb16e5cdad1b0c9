import type { Fault } from "./errors";
import type { Rule } from "./rule";

/** Node label, with the value "true", of a worker whose Docker runs containers in a user namespace. */
export const userNamespacesLabel = "user-namespaces";

type Labels = Readonly<Record<string, string>>;
type Groups = Readonly<Record<string, { readonly userNamespaces?: boolean | undefined; readonly dataDisk?: unknown }>>;

/** Names of the groups whose new workers get user namespaces. */
export function groupsWithUserNamespaces(groups: Groups): string[] {
  return Object.keys(groups).filter((name) => groups[name]?.userNamespaces === true);
}

/** The labels that the settings give to a new worker of a group, without those of its place. */
export function groupLabels({
  labels,
  userNamespaces,
}: {
  readonly labels: Labels;
  readonly userNamespaces?: boolean | undefined;
}): Labels {
  return userNamespaces === true ? { ...labels, [userNamespacesLabel]: "true" } : labels;
}

/** The agent of the logs needs Docker's socket and the journal of every node. A data disk belongs to the node's root. */
export const userNamespacesFitTheRest: Rule<{ workerGroups: Groups; logs: unknown }> = ({ workerGroups = {}, logs }) =>
  groupsWithUserNamespaces(workerGroups).flatMap((name) =>
    [
      ...(logs === undefined
        ? []
        : ["true, but the agent of settings.logs could not read the logs of these workers; remove one of the two."]),
      ...(workerGroups[name]?.dataDisk === undefined
        ? []
        : ["true, but containers could not write to the group's dataDisk; use a separate group for each of the two."]),
    ].map((problem) => ({ path: `settings.workerGroups.${name}.userNamespaces`, problem })),
  );

/**
 * A fault for `logs` while workers keep the user namespaces that their group no longer has.
 *
 * @param workers names of the existing workers with user namespaces.
 */
export function unreadableLogsFaults({ logs }: { readonly logs?: unknown }, workers: readonly string[]): Fault[] {
  if (logs === undefined || workers.length === 0) return [];
  return [
    {
      path: "settings.logs",
      problem:
        `its agent cannot run on workers with user namespaces (${workers.join(", ")}); ` +
        "run `pulumi up` and `swarmctl cluster rollout` without this key first.",
    },
  ];
}
