const cidrs = ["198.51.100.0/24"];

/** Settings of the ingress that are refused: what they are, the settings, and a fault for each. */
export const badIngressSettings: readonly (readonly [string, Record<string, unknown>, readonly string[]])[] = [
  [
    "published ports that are taken, twice the same, or none, and names that Traefik has",
    {
      publish: {
        ssh: { port: 22, cidrs },
        gossip: { port: 7946, protocol: "udp", cidrs },
        db: { port: 5432, cidrs },
        other: { port: 5432, cidrs },
        web: { port: 1883, cidrs },
        none: { port: 0, cidrs },
      },
    },
    [
      "settings.publish.none.port: 0 is not allowed; use a port from 1 to 65535.",
      "settings.publish.ssh.port: 22/tcp is in use by SSH; use another port.",
      "settings.publish.gossip.port: 7946/udp is in use by Docker Swarm; use another port.",
      "settings.publish.other.port: 5432/tcp is in use by settings.publish.db; use another port.",
      "settings.publish.web: Traefik has an entrypoint of this name already; use another name.",
    ],
  ],
  [
    "published ports without networks, and with one twice and one that no client has",
    {
      publish: {
        closed: { port: 5432, cidrs: [] },
        mqtt: { port: 1883, cidrs: ["198.51.100.0/24", "198.51.100.0/24", "127.0.0.0/8"] },
      },
    },
    [
      "settings.publish.closed.cidrs: [] is not allowed; use at least one network.",
      'settings.publish.mqtt.cidrs: "198.51.100.0/24" is listed more than once; list it once.',
      'settings.publish.mqtt.cidrs: "127.0.0.0/8" lies in loopback "127.0.0.0/8", which no other machine has; use addresses that nodes can reach.',
    ],
  ],
  [
    "a published port for clients whose addresses the nodes' bridges have",
    { publish: { db: { port: 5432, cidrs: ["172.29.7.0/24"] } }, bridgePool: "172.29.0.0/16" },
    [
      'settings.publish.db.cidrs.0: "172.29.7.0/24" lies in settings.bridgePool "172.29.0.0/16", so nodes cannot reach it; use networks that do not overlap.',
    ],
  ],
  [
    "a published port with Traefik 2",
    { publish: { db: { port: 5432, cidrs } }, images: { traefik: "traefik:v2.9" } },
    [
      'settings.images.traefik: "traefik:v2.9" would serve HTTP on the ports of settings.publish too; use Traefik 3, or remove settings.publish.',
    ],
  ],
  [
    "flags that the program needs as they are, and text that is no flag",
    {
      traefik: {
        flags: [
          "--entryPoints.db.address=:5432",
          "--ping=false",
          "--api.insecure",
          "--providers.file.filename=/x",
          "--entryPoints.web.http.redirections.entryPoint.to=websecure",
          "--certificatesResolvers.own.acme.email=admin@shop.example",
        ],
      },
    },
    [
      'settings.traefik.flags.0: "--entryPoints.db.address=:5432" is set by the program; use settings.publish to open a port.',
      'settings.traefik.flags.1: "--ping=false" is set by the program; the health checks need it as it is, so remove it.',
      'settings.traefik.flags.2: "--api.insecure" is set by the program; use settings.dashboard.',
      'settings.traefik.flags.3: "--providers.file.filename=/x" is set by the program; use settings.traefik.files.',
      'settings.traefik.flags.4: "--entryPoints.web.http.redirections.entryPoint.to=websecure" would also apply to the health checks of the managers, so that none counts as healthy; use settings.tls to redirect to HTTPS.',
      'settings.traefik.flags.5: "--certificatesResolvers.own.acme.email=admin@shop.example" would order certificates for each manager, and again after each restart; use settings.tls.',
    ],
  ],
  [
    "a flag that would turn off the limits of requests",
    { traefik: { maxRequestsPerClient: 9, flags: ["--entryPoints.web.http.middlewares=headers@file"] } },
    [
      'settings.traefik.flags.0: "--entryPoints.web.http.middlewares=headers@file" would replace those of settings.tls and the limits of settings.traefik; name the middlewares in the labels of services.',
    ],
  ],
  [
    "files of other folders and of the program, and a flag without its dashes",
    { traefik: { files: ["../vault/compose.yml", "compose.yml", "https.yml"], flags: ["log.level=DEBUG"] } },
    [
      'settings.traefik.files.0: "../vault/compose.yml" is not allowed; use the name of a YAML file in stacks/traefik/, e.g. "headers.yml".',
      'settings.traefik.files.1: "compose.yml" is not allowed; use the name of a YAML file in stacks/traefik/, e.g. "headers.yml".',
      'settings.traefik.files.2: "https.yml" is not allowed; use the name of a YAML file in stacks/traefik/, e.g. "headers.yml".',
      'settings.traefik.flags.0: "log.level=DEBUG" is not allowed; use a flag of Traefik, e.g. "--log.level=DEBUG".',
    ],
  ],
  [
    "a password of the dashboard in clear",
    { dashboard: true, dashboardUsers: "alice:hunter2" },
    ["settings.dashboardUsers: the value, a secret, is not allowed; use lines as `htpasswd -nB NAME` prints them."],
  ],
  [
    "a dashboard without users",
    { dashboard: true },
    [
      "settings.dashboardUsers: missing, but settings.dashboard needs it; run `htpasswd -nB NAME | pulumi config set --secret swarm:dashboardUsers`.",
    ],
  ],
  [
    "users of a dashboard that does not exist",
    { dashboardUsers: "alice:$2y$05$abcdefghijklmnopqrstuupx2xBUC4954936wVIjyyPHmUBFu0wCW\n\n" },
    ["settings.dashboardUsers: has no effect without settings.dashboard; set that to true, or remove this key."],
  ],
];
