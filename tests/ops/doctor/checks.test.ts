import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { runCheck, type Remedy } from "../../../ops/doctor/check";
import { checks } from "../../../ops/doctor/checks";
import { backupLimits } from "../../../ops/doctor/checks/backups";
import { limits } from "../../../ops/doctor/checks/managers";
import type { Facts } from "../../../ops/doctor/facts";
import { remediesOf, remedyText } from "../../../ops/doctor/remedies";
import type { ManagerFacts } from "../../../ops/doctor/readings/managers";
import type { SwarmFacts } from "../../../ops/doctor/readings/swarm";
import type { SwarmNodeState } from "../../../ops/swarm/nodes";
import type { SwarmTask } from "../../../ops/swarm/services";
import { goodSettings } from "../../support/settings";
import { swarmNode } from "../../support/swarm";
import { first, healthy, managerFacts, now, second, third, traefik } from "../../support/doctor";

const worker = "c-worker-az1-0";
const down = { Status: { State: "down" } } as const;
const hours = 3_600_000;
const days = 86_400_000;

const swarm = (changes: Partial<SwarmFacts>): Partial<Facts> => ({ swarm: { ...healthy.swarm, ...changes } });
/** Tasks of one replica that have ended, one each minute. */
const endedTasks = (changes: Partial<SwarmTask>, ...states: readonly string[]): readonly SwarmTask[] =>
  states.map((State, minutes) => ({
    ID: `ended-${minutes}`,
    ServiceID: traefik.ID,
    NodeID: `id-${first}`,
    DesiredState: "shutdown",
    Status: { State, Timestamp: new Date(now - minutes * 60_000).toISOString(), Err: `exit ${minutes}` },
    Spec: {},
    ...changes,
  }));
/** The swarm with one node that is otherwise, or missing. */
const node = (name: string, changes: Partial<SwarmNodeState> | undefined): Partial<Facts> =>
  swarm({
    nodes: healthy.swarm.nodes.flatMap((one) =>
      one.ID !== `id-${name}` ? one : changes === undefined ? [] : { ...one, ...changes },
    ),
  });
const spec = (name: string, changes: Partial<SwarmNodeState["Spec"]>): Partial<SwarmNodeState> => ({
  Spec: {
    Role: name.includes("manager") ? "manager" : "worker",
    Availability: "active",
    Labels: { az: "az1" },
    ...changes,
  },
});
const manager = (changes: Partial<ManagerFacts>): Partial<Facts> => ({ managers: [managerFacts(first, changes)] });
const service = (changes: Partial<typeof traefik>): Partial<Facts> => swarm({ services: [{ ...traefik, ...changes }] });
const cloud = (changes: Partial<NonNullable<Facts["cloud"]>>): Partial<Facts> => ({
  cloud: { ...healthy.cloud, ...changes },
});
const outputs = (changes: Partial<Facts["outputs"]>): Partial<Facts> => ({
  outputs: { ...healthy.outputs, ...changes },
});
const missing = (part: keyof Facts["missing"]): Partial<Facts> => ({
  [part]: undefined,
  missing: { [part]: { reason: "it is silent", isFault: true } },
});
const monitoring = (changes: Partial<NonNullable<Facts["monitoring"]>>): Partial<Facts> => ({
  monitoring: { ...healthy.monitoring, ...changes },
});
const on = (name: string, ...run: string[]): Remedy => ({ on: name, run });
/** A cluster with backups, as one of its managers knows them; another one does not answer. */
const backups = (changes: Partial<NonNullable<ManagerFacts["backups"]>>): Partial<Facts> => ({
  ...outputs({ stacks: { backup: ["backup_agent"] } }),
  managers: [
    managerFacts(first, {
      backups: { newest: now - hours, state: now - days, drill: now - 2 * days, start: now - 9 * days, ...changes },
    }),
    managerFacts(second),
  ],
});
const { autoscale } = goodSettings({ autoscale: { maxNodes: 9 } });

/** For each check facts with which it finds a problem, what it saw, and what mends it. */
const rows: readonly (readonly [check: string, facts: Partial<Facts>, saw: string, mend: string | Remedy])[] = [
  [
    "managers",
    { logins: [{ name: first, fault: "no SSH connection" }, { name: second }] },
    `${first}: no SSH connection`,
    `openstack server show ${first}`,
  ],
  ["swarm", missing("swarm"), "it is silent", "docker node ls, on a manager"],
  [
    "quorum",
    node(second, { ManagerStatus: { Reachability: "unreachable" } }),
    "2 of 3 managers are reachable, 2 are needed",
    "openstack server start NODE, for the manager that is down",
  ],
  ["leader", node(first, { ManagerStatus: { Reachability: "reachable" } }), "none", "wait a minute for the election"],
  ["manager-count", swarm({ nodes: healthy.swarm.nodes.slice(0, 1) }), "1", "set `managers` to 3 and run `pulumi up`"],
  [
    "swarm-id",
    swarm({ id: "other" }),
    "other",
    "find out who created this swarm; the id of the stack's swarm is cluster-id",
  ],
  [
    "nodes",
    node(worker, down),
    `${worker}: its state is down`,
    'if its server runs, `pulumi up` repairs it; otherwise see "The swarm is not as the last update left it" in docs/runbook.md',
  ],
  [
    "roles",
    node(worker, spec(worker, { Role: "manager" })),
    `${worker}: its role is manager, not worker`,
    `run \`docker node demote ${worker}\` on a manager to change it`,
  ],
  [
    "labels",
    outputs({
      nodes: healthy.outputs.nodes.map((one) =>
        one.name === worker ? { ...one, labels: { az: "az1", disk: "ssd" } } : one,
      ),
    }),
    `${worker}: label disk=ssd is missing`,
    on(first, "docker", "node", "update", "--label-add", "az=az1", "--label-add", "disk=ssd", worker),
  ],
  [
    "duplicate-nodes",
    swarm({ nodes: [...healthy.swarm.nodes, swarmNode(worker, { ID: "old", ...down })] }),
    `${worker}: the swarm has 2 entries for it`,
    "pulumi up",
  ],
  [
    "unknown-nodes",
    swarm({ nodes: [...healthy.swarm.nodes, swarmNode("stranger", { ID: "x" })] }),
    "stranger: in the swarm (ready), but not a node of this cluster",
    "if it should not be there, run `docker node rm --force x` on a manager",
  ],
  [
    "drained-nodes",
    node(worker, spec(worker, { Availability: "drain" })),
    `${worker}: a person set it to drain, so it gets no tasks`,
    `run \`swarmctl node activate ${worker}\` to revert that`,
  ],
  ["networks", swarm({ networks: [] }), "network proxy: it was removed", "pulumi up"],
  ["services", swarm({ services: [] }), "stack traefik: traefik_traefik was removed", "pulumi up"],
  [
    "unused-entries",
    swarm({
      nodes: [...healthy.swarm.nodes, swarmNode("", { ID: "ghost", CreatedAt: "2026-05-01T00:00:00Z", ...down })],
    }),
    "ghost has never joined, and global services wait for it",
    on(first, "docker", "node", "rm", "--force", "ghost"),
  ],
  [
    "stale-nodes",
    outputs({ nodes: healthy.outputs.nodes.map((one) => ({ ...one, stale: one.name === worker })) }),
    `${worker} is stale`,
    "swarmctl cluster rollout c",
  ],
  [
    "tasks",
    // Docker still counts three: the task of a node that is down stays "running", although it is no longer wanted
    swarm({ tasks: healthy.swarm.tasks.slice(1) }),
    "traefik_traefik: 2 of 3 tasks run",
    "docker service ps --no-trunc traefik_traefik",
  ],
  [
    "restarts",
    swarm({ endedTasks: endedTasks({}, "failed", "complete", "rejected") }),
    "traefik_traefik: its tasks end again and again: exit 0",
    "docker service logs --tail 50 traefik_traefik",
  ],
  [
    "rollouts",
    service({ UpdateStatus: { State: "rollback_completed" } }),
    "traefik_traefik: its new version did not start, so Docker rolled back to the previous one",
    "docker service ps --no-trunc traefik_traefik",
  ],
  [
    "images-by-hand",
    service({ Spec: { ...traefik.Spec, TaskTemplate: { ContainerSpec: { Image: "traefik:v3.7" } } } }),
    "traefik_traefik: traefik:v3.7, not traefik:v3.6.12",
    "docker service update --image traefik:v3.6.12 traefik_traefik",
  ],
  [
    "registries",
    { registries: [{ image: "traefik:v3", fault: "manifest unknown" }] },
    "traefik:v3: manifest unknown",
    "docker pull traefik:v3",
  ],
  [
    "engines",
    service({ Spec: { ...traefik.Spec, TaskTemplate: { ContainerSpec: { Image: "traefik:v2.9" } } } }),
    `traefik:v2.9: Docker 29 (${[first, second, third].map((name) => `${name} with 29.8.0`).join(", ")}) refuses its API version, so it routes no requests; set images.traefik to 2.11.31, or to 3.6.1 or later.`,
    "install the version that the message names",
  ],
  [
    "engine-faults",
    node(worker, { Description: { Hostname: worker, Engine: { EngineVersion: "29.1.3" } } }),
    `service names: ${worker} with 29.1.3 can lose the names of services on a node that was disconnected for some seconds (moby/moby#53141); install Docker 29.8.0 or later, or force-update the service when this happens.`,
    "install the version that the message names",
  ],
  ["token-age", swarm({ createdAt: now - 200 * days }), "manager: 200 days old", "swarmctl keys rotate join-tokens c"],
  [
    "autoscaler-pause",
    {
      ...swarm({ pause: { since: now, reason: "load test" } }),
      ...outputs(autoscale === undefined ? {} : { autoscale }),
    },
    "paused since 2026-06-01T00:00:00.000Z (load test)",
    "swarmctl autoscaler resume c",
  ],
  ["clocks", manager({ clockAhead: -61.04 }), `${first}: -61.0 s`, "timedatectl, on the manager and on this machine"],
  ["disk", manager({ disk: 81 }), `${first}: 81 %`, on(first, "sudo", "systemctl", "start", "swarm-images")],
  ["inodes", manager({ inodes: 99 }), `${first}: 99 %`, on(first, "sudo", "systemctl", "start", "swarm-images")],
  ["conntrack", manager({ conntrack: 90 }), `${first}: 90 %`, "raise net.netfilter.nf_conntrack_max with sysctl"],
  ["certificates", manager({ certificateEnd: now + 13 * days }), `${first}: 13 days`, "swarmctl keys rotate ca"],
  ["root-certificate", manager({ rootCertificateEnd: now - days }), `${first}: -1 days`, "swarmctl keys rotate ca"],
  [
    "units",
    manager({ units: [{ unit: "swarm-overlays", state: "failed" }] }),
    `${first}: swarm-overlays is failed`,
    on(first, "sudo", "systemctl", "start", "swarm-overlays"),
  ],
  [
    "kernel-settings",
    manager({ otherSettings: ["kernel.panic is 0, not 10"] }),
    `${first}: kernel.panic is 0, not 10`,
    on(first, "sudo", "sysctl", "-q", "-e", "-p", "/etc/sysctl.d/60-swarm.conf"),
  ],
  [
    "ipv6",
    manager({ ipv6: ["2001:db8::7"] }),
    `${first}: no default route`,
    "let the servers' image accept router advertisements",
  ],
  [
    "metadata-guard",
    manager({ hasMetadataGuard: false }),
    `${first}: the firewall rule is missing`,
    on(first, "sudo", "/usr/local/sbin/swarm-guard"),
  ],
  [
    "held-packages",
    manager({ unheldPackages: ["docker.io", "runc"] }),
    `${first}: docker.io, runc would be upgraded`,
    on(first, "sudo", "apt-mark", "hold", "docker.io", "runc"),
  ],
  ["locked", manager({ isLocked: true }), `${first}: locked`, "pulumi up, which lets it join the swarm again"],
  ["reboot", manager({ needsReboot: true }), `${first}: needed`, "swarmctl cluster patch"],
  [
    "node-mtu",
    manager({ packets: [{ address: "10.20.0.11", arePassed: false }] }),
    `${first} to 10.20.0.11: dropped`,
    "lower the MTU of the Neutron network to that of the links between the zones",
  ],
  [
    "overlay-paths",
    manager({ paths: [{ zone: "az2", address: "10.0.1.4", size: "none" }] }),
    `${first} to az2 (10.0.1.4): no answer`,
    "let UDP port 4789 and, with overlayEncryption, ESP pass between the zones",
  ],
  [
    "overlay-mtu",
    manager({ paths: [{ zone: "az2", address: "10.0.1.4", size: "small" }] }),
    `${first} to az2 (10.0.1.4): only small packets passed`,
    "lower the MTU of the Neutron network to that of the links between the zones",
  ],
  [
    "overlay-dns",
    manager({ resolved: ["10.0.1.3", "10.0.1.77"] }),
    `${first}: 1 of 3 tasks of traefik_traefik`,
    "docker service update --force traefik_traefik",
  ],
  [
    "overlay-addresses",
    swarm({
      networks: [
        { Id: "n1", Name: "proxy", Status: { IPAM: { Subnets: { x: { IPsInUse: 203, DynamicIPsAvailable: 53 } } } } },
      ],
    }),
    "proxy: 20 % free",
    "docker node rm NODE, for dead nodes",
  ],
  [
    "overlay-leaks",
    monitoring({ addressesUsed: new Map([["proxy", -20]]) }),
    "proxy: 37 of 253 leaked",
    `sudo systemctl restart docker, on ${first}`,
  ],
  [
    "published-ports",
    manager({ ports: [{ port: 443, isOpen: false }] }),
    `${first}: 443 does not answer`,
    "find the service that publishes port 443 with docker service ls, and read its log",
  ],
  [
    "ingress-holder",
    { managers: [managerFacts(first), managerFacts(second, { holder: "200" })] },
    `${first}: 200, ${second}: 200`,
    "journalctl -u keepalived, on each manager",
  ],
  [
    "ingress-outside",
    { ingress: "no response" },
    "no response",
    "docker service ps --no-trunc traefik_traefik; this machine must be in `ingressCidrs`",
  ],
  [
    "https-certificates",
    swarm({
      certificates: [{ names: ["shop.example"], source: "given", start: now - 80 * days, end: now + 13 * days }],
    }),
    "shop.example: 13 days left",
    "swarmctl certs renew shop.example, or set a newer certificate",
  ],
  [
    "https-renewals",
    swarm({
      certificates: [
        {
          names: ["shop.example", "www.shop.example"],
          source: "issued",
          failure: { error: "no such domain", retryAt: now },
        },
      ],
    }),
    "shop.example, www.shop.example: no such domain",
    "correct the cause, then run `swarmctl certs renew shop.example www.shop.example`",
  ],
  ["backups", backups({ newest: now - 4 * hours }), "4.0 hours ago", "docker service logs --tail 20 backup_agent"],
  ["backup-state", backups({ state: now - 3 * days }), "72.0 hours ago", "swarmctl backup run"],
  [
    "backup-drill",
    backups({ drill: 0 }),
    "none since the backups began 216.0 hours ago",
    "swarmctl backup verify --identity=FILE",
  ],
  ["cloud", missing("cloud"), "it is silent", "openstack token issue, with the same OS_CLOUD"],
  [
    "servers",
    cloud({ servers: healthy.cloud.servers.slice(1) }),
    `${first}: no server`,
    `openstack server show ${first}`,
  ],
  [
    "leftover-servers",
    cloud({
      servers: ["swarm c, owner 1", "swarm c, owner 2"].flatMap((mark) => [
        ...healthy.cloud.servers,
        { kind: "server", id: mark, name: "c-worker-az1-9", mark, createdWith: {} },
      ]),
    }),
    "c-worker-az1-9 (swarm c, owner 1)",
    "pulumi up",
  ],
  ["zones", cloud({ unavailableZones: ["az2"] }), "az2 accepts no servers", "ask the operators of the cloud"],
  [
    "flavors",
    cloud({ flavors: new Map() }),
    `az1: ${healthy.outputs.workerGroups["az1"]?.flavor ?? ""} does not exist`,
    "set another flavor, and run `pulumi up`",
  ],
  [
    "quotas",
    // the groups may grow by 3, 2 and 2 workers of 2 cores
    cloud({ quotas: [{ resource: "cores", limit: 25, used: 12 }] }),
    "cores: 13 free, 14 needed",
    "ask the operators of the cloud for more, or lower `max`",
  ],
  ["floating-ips", cloud({ floatingIps: new Set() }), "192.0.2.1 is not attached", "pulumi up --refresh"],
  ["monitoring", missing("monitoring"), "it is silent", "docker stack ps monitoring"],
  [
    "prometheus",
    monitoring({ instances: [{ name: third, fault: `${third}: no response` }] }),
    `${third}: no response`,
    "docker stack ps monitoring",
  ],
  [
    "alerts",
    monitoring({ alerts: [{ name: "SwarmNodeDown", severity: "warning", summary: "x is down" }] }),
    "SwarmNodeDown: x is down",
    "see docs/runbook.md#swarmnodedown",
  ],
  ["alert-path", monitoring({ alerts: [] }), "it does not have the alert", "docker service logs monitoring_prometheus"],
  [
    "test-alert",
    { testAlert: { seconds: undefined } },
    "it did not arrive",
    "docker service logs monitoring_alertmanager",
  ],
];

/** These find nothing in the healthy cluster that they could look at. */
const skipped = ["autoscaler-pause", "backups", "backup-state", "backup-drill"];

describe("the checks of swarmctl doctor", () => {
  it("are 30 at least, each with its own name and a case here", () => {
    expect(checks).to.have.length.of.at.least(30);
    expect(rows.map(([name]) => name)).to.deep.equal(checks.map(({ name }) => name));
  });

  for (const [name, facts, saw, mend] of rows) {
    const check = checks.find((one) => one.name === name) ?? expect.fail(`no check ${name}`);

    it(`${name} passes on a healthy cluster`, () => {
      const { status, observations } = runCheck(check, healthy);
      expect(status, JSON.stringify(observations)).to.equal(skipped.includes(name) ? "skipped" : "ok");
    });

    it(`${name} finds "${saw}"`, () => {
      const { status, observations } = runCheck(check, { ...healthy, ...facts });
      expect(status).to.equal(check.advises === true ? "advice" : "fault");
      expect(observations.find((one) => one.mend !== undefined)).to.deep.equal({ saw, mend });
    });
  }

  for (const [what, ended] of [
    ["that Docker stopped", endedTasks({}, "shutdown", "shutdown", "shutdown")],
    ["that ended long ago", endedTasks({}, "failed", "failed", ..."shutdown ".repeat(9).trim().split(" "), "failed")],
    ["of several replicas", [1, 2, 3].flatMap((Slot) => endedTasks({ Slot }, "failed", "failed"))],
    [
      "that Docker does not restart",
      endedTasks({ Spec: { RestartPolicy: { Condition: "on-failure" } } }, "complete", "complete", "complete"),
    ],
  ] as const)
    it(`ignore tasks ${what}`, () => {
      const restarts = checks.find(({ name }) => name === "restarts") ?? expect.fail("no check restarts");
      expect(runCheck(restarts, { ...healthy, ...swarm({ endedTasks: ended }) }).status).to.equal("ok");
    });

  for (const [tokensRotatedAt, saw] of [
    [{ manager: now - 183 * days, worker: now - 184 * days }, ["worker: up to 184 days old"]],
    [{ worker: now }, ["manager: up to 400 days old"]],
  ] as const)
    it(`count the age of a join token from its last known rotation: ${saw.join()}`, () => {
      const age = checks.find(({ name }) => name === "token-age") ?? expect.fail("no check token-age");
      const rotated = { createdAt: now - 400 * days, joinTokens: { manager: "m", worker: "w" }, tokensRotatedAt };
      const { observations } = runCheck(age, { ...healthy, ...swarm(rotated) });
      expect(observations.filter(({ mend }) => mend !== undefined).map((one) => one.saw)).to.deep.equal(saw);
    });

  it("know the age of backups by any manager whose service answers", () => {
    const statuses = checks
      .filter(({ name }) => name.startsWith("backup"))
      .map((check) => runCheck(check, { ...healthy, ...backups({}) }).status);
    expect(statuses).to.deep.equal(["ok", "ok", "ok"]);
  });

  it("accept that new backups are not verified yet, and say so", () => {
    const drill = checks.find(({ name }) => name === "backup-drill") ?? expect.fail("no check backup-drill");
    const { observations } = runCheck(drill, { ...healthy, ...backups({ drill: 0, start: now - days }) });
    expect(observations).to.deep.equal([{ saw: "none since the backups began 24.0 hours ago" }]);
  });

  it("are skipped with the reason if a part that they need is missing", () => {
    const quorum = checks.find(({ name }) => name === "quorum") ?? expect.fail("no check quorum");
    const { status, reason } = runCheck(quorum, { ...healthy, ...missing("swarm") });
    expect([status, reason]).to.deep.equal(["skipped", "it is silent"]);
  });

  it("explain their problems in the runbook", () => {
    const text = readFileSync(join(__dirname, "..", "..", "..", "docs", "runbook.md"), "utf8");
    const headings = [...text.matchAll(/^#+ (.+)$/gm)].map(([, heading]) => heading);
    expect(checks.map(({ runbook }) => runbook).filter((heading) => !headings.includes(heading))).to.deep.equal([]);
  });

  it("have the thresholds of the alerts for the same things", () => {
    const rulesOf = (file: string): string =>
      readFileSync(join(__dirname, "..", "..", "..", "stacks", "monitoring", "rules", file), "utf8");
    const rules = rulesOf("cluster.yml");
    expect(rulesOf("backup.yml"))
      .to.include(`> ${backupLimits.hours} * 3600`)
      .and.include(`> ${backupLimits.stateDays} * 86400`)
      .and.include(`> ${backupLimits.drillDays} * 86400`);
    const threshold = (alert: string): number =>
      parseInt(new RegExp(`alert: ${alert}\\n[^]*?threshold: "?(\\d+)`).exec(rules)?.[1] ?? "");
    expect(limits).to.deep.equal({
      diskPercent: threshold("NodeDiskFilling"),
      certificateDays: threshold("SwarmCertificateExpires"),
      rootCertificateDays: threshold("SwarmCaExpires"),
    });
  });
});

describe("remediesOf", () => {
  it("has each safe command once, and no advice", () => {
    const full = { ...healthy, ...manager({ disk: 95, inodes: 95, certificateEnd: now }) };
    const remedies = remediesOf(checks.map((check) => runCheck(check, full)));
    expect(remedies.map(remedyText)).to.deep.equal([`sudo systemctl start swarm-images, on ${first}`]);
  });
});
