import { z } from "zod";
import { admins } from "./admins";
import { autoscale, type AutoscaleSettings } from "./autoscale";
import { autoscalerServiceShape } from "./autoscaler-service";
import { backupShape } from "./backup";
import { defaultCertificateDays } from "./certificates";
import { consul } from "./consul";
import { deadlines } from "./deadlines";
import { dns, dnsKey } from "./dns";
import { ipv6 } from "./dual-stack";
import { hostName, proxyException, proxyUrl } from "./hosts";
import { images } from "./images";
import { logs } from "./logs";
import { monitoringShape } from "./monitoring";
import { allow, allowDescription, flavorPrices, planGuard } from "./plan-guard";
import { publish } from "./publish";
import { registryShape } from "./registries";
import { dockerDisk, rootDisk } from "./server-disks";
import type { SecretKey } from "./secrets";
import { tlsShape } from "./tls";
import { dashboardUsers, traefik } from "./traefik";
import {
  address,
  allowed,
  availabilityZone,
  cidr,
  fields,
  integer,
  label,
  list,
  nonEmpty,
  onOff,
  peers,
} from "./values";
import { vaultShape } from "./vault";
import { workerGroups } from "./worker-groups";

/**
 * Name of the Pulumi project. It is the prefix of the keys in a stack's configuration, and part of the state's path.
 */
export const projectName = "swarm";

const proxy = fields({
  http: proxyUrl.optional().describe("Proxy for http:// URLs."),
  https: proxyUrl.optional().describe("Proxy for https:// URLs."),
  exceptions: z
    .array(proxyException, allowed("a list of host names, domains and IPv4 networks"))
    .default([])
    .describe("Host names, domains and IPv4 networks that are reached without the proxy."),
});

/**
 * Shape, default and description of every key of the configuration (`swarm:<key>`). `npm run describe` generates
 * `Pulumi.yaml` and `docs/configuration.md` from it. A key without a default is required.
 */
export const settingsShape = {
  clusterName: label(30).describe(
    "Name of the cluster. The names of its servers, ports, networks and groups start with it.",
  ),
  zones: list(availabilityZone, "availability zones")
    .min(1, allowed("at least one availability zone"))
    .describe("Nova availability zones. The program spreads the managers over them in this order."),
  managers: z
    .union([z.literal(1), z.literal(3), z.literal(5), z.literal(7)], allowed("1, 3, 5 or 7"))
    .default(3)
    .describe(
      "Number of managers: 1, 3, 5 or 7. A swarm with 3 managers survives the loss of one, and a swarm with 5 the loss of two. If there is only one manager, its loss ends the swarm.",
    ),
  managerFlavor: nonEmpty.describe("Nova flavor of the managers."),
  managerFloatingIps: onOff
    .default(true)
    .describe(
      "Give each manager a floating IP for updates, swarmctl and administrators. With false, run updates and swarmctl on a machine that can reach the cluster's network, e.g. a bastion.",
    ),
  managerAntiAffinity: z
    .enum(["soft", "hard"], allowed(`"soft" or "hard"`))
    .default("soft")
    .describe(
      `Run the managers of a zone on different hosts: "soft" if possible, "hard" always. With "hard", the update fails if there are too few hosts.`,
    ),
  workerGroups: workerGroups.describe("Worker groups by name."),
  workerFlavor: nonEmpty.describe("Nova flavor of the workers. A group can set another one."),
  image: nonEmpty.describe(
    "Glance image of every server: Debian or Ubuntu with cloud-init. If it lacks Docker or keepalived, the first boot installs them.",
  ),
  rootDisk: rootDisk
    .optional()
    .describe(
      "Boot servers from volumes of Cinder, e.g. if the flavors have small disks or none. An edit applies to new servers. Without this key, servers use the disk of their flavor.",
    ),
  dockerDisk: dockerDisk
    .optional()
    .describe(
      "Give each server a volume of Cinder for Docker's images, containers and local volumes, so that they cannot fill the root disk (docs/storage.md). An edit applies to new servers. Without this key, Docker uses the root disk.",
    ),
  networkName: nonEmpty
    .optional()
    .describe(
      "Existing Neutron network for the servers. It needs a subnet with the range networkCidr and a router to externalNetwork. Without this key, the program creates a network, a subnet and a router.",
    ),
  networkCidr: cidr.default("10.20.0.0/24").describe("IPv4 range of the cluster's network, /16 to /27."),
  ipv6: ipv6
    .optional()
    .describe(
      "Also give the nodes and the ingress IPv6 addresses (docs/ipv6.md). Without this key, the cluster has only IPv4 addresses.",
    ),
  externalNetwork: nonEmpty.describe("Neutron network that floating IPs come from."),
  adminCidrs: list(peers, "networks").describe(
    "Networks that can connect to the managers by SSH. Each IPv4 network must be /8 or smaller, and all together must not be larger than two /8 networks. IPv6 networks must be /32 or smaller. An empty list closes SSH (docs/deploy.md).",
  ),
  ingressCidrs: list(peers, "networks")
    .default(["0.0.0.0/0"])
    .describe("Networks that can connect to the ingress address. With ipv6, the default also contains ::/0."),
  ingressMode: z
    .enum(["vip", "octavia", "none"], allowed(`"vip", "octavia" or "none"`))
    .default("vip")
    .describe(
      `What clients connect to: "vip" is an address that one of the managers has, and that moves to another manager by VRRP. "octavia" is an Octavia load balancer. With "none", you provide an address yourself.`,
    ),
  ingressReadTimeoutSeconds: integer(0, 86_400, "seconds")
    .default(600)
    .describe(
      "Maximum time for a client to send a request, including the body of an upload. 0 means no limit. Traefik's own default, 60 seconds, aborts large uploads.",
    ),
  publish: publish
    .default({})
    .describe(
      "Ports of the ingress address for services that do not use HTTP, by name (docs/services.md). Without this key, only ports 80 and 443 are open.",
    ),
  traefik: traefik.prefault({}).describe("Limits, access log, middlewares and flags of Traefik."),
  dashboard: onOff
    .default(false)
    .describe("Serve Traefik's dashboard by HTTPS on port 8080 of the managers, for adminCidrs. Needs dashboardUsers."),
  dashboardUsers: dashboardUsers
    .optional()
    .describe("Users of the dashboard with hashed passwords, as `htpasswd -nB NAME` prints them. A secret."),
  keyPair: nonEmpty
    .optional()
    .describe("Nova key pair with which people can log in to the servers. The program has its own key."),
  admins: admins
    .default([])
    .describe(
      "People who can log in to every node with their own account. They are administrators: they can use Docker and sudo. `pulumi up` adds and removes the accounts on running nodes.",
    ),
  dnsServers: list(address, "IPv4 addresses")
    .default([])
    .describe("DNS servers of the cluster's network. If empty, the network uses those of the cloud."),
  images: images.prefault({}).describe("Container images of the platform's services. Each has a default."),
  ...registryShape,
  overlayPools: list(cidr, "IPv4 networks")
    .min(1, allowed("at least one IPv4 network"))
    .default(["10.200.0.0/16"])
    .describe("Address ranges of the overlay networks. You cannot change them after the swarm was created."),
  bridgePool: cidr
    .default("172.29.0.0/16")
    .describe(
      "Address range of Docker's bridge networks on each node, /19 or larger. Nodes cannot reach other hosts in this range. An edit applies to new nodes.",
    ),
  overlayPrefix: integer(16, 29, "bits")
    .default(24)
    .describe(
      "Prefix length of the overlay networks. A /24 has addresses for about 250 tasks. The networks ingress, proxy and monitoring are larger if the max of the groups requires it.",
    ),
  overlayEncryption: onOff
    .default(false)
    .describe("Encrypt the overlay networks that the program creates, including ingress (IPsec between the nodes)."),
  proxy: proxy.optional().describe("HTTP proxy of the nodes, for images and packages."),
  ntpServers: list(hostName, "host names")
    .default([])
    .describe("Time servers of the nodes. If empty, the nodes use those of the image."),
  dispatcherHeartbeatSeconds: integer(2, 60, "seconds")
    .default(5)
    .describe(
      "Interval at which each node sends a heartbeat to the managers. A node is down after three missed heartbeats.",
    ),
  certificateDays: integer(defaultCertificateDays, 3650, "days")
    .default(defaultCertificateDays)
    .describe(
      "Days for which a node's swarm certificate is valid. A node that was off for longer cannot join again by itself. An edit applies when a node renews its certificate. `swarmctl keys rotate ca` renews all certificates immediately.",
    ),
  autolock: onOff
    .default(false)
    .describe(
      "Encrypt the swarm's data on the managers' disks. The key is not on these disks (docs/hardening.md). Managers unlock themselves after a restart. Needs the cloud's metadata service.",
    ),
  rotateWorkerToken: onOff
    .default(false)
    .describe(
      "Rotate the workers' join token at the end of each update in which workers have joined, so that the token in their user data is useless (docs/hardening.md).",
    ),
  hardening: onOff
    .default(false)
    .describe(
      "Give the nodes and the platform's services fewer rights, and audit changes to Docker's files (docs/hardening.md). An edit makes existing nodes stale.",
    ),
  autoscale: autoscale
    .optional()
    .describe(
      "Let the autoscaler add and remove workers (docs/autoscaler.md). Without this key, the number of workers only changes when you edit the groups.",
    ),
  ...monitoringShape,
  logs: logs
    .optional()
    .describe(
      "Store the logs of all containers and nodes in one place (docs/logs.md). {} uses the defaults. Without this key, logs stay on the nodes. Needs monitoring.",
    ),
  ...autoscalerServiceShape,
  consul: consul
    .optional()
    .describe(
      "Run Consul on the managers: a catalogue with DNS names for services in the swarm and outside it (docs/discovery.md). {} uses the defaults. Without this key, Consul does not run.",
    ),
  ...vaultShape,
  ...backupShape,
  ...tlsShape,
  dns: dns
    .optional()
    .describe(
      "Create DNS records for the ingress address and the managers (docs/dns.md). Without this key, the cluster has no DNS names.",
    ),
  dnsKey: dnsKey.optional().describe("TSIG key for dns.server, in base64. A secret."),
  demo: onOff.default(false).describe("Run the demo service whoami. Traefik serves it at the path /whoami."),
  deadlines: deadlines.prefault({}).describe("How long an update waits before it fails."),
  planGuard: planGuard
    .prefault({})
    .describe("Limits for the changes of one update (docs/runbook.md). An update that exceeds them is refused."),
  allow: allow.default([]).describe(allowDescription),
  flavorPrices: flavorPrices
    .default({})
    .describe(
      "Price of a server per hour for each flavor, all in the same currency. The plan guard then shows how much an update changes the price.",
    ),
};

/** The validated values, before defaults that depend on other keys are filled in. */
export type ShapedSettings = Readonly<z.output<z.ZodObject<typeof settingsShape>>>;
/** The validated configuration with all defaults and without secrets. */
export type Settings = Omit<ShapedSettings, "autoscale" | SecretKey> & { readonly autoscale?: AutoscaleSettings };
export type SettingsKey = keyof typeof settingsShape;
export type WorkerGroupSettings = Settings["workerGroups"][string];

export const settingsKeys = Object.keys(settingsShape) as readonly SettingsKey[];
