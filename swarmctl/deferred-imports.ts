// Modules of other folders that are loaded only when a verb needs them, so that help and completion start faster.
// Docker's client takes a third of the start, the charts take a fifth. `require` works in synchronous functions, too.

export const loadSvgChart = () =>
  require("../autoscaler/simulation/chart-svg") as typeof import("../autoscaler/simulation/chart-svg");
export const loadTextChart = () =>
  require("../autoscaler/simulation/chart-text") as typeof import("../autoscaler/simulation/chart-text");
export const loadSimulation = () =>
  require("../autoscaler/simulation/simulate") as typeof import("../autoscaler/simulation/simulate");
export const loadCompareApplication = () =>
  require("../ops/application/compare") as typeof import("../ops/application/compare");
export const loadDeployApplication = () =>
  require("../ops/application/deploy") as typeof import("../ops/application/deploy");
export const loadListStacks = () => require("../ops/application/list") as typeof import("../ops/application/list");
export const loadRemoveApplication = () =>
  require("../ops/application/remove") as typeof import("../ops/application/remove");
export const loadDoctor = () => require("../ops/doctor/doctor") as typeof import("../ops/doctor/doctor");
export const loadCloud = () => require("../ops/openstack/client") as typeof import("../ops/openstack/client");
export const loadOffers = () => require("../ops/openstack/offers") as typeof import("../ops/openstack/offers");
export const loadSides = () => require("../ops/openstack/read-sides") as typeof import("../ops/openstack/read-sides");
export const loadPatchCluster = () =>
  require("../ops/patch/patch-cluster") as typeof import("../ops/patch/patch-cluster");
export const loadArchive = () => require("../ops/recovery/archive") as typeof import("../ops/recovery/archive");
export const loadBackupStore = () =>
  require("../ops/recovery/backup-store") as typeof import("../ops/recovery/backup-store");
export const loadBackups = () => require("../ops/recovery/backups") as typeof import("../ops/recovery/backups");
export const loadBootCopy = () => require("../ops/recovery/boot-copy") as typeof import("../ops/recovery/boot-copy");
export const loadDataDisks = () => require("../ops/recovery/data-disks") as typeof import("../ops/recovery/data-disks");
export const loadPlatform = () => require("../ops/recovery/platform") as typeof import("../ops/recovery/platform");
export const loadRaftManager = () =>
  require("../ops/recovery/raft-manager") as typeof import("../ops/recovery/raft-manager");
export const loadRecoverCluster = () =>
  require("../ops/recovery/recover-cluster") as typeof import("../ops/recovery/recover-cluster");
export const loadRestore = () =>
  require("../ops/recovery/restore-cluster") as typeof import("../ops/recovery/restore-cluster");
export const loadLocks = () => require("../ops/stack-state/locks") as typeof import("../ops/stack-state/locks");
export const loadOutputs = () => require("../ops/stack-state/outputs") as typeof import("../ops/stack-state/outputs");
export const loadState = () => require("../ops/stack-state/state") as typeof import("../ops/stack-state/state");
export const loadPause = () =>
  require("../ops/swarm/autoscaler-pause") as typeof import("../ops/swarm/autoscaler-pause");
export const loadAvailability = () =>
  require("../ops/swarm/availability") as typeof import("../ops/swarm/availability");
export const loadConsul = () => require("../ops/swarm/consul") as typeof import("../ops/swarm/consul");
export const loadLogs = () => require("../ops/swarm/logs") as typeof import("../ops/swarm/logs");
export const loadRotateSecret = () =>
  require("../ops/swarm/rotate-secret") as typeof import("../ops/swarm/rotate-secret");
export const loadSwarmKeys = () => require("../ops/swarm/swarm-keys") as typeof import("../ops/swarm/swarm-keys");
export const loadCertificates = () =>
  require("../ops/tls/renew-certificates") as typeof import("../ops/tls/renew-certificates");
export const loadAdopt = () => require("../ops/update/adopt") as typeof import("../ops/update/adopt");
export const loadUpdate = () => require("../ops/update/update") as typeof import("../ops/update/update");
export const loadVaultGrant = () => require("../ops/vault/grant") as typeof import("../ops/vault/grant");
export const loadVaultLogin = () => require("../ops/vault/login") as typeof import("../ops/vault/login");
export const loadVaultServers = () => require("../ops/vault/server") as typeof import("../ops/vault/server");
export const loadVaultSnapshot = () => require("../ops/vault/snapshot") as typeof import("../ops/vault/snapshot");
