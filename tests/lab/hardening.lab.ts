import { expect } from "chai";
import { findFailures, isExcepted, factsScript, parseFacts } from "../support/docker-benchmark";
import { statusOf } from "./support/doctor";
import { secondsUntil } from "./support/faults";
import { cloud, servers } from "./support/lab";
import { findOpenPorts } from "./support/network-probes";
import { onManager, onNamed } from "./support/on-manager";
import { powerOn } from "./support/power";
import { refusal, say } from "./support/run";
import { labConfiguration, LabStack } from "./support/stack";
import { endWithCluster, startOnNewCloud, reportFailures } from "./support/suite";
import { swarmctl } from "./support/swarmctl";
import { sendRequests } from "./support/traffic";

const cluster = new LabStack("lab", {
  ...labConfiguration(),
  "swarm:workerGroups": {
    az1: { min: 1, max: 1 },
    az2: { min: 1, max: 1, userNamespaces: true },
    az3: { min: 1, max: 1 },
  },
  "swarm:hardening": true,
  "swarm:autolock": true,
  "swarm:overlayEncryption": true,
});
const manager = "lab-manager-az3-0";
const remapped = "lab-worker-az2-0";
const plain = "lab-worker-az1-0";
/** The lab's kernel has no AppArmor, to boot faster; `lab/images/check --profile cloud` proves it. */
const withoutAppArmor = (failure: string): boolean => failure.startsWith("5.2 ");

/** Prints a file in /proc for the process of a task of the demo on the node. The demo runs as root. */
const ofDemoTask = (file: string): string =>
  `cat /proc/"$(docker inspect --format '{{.State.Pid}}' "$(docker ps --quiet --filter name=demo_whoami | head -n 1)")"/${file}`;

describe("a hardened cluster on the lab", () => {
  reportFailures(cluster);
  startOnNewCloud();

  const stateOf = async (): Promise<string> =>
    onNamed(await cluster.outputs(), manager, "docker info --format '{{.Swarm.LocalNodeState}}'").catch(() => "");
  const isReady = async (): Promise<boolean> =>
    (
      await onManager(
        (await cluster.outputs()).access,
        `docker node inspect ${manager} --format '{{.Status.State}}{{.ManagerStatus.Reachability}}'`,
      )
    ).trim() === "readyreachable";

  it("passes the CIS Docker Benchmark on managers and workers, but for the exceptions", async () => {
    await cluster.up();
    const outputs = await cluster.outputs();
    for (const { name } of outputs.nodes) {
      const found = findFailures(parseFacts(await onNamed(outputs, name, factsScript)));
      expect(
        found.filter((failure) => !isExcepted(failure) && !withoutAppArmor(failure)),
        name,
      ).to.deep.equal([]);
    }
  });

  it("lets no program in a container gain more rights than it started with", async () => {
    const outputs = await cluster.outputs();
    const script = `docker ps --quiet | xargs docker inspect --format '/proc/{{.State.Pid}}/status' | xargs grep -h '^NoNewPrivs:' | sort -u`;
    for (const { name } of outputs.nodes)
      expect(await onNamed(outputs, name, script), name).to.equal("NoNewPrivs:\t1\n");
  });

  it("runs root of a container as another user on a worker with user namespaces, and the demo answers from it", async () => {
    const outputs = await cluster.outputs();
    expect(await onNamed(outputs, plain, ofDemoTask("status")), plain).to.match(/^Uid:\t0\t/m);
    expect(await onNamed(outputs, remapped, ofDemoTask("status"))).to.match(/^Uid:\t1000000000\t/m);
    expect(await onNamed(outputs, remapped, ofDemoTask("uid_map"))).to.match(/^ *0 +1000000000 +65536$/m);
    const labelled = "docker node ls --filter node.label=user-namespaces=true --format '{{.Hostname}}'";
    expect((await onManager(outputs.access, labelled)).trim()).to.equal(remapped);
    expect(findFailures(parseFacts(await onNamed(outputs, remapped, factsScript)))).not.to.include("2.9 node");
    // swarm-reserve and the audit rules expect the swarm's state in this folder
    const folder = "/var/lib/docker/1000000000.1000000000";
    await onNamed(outputs, remapped, `ls ${folder}/swarm/worker/tasks.db ${folder}/swarm/certificates`);
    await secondsUntil(`the demo to answer from ${remapped}`, 5, async () => {
      return remapped in (await sendRequests(outputs.demoUrl ?? expect.fail("no demo"), 30)).hosts;
    });
  });

  it("lets a manager that restarts unlock itself, after a rotation of the key, too", async () => {
    await swarmctl(cluster, "keys", "rotate", "unlock-key", "--stack=lab");
    expect((await cluster.outputs()).unlockKeys).to.have.length(2);
    await powerOn([manager]);
    await secondsUntil("the manager to be away", 5, async () => !(await isReady()));
    say(`a manager restarts and is unlocked after ${Math.round(await secondsUntil("the manager", 15, isReady))} s`);
  });

  it("names a manager that finds no key, and the next update brings it back", async () => {
    const server = (await servers()).find(({ name }) => name === manager) ?? expect.fail("no server");
    await (await cloud()).delete("compute", `/servers/${server.id}/metadata/unlock`);
    await powerOn([manager]);
    await secondsUntil("the manager to be locked", 15, async () => (await stateOf()).trim() === "locked");
    // a manager that is busy with its boot may not answer in time
    await secondsUntil("doctor to see it", 5, async () => (await statusOf(cluster, "locked")) === "fault");
    await cluster.up();
    expect(await isReady()).to.equal(true);
    await cluster.pulumi("preview", "--expect-no-changes");
  });

  it("closes SSH by an edit, and opens it again", async () => {
    const { access, demoUrl = "" } = await cluster.outputs();
    const open = async (): Promise<number[]> =>
      (await Promise.all(access.managers.map(({ host }) => findOpenPorts("administrator", host, 22, 22)))).flat();
    const restore = cluster.editConfig((config) => {
      config["swarm:adminCidrs"] = [];
    });
    await cluster.up();
    await secondsUntil("Neutron to close SSH", 2, async () => (await open()).length === 0);
    expect((await sendRequests(demoUrl, 50)).failures).to.deep.equal({});
    await cluster.pulumi("preview", "--expect-no-changes");
    expect(await refusal(cluster.up())).to.include("settings.adminCidrs: [] closes SSH");
    restore();
    say(`SSH is open again after ${Math.round((await cluster.up()).seconds)} s`);
    await secondsUntil("Neutron to open SSH", 2, async () => (await open()).length === access.managers.length);
  });

  endWithCluster(cluster);
});
