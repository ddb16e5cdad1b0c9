import { z } from "zod";
import { dataDisk } from "./data-disk";
import { allowed, fields, integer, keysOf, label, nonEmpty, onOff, text } from "./values";

/** Labels that the program sets on every node. */
export const placeLabelKeys = ["az", "group", "ordinal"] as const;

/** Label keys that a placement constraint can use (swarmkit, manager/constraint/constraint.go). */
const labelKey = text(
  /^[A-Za-z_][A-Za-z0-9_.-]{0,62}$/,
  `letters, digits, ".", "_" and "-", 63 characters at most, e.g. "com.example.gpu"`,
);
const labelValue = text(/^\P{Cc}*$/u, "text in one line");

const priorityWords = "a whole number from 0 to 100";

const workerGroup = fields({
  zone: nonEmpty
    .optional()
    .describe("Nova availability zone of the group.")
    .meta({ derivedDefault: "the group's name" }),
  flavor: nonEmpty.optional().describe("Nova flavor of the group's workers.").meta({ derivedDefault: "workerFlavor" }),
  min: integer(0, 1000, "workers").describe("Minimum number of workers."),
  max: integer(0, 1000, "workers").describe("Maximum number of workers."),
  labels: z
    .record(labelKey, labelValue, allowed("a map of label to text"))
    .default({})
    .describe("Node labels of the group's workers, in addition to az, group and ordinal."),
  priority: z
    .int(allowed(priorityWords))
    .min(0, allowed(priorityWords))
    .max(100, allowed(priorityWords))
    .default(0)
    .describe(
      "Priority of the group within its zone. The autoscaler adds workers to the group with the highest priority first, and removes them from the group with the lowest priority first.",
    ),
  dataDisk: dataDisk
    .optional()
    .describe(
      "Give each worker a disk for data that stays when the worker is replaced (docs/storage.md). " +
        "The group must have a fixed size: min equals max. Without this key, workers have no data disk.",
    ),
  userNamespaces: onOff
    .optional()
    .describe(
      "Run the containers of the group's workers in a user namespace, so that root in a container is not root on the node (docs/hardening.md). " +
        "Does not work with logs or dataDisk. An edit makes the group's workers stale.",
    )
    .meta({ derivedDefault: "false" }),
});

export const workerGroups = z.record(label(20), workerGroup, allowed(`a map of group name to ${keysOf(workerGroup)}`));
