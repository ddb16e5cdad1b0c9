import { z } from "zod";
import { dnsServer } from "./dns";

// Input and output of the verbs of ops/ that the program runs.

/** Options for the creation of the swarm, part of the input of `init`. Addresses are IPv4. */
export const initSpec = z.object({
  manager: z.string(),
  address: z.string(),
  /** Options of the overlay driver for the ingress network. */
  overlayOptions: z.record(z.string(), z.string()),
  /** Subnet of the ingress network. If it is absent, Docker takes the next one from the pools. */
  ingressSubnet: z.string().optional(),
  overlayPools: z.array(z.string()),
  /** Prefix length of each overlay network. */
  overlayPrefix: z.int(),
  deadlineSeconds: z.int(),
});
export type InitSpec = z.output<typeof initSpec>;

/** Settings that can change while the swarm runs. */
export const swarmSpec = z.object({
  dispatcherHeartbeatSeconds: z.int(),
  /** Absent for `defaultCertificateDays`. */
  certificateDays: z.int().optional(),
});
export type SwarmSpec = z.output<typeof swarmSpec>;

/** A node to add to the swarm or to remove from it. */
export const nodeSpec = z.object({
  name: z.string(),
  role: z.enum(["manager", "worker"]),
  /** Fixed IPv4 address in the cluster's network. */
  address: z.string(),
  /** The pinned SSH host key. While host keys are rotated: the old and the new one, one a line. */
  hostKey: z.string(),
  /** Id of the server in Nova, to read its console if the node does not join. */
  serverId: z.string(),
  labels: z.record(z.string(), z.string()),
  /** True if the user data contains a join token. The node then joins by itself, unless the token was rotated. */
  holdsToken: z.boolean(),
  /** Stacks whose global services run on it before it counts. */
  stacks: z.array(z.string()),
  /** IPv4 addresses of Consul's servers, which the node asks for names below "consul"; absent without Consul. */
  consulServers: z.array(z.string()).optional(),
  /** People with an account on the node; absent if there are none. */
  admins: z.array(z.object({ name: z.string(), keys: z.array(z.string()) })).optional(),
  /** Public keys that the program can log in with; absent if it is only the one in the user data. */
  loginKeys: z.array(z.string()).optional(),
  /** The node's data disk, by the id of its volume in Cinder; absent if it has none. */
  dataDisk: z.object({ volume: z.string(), gigabytes: z.int() }).optional(),
  readySeconds: z.int(),
  drainSeconds: z.int(),
});
export type NodeSpec = z.output<typeof nodeSpec>;

/** A worker whose server is stopped next. */
export const parkingSpec = nodeSpec.pick({ name: true, role: true, address: true, hostKey: true, drainSeconds: true });
export type ParkingSpec = z.output<typeof parkingSpec>;

/** A data disk whose snapshots are deleted with it, by the id of its volume in Cinder. */
export const snapshotsSpec = z.object({ volume: z.string() });

/** A manager that the settings no longer have. `host` is the address at which the program reaches it. */
export const leavingManager = nodeSpec.extend({ host: z.string() });
export type LeavingManager = z.output<typeof leavingManager>;

/** The managers to remove from the swarm. */
export const retirementSpec = z.object({ managers: z.array(leavingManager) });
export type RetirementSpec = z.output<typeof retirementSpec>;

/**
 * Output of `admit-node`: the names of the labels that it set on the node, and what else it set up there. A later run
 * removes what is no longer in the settings.
 */
export const nodeResult = z.object({
  labels: z.array(z.string()),
  asksConsul: z.boolean().optional(),
  /** True if the node has accounts of people. */
  hasAdmins: z.boolean().optional(),
  hasDataDisk: z.boolean().optional(),
  /** The text of the repair that it ran for. A later run with the same text knows that the repair is done. */
  repair: z.string().optional(),
});
export type NodeResult = z.output<typeof nodeResult>;

/** Environment variable with the private host key that a node has to use; absent if it is the one in its user data. */
export const hostKeyVariable = "SWARM_SECRET_HOST_KEY";

/** Parts of the swarm by name: nodes, shared networks, stacks. */
export interface KeptParts {
  readonly nodes: readonly string[];
  readonly networks: readonly string[];
  readonly stacks: readonly string[];
}

/**
 * Parts of the swarm that this update repairs: name → a text that is different for each repair, e.g. "labels
 * 2026-01-01T00:00:00.000Z".
 */
export type Repairs = { readonly [Kind in keyof KeptParts]: ReadonlyMap<string, string> };

export const noRepairs: Repairs = { nodes: new Map(), networks: new Map(), stacks: new Map() };

/** Environment variable that tells a verb what to repair. */
export const repairVariable = "SWARM_REPAIR";

/** Environment variable of an update: if it is "true", each new worker must pass a conformance probe. */
export const probeVariable = "SWARM_PROBE_WORKERS";

/** A file that an update writes on a node. */
const writtenFile = z.object({ path: z.string(), permissions: z.string(), content: z.string() });
export type WrittenFile = z.output<typeof writtenFile>;

/** The virtual ingress address, and the keepalived files of each manager. */
export const ingressSpec = z.object({
  vip: z.string(),
  /** IPv6 address that the same manager holds; absent if the cluster has only IPv4. */
  ipv6: z.string().optional(),
  managers: z.array(
    z.object({
      name: z.string(),
      files: z.array(writtenFile),
    }),
  ),
  deadlineSeconds: z.int(),
});
export type IngressSpec = z.output<typeof ingressSpec>;

/** The managers that unlock themselves, with the files that do it. */
export const autolockSpec = z.object({
  managers: z.array(z.object({ name: z.string(), serverId: z.string(), files: z.array(writtenFile) })),
  /** Generation of the unlock key. A higher one than in the last result makes a new key. */
  generation: z.int(),
});
export type AutolockSpec = z.output<typeof autolockSpec>;

/** Output of `lock-managers`; secret. */
export const autolockResult = z.object({
  /** The unlock key in force, and all before it: a backup needs the one from its time. */
  keys: z.array(z.string()),
  generation: z.int(),
});
export type AutolockResult = z.output<typeof autolockResult>;

/** A stack; `route` is a path that must answer through the ingress before the stack counts as running. */
export const stackSpec = z.object({ name: z.string(), deadlineSeconds: z.int(), route: z.string().optional() });
export type StackSpec = z.output<typeof stackSpec>;

/** The address of a DNS name, on a server that accepts updates. */
export const dnsRecordSpec = z.object({
  zone: z.string(),
  name: z.string(),
  /** IPv4 or IPv6. */
  address: z.string(),
  ttlSeconds: z.int(),
  server: dnsServer,
});
export type DnsRecordSpec = z.output<typeof dnsRecordSpec>;

/** Environment variable with the secret of the server's TSIG key. */
export const dnsKeyVariable = "SWARM_SECRET_DNS_KEY";

/** The Vault servers; each has the name of its manager. */
export const vaultSpec = z.object({
  servers: z.array(z.string()),
  deadlineSeconds: z.int(),
  /** The names that Vault certifies, and a name for its certificate authority. */
  certified: z.object({ authority: z.string(), names: z.array(z.string()) }).optional(),
});
export type VaultSpec = z.output<typeof vaultSpec>;

/** Environment variable with the result of `vaultKeys` as JSON. */
export const vaultKeysVariable = "SWARM_SECRET_VAULT_KEYS";

/** A text to store in Barbican: the name of its secret there. The text is in `storedTextVariable`. */
export const storedTextSpec = z.object({ name: z.string() });
export const storedTextVariable = "SWARM_SECRET_TEXT";

/** What a service of the swarm needs to use one OpenStack resource; secret. */
export const cloudAccess = z.object({
  /** URL of the resource. */
  url: z.string(),
  /** URL of Keystone, with its version. */
  authUrl: z.string(),
  /** An application credential that can use only this URL. */
  credential: z.object({ id: z.string(), secret: z.string() }),
});
export type CloudAccess = z.output<typeof cloudAccess>;

/** Input of `grant-zone`, whose output is a `CloudAccess`: the start of the credential's name, and a zone in Designate. */
export const zoneSpec = z.object({ name: z.string(), zone: z.string() });

/** Output of `store-secret`: the access to the text, and the id of its secret in Barbican; secret. */
export const storedSecret = cloudAccess.extend({ id: z.string() });
export type StoredSecret = z.output<typeof storedSecret>;

/** Environment variables with the operator's certificates and keys (PEM), and with the secret that seals the keys. */
export const certificatesVariable = "SWARM_SECRET_CERTIFICATES";
export const sealingVariable = "SWARM_SECRET_SEALING";

/** Join tokens that Vault accepts once, for the workers that an update creates. */
export interface WrappedTokens {
  /** By name of the node; secret. */
  readonly tokens: ReadonlyMap<string, string>;
  /** Certificate (PEM) of the authority of Vault's servers. */
  readonly authority: string;
}

/** Output of `init-vault`; secret. */
export const vaultResult = z.object({
  /** Keys that replace a lost administrator, and confirm a change of the seal (`bao operator generate-root`). */
  recoveryKeys: z.array(z.string()),
});
export type VaultResult = z.output<typeof vaultResult>;

/** Output of `init`; the tokens are secrets. */
export const initResult = z.object({ clusterId: z.string(), managerToken: z.string(), workerToken: z.string() });
export type InitResult = z.output<typeof initResult>;
