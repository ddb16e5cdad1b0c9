// Parts of swarmctl that are loaded only when a verb needs them, like the modules in deferred-imports.ts. They import
// that file, so they are not in it.

export const loadAutoscaler = () => require("./autoscaler") as typeof import("./autoscaler");
export const loadCompose = () => require("./compose/load-application") as typeof import("./compose/load-application");
export const loadReadHealth = () => require("./read-health") as typeof import("./read-health");
export const loadRollout = () => require("./rollout/rollout") as typeof import("./rollout/rollout");
export const loadRotatePassphrase = () =>
  require("./keys/rotate-passphrase") as typeof import("./keys/rotate-passphrase");
export const loadRotateSetting = () => require("./keys/rotate-setting") as typeof import("./keys/rotate-setting");
