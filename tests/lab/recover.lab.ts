import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { parseState } from "../../ops/stack-state/state";
import { isReachable } from "../../ops/swarm/nodes";
import { configureBackup } from "./support/backup";
import { nameOf, secondsUntil } from "./support/faults";
import { cloud, lab, servers } from "./support/lab";
import { onManager } from "./support/on-manager";
import { signalServers } from "./support/power";
import { refusal, say } from "./support/run";
import { labConfiguration, LabStack } from "./support/stack";
import { reportFailures } from "./support/suite";
import { swarmctl } from "./support/swarmctl";
import { underTraffic } from "./support/traffic";

/** As `make up` builds it, so that a standing cluster does as well (docs/lab.md). */
const cluster = new LabStack("lab", labConfiguration());
const survivor = "lab-manager-az2-0";
const lost = ["lab-manager-az1-0", "lab-manager-az3-0"];

describe("Backup and recovery on the lab", () => {
  const identityFile = join(mkdtempSync(join(tmpdir(), "swarm-recover-")), "key.txt");
  reportFailures(cluster);

  it("builds a cluster that backs itself up", async () => {
    await lab("up");
    writeFileSync(identityFile, await configureBackup(cluster), { mode: 0o600 });
    await cluster.up();
  });

  it("makes a backup, which boots with everything in it", async () => {
    const { access } = await cluster.outputs();
    await onManager(access, "docker secret rm kept >/dev/null 2>&1 || true; echo kept | docker secret create kept -");
    const made = (await swarmctl(cluster, "backup", "run", "--stack=lab")).stdout.trim();
    expect((await swarmctl(cluster, "backup", "ls", "--stack=lab")).stdout.trim().split("\n")).to.include(made);
    const options = [`--identity=${identityFile}`, "--stack=lab", "--json"];
    const contents = JSON.parse((await swarmctl(cluster, "backup", "verify", made, ...options)).stdout) as unknown;
    const count = async (what: string): Promise<number> =>
      Number(await onManager(access, `docker ${what} --quiet | wc -l`));
    expect(contents).to.deep.equal({
      backup: made,
      nodes: await count("node ls"),
      services: await count("service ls"),
      networks: await count("network ls --filter scope=swarm"),
      secrets: await count("secret ls"),
      configs: await count("config ls"),
      resources: parseState((await cluster.pulumi("stack", "export")).stdout).length,
      consul: false,
      vault: false,
    });
  });

  it("refuses to recover while the lost managers may come back", async () => {
    const { access } = await cluster.outputs();
    for (const name of lost) await onManager(access, "systemctl stop docker.socket docker.service", { name });
    const said = await refusal(swarmctl(cluster, "cluster", "recover", "lab", "--stack=lab"));
    for (const name of lost)
      expect(said).to.match(new RegExp(`${name}.*: Docker does not run, and the newest data may be there`));
    for (const name of lost) await onManager(access, "systemctl start docker.service", { name });
  });

  it("loses two of three managers for good, and is whole again by one command", async () => {
    const { access, clusterId, demoUrl = "" } = await cluster.outputs();
    const session = await cloud();
    const gone = (await servers()).filter(({ name }) => lost.includes(name));
    await underTraffic(demoUrl, "the loss of two managers and the recovery", async () => {
      await Promise.all(gone.map(({ id }) => session.act(id, { "os-stop": null })));
      await secondsUntil("both to be off", 10, async () =>
        (await servers()).every(({ id, status }) => !gone.some((one) => one.id === id) || status === "SHUTOFF"),
      );
      const { seconds } = await swarmctl(cluster, "cluster", "recover", "lab", "--stack=lab");
      say(`two of three managers are lost: three again after ${Math.round(seconds)} s`);
    });
    const managers = (await cluster.nodes()).filter(({ ManagerStatus }) => ManagerStatus !== undefined);
    expect(managers.filter(isReachable).map(nameOf).sort()).to.deep.equal([survivor, ...lost].sort());
    expect((await onManager(access, "docker info --format '{{.Swarm.Cluster.ID}}'")).trim()).to.equal(clusterId);
    expect(await onManager(access, "docker secret ls --format '{{.Name}}'")).to.match(/^kept$/m);
    await cluster.pulumi("preview", "--expect-no-changes");
    await swarmctl(cluster, "cluster", "status", "lab", "--stack=lab");
  });

  // alone: --grep 'backs itself up|disks of all managers'
  it("loses the disks of all managers, and has everything again by one command", async () => {
    const { access, nodes, demoUrl = "" } = await cluster.outputs();
    const names = nodes.map(({ name }) => name);
    await onManager(access, createApplication(names));
    const before = await onManager(access, describeSwarm);
    await swarmctl(cluster, "backup", "run", "--stack=lab");
    // nothing but the rebuild starts them again, and that erases their disks
    const managers = access.managers.map(({ name }) => name);
    await signalServers(managers, "SIGKILL");
    const options = [`--identity=${identityFile}`, "--rebuild", "--stack=lab"];
    const { seconds } = await swarmctl(cluster, "cluster", "restore", ...options);
    say(`the disks of all managers are lost: restored after ${Math.round(seconds)} s`);
    expect(await onManager(access, describeSwarm)).to.equal(before);
    const reachable = (await cluster.nodes()).filter(isReachable).map(nameOf);
    expect(reachable).to.have.members(managers);
    await secondsUntil("the published port to answer on a new manager", 5, async () =>
      (await onManager(access, "curl -sS -m 10 http://127.0.0.1:18080/")).includes("Hostname"),
    );
    expect((await fetch(demoUrl, { signal: AbortSignal.timeout(60_000) })).status).to.equal(200);
    await cluster.pulumi("preview", "--expect-no-changes");
    await swarmctl(cluster, "cluster", "status", "lab", "--stack=lab");
    await onManager(access, removeApplication(names));
  });
});

/** A script that creates one of each thing that a restore has to bring back. It accepts leftovers of a failed run. */
function createApplication(nodes: readonly string[]): string {
  const uses = "--network restored --network proxy --secret restored --config restored --publish 18080:80";
  return `set -e
for node in ${nodes.join(" ")}; do docker node update --label-add "restored=$node" "$node"; done
docker service inspect restored >/dev/null 2>&1 && exit
for kind in secret config; do docker $kind inspect restored || echo content | docker $kind create restored -; done
docker network inspect restored || docker network create --driver overlay restored
image=$(docker service inspect demo_whoami --format '{{.Spec.TaskTemplate.ContainerSpec.Image}}')
docker service create --detach --name restored --label a=b --constraint node.role==worker ${uses} "$image"`;
}

function removeApplication(nodes: readonly string[]): string {
  return `set -e
for node in ${nodes.join(" ")}; do docker node update --label-rm restored "$node"; done
docker service rm restored
for kind in secret config network; do docker $kind rm restored || true; done`;
}

/** Prints what must be the same after a restore. The platform is deployed again, so only its names stay. */
const describeSwarm = `set -e
docker info --format '{{.Swarm.Cluster.ID}}'
docker service ls --format '{{.Name}} {{.Ports}}' | sort
docker network ls --filter scope=swarm --format '{{.Name}} {{.ID}}' | sort
for kind in service secret config; do docker $kind inspect restored --format '{{.ID}} {{json .Spec}}'; done
docker node inspect $(docker node ls --quiet) --format '{{.Description.Hostname}} {{json .Spec}}' | sort`;
