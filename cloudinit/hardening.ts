import { files, type WrittenFile } from "./files";

/**
 * What a hardened node has beside the others (docs/hardening.md): the keys of daemon.json, and the files and commands
 * of its user data.
 */
export const hardening = {
  engine: {
    // no program in a container gets more rights than it started with, e.g. by a setuid file
    "no-new-privileges": true,
    // containers on Docker's default bridge reach each other only through published ports
    icc: false,
    // Docker's own default is what systemd allows the engine: a billion files. Traefik raises its limit itself.
    "default-ulimits": { nofile: { Name: "nofile", Soft: 65_536, Hard: 1_048_576 } },
  },
  /**
   * Maximum number of processes in all containers of a node together, so that a fork bomb leaves room for the system.
   */
  containersSlice: "TasksMax=16384\n",
  files: (dockerFolder: string): WrittenFile[] => [
    {
      path: "/etc/audit/rules.d/docker.rules",
      permissions: "0640",
      content: files.auditRules.replace("@DOCKER@", dockerFolder),
    },
    { path: "/usr/local/sbin/swarm-audit", permissions: "0755", content: files.audit },
  ],
  /** Runs last, because a node is of use without it. */
  commands: [["/usr/local/sbin/swarm-audit"]],
} as const;
