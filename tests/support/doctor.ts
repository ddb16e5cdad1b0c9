import type { Facts } from "../../ops/doctor/facts";
import type { ManagerFacts } from "../../ops/doctor/readings/managers";
import type { SwarmService } from "../../ops/swarm/services";
import { outputsOf, swarmNode } from "./swarm";

/** The time of all facts. */
export const now = Date.parse("2026-06-01T00:00:00Z");
const days = 86_400_000;

const ipv6Address = "2001:db8::7";
const made = outputsOf(
  "c",
  { az1: [0], az2: [0], az3: [0] },
  { networks: ["proxy"], stacks: { traefik: ["traefik_traefik"] } },
);
const outputs = { ...made, nodes: made.nodes.map((node) => ({ ...node, ipv6Address })) };
export const [first = "", second = "", third = ""] = outputs.access.managers.map(({ name }) => name);

export function managerFacts(name: string, changes: Partial<ManagerFacts> = {}): ManagerFacts {
  return {
    name,
    clockAhead: -0.2,
    disk: 40,
    inodes: 7,
    conntrack: 1,
    certificateEnd: now + 60 * days,
    rootCertificateEnd: now + 7000 * days,
    units: [{ unit: "docker", state: "active" }],
    otherSettings: [],
    ipv6: [ipv6Address, "default"],
    packets: [{ address: "10.20.0.11", arePassed: true }],
    hasMetadataGuard: true,
    unheldPackages: [],
    needsReboot: false,
    isLocked: false,
    backups: undefined,
    ports: [{ port: 80, isOpen: true }],
    holder: name === first ? "200" : "",
    resolved: ["10.0.1.3", "10.0.1.4", "10.0.1.5"],
    paths: [{ zone: "az2", address: "10.0.1.4", size: "full" }],
    ...changes,
  };
}

export const traefik: SwarmService = {
  ID: "traefik",
  Version: { Index: 1 },
  Spec: {
    Name: "traefik_traefik",
    Mode: { Global: {} },
    Labels: { "swarm.image": "traefik:v3.6.12" },
    TaskTemplate: { ContainerSpec: { Image: "traefik:v3.6.12@sha256:00" } },
  },
  Endpoint: { Ports: [{ PublishMode: "host", Protocol: "tcp", PublishedPort: 80 }] },
  ServiceStatus: { RunningTasks: 3, DesiredTasks: 3 },
};

/** What is read from a healthy cluster. */
export const healthy = {
  outputs,
  now,
  missing: {},
  logins: outputs.access.managers.map(({ name }) => ({ name })),
  swarm: {
    manager: first,
    id: outputs.clusterId,
    createdAt: now - 30 * days,
    joinTokens: outputs.joinTokens,
    tokensRotatedAt: {},
    nodes: outputs.nodes.map(({ name, zone }) => {
      const node = swarmNode(name, { Description: { Hostname: name, Engine: { EngineVersion: "29.8.0" } } });
      return { ...node, Spec: { ...node.Spec, Labels: { az: zone } } };
    }),
    networks: [
      {
        Id: "n1",
        Name: "proxy",
        Status: { IPAM: { Subnets: { "10.0.1.0/24": { IPsInUse: 20, DynamicIPsAvailable: 236 } } } },
      },
    ],
    services: [traefik],
    tasks: outputs.access.managers.map(({ name }, index) => ({
      ID: `t${index}`,
      ServiceID: traefik.ID,
      NodeID: `id-${name}`,
      DesiredState: "running",
      Status: { State: "running", ContainerStatus: { ContainerID: `container-${index}` } },
      Spec: {},
      NetworksAttachments: [{ Network: { Spec: { Name: "proxy" } }, Addresses: [`10.0.1.${3 + index}/24`] }],
    })),
    endedTasks: [],
    pause: undefined,
    certificates: [{ names: ["shop.example"], source: "issued", start: now - 30 * days, end: now + 60 * days }],
  },
  registries: [{ image: "traefik:v3.6.12@sha256:00" }],
  managers: [first, second, third].map((name) => managerFacts(name)),
  ingress: 200,
  cloud: {
    servers: outputs.nodes.map(({ name }) => ({
      kind: "server",
      id: `server-${name}`,
      name,
      mark: "swarm c, owner 1",
      createdWith: { name },
      status: "ACTIVE",
    })),
    unavailableZones: [],
    flavors: new Map(
      Object.values(outputs.workerGroups).map(({ flavor = "" }) => [flavor, { cpu: 2, memoryBytes: 2 ** 32 }]),
    ),
    quotas: [
      { resource: "servers", limit: 100, used: 6 },
      { resource: "cores", limit: Infinity, used: 12 },
      // the operators of the cloud lowered this quota; the cluster has no volumes
      { resource: "volumes", limit: 10, used: 12 },
    ],
    floatingIps: new Set([...outputs.access.managers.map(({ host }) => host), outputs.ingressAddress ?? ""]),
  },
  monitoring: {
    instances: [{ name: second }],
    alerts: [
      { name: "Watchdog", severity: "none", summary: "Alerting works" },
      { name: "ScaleEvent", severity: "info", summary: "3 → 4 workers" },
    ],
    addressesUsed: new Map([["proxy", 15]]),
  },
  testAlert: { seconds: 12 },
} as const satisfies Facts;
