import { readFileSync } from "node:fs";
import { mock } from "node:test";
import timers from "node:timers/promises";
import { expect } from "chai";
import type { Diagnosis } from "../../ops/doctor/page";
import { certificatePath } from "../support/certificate";
import { healthy } from "../support/doctor";
import { FakeCloud } from "../support/fake-cloud";
import { FakeManager, outputsOf, swarmNode } from "../support/swarm";
import { TestProject, type Result } from "../support/swarmctl";
import { WebServer } from "../support/web";

const cluster = "prod-swarm-alpha";

/** What the managers' script prints. */
const report = (): string =>
  [
    "disk 40",
    "inodes 7",
    "conntrack 500 100000",
    ...["certificate", "root"].map((key) => `${key} ${readFileSync(certificatePath).toString("base64")}`),
    "unit docker active",
    "guarded",
    "port 80 open",
    "resolved 10.0.1.3 10.0.1.4 10.0.1.5",
    "packets 10.20.0.11 passed",
    "path az2 10.0.1.4 full",
    `time ${Date.now()}`,
  ].join("\n");

/** The whole command, against SSH servers with Docker's API, an OpenStack, a Prometheus and an Alertmanager. */
describe("swarmctl doctor", () => {
  const project = new TestProject();
  let delivered = 0;
  const ingress = new WebServer(() => ({ body: "OK" }));
  const prometheus = new WebServer(() => ({
    body: JSON.stringify({
      status: "success",
      data: { resultType: "vector", result: [{ metric: { network: "proxy" }, value: [0, "15"] }] },
    }),
  }));
  const alertmanager = new WebServer(({ method, url }) => {
    if (method === "POST") delivered += 1;
    if (url.pathname !== "/metrics")
      return { body: JSON.stringify([{ labels: { alertname: "Watchdog" }, annotations: {} }]) };
    const metric = (name: string, count: number): string =>
      `alertmanager_notification_${name}{integration="slack",receiver_name="slack"} ${count}\n`;
    return { body: metric("requests_total", 7 + delivered) + metric("requests_failed_total", 3) };
  });
  const known = outputsOf(
    cluster,
    { az1: [0], az2: [0], az3: [0] },
    { networks: ["proxy"], stacks: { traefik: ["traefik_traefik"], monitoring: [] } },
  );
  const outputs = {
    ...known,
    nodes: known.nodes.map((node) => ({ ...node, labels: { az: node.zone, monitoring: String(node.zone === "az2") } })),
  };
  const nodes = outputs.nodes.map(({ name, labels }) => {
    const node = swarmNode(name);
    return { ...node, Spec: { ...node.Spec, Labels: labels } };
  });
  const manager = new FakeManager(nodes);
  const cloud = new FakeCloud(
    {
      servers: outputs.nodes.map(({ name }) => ({ id: name, name, status: "ACTIVE", metadata: {} })),
      flavors: Object.values(outputs.workerGroups).map(({ flavor }) => ({
        name: flavor,
        vcpus: 2,
        ram: 4096,
        disk: 0,
      })),
      floatingips: [],
    },
    undefined,
    {
      limits: {
        limits: {
          absolute: {
            maxTotalInstances: 100,
            totalInstancesUsed: 6,
            maxTotalCores: -1,
            totalCoresUsed: 12,
            maxTotalRAMSize: -1,
            totalRAMUsed: 9000,
            maxTotalVolumes: 10,
            totalVolumesUsed: 0,
            maxTotalVolumeGigabytes: 1000,
            totalGigabytesUsed: 0,
          },
        },
      },
      details: { quota: { port: { limit: 500, used: 9 }, floatingip: { limit: 50, used: 4 } } },
    },
  );
  let environment: Record<string, string> = {};
  let ports: Record<string, number> = {};
  const run = async (...words: string[]): Promise<Result> =>
    project.runInProcess(["doctor", ...words], environment, ports);
  const diagnose = async (...words: string[]): Promise<Diagnosis> =>
    JSON.parse((await run(cluster, "--json", ...words)).stdout) as Diagnosis;
  const statusOf = ({ checks }: Diagnosis, status: string): string[] =>
    checks.filter((check) => check.status === status).map(({ name }) => name);

  before(async () => {
    for (const server of [ingress, prometheus, alertmanager]) await server.start();
    const ingressAddress = new URL(ingress.address).host;
    project.setOutputs({ ...outputs, ingressAddress });
    cloud.lists["floatingips"] = [ingressAddress, ...outputs.access.managers.map(({ host }) => host)].map(
      (address) => ({
        floating_ip_address: address,
        port_id: "port",
      }),
    );
    manager.loopback.set(9090, Number(new URL(prometheus.address).port));
    manager.loopback.set(9093, Number(new URL(alertmanager.address).port));
    manager.networks = healthy.swarm.networks;
    manager.services = healthy.swarm.services;
    manager.digests.set("traefik:v3.6.12@sha256:00", "sha256:00");
    const port = await manager.start();
    ports = Object.fromEntries(outputs.access.managers.map(({ host }) => [host, port]));
    environment = (await cloud.start()) as Record<string, string>;
  });
  beforeEach(() => {
    manager.nodes = nodes;
    manager.tasks = healthy.swarm.tasks;
    manager.commandOutput = report;
  });
  after(() => {
    manager.stop();
    cloud.close();
    for (const server of [ingress, prometheus, alertmanager]) server.stop();
  });

  it("finds a healthy cluster healthy, with a test alert that arrives", async () => {
    const { code, stdout, stderr } = await run(cluster, "--test-alert");
    expect(stderr).to.equal("");
    expect(stdout)
      .to.match(/^STATUS +CHECK +FOUND\nok +managers +prod-swarm-alpha-manager-az1-0, /)
      .and.to.match(/\nok +test-alert +it arrived after \d+ s\n/)
      .and.to.match(/\nprod-swarm-alpha: healthy \(ok: \d+, fault: 0, advice: 0, skipped: 8\)\n$/);
    expect(stdout).not.to.match(/PRIVATE|SWMTKN/);
    expect(code).to.equal(0);
  });

  it("names what is wrong and what mends it, and mends what is safe", async () => {
    const worker = `${cluster}-worker-az1-0`;
    manager.nodes = nodes.map((node) =>
      node.ID === `id-${worker}` ? { ...node, Spec: { ...node.Spec, Labels: {} } } : node,
    );
    const { code, stdout } = await run(cluster);
    expect(code).to.equal(3);
    const command = `docker node update --label-add az=az1 --label-add monitoring=false ${worker}`;
    // any manager may be the one that answers first
    const anyManager = (text: string): string => text.replaceAll(/manager-az\d-0/g, "manager");
    expect(anyManager(stdout)).to.include(
      `\nlabels\n  expected: every node has the labels that the program sets\n` +
        `  found:    ${worker}: label az=az1 is missing, label monitoring=false is missing\n` +
        `  fix:      ${command}, on ${cluster}-manager (--fix runs it)\n` +
        `  see:      docs/runbook.md#the-swarm-is-not-as-the-last-update-left-it\n`,
    );
    manager.commandOutput = (line) => {
      if (line === command) manager.nodes = nodes;
      return report();
    };
    const fixed = await run(cluster, "--fix");
    expect([fixed.code, anyManager(fixed.stderr)]).to.deep.equal([0, `done: ${command}, on ${cluster}-manager\n`]);
  });

  it("finds a service whose tasks end again and again", async () => {
    const Timestamp = new Date().toISOString();
    const ended = healthy.swarm.tasks.map((task) => ({
      ...task,
      NodeID: "one",
      DesiredState: "shutdown",
      Status: { State: "failed", Timestamp, Err: "task: non-zero exit (1)" },
    }));
    manager.tasks = [...healthy.swarm.tasks, ...ended];
    expect((await diagnose()).checks.find(({ name }) => name === "restarts")).to.deep.include({
      status: "fault",
      saw: ["traefik_traefik: its tasks end again and again: task: non-zero exit (1)"],
    });
  });

  it("reports each part that does not answer, and checks the others", async () => {
    const { code, stdout } = await project.runInProcess(["doctor", cluster, "--json"]);
    const diagnosis = JSON.parse(stdout) as Diagnosis;
    expect(statusOf(diagnosis, "fault")).to.deep.equal(["managers", "swarm", "cloud", "monitoring"]);
    expect(statusOf(diagnosis, "ok")).to.deep.equal(["stale-nodes", "ingress-outside"]);
    const [first = ""] = diagnosis.checks.find(({ name }) => name === "managers")?.saw ?? [];
    expect(first.match(/-manager-/g), first).to.have.length(1);
    expect(diagnosis.checks.find(({ name }) => name === "cloud")?.saw[0]).to.match(/^OS_CLOUD: not set/);
    expect(code).to.equal(3);
  });

  it("names the manager whose Prometheus does not answer", async () => {
    const port = manager.loopback.get(9090) ?? expect.fail("no Prometheus");
    // nobody listens there
    manager.loopback.set(9090, 1);
    const { checks } = await diagnose().finally(() => manager.loopback.set(9090, port));
    expect(checks.find(({ name }) => name === "monitoring")?.saw[0]).to.match(/^prod-swarm-alpha-manager-az2-0: GET /);
  });

  it("names a manager once if it refuses the connection to Prometheus", async () => {
    const port = manager.loopback.get(9090) ?? expect.fail("no Prometheus");
    manager.loopback.delete(9090);
    manager.refusals = Infinity;
    try {
      const [saw = ""] = (await diagnose()).checks.find(({ name }) => name === "monitoring")?.saw ?? [];
      expect(saw).to.include("cannot open a connection");
      expect(saw.match(/-manager-/g), saw).to.have.length(1);
    } finally {
      manager.loopback.set(9090, port);
      manager.refusals = 0;
    }
  });

  it("checks the managers and the cloud while Docker answers on no manager", async () => {
    manager.dockerRuns = false;
    try {
      const diagnosis = await diagnose("--skip=monitoring");
      expect(statusOf(diagnosis, "fault")).to.deep.equal(["managers", "swarm"]);
      expect(statusOf(diagnosis, "ok")).to.include.members(["disk", "units", "quotas", "alerts"]);
      expect(diagnosis.checks.map(({ name }) => name)).not.to.include("monitoring");
    } finally {
      manager.dockerRuns = true;
    }
  });

  it("checks every minute with --watch, asks the registries only once, and exits with its last result", async () => {
    const others = process.listeners("SIGINT");
    const sleep = timers.setTimeout;
    const duringPauses = [
      () => {
        manager.nodes = nodes.map((node) => ({ ...node, Spec: { ...node.Spec, Labels: {} } }));
      },
      () => {
        // a signal would also end the tests
        for (const listener of process.listeners("SIGINT")) if (!others.includes(listener)) listener("SIGINT");
      },
    ];
    const pause = mock.method(timers, "setTimeout", (...[delay, ...rest]: Parameters<typeof sleep>) => {
      if (delay !== 60_000) return sleep(delay, ...rest);
      (duringPauses.shift() ?? expect.fail("it continues after Ctrl-C"))();
      return sleep(0, ...rest);
    });
    const { code, stdout } = await run(cluster, "--watch", "--json").finally(() => {
      pause.mock.restore();
    });
    const seen = stdout
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line) as Diagnosis)
      .map((diagnosis) => [statusOf(diagnosis, "fault"), statusOf(diagnosis, "skipped").includes("registries")]);
    expect(seen).to.deep.equal([
      [[], false],
      [["labels"], true],
    ]);
    expect(code).to.equal(3);
  });

  it("lists the checks without a cluster, and refuses one that there is not", async () => {
    const list = await run("--list");
    expect([list.code, list.stderr]).to.deep.equal([0, ""]);
    expect(list.stdout).to.match(/^CHECK +EXPECTED\nmanagers +every manager answers/);
    const wrong = await run(cluster, "--skip=quorums");
    expect([wrong.code, wrong.stderr]).to.deep.equal([
      2,
      "--skip=quorums: no such check (did you mean quorum?); `swarmctl doctor --list` lists them.\n",
    ]);
  });
});
