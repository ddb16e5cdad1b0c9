import { createServer } from "node:http";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { containerResolver } from "../../ops/verbs/consul-names";
import type { ClusterOutputs } from "../../settings/outputs";
import { askConsul, consulVoters, resolveService, resolveScript } from "./support/consul";
import { listNotReady, secondsUntil, secondsUntilAllReady, secondsUntilSwarm, withoutManager } from "./support/faults";
import { lab, machineAddress } from "./support/lab";
import { onManager, onWorker } from "./support/on-manager";
import { run, say } from "./support/run";
import { allowUntilTomorrow, labConfiguration, LabStack } from "./support/stack";
import { endWithCluster, startOnNewCloud, reportFailures } from "./support/suite";
import { swarmctl } from "./support/swarmctl";
import { failures, underTraffic } from "./support/traffic";

/** As `make up` builds it, so that a standing cluster does as well (docs/lab.md). */
const cluster = new LabStack("lab", labConfiguration());
/** A port of this machine, which is no part of the swarm. */
const machinePort = 18_080;
const managers = ["lab-manager-az1-0", "lab-manager-az2-0", "lab-manager-az3-0"] as const;

/** Names of the services that the catalogue should have, and has. */
async function listed(outputs: ClusterOutputs): Promise<readonly [string, string]> {
  const running = await onManager(outputs.access, "docker service ls --format '{{.Name}}'");
  const names = Object.keys(JSON.parse(await askConsul(outputs, "catalog/services")) as object);
  return [[...running.trim().replaceAll("_", "-").split("\n"), "consul", "machine"].sort().join(), names.sort().join()];
}

describe("Consul on the lab", () => {
  const machine = createServer((_, response) => response.end("from outside the swarm\n"));
  reportFailures(cluster, () => {
    machine.close();
    machine.closeAllConnections();
  });
  startOnNewCloud();

  it("builds a cluster without Consul", async () => {
    await cluster.up();
  });

  it("is turned on while clients send requests: none fails, and three servers vote", async () => {
    machine.listen(machinePort, machineAddress);
    const tags = ["traefik.enable=true", "traefik.http.routers.machine.rule=Path(`/machine`)"];
    cluster.editConfig((config) => {
      config["swarm:consul"] = { services: { machine: { addresses: [machineAddress], port: machinePort, tags } } };
    });
    const { demoUrl = "" } = await cluster.outputs();
    const tally = await underTraffic(demoUrl, "the start of Consul", async () => {
      const { seconds } = await cluster.up();
      say(`Consul is turned on: up: ${Math.round(seconds)} s`);
    });
    expect(failures(tally), tally.report).to.equal(0);
    expect(await consulVoters(await cluster.outputs())).to.deep.equal([...managers]);
    await cluster.pulumi("preview", "--expect-no-changes");
  });

  it("has every service of the swarm, new ones within seconds, ended ones no more", async () => {
    const outputs = await cluster.outputs();
    const isEqual = async (): Promise<boolean> => {
      const [wanted, found] = await listed(outputs);
      return wanted === found;
    };
    await secondsUntil("the catalogue to equal the swarm's list", 5, isEqual);
    const { access } = outputs;
    await onManager(access, "docker service create --quiet --network proxy --name probe traefik/whoami:v1.10");
    const appeared = await secondsUntil(
      "a new service",
      5,
      async () => (await resolveService(access, "probe")).length === 1,
    );
    await onManager(access, "docker service rm probe");
    const gone = await secondsUntil(
      "no ended service",
      5,
      async () => (await resolveService(access, "probe")).length === 0,
    );
    say(`names in Consul: there ${appeared.toFixed(1)} s after the service runs, gone after ${gone.toFixed(1)} s`);
    expect(await isEqual()).to.equal(true);
  });

  it("answers workers and containers, but keeps its API to the managers, and its data to those with a token", async () => {
    const outputs = await cluster.outputs();
    // a worker has no server
    const ask = (script: string): Promise<string> => onWorker(outputs, "lab-worker-az1-0", script);
    expect(await ask(resolveScript("demo-whoami"))).to.match(/^10\./);
    const lookup = `--entrypoint nslookup traefik:v3.6.12 demo-whoami.service.consul`;
    expect(await ask(`docker run --rm --dns ${containerResolver} ${lookup} || true`)).to.match(
      /demo-whoami\.service\.consul\s+Address.*: 10\./,
    );
    const api = `http://${outputs.access.managers[0]?.address ?? ""}:8500/v1/status/leader`;
    expect(await ask(`curl -s -m 10 -o /dev/null -w '%{http_code}' ${api} || true`)).to.equal("000");
    const stranger = "curl -s -o /dev/null -w '%{http_code}' http://127.0.0.1:8500/v1/kv/any";
    expect(await onManager(outputs.access, stranger), "without a token").to.equal("403");
  });

  it("routes requests to a service outside the swarm", async () => {
    const { ingressAddress = "" } = await cluster.outputs();
    const ask = ["lab/lab", "client", "curl", "-s", "-m", "10", `http://${ingressAddress}/machine`];
    await secondsUntil("an answer from this machine", 5, async () =>
      (await run(ask, { deadlineMinutes: 1 })).stdout.includes("from outside the swarm"),
    );
  });

  it("loses each server in turn, one of them with its data, and accepts writes throughout", async () => {
    const outputs = await cluster.outputs();
    for (const [index, name] of managers.entries()) {
      const other = managers[(index + 1) % managers.length] ?? name;
      const container = "$(docker ps --quiet --filter name=consul_server)";
      const wipe = index === 1 ? "rm -rf /var/lib/docker/volumes/consul_data/_data/*;" : "";
      await onManager(outputs.access, `docker kill ${container}; ${wipe}`, { name });
      const writes = await secondsUntil(`a write while ${name} is down`, 5, async () =>
        (await askConsul(outputs, `kv/last?raw=${name}`, { method: "PUT", name: other })).includes("true"),
      );
      const back = await secondsUntil(
        `${name} to vote`,
        15,
        async () => (await consulVoters(outputs, name)).join() === managers.join(),
      );
      say(
        `Consul on ${name} dies: the next write after ${writes.toFixed(0)} s, it votes again after ${back.toFixed(0)} s`,
      );
    }
  });

  it("has no entry of a lost zone, and is whole when the zone is back", async () => {
    const outputs = await cluster.outputs();
    const others = withoutManager(outputs.access, "lab-manager-az3-0");
    await lab("zone", "down", "az3");
    const seen = await secondsUntilSwarm(others, "the swarm to miss the zone", 15, async (manager) =>
      (await listNotReady(manager)).includes("lab-manager-az3-0"),
    );
    const gone = await secondsUntil("no entry of the zone", 5, async () => {
      const entries = await askConsul({ ...outputs, access: others }, "catalog/node-services/swarm");
      return entries.includes("lab-manager-az1-0") && !entries.includes("lab-manager-az3-0");
    });
    say(`az3 is lost: the swarm knows after ${seen.toFixed(0)} s, Consul's catalogue ${gone.toFixed(0)} s later`);
    await lab("zone", "up", "az3");
    const isBack = async (): Promise<boolean> =>
      (await consulVoters(outputs, "lab-manager-az3-0")).join() === managers.join();
    await secondsUntil("its server to vote", 40, isBack);
    await secondsUntilAllReady(outputs.access);
  });

  it("is restored from a snapshot by one command", async () => {
    const outputs = await cluster.outputs();
    const file = join(mkdtempSync(join(tmpdir(), "swarm-consul-")), "consul.snap");
    await askConsul(outputs, "kv/kept", { method: "PUT" });
    await swarmctl(cluster, "consul", "snapshot", file, "--stack=lab");
    await askConsul(outputs, "kv/kept", { method: "DELETE" });
    await swarmctl(cluster, "consul", "restore", file, "--stack=lab");
    await secondsUntil("the key", 5, async () => (await askConsul(outputs, "kv/kept")).includes('"Key":"kept"'));
  });

  it("is turned off while clients send requests: none fails, and the data stays", async () => {
    cluster.editConfig((config) => {
      delete config["swarm:consul"];
      config["swarm:allow"] = allowUntilTomorrow("stop-service");
    });
    const { access, demoUrl = "" } = await cluster.outputs();
    const tally = await underTraffic(demoUrl, "the end of Consul", async () => {
      await cluster.up();
    });
    expect(failures(tally), tally.report).to.equal(0);
    expect(await resolveService(access, "demo-whoami")).to.deep.equal([]);
    expect(await onManager(access, "docker volume ls --quiet")).to.include("consul_data");
  });

  endWithCluster(cluster);
});
