import { deriveSshKeyPair } from "../../cloudinit/ssh-keys";
import { badIngressSettings } from "./bad-ingress-settings";
import { badPlatformServices } from "./bad-platform-services";
import { badWorkerGroups } from "./bad-worker-groups";
import { hostileValues } from "./hostile-values";

/** A public SSH key. */
export const personalKey = `${deriveSshKeyPair("a1".repeat(32), "person").publicKey} alice@laptop`;

/** Each row has a change of a valid configuration, and the faults that result from it. */
export const badConfigurations: readonly (readonly [string, Record<string, unknown>, readonly string[]])[] = [
  ["an even number of managers", { managers: 4 }, ["settings.managers: 4 is not allowed; use 1, 3, 5 or 7."]],
  [
    "a cluster name in capitals",
    { clusterName: "Prod" },
    [
      `settings.clusterName: "Prod" is not allowed; use a name of lower-case letters, digits and inner hyphens that starts with a letter, 30 characters at most.`,
    ],
  ],
  [
    "a zone twice",
    { zones: ["az1", "az2", "az3", "az1"] },
    [`settings.zones: "az1" is listed more than once; list it once.`],
  ],
  [
    "no zone",
    { zones: [], workerGroups: {} },
    ["settings.zones: [] is not allowed; use at least one availability zone."],
  ],
  ["an unknown key", { workers: 3 }, [/^settings\.workers: unknown; use one of clusterName, zones, /.source]],
  ...badWorkerGroups,
  [
    "a root disk without a size, and a small disk for Docker",
    { rootDisk: { type: "fast" }, dockerDisk: { gigabytes: 1 } },
    [
      "settings.rootDisk.gigabytes: missing; use a whole number of gigabytes from 1 to 65536.",
      "settings.dockerDisk.gigabytes: 1 is not allowed; use a whole number of gigabytes from 2 to 65536.",
    ],
  ],
  [
    "a network with host bits",
    { networkCidr: "10.20.0.1/24" },
    [
      `settings.networkCidr: "10.20.0.1/24" is not allowed; use an IPv4 network with its host bits zero, e.g. "10.20.0.0/24".`,
    ],
  ],
  [
    "a network that is too small",
    { networkCidr: "10.20.0.0/28" },
    [`settings.networkCidr: "10.20.0.0/28" has the prefix /28; use /16 to /27.`],
  ],
  [
    "a network without room for the groups",
    { networkCidr: "10.20.0.0/27", workerGroups: { az1: { min: 1, max: 12 } } },
    [
      `settings.networkCidr: "10.20.0.0/27" has room for 11 workers, the groups may grow to 12; use a larger network or a smaller max.`,
    ],
  ],
  [
    "logins to registries, without showing a password",
    { registries: { "https://r.example": { user: "a", password: "hunter2" }, "r.example": { password: " hunter2" } } },
    [
      /^settings\.registries\.https:\/\/r\.example: .*use host or host:port/.source,
      "settings.registries.r.example.user: missing; use a name, not empty, without invisible characters.",
      "settings.registries.r.example.password: the value, a secret, is not allowed; use a name, not empty, without invisible characters.",
    ],
  ],
  [
    "an overlay pool in the network",
    { overlayPools: ["10.200.0.0/16", "10.20.0.0/16"] },
    [
      `settings.overlayPools.1: "10.20.0.0/16" overlaps settings.networkCidr "10.20.0.0/24"; use networks that do not overlap: "10.20.0.0/24" is the default of swarm:networkCidr; a new cluster may set it to a free range, e.g. \`pulumi config set swarm:networkCidr 172.16.0.0/24\`.`,
    ],
  ],
  [
    "overlay pools that overlap",
    { overlayPools: ["10.200.0.0/16", "10.200.128.0/17"] },
    [
      `settings.overlayPools.1: "10.200.128.0/17" overlaps settings.overlayPools.0 "10.200.0.0/16"; use networks that do not overlap.`,
    ],
  ],
  [
    "an overlay pool smaller than a network",
    { overlayPools: ["10.200.0.0/25"] },
    [
      `settings.overlayPools.0: "10.200.0.0/25" is smaller than one overlay network of settings.overlayPrefix /24; use /24 or larger.`,
    ],
  ],
  [
    "networks that no host has",
    { networkCidr: "169.254.0.0/16", overlayPools: ["224.0.0.0/8"], bridgePool: "127.0.0.0/16" },
    [
      `settings.networkCidr: "169.254.0.0/16" overlaps link-local addresses, where the metadata service is, "169.254.0.0/16"; use networks that do not overlap.`,
      `settings.overlayPools.0: "224.0.0.0/8" overlaps multicast "224.0.0.0/4"; use networks that do not overlap.`,
      `settings.bridgePool: "127.0.0.0/16" overlaps loopback "127.0.0.0/8"; use networks that do not overlap.`,
    ],
  ],
  [
    "bridges in an overlay pool, and too few",
    { bridgePool: "10.200.16.0/20" },
    [
      `settings.bridgePool: "10.200.16.0/20" overlaps settings.overlayPools.0 "10.200.0.0/16"; use networks that do not overlap: "10.200.0.0/16" is the default of swarm:overlayPools; a new cluster may set it to a free range, e.g. \`pulumi config set swarm:overlayPools '["172.17.0.0/16"]'\`.`,
      `settings.bridgePool: "10.200.16.0/20" has no room for two bridges of /20; use /19 or larger.`,
    ],
  ],
  [
    "a network in the default range of the bridges",
    { networkCidr: "172.29.4.0/24" },
    [
      `settings.bridgePool: "172.29.0.0/16" overlaps settings.networkCidr "172.29.4.0/24"; use networks that do not overlap: "172.29.0.0/16" is the default of swarm:bridgePool; set it to a free range, e.g. \`pulumi config set swarm:bridgePool 172.17.0.0/16\`.`,
    ],
  ],
  [
    "a time server in the default range of the bridges",
    { ntpServers: ["172.29.0.4"], adminCidrs: ["172.16.0.0/15"] },
    [
      `settings.ntpServers.0: "172.29.0.4" lies in settings.bridgePool "172.29.0.0/16", so nodes cannot reach it; use networks that do not overlap: "172.29.0.0/16" is the default of swarm:bridgePool; set it to a free range, e.g. \`pulumi config set swarm:bridgePool 172.20.0.0/16\`.`,
    ],
  ],
  [
    "overlay pools over the defaults of the network and the bridges",
    { overlayPools: ["10.0.0.0/8", "172.16.0.0/12"] },
    [
      `settings.overlayPools.0: "10.0.0.0/8" overlaps settings.networkCidr "10.20.0.0/24"; use networks that do not overlap: "10.20.0.0/24" is the default of swarm:networkCidr; a new cluster may set it to a free range, e.g. \`pulumi config set swarm:networkCidr 192.168.0.0/24\`.`,
      `settings.bridgePool: "172.29.0.0/16" overlaps settings.overlayPools.1 "172.16.0.0/12"; use networks that do not overlap: "172.29.0.0/16" is the default of swarm:bridgePool; set it to a free range.`,
    ],
  ],
  [
    "what nodes must reach, behind their own bridges",
    {
      bridgePool: "172.16.0.0/14",
      adminCidrs: ["172.17.5.0/24"],
      ntpServers: ["172.18.0.4", "ntp.example"],
      proxy: { http: "http://172.18.0.5:3128" },
      registryMirrors: ["http://172.18.0.6:5000"],
    },
    [
      `settings.adminCidrs.0: "172.17.5.0/24" lies in settings.bridgePool "172.16.0.0/14", so nodes cannot reach it; use networks that do not overlap.`,
      `settings.ntpServers.0: "172.18.0.4" lies in settings.bridgePool "172.16.0.0/14", so nodes cannot reach it; use networks that do not overlap.`,
      `settings.registryMirrors.0: "172.18.0.6" lies in settings.bridgePool "172.16.0.0/14", so nodes cannot reach it; use networks that do not overlap.`,
      `settings.proxy.http: "172.18.0.5" lies in settings.bridgePool "172.16.0.0/14", so nodes cannot reach it; use networks that do not overlap.`,
    ],
  ],
  [
    "no overlay pool",
    { overlayPools: [] },
    ["settings.overlayPools: [] is not allowed; use at least one IPv4 network."],
  ],
  [
    "an overlay prefix of a host",
    { overlayPrefix: 32 },
    ["settings.overlayPrefix: 32 is not allowed; use a whole number of bits from 16 to 29."],
  ],
  [
    "an unknown ingress mode",
    { ingressMode: "keepalived" },
    [`settings.ingressMode: "keepalived" is not allowed; use "vip", "octavia" or "none".`],
  ],
  [
    "a proxy without a scheme",
    { proxy: { http: "proxy:3128" } },
    [`settings.proxy.http: "proxy:3128" is not allowed; use the URL of a proxy, e.g. "http://proxy.example:3128".`],
  ],
  [
    "a time server with a scheme",
    { ntpServers: ["ntp://one"] },
    [`settings.ntpServers.0: "ntp://one" is not allowed; use a host name or IPv4 address, e.g. "ntp.example".`],
  ],
  [
    "a registry's certificate that is none",
    { registryCertificates: { "registry.example": "hunter2" } },
    [`settings.registryCertificates.registry.example: "hunter2" is not allowed; use certificates in PEM format.`],
  ],
  [
    "a registry prefix with a scheme",
    { registryPrefix: "https://registry.example" },
    [
      `settings.registryPrefix: "https://registry.example" is not allowed; use host[:port][/path], e.g. "registry.example:5000/mirror".`,
    ],
  ],
  [
    "DNS servers for a network of somebody else",
    { networkName: "shared", dnsServers: ["10.0.0.53"] },
    [
      `settings.dnsServers: cannot be set for the existing network "shared", whose subnet has its own; remove this key.`,
    ],
  ],
  [
    "administration for everyone",
    { adminCidrs: ["0.0.0.0/0"] },
    [
      `settings.adminCidrs: "0.0.0.0/0" is wider than /8 and opens SSH to strangers; name the networks of the administrators, /8 or smaller.`,
    ],
  ],
  [
    "administration for everyone in two halves",
    { adminCidrs: ["0.0.0.0/1", "198.51.100.0/24", "128.0.0.0/1"] },
    ["0.0.0.0/1", "128.0.0.0/1"].map(
      (half) =>
        `settings.adminCidrs: "${half}" is wider than /8 and opens SSH to strangers; name the networks of the administrators, /8 or smaller.`,
    ),
  ],
  [
    "administration for everyone in many parts",
    { adminCidrs: Array.from({ length: 126 }, (_, part) => `${part + 1}.0.0.0/8`) },
    [
      "settings.adminCidrs: together they hold 2113929216 addresses and open SSH to strangers; name the networks of the administrators, 33554432 addresses (two /8) at most.",
    ],
  ],
  [
    "no administrators",
    { adminCidrs: undefined },
    [
      "settings.adminCidrs: missing; Networks that can connect to the managers by SSH. Each IPv4 network must be /8 or smaller, and all together must not be larger than two /8 networks. IPv6 networks must be /32 or smaller. An empty list closes SSH (docs/deploy.md).",
    ],
  ],
  [
    "an image without a tag",
    { images: { traefik: "traefik" } },
    [
      `settings.images.traefik: "traefik" is not allowed; use an image reference with a tag or digest, e.g. "traefik:v3.6.12".`,
    ],
  ],
  [
    "an image of nobody",
    { images: { nginx: "nginx:1" } },
    [
      `settings.images.nginx: unknown; use {traefik, socketProxy, whoami, prometheus, alertmanager, nodeExporter, cadvisor, node, vault, grafana}, each an image reference.`,
    ],
  ],
  [
    "a mirror without a scheme",
    { registryMirrors: ["mirror:5000"] },
    [
      `settings.registryMirrors.0: "mirror:5000" is not allowed; use the URL of a registry without a path, e.g. "https://mirror.example".`,
    ],
  ],
  [
    "people with system accounts, twice, and with half a key",
    {
      admins: [
        { name: "root", keys: [personalKey] },
        { name: "alice", keys: [personalKey] },
        { name: "alice", keys: [personalKey] },
        { name: "bob", keys: [personalKey.slice(0, 60), `command="id" ${personalKey}`] },
      ],
    },
    [
      ...[personalKey.slice(0, 60), `command="id" ${personalKey}`].map(
        (key, index) =>
          `settings.admins.3.keys.${index}: ${JSON.stringify(key)} is not allowed; use the line of a public key file, e.g. "ssh-ed25519 AAAA… alice@laptop".`,
      ),
      `settings.admins: "root" is an account of the system; use the name of a person.`,
      `settings.admins: "alice" is listed more than once; list it once, with all keys.`,
    ],
  ],
  [
    "a DNS server by name",
    { dnsServers: ["one.example"] },
    [`settings.dnsServers.0: "one.example" is not allowed; use an IPv4 address, e.g. "10.0.0.53".`],
  ],
  ["a truth value as text", { demo: "yes" }, [`settings.demo: "yes" is not allowed; use true or false.`]],
  ["a map instead of a truth value", { autolock: {} }, ["settings.autolock: {} is not allowed; use true or false."]],
  [
    "a demo without workers",
    { demo: true, workerGroups: { az1: { min: 0, max: 3 } } },
    ["settings.demo: true, but the demo runs on workers and every group's min is 0; raise a min, or remove the demo."],
  ],
  [
    "a deadline of no time",
    { deadlines: { drainMinutes: 0 } },
    ["settings.deadlines.drainMinutes: 0 is not allowed; use a whole number of minutes from 1 to 120."],
  ],
  [
    "an unknown kind of anti-affinity",
    { managerAntiAffinity: "strict" },
    [`settings.managerAntiAffinity: "strict" is not allowed; use "soft" or "hard".`],
  ],
  [
    "a scale-in threshold that is not below the other",
    { autoscale: { cpuThreshold: 40, scaleInCpuThreshold: 45 } },
    ["settings.autoscale.scaleInCpuThreshold: 45 is not below cpuThreshold 40; use 36 at most, or raise cpuThreshold."],
  ],
  [
    "thresholds so close that workers come and go in turn",
    { autoscale: { cpuThreshold: 75, scaleInCpuThreshold: 74 } },
    [
      "settings.autoscale.scaleInCpuThreshold: 74 is so close to cpuThreshold 75 that small changes of the load add and remove workers in turn; use 67 at most, or raise cpuThreshold.",
    ],
  ],
  [
    "a cooldown within the window of the load",
    { autoscale: { windowSeconds: 600, scaleOutCooldownSeconds: 60 } },
    [
      "settings.autoscale.scaleOutCooldownSeconds: 60 is shorter than windowSeconds 600, so workers are added for load from before the last ones joined; use 600 or more, or lower windowSeconds.",
    ],
  ],
  [
    "signals without a query, with a name that is taken, and with one name",
    {
      autoscale: {
        signals: [
          { name: "memory", query: "", perWorker: 0 },
          { name: "queue", query: "up", perWorker: 1 },
          { name: "queue", query: "up", perWorker: 1 },
        ],
      },
    },
    [
      `settings.autoscale.signals.0.query: "" is not allowed; use a query in PromQL, in one line or several.`,
      `settings.autoscale.signals.0.perWorker: 0 is not allowed; use a number above 0.`,
    ],
  ],
  [
    "signals with a name that is taken, and with one name",
    {
      autoscale: {
        signals: ["memory", "queue", "queue"].map((name) => ({ name, query: "up", perWorker: 1 })),
      },
    },
    [
      `settings.autoscale.signals.0.name: "memory" is taken; use another name.`,
      `settings.autoscale.signals.2.name: "queue" is the name of another signal; use another name.`,
    ],
  ],
  [
    "empty times for removals",
    { autoscale: { scaleInWindows: [{ days: ["mon"], from: "22:00", to: "22:00", timeZone: "UTC" }] } },
    [
      `settings.autoscale.scaleInWindows.0.to: "22:00" equals from, so the window is empty; use another time, or "00:00" to "24:00" for a whole day.`,
    ],
  ],
  [
    "a threshold above all",
    { autoscale: { cpuThreshold: 101 } },
    ["settings.autoscale.cpuThreshold: 101 is not allowed; use a whole number of percent from 1 to 100."],
  ],
  [
    "a misspelt key of autoscale",
    { autoscale: { cpuTreshold: 75 } },
    [`settings.autoscale.cpuTreshold: unknown; did you mean "cpuThreshold"?`],
  ],
  [
    "more nodes than the groups may have",
    { autoscale: { maxNodes: 12, minNodes: 11 } },
    [
      "settings.autoscale.maxNodes: 12 is above 10, the sum of the groups' max (az1 4, az2 3, az3 3); use 10 at most, or raise max of a group in settings.workerGroups.",
      "settings.autoscale.minNodes: 11 is above 10, the sum of the groups' max (az1 4, az2 3, az3 3); use 10 at most, or raise max of a group in settings.workerGroups.",
    ],
  ],
  [
    "fewer nodes than the groups must have",
    { autoscale: { maxNodes: 2 } },
    [
      "settings.autoscale.maxNodes: 2 is below 3, the sum of the groups' min (az1 1, az2 1, az3 1); use 3 or more, or lower min of a group in settings.workerGroups.",
    ],
  ],
  [
    "a maximum below the minimum",
    { autoscale: { maxNodes: 5, minNodes: 6 } },
    ["settings.autoscale.maxNodes: 5 is below minNodes 6; use 6 or more, or lower minNodes."],
  ],
  [
    "a schedule that is none",
    {
      autoscale: {
        schedules: [
          { days: ["monday", "tue", "2026-02-30"], from: "7:00", to: "24:01", timeZone: "+02:00", minNodes: 1 },
        ],
      },
    },
    [
      `settings.autoscale.schedules.0.days.0: "monday" is not allowed; use a day of the week ("mon", "tue", "wed", "thu", "fri", "sat", "sun") or a date, e.g. "2026-11-27".`,
      `settings.autoscale.schedules.0.days.2: "2026-02-30" is not allowed; use a day of the week ("mon", "tue", "wed", "thu", "fri", "sat", "sun") or a date, e.g. "2026-11-27".`,
      `settings.autoscale.schedules.0.from: "7:00" is not allowed; use a time of day from "00:00" to "23:59".`,
      `settings.autoscale.schedules.0.to: "24:01" is not allowed; use a time of day from "00:00" to "24:00".`,
      `settings.autoscale.schedules.0.timeZone: "+02:00" is not allowed; use a time zone of the IANA database, e.g. "Europe/Zurich" or "UTC".`,
    ],
  ],
  [
    "a schedule of no time, of a day twice, above the maximum",
    {
      autoscale: {
        maxNodes: 4,
        schedules: [{ days: ["mon", "mon"], from: "07:00", to: "07:00", timeZone: "UTC", minNodes: 5 }],
      },
    },
    [
      "settings.autoscale.schedules.0.minNodes: 5 is above maxNodes 4; use 4 at most, or raise maxNodes.",
      `settings.autoscale.schedules.0.days: "mon" is listed twice; list each day once.`,
      `settings.autoscale.schedules.0.to: "07:00" equals from, so the window is empty; use another time, or "00:00" to "24:00" for a whole day.`,
    ],
  ],
  [
    "three of each of the monitoring",
    { monitoring: { replicas: 3, retentionDays: 0, grafana: "yes", slack: "x" } },
    [
      "settings.monitoring.replicas: 3 is not allowed; use 1 or 2.",
      "settings.monitoring.retentionDays: 0 is not allowed; use a whole number of days from 1 to 365.",
      `settings.monitoring.grafana: "yes" is not allowed; use true or false.`,
      `settings.monitoring.slack: unknown; use {replicas, retentionDays, retentionGigabytes, memoryGigabytes, runbookUrl, grafana}.`,
    ],
  ],
  [
    "two of each of the monitoring in one zone",
    { monitoring: { replicas: 2 }, zones: ["az1"], workerGroups: {} },
    ["settings.monitoring.replicas: 2 needs two zones, but settings.zones has 1; use 1, or more zones."],
  ],
  [
    "two of each of the monitoring on one manager",
    { monitoring: { replicas: 2 }, managers: 1 },
    ["settings.monitoring.replicas: 2 needs two managers, but settings.managers is 1; use 1, or more managers."],
  ],
  [
    "hooks that nothing calls",
    { slackWebhook: "https://hooks.slack.com/services/T/B/secret", deadMansSwitchUrl: "https://hc.example/1" },
    [
      "settings.slackWebhook: has no effect without settings.monitoring; set that too ({} takes the defaults), or remove this key.",
      "settings.deadMansSwitchUrl: has no effect without settings.monitoring; set that too ({} takes the defaults), or remove this key.",
    ],
  ],
  [
    "a service that lacks what it needs, on a state that managers do not reach",
    { autoscalerService: { backendUrl: "file:///srv/states", image: "registry.example/autoscaler:1", on: true } },
    [
      `settings.autoscalerService.backendUrl: "file:///srv/states" is not allowed; use the URL of a bucket as Pulumi takes it, e.g. "s3://states?region=eu-central-1".`,
      `settings.autoscalerService.image: "registry.example/autoscaler:1" is not allowed; use an image without tag or digest, e.g. "registry.example/swarm-autoscaler": the tag is the program's own.`,
      `settings.autoscalerService.on: unknown; use {backendUrl, image, caCertificates}, of which backendUrl is required.`,
    ],
  ],
  [
    "a service without limits and metrics",
    { autoscalerService: { backendUrl: "s3://states" } },
    [
      "settings.autoscalerService: needs settings.autoscale, which is not set; set it ({} takes the defaults), or remove settings.autoscalerService.",
      "settings.autoscalerService: needs settings.monitoring, which is not set; set it ({} takes the defaults), or remove settings.autoscalerService.",
    ],
  ],
  [
    "secrets of a service that is not wanted",
    { autoscalerPassphrase: "hunter2" },
    [
      "settings.autoscalerPassphrase: has no effect without settings.autoscalerService; set that too, or remove this key.",
    ],
  ],
  [
    "a person's password and a key without a secret for the service, which are not shown",
    {
      autoscale: {},
      monitoring: {},
      autoscalerService: { backendUrl: "s3://states" },
      autoscalerCloud: "clouds: {autoscaler: {auth: {auth_url: x, username: ann, password: hunter2}}}",
      autoscalerStateKey: "[default]\naws_access_key_id = hunter2\n",
      autoscalerPassphrase: "two\nlines",
    },
    [
      'settings.autoscalerCloud: the value, a secret, is not allowed; use the text of a clouds.yaml with one cloud, "autoscaler", of auth_type v3applicationcredential with auth_url, application_credential_id and application_credential_secret, without cacert, whose certificates belong in autoscalerService.caCertificates.',
      "settings.autoscalerStateKey: the value, a secret, is not allowed; use the text of AWS's shared credentials file: [default], aws_access_key_id and aws_secret_access_key, a line each.",
      "settings.autoscalerPassphrase: the value, a secret, is not allowed; use a passphrase, one line.",
    ],
  ],
  [
    "a file of certificates that the service has not, and certificates that are none",
    {
      autoscale: {},
      monitoring: {},
      autoscalerService: { backendUrl: "s3://states", caCertificates: "/etc/ssl/site.pem" },
      autoscalerCloud:
        "clouds: {autoscaler: {auth_type: v3applicationcredential, cacert: /etc/ssl/site.pem, auth: {auth_url: x, application_credential_id: a, application_credential_secret: b}}}",
    },
    [
      `settings.autoscalerService.caCertificates: "/etc/ssl/site.pem" is not allowed; use certificates in PEM format.`,
      /^settings\.autoscalerCloud: the value, a secret, is not allowed; .* without cacert, whose certificates belong in autoscalerService\.caCertificates\.$/
        .source,
    ],
  ],
  [
    "a secret that is no URL, which is not shown",
    { monitoring: {}, slackWebhook: "hunter2" },
    [
      `settings.slackWebhook: the value, a secret, is not allowed; use the URL of a hook, e.g. "https://hooks.slack.com/services/…".`,
    ],
  ],
  [
    "a group's name that makes a host name too long",
    { clusterName: "a".repeat(30), zones: [`az${"1".repeat(30)}`], workerGroups: {} },
    [
      `settings.zones: gives the host name "${"a".repeat(30)}-manager-az${"1".repeat(30)}-0" of 73 characters; the limit is 63, so use a shorter name or a shorter clusterName.`,
    ],
  ],
  [
    "a limit of the plan guard above all",
    { planGuard: { zonePercent: 101 } },
    ["settings.planGuard.zonePercent: 101 is not allowed; use a whole number of percent from 0 to 100."],
  ],
  [
    "an allowance of nothing known",
    { allow: [{ what: "anything", until: "2026-12-05", why: "the zone moves" }] },
    [/^settings\.allow\.0\.what: "anything" is not allowed; use one of "replace-managers", "lose-quorum", /.source],
  ],
  [
    "an allowance for ever",
    { allow: [{ what: "lose-workers", why: "the zone moves" }] },
    [`settings.allow.0.until: missing; use a day as YYYY-MM-DD, e.g. "2026-12-05".`],
  ],
  [
    "an allowance up to a day that there is not",
    { allow: [{ what: "lose-workers", until: "2026-02-30", why: "the zone moves" }] },
    [`settings.allow.0.until: "2026-02-30" is not allowed; use a day as YYYY-MM-DD, e.g. "2026-12-05".`],
  ],
  [
    "an allowance whose reason was left as printed",
    { allow: [{ what: "lose-workers", until: "2026-12-05", why: "…" }] },
    [`settings.allow.0.why: "…" is not allowed; use the reason, in words.`],
  ],
  [
    "an allowance for a zone of what has none",
    { allow: [{ what: "raise-price", zone: "az1", until: "2026-12-05", why: "the zone grows" }] },
    [`settings.allow.0.zone: "az1" is not allowed; leave it out: only "lose-workers" is judged by zone.`],
  ],
  [
    "a number that is wrong in two ways, once",
    { managers: 1e30, autoscale: { maxNodes: 1e30 } },
    [
      "settings.managers: 1e+30 is not allowed; use 1, 3, 5 or 7.",
      "settings.autoscale.maxNodes: 1e+30 is not allowed; use a whole number of workers from 0 to 10000.",
    ],
  ],
  [
    "parts that are wrong, which are not taken for missing ones",
    {
      monitoring: { replicas: 3 },
      autoscale: { maxStep: 0 },
      autoscalerService: { backendUrl: "file:///x" },
      slackWebhook: "https://hooks.example/x",
      autoscalerPassphrase: "correct horse",
    },
    [
      "settings.autoscale.maxStep: 0 is not allowed; use a whole number of workers from 1 to 100.",
      "settings.monitoring.replicas: 3 is not allowed; use 1 or 2.",
      `settings.autoscalerService.backendUrl: "file:///x" is not allowed; use the URL of a bucket as Pulumi takes it, e.g. "s3://states?region=eu-central-1".`,
    ],
  ],
  [
    "fields that JavaScript would lose",
    {
      workerGroups: JSON.parse('{"az1": {"min": 1, "max": 1, "labels": {"__proto__": "x"}}, "__proto__": {"min": 1}}'),
    },
    [
      "settings.workerGroups.az1.labels.__proto__: is a reserved name; use another one.",
      "settings.workerGroups.__proto__: is a reserved name; use another one.",
    ],
  ],
  ...[`https://wiki.example/"a"`, "https://wiki.example/{{x}}", "https://wiki.example/$x"].map(
    (runbookUrl) =>
      [
        `the runbook ${runbookUrl}, which is no URL`,
        { monitoring: { runbookUrl } },
        [
          `settings.monitoring.runbookUrl: ${JSON.stringify(runbookUrl)} is not allowed; use the URL of a page, e.g. "https://wiki.example/runbook".`,
        ],
      ] as const,
  ),
  [
    "a name that controls a terminal",
    { image: "\u001b[2Jdebian" },
    [`settings.image: "\\u001b[2Jdebian" is not allowed; use a name, not empty, without invisible characters.`],
  ],
  [
    "a price below nothing",
    { flavorPrices: { "m1.small": -1 } },
    ["settings.flavorPrices.m1.small: -1 is not allowed; use a price per hour, 0 or more."],
  ],
  // each of these forms means another network to some program
  ...hostileValues,
  ...badPlatformServices,
  ...badIngressSettings,
];
