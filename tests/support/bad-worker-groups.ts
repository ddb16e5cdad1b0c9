/** Worker groups with faults, as in bad-configurations.ts. */
export const badWorkerGroups: readonly (readonly [string, Record<string, unknown>, readonly string[]])[] = [
  [
    "a group in no zone",
    { workerGroups: { gpu: { min: 0, max: 1 } } },
    [`settings.workerGroups.gpu.zone: "gpu" is not among settings.zones; use "az1", "az2", "az3".`],
  ],
  [
    "a group with min above max",
    { workerGroups: { az1: { min: 5, max: 4 } } },
    ["settings.workerGroups.az1.min: 5 is above max 4; use 4 at most, or raise max."],
  ],
  [
    "a group with a negative min",
    { workerGroups: { az1: { min: -1, max: 4 } } },
    ["settings.workerGroups.az1.min: -1 is not allowed; use a whole number of workers from 0 to 1000."],
  ],
  [
    "a group's priority in words",
    { workerGroups: { az1: { min: 1, max: 1, priority: "high" } } },
    [`settings.workerGroups.az1.priority: "high" is not allowed; use a whole number from 0 to 100.`],
  ],
  [
    "a group without max",
    { workerGroups: { az1: { min: 1 } } },
    ["settings.workerGroups.az1.max: missing; use a whole number of workers from 0 to 1000."],
  ],
  [
    "a misspelt key of a group",
    { workerGroups: { az1: { min: 1, max: 1, flavour: "x" } } },
    [`settings.workerGroups.az1.flavour: unknown; did you mean "flavor"?`],
  ],
  [
    "a group's name in capitals",
    { workerGroups: { AZ1: { zone: "az1", min: 1, max: 1 } } },
    [/^settings\.workerGroups\.AZ1: .*as a key use a name of lower-case letters/.source],
  ],
  [
    "user namespaces with the logs and a data disk",
    {
      monitoring: {},
      logs: {},
      workerGroups: { az1: { min: 1, max: 1, userNamespaces: true, dataDisk: { gigabytes: 10 } } },
    },
    [
      "settings.workerGroups.az1.userNamespaces: true, but the agent of settings.logs could not read the logs of these workers; remove one of the two.",
      "settings.workerGroups.az1.userNamespaces: true, but containers could not write to the group's dataDisk; use a separate group for each of the two.",
    ],
  ],
  [
    "a label that only claims user namespaces",
    { workerGroups: { az1: { min: 1, max: 1, labels: { "user-namespaces": "true" } } } },
    [
      "settings.workerGroups.az1.labels.user-namespaces: the program sets this label itself; leave it out or use another name.",
    ],
  ],
  [
    "a group with data disks that could scale, and a label of theirs",
    {
      workerGroups: {
        az1: { min: 1, max: 2, dataDisk: { gigabytes: 10 }, labels: { "data-disk": "x" } },
      },
    },
    [
      "settings.workerGroups.az1.max: 2 is above min 1, but a group with a dataDisk has a fixed size; use the same number for both.",
      "settings.workerGroups.az1.labels.data-disk: the program sets this label itself; leave it out or use another name.",
    ],
  ],
  [
    "snapshots of a data disk without backups, which create them",
    { workerGroups: { az2: { min: 1, max: 1, dataDisk: { gigabytes: 10, snapshotDays: 7 } } } },
    ["settings.workerGroups.az2.dataDisk.snapshotDays: needs settings.backup; set that too, or remove this key."],
  ],
  [
    "a data disk without room",
    { workerGroups: { az2: { min: 1, max: 1, dataDisk: { gigabytes: 0 } } } },
    [
      "settings.workerGroups.az2.dataDisk.gigabytes: 0 is not allowed; use a whole number of gigabytes from 1 to 65536.",
    ],
  ],
];
