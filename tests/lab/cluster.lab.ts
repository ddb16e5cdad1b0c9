import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import { withManagers } from "../../ops/connection/managers";
import { whyNotReady } from "../../ops/swarm/nodes";
import { planAddresses } from "../../settings/addresses";
import { parseSettings } from "../../settings/parse";
import { proveBackend } from "../support/backend";
import { proveSharedHostName } from "../support/shared-host-name";
import { badConfigurations } from "../support/bad-configurations";
import { goodConfiguration } from "../support/settings";
import { shortFaults } from "./chaos/short-faults";
import { managerFaults } from "./manager-faults";
import { repairs } from "./repairs";
import { planGuard } from "./plan-guard";
import { platformServices } from "./platform-services";
import { rollout } from "./rollout";
import { scalingKeepsTasks } from "./scaling-keeps-tasks";
import { secondCluster } from "./second-cluster";
import { dashboardSettings } from "./traefik";
import {
  killPulumi,
  nameOf,
  listNotReady,
  runningOn,
  secondsUntil,
  secondsUntilSwarm,
  whileStalled,
  whileUnreachable,
  withoutManager,
  writeToSwarm,
} from "./support/faults";
import { holdings, lab, servers } from "./support/lab";
import { readMachineState, type MachineState } from "./support/machine";
import { onManager } from "./support/on-manager";
import { logFolder, refusal, say } from "./support/run";
import { commandLinesDuring, exposures } from "./support/secrets";
import { labBackend, labConfiguration, LabStack } from "./support/stack";
import { expectNothing, reportFailures } from "./support/suite";
import { swarmctl } from "./support/swarmctl";
import { sendRequests, failures, underTraffic } from "./support/traffic";
import { metadataAnswers, findOpenPorts, socketProxyAnswers, whileOutOfReach } from "./support/network-probes";

/** `make soak` proves all, `make test` what fits into its time on a slow machine (docs/decisions/0065-test-time.md). */
const isSoak = process.env["SOAK"] === "1";

/** A step that only `make soak` runs. No other step may depend on it. */
const inSoak = (title: string, step: () => Promise<void>): unknown => isSoak && it(title, step);

/**
 * `make soak` builds the cluster of `make up`, with the dashboard, which an edit takes away under traffic. `make test`
 * starts with three nodes, and adds two managers later: on two slow cores, the full cluster loses requests.
 */
const shape = isSoak
  ? dashboardSettings
  : { "swarm:managers": 1, "swarm:workerGroups": { az1: { min: 1, max: 1 }, az2: { min: 1, max: 1 } } };
const cluster = new LabStack("lab", { ...labConfiguration(), ...shape });

const laterManagers = { "lab-manager-az2-0": "az2", "lab-manager-az3-0": "az3" };

/** The nodes that the cluster should have now: name → zone. */
const nodes: Record<string, string> = {
  "lab-manager-az1-0": "az1",
  "lab-worker-az1-0": "az1",
  "lab-worker-az2-0": "az2",
  ...(isSoak ? { ...laterManagers, "lab-worker-az3-0": "az3" } : {}),
};

function namesOf(role: "manager" | "worker"): string[] {
  return Object.keys(nodes).filter((name) => name.includes(role));
}

async function demoUrl(): Promise<string> {
  return (await cluster.outputs()).demoUrl ?? "";
}

/** Period of the nodes' heartbeats, as Docker writes it. */
async function heartbeat(): Promise<string> {
  return (
    await onManager(
      (await cluster.outputs()).access,
      "docker info --format '{{.Swarm.Cluster.Spec.Dispatcher.HeartbeatPeriod}}'",
    )
  ).trim();
}

/** Name, version and image of every service of the swarm, a line each. */
async function serviceVersions(): Promise<string> {
  const format = "{{.Spec.Name}} {{.Version.Index}} {{.Spec.TaskTemplate.ContainerSpec.Image}}";
  return onManager((await cluster.outputs()).access, `docker service inspect -f '${format}' $(docker service ls -q)`);
}

/** What the whole cluster holds on the cloud, each once. */
async function expectNothingTwice(): Promise<void> {
  const held = await holdings();
  expect(held["servers"], "servers").to.have.members(Object.keys(nodes));
  expect(
    held["ports"]?.filter((name) => name !== ""),
    "named ports",
  ).to.have.members([...Object.keys(nodes), "lab-ingress"]);
  expect(held["floatingips"], "floating IPs").to.have.length(namesOf("manager").length + 1);
  expect(held["security-groups"], "security groups").to.have.members(["lab-nodes", "lab-managers", "lab-workers"]);
  for (const kind of ["networks", "subnets", "routers"]) expect(held[kind], kind).to.deep.equal(["lab"]);
  expect(held["server groups"], "server groups").to.have.length(1);
}

/** Each node is in its zone, ready and labelled, and all managers vote. */
async function expectNodes(): Promise<void> {
  expect(Object.fromEntries((await servers()).map(({ name, zone }) => [name, zone]))).to.deep.equal(nodes);
  await expectNothingTwice();
  const states = await cluster.nodes();
  const reachability = states
    .filter(({ Spec }) => Spec.Role === "manager")
    .map(({ ManagerStatus }) => (ManagerStatus?.Leader === true ? "leader" : ManagerStatus?.Reachability));
  expect(reachability.sort()).to.deep.equal(
    namesOf("manager").map((_, index) => (index === 0 ? "leader" : "reachable")),
  );
  for (const [name, zone] of Object.entries(nodes)) {
    const named = states.filter(({ Description }) => Description?.Hostname === name);
    const role = name.includes("manager") ? "manager" : "worker";
    expect(whyNotReady(role, named), name).to.equal(undefined);
    expect(named[0]?.Spec.Labels, name).to.deep.equal({
      az: zone,
      ordinal: "0",
      ...(role === "manager" ? { group: "managers", monitoring: "false" } : { group: zone }),
    });
  }
}

/**
 * When an update is killed, in the order of its progress: what it shows just before. The whole list is for `make soak`.
 */
const killedWhile = (
  [
    ["the network is being made", /networking:Network lab-network creating/, "make test"],
    ["ports are there", /networking:Port lab-\S+ created/, "make soak"],
    ["servers are being made", /compute:Instance lab-\S+ creating/, "make soak"],
    ["a server is there", /compute:Instance lab-\S+ created/, "make test"],
    ["more servers are there", /(compute:Instance lab-\S+ created[\s\S]*){2}|lab-managers-init creating/, "make soak"],
    ["the swarm is being made", /command:local:Command lab-managers-init creating/, "make soak"],
    ["the swarm's network is being made", /docker:index:Network lab-overlay-proxy creating/, "make soak"],
  ] as const
).filter(([, , command]) => isSoak || command === "make test");

const vip = planAddresses(parseSettings(goodConfiguration).networkCidr, 3).vip;

describe("a cluster on the lab", () => {
  let before: MachineState;
  let commandLines: ReadonlySet<string> = new Set();
  reportFailures(cluster);

  it("starts from zero: nothing of an earlier lab runs", async () => {
    await lab("down", "--wipe");
    before = await readMachineState();
    expect(before["processes"]).to.deep.equal([]);
  });

  it("brings a cloud up", async () => {
    const { seconds, output } = await lab("up");
    say(output.trim().split("\n").slice(-4).join("\n      "));
    say(`lab up: ${Math.round(seconds)} s`);
    expect((await lab("status")).output).to.include("az3");
    expect((await readMachineState())["processes"], "the lab's daemons").to.have.length.above(20);
  });

  it("keeps states in a bucket, whose locks of the dead are broken", async () => {
    await proveBackend(labBackend());
  });

  it("lets two containers with one host name use that bucket, and neither breaks the other's live lock", async () => {
    await proveSharedHostName(labBackend());
  });

  it("plans the cluster before it is there", async () => {
    const { output, seconds } = await cluster.pulumi("preview");
    say(`preview: ${Math.round(seconds)} s`);
    expect(output)
      .to.match(/\+ \d+ to create/)
      .and.not.to.include("errored");
    expect(await servers()).to.deep.equal([]);
  });

  // the unit tests have them all; here each costs a start of Pulumi
  const refusals = badConfigurations.slice(0, isSoak ? 25 : 5);
  it(`refuses ${refusals.length} bad configurations, each with its faults, and touches nothing`, async () => {
    for (const [what, change, faults] of refusals) {
      const good = cluster.editConfig((config) => {
        for (const key of Object.keys(config)) Reflect.deleteProperty(config, key);
        for (const [key, value] of Object.entries({ ...goodConfiguration, ...change })) config[`swarm:${key}`] = value;
      });
      const refused = await refusal(cluster.up());
      for (const fault of faults) {
        if (fault.startsWith("^")) expect(refused, what).to.match(new RegExp(fault.slice(1)));
        else expect(refused, what).to.include(fault);
      }
      good();
    }
    await expectNothing();
  });

  for (const [when, sign] of killedWhile) {
    it(`is killed while ${when}`, async () => {
      await killPulumi(cluster, "up", sign);
    });
  }

  it("builds it: each node is in its zone, ready and labelled", async () => {
    const { seconds } = await cluster.up();
    say(`up: ${Math.round(seconds)} s`);
    await expectNodes();
    const { access, madeWith } = await cluster.outputs();
    const bridges = await onManager(
      access,
      "docker network inspect --format '{{(index .IPAM.Config 0).Subnet}}' bridge docker_gwbridge",
    );
    for (const subnet of bridges.trim().split("\n")) expect(subnet).to.match(/^172\.29\.\d+\.0\/20$/);
    const subnets = await onManager(
      access,
      "docker network inspect --format '{{.Name}} {{(index .IPAM.Config 0).Subnet}}' ingress proxy",
    );
    expect(subnets.trim().split("\n")).to.deep.equal([
      `ingress ${madeWith.sharedSubnets?.ingress ?? ""}`,
      `proxy ${madeWith.sharedSubnets?.proxy ?? ""}`,
    ]);
  });

  it("answers 500 requests, from at least two nodes", async () => {
    const tally = await sendRequests(await demoUrl(), 500);
    say(`500 requests: ${tally.seconds.toFixed(1)} s, ${JSON.stringify(tally.hosts)}`);
    // the client namespace's address, which no administrator has
    expect(tally.clients, "addresses that the service sees").to.deep.equal({ "172.24.4.2": 500 });
    expect(tally.failures).to.deep.equal({});
    expect(tally.answered).to.equal(500);
    expect(Object.keys(tally.hosts)).to.have.length.of.at.least(2);
  });

  it("has nothing to change after an update", async () => {
    const { seconds } = await cluster.pulumi("preview", "--expect-no-changes");
    say(`preview without changes: ${Math.round(seconds)} s`);
  });

  if (isSoak) {
    // in one update: the dashboard's flag is Traefik's alone, and the deadline is an input of every stack
    it("rolls Traefik out while the registry is away: of 1,000 requests none fails, and an edit of a deadline touches no service", async () => {
      const before = await serviceVersions();
      expect(before, "every image by digest").to.match(/^(\S+ \d+ \S+@sha256:[0-9a-f]{64}\n)+$/);
      cluster.editConfig((config) => {
        delete config["swarm:dashboard"];
        delete config["swarm:dashboardUsers"];
        config["swarm:deadlines"] = { ...(config["swarm:deadlines"] as object), stackReadyMinutes: 21 };
      });
      const url = await demoUrl();
      const tally = await underTraffic(
        url,
        "an update of Traefik",
        async () => {
          await whileStalled("docker-registry", 1200, async () => {
            const { seconds } = await cluster.up();
            say(`Traefik rolled out on three managers: ${Math.round(seconds)} s`);
          });
        },
        200,
      );
      expect(failures(tally), tally.report).to.equal(0);
      const rest = await sendRequests(url, Math.max(1000 - tally.answered, 1));
      expect(rest.failures).to.deep.equal({});
      const after = await serviceVersions();
      const others = (text: string): string[] => text.split("\n").filter((line) => !line.startsWith("traefik_"));
      expect(others(after), "the services of the other stacks").to.deep.equal(others(before));
      expect(after).not.to.equal(before);
    });
  }

  it("touches nothing for an image that the registry does not have", async () => {
    const before = await serviceVersions();
    const restore = cluster.editConfig((config) => {
      config["swarm:images"] = { ...(config["swarm:images"] as object), whoami: "traefik/whoami:v0" };
    });
    expect(await refusal(cluster.up())).to.include('stack demo: cannot resolve the image "traefik/whoami:v0"');
    expect(await serviceVersions()).to.equal(before);
    restore();
    await cluster.up();
  });

  inSoak("tells of a version that does not run, and stays with the one before: no request fails", async () => {
    // an image that the registry has, and that ends immediately: it finds no configuration
    const restore = cluster.editConfig((config) => {
      config["swarm:images"] = { ...(config["swarm:images"] as object), whoami: "prom/alertmanager:v0.28.1" };
    });
    const tally = await underTraffic(await demoUrl(), "a version that does not run", async () => {
      const begun = Date.now();
      const refused = await refusal(cluster.up());
      say(`a version that does not run: refused after ${Math.round((Date.now() - begun) / 1000)} s`);
      expect(refused)
        .to.include("demo_whoami: its new version did not start, so Docker rolled back to the previous one")
        .and.match(/prom\/alertmanager:v0\S* on \S+: failed /);
    });
    expect(failures(tally), tally.report).to.equal(0);
    restore();
    await cluster.up();
    await cluster.pulumi("preview", "--expect-no-changes");
  });

  it("plans while every node is unreachable", async () => {
    await whileUnreachable(await cluster.outputs(), async () => {
      const { seconds } = await cluster.pulumi("preview", "--expect-no-changes");
      say(`preview with no node reachable: ${Math.round(seconds)} s`);
    });
  });

  inSoak("plans while OpenStack's API is slow", async () => {
    await whileStalled("neutron-server", 20, async () => {
      const { seconds } = await cluster.pulumi("preview", "--expect-no-changes");
      say(`preview with Neutron silent for 20 s: ${Math.round(seconds)} s`);
    });
  });

  inSoak("touches no running node when image, flavor, user data or key change, and counts the stale ones", async () => {
    const before = (await servers()).map(({ id }) => id).sort();
    const restore = cluster.editConfig((config) => {
      Object.assign(config, {
        "swarm:managerFlavor": "m1.large",
        "swarm:workerFlavor": "m1.medium",
        "swarm:image": "another",
        "swarm:keyPair": "another",
        "swarm:ntpServers": ["ntp.example"],
      });
    });
    await cluster.pulumi("preview", "--expect-no-changes");
    await cluster.up();
    expect((await servers()).map(({ id }) => id).sort()).to.deep.equal(before);
    const stale = await cluster.outputs();
    expect({ staleNodes: stale.staleNodes, nodes: stale.nodes.map((node) => node.stale) }).to.deep.equal({
      staleNodes: 6,
      nodes: Array.from({ length: 6 }, () => true),
    });
    restore();
    await cluster.up();
    expect((await cluster.outputs()).staleNodes).to.equal(0);
  });

  it("refuses edits that would replace the cluster", async () => {
    const restore = cluster.editConfig((config) => {
      Object.assign(config, { "swarm:networkCidr": "10.30.0.0/24", "swarm:clusterName": "lab2" });
    });
    const refused = await refusal(cluster.up());
    for (const key of ["networkCidr", "clusterName"])
      expect(refused).to.match(new RegExp(`settings\\.${key}: .*, but the cluster was created with `));
    restore();
    await expectNothingTwice();
  });

  it("opens SSH to administrators and the ingress to its clients, and nothing else", async () => {
    const { access, ingressAddress = "" } = await cluster.outputs();
    const [manager = expect.fail("no manager")] = access.managers;
    for (const host of [manager.host, ingressAddress]) {
      expect(await findOpenPorts("client", host), `${host} from outside`).to.deep.equal([80, 443]);
    }
    // the machine is in both networks
    expect(await findOpenPorts("administrator", manager.host), "from an administrator's network").to.deep.equal([
      22, 80, 443,
    ]);
  });

  it("keeps containers from the metadata service, and everybody from changing Docker through the socket proxy", async () => {
    const { access } = await cluster.outputs();
    expect(await metadataAnswers(access), "of the metadata service").to.deep.equal({
      node: true,
      container: false,
      hostNetwork: false,
    });
    expect(await socketProxyAnswers(access), "of the socket proxy").to.deep.equal({ read: 200, write: 405 });
  });

  inSoak("answers every request while Traefik cannot reach a task that it has in its list", async () => {
    const { access, demoUrl: url = "" } = await cluster.outputs();
    await whileOutOfReach(access, "demo_whoami", async (node) => {
      const tally = await underTraffic(url, "a task out of reach", () => sleep(45_000), 200);
      expect(failures(tally), tally.report).to.equal(0);
      expect(tally.hosts).not.to.have.property(node);
    });
  });

  const olderState = join(logFolder, "older-state.json");
  const newestState = join(logFolder, "newest-state.json");

  it("adds a worker by an edit of the configuration, and lets no second update in meanwhile", async () => {
    await cluster.pulumi("stack", "export", "--file", olderState);
    cluster.editConfig((config) => {
      config["swarm:dispatcherHeartbeatSeconds"] = 20;
      Object.assign(config["swarm:workerGroups"] as object, { az1: { min: 2, max: 2, labels: { disk: "ssd" } } });
    });
    let second = "";
    const tally = await underTraffic(await demoUrl(), "growing", async () => {
      commandLines = await commandLinesDuring(async () => {
        const first = cluster.up();
        await secondsUntil("the lock of the first update", 5, () => cluster.isLocked());
        second = await refusal(cluster.up());
        const { seconds } = await first;
        say(`one more worker: ${Math.round(seconds)} s`);
      });
    });
    expect(second, "what a second update says meanwhile").to.match(
      /stack lab: locked by \S+@\S+'s update of \S+ \(process \d+\)\. Try again when that update has finished/,
    );
    expect(failures(tally), tally.report).to.equal(0);
    const added = (await cluster.nodes()).filter((node) => nameOf(node) === "lab-worker-az1-1");
    expect(whyNotReady("worker", added)).to.equal(undefined);
    expect(added[0]?.Spec.Labels).to.deep.equal({ az: "az1", group: "az1", ordinal: "1", disk: "ssd" });
    expect(await heartbeat(), "the swarm's heartbeat").to.equal("20s");
    expect((await servers()).find(({ name }) => name === "lab-worker-az1-1")?.zone).to.equal("az1");
  });

  inSoak("refuses the state of before, and touches nothing; with --adopt it continues from there", async () => {
    const swarm = async (): Promise<unknown> =>
      (await cluster.nodes())
        .map(({ ID, Spec, Status: { State } }) => ({ ID, Spec, State }))
        .sort((one, other) => one.ID.localeCompare(other.ID));
    const held = await holdings();
    const before = await servers();
    const inSwarm = await swarm();
    const expectUntouched = async (): Promise<void> => {
      expect(await servers()).to.deep.equal(before);
      expect(await holdings()).to.deep.equal(held);
    };
    await cluster.pulumi("stack", "export", "--file", newestState);
    await cluster.pulumi("stack", "import", "--file", olderState);
    try {
      expect((await cluster.pulumi("preview")).output).to.include("The update will be refused");
      expect(await refusal(cluster.up()))
        .to.match(/the state is older than the cloud/)
        .and.match(/server lab-worker-az1-1 \(\S+\)/);
      await expectUntouched();
      const { seconds } = await swarmctl(cluster, "cluster", "update", "lab", "--stack=lab", "--adopt");
      say(`an old state is adopted and updated: ${Math.round(seconds)} s`);
    } catch (error) {
      await cluster.pulumi("stack", "import", "--file", newestState);
      throw error;
    }
    await expectUntouched();
    expect(await swarm()).to.deep.equal(inSwarm);
    await cluster.pulumi("preview", "--expect-no-changes");
  });

  it("shows no token or key in a process list, a log, the state or a file that others may read", async () => {
    expect(
      [...commandLines].some((line) => line.includes("admit-node")),
      "the join was watched",
    ).to.equal(true);
    expect(await exposures(await cluster.outputs(), commandLines)).to.deep.equal([]);
  });

  it("takes it away by the next edit, drained: no request fails, and no server, port or swarm node is left", async () => {
    const { access } = await cluster.outputs();
    // new replicas go to the worker that is to leave, wherever the old ones are: a worker that was not Ready once lost
    // its own to others
    const others = namesOf("worker").join(" ");
    await onManager(
      access,
      `for node in ${others}; do docker node update --availability pause $node; done
docker service scale --detach demo_whoami=4`,
    );
    await secondsUntilSwarm(access, "a replica on the worker that is to leave", 15, async (manager) =>
      (await runningOn(manager, "demo_whoami")).includes("lab-worker-az1-1"),
    );
    await onManager(access, `for node in ${others}; do docker node update --availability active $node; done`);
    const url = await demoUrl();
    await secondsUntil(
      "an answer of the worker that is to leave",
      5,
      async () => "lab-worker-az1-1" in (await sendRequests(url, 30)).hosts,
    );
    cluster.editConfig((config) => {
      config["swarm:dispatcherHeartbeatSeconds"] = 15;
      Object.assign(config["swarm:workerGroups"] as object, { az1: { min: 1, max: 1 } });
    });
    const tally = await underTraffic(url, "shrinking", async () => {
      const { seconds } = await cluster.up();
      say(`one worker less: ${Math.round(seconds)} s`);
    });
    expect(failures(tally), tally.report).to.equal(0);
    await expectNothingTwice();
    const left = await cluster.nodes();
    expect(left.map(nameOf)).to.have.members(Object.keys(nodes));
    expect(left.find((node) => nameOf(node) === "lab-worker-az1-0")?.Spec.Labels).to.deep.equal({
      az: "az1",
      group: "az1",
      ordinal: "0",
    });
    expect(await heartbeat(), "the swarm's heartbeat").to.equal("15s");
    await onManager(access, "docker service scale --detach demo_whoami=3");
  });

  it("is healthy by all checks of swarmctl doctor, which reach every zone with packets of the overlay's full size", async () => {
    const { stdout, seconds } = await swarmctl(cluster, "doctor", cluster.name, `--stack=${cluster.name}`);
    say(`swarmctl doctor: ${seconds.toFixed(1)} s, ${stdout.trim().split("\n").at(-1) ?? ""}`);
    for (const check of [
      "overlay-mtu",
      "overlay-dns",
      "published-ports",
      "ingress-holder",
      "ingress-outside",
      "quotas",
    ])
      expect(stdout, check).to.match(new RegExp(`^ok +${check} `, "m"));
  });

  // `make soak` runs all faults in a phase of their own
  if (!isSoak) shortFaults(cluster);

  // This runs after the doctor. On two slow cores, three managers answer too late for its checks.
  if (!isSoak)
    it("grows from one manager to three, one in each zone", async () => {
      cluster.editConfig((config) => {
        config["swarm:managers"] = 3;
      });
      Object.assign(nodes, laterManagers);
      const { seconds } = await cluster.up();
      say(`two more managers: ${Math.round(seconds)} s`);
      await expectNodes();
    });

  if (isSoak) managerFaults(cluster, vip);

  it(`loses with a zone only what is in it${isSoak ? ", and gets it back" : ""}`, async () => {
    const { access, demoUrl: url = "" } = await cluster.outputs();
    // its manager has founded the swarm, and has the highest priority for the ingress address
    const zone = "az1";
    const gone = Object.entries(nodes)
      .filter(([, place]) => place === zone)
      .map(([name]) => name)
      .sort();
    const others = withoutManager(access, `lab-manager-${zone}-0`);
    // a worker runs at most two
    const replicas = Math.min(3, 2 * (namesOf("worker").length - 1));
    await underTraffic(url, `the loss of ${zone}`, async () => {
      await lab("zone", "down", zone);
      const seen = await secondsUntilSwarm(
        others,
        `${zone}'s nodes, and no others, to be down`,
        15,
        async (manager) => (await listNotReady(manager)).join() === gone.join(),
      );
      const whole = await secondsUntilSwarm(others, "all replicas elsewhere", 15, async (manager) => {
        const on = await runningOn(manager, "demo_whoami");
        return on.length === replicas && on.every((node) => !gone.includes(node));
      });
      // Traefik asks for the tasks every few seconds, and a leader may have been in the zone
      const served = await secondsUntil(
        "50 requests in a row to be answered",
        5,
        async () => (await sendRequests(url, 50)).answered === 50,
      );
      say(
        `nodes of ${zone} are seen as down: ${seen.toFixed(1)} s; all replicas run elsewhere: ${(seen + whole).toFixed(1)} s; every request is answered: ${(seen + whole + served).toFixed(1)} s`,
      );
      await withManagers(others, (managers) => managers.use(writeToSwarm));
      await lab("zone", "up", zone);
      // on two slow cores, its nodes need up to 12 minutes to boot
      if (!isSoak) return;
      const back = await secondsUntilSwarm(
        others,
        `${zone}'s nodes to be back`,
        40,
        async (manager) => (await listNotReady(manager)).length === 0,
      );
      say(`nodes of ${zone} are Ready again: ${Math.round(back)} s`);
    });
  });

  if (isSoak) {
    platformServices(cluster);
    repairs(cluster);
    planGuard(cluster);
    secondCluster(cluster);
    scalingKeepsTasks(cluster);
    // last: the workers are others after it
    rollout(cluster);
  }

  for (const [when, sign] of [
    ["it is being destroyed", /compute:Instance lab-\S+ deleted/],
    ...(isSoak
      ? ([["its network is being deleted", /networking:(Port|RouterInterface) lab-\S+ deleted/]] as const)
      : []),
  ] as const) {
    it(`is killed while ${when}`, async () => {
      await killPulumi(cluster, "destroy", sign);
    });
  }

  it("is destroyed: the cloud holds nothing of it", async () => {
    const { seconds } = await cluster.pulumi("destroy", "--yes", "--skip-preview");
    say(`destroy: ${Math.round(seconds)} s`);
    await expectNothing();
  });

  it("takes the cloud down: the machine is as before", async () => {
    const { seconds } = await lab("down");
    say(`lab down: ${Math.round(seconds)} s`);
    expect(await readMachineState()).to.deep.equal(before);
  });
});
