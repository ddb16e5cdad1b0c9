import type { WrittenFile } from "./files";

/**
 * The user and group id that root in a container has on the node. It is fixed, because the name of Docker's folder
 * contains it. `useradd` gives subordinate ids only up to 600,100,000 to other users (login.defs(5), SUB_UID_MAX).
 */
const firstId = 1_000_000_000;

/** With "default", Docker creates the user dockremap, and keeps the subordinate ids that this name already has. */
const subordinateIds = `dockremap:${firstId}:65536\n`;

/**
 * What a worker with user namespaces has beside the others (docs/hardening.md): the keys of daemon.json and the files
 * of its user data. See https://docs.docker.com/engine/security/userns-remap/.
 */
export const userNamespaces = {
  // with it, Docker 29 does not use containerd's image store
  engine: { "userns-remap": "default" },
  files: ["/etc/subuid", "/etc/subgid"].map((path): WrittenFile => ({
    path,
    permissions: "0644",
    content: subordinateIds,
  })),
  /** Docker keeps everything here, also the swarm's state. */
  dockerFolder: `/var/lib/docker/${firstId}.${firstId}`,
} as const;
