import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { askVault } from "../../ops/vault/ask";
import { createAdminToken } from "../../ops/vault/login";
import { withManagers } from "../../ops/connection/managers";
import { readyScripts } from "../../ops/swarm/spare-servers";
import { withVaultServers } from "../../ops/vault/server";
import type { ClusterOutputs } from "../../settings/outputs";
import { askConsul, consulVoters, writeToConsul } from "./support/consul";
import { secondsUntil, secondsUntilAllReady, withoutManager } from "./support/faults";
import { lab } from "./support/lab";
import { onManager, onWorker } from "./support/on-manager";
import { powerOn, signalServers } from "./support/power";
import { logFolder, root, say } from "./support/run";
import { allowUntilTomorrow, labConfiguration, LabStack } from "./support/stack";
import { endWithCluster, startOnNewCloud, reportFailures } from "./support/suite";
import { swarmctl } from "./support/swarmctl";
import { failures, underTraffic } from "./support/traffic";
import { underWrites } from "./support/writes";
import { areUnsealed, readPassword, withVault, writePassword } from "./support/vault";

/** As `make up` builds it, so that a standing cluster does as well (docs/lab.md). */
const cluster = new LabStack("lab", labConfiguration());
const managers = ["lab-manager-az1-0", "lab-manager-az2-0", "lab-manager-az3-0"] as const;

describe("Vault on the lab", () => {
  reportFailures(cluster);
  let outputs: ClusterOutputs;

  /** Seconds from a fault of a manager to the next write through another one. */
  const secondsToWrite = async (lost: string, value: string, fault: () => Promise<unknown>): Promise<number> => {
    const others = withoutManager(outputs.access, lost);
    const token = await withVault(outputs, (_, made) => Promise.resolve(made));
    return withVaultServers(others, async ([other = expect.fail("no other manager")]) => {
      await fault();
      return secondsUntil(`a write without ${lost}`, 15, async () =>
        writePassword(other, token, value).then(() => true),
      );
    });
  };

  startOnNewCloud();

  it("is turned on with Consul in one update while clients send requests: none fails, and all servers are ready", async () => {
    await cluster.up();
    cluster.editConfig((config) => {
      Object.assign(config, { "swarm:vault": {}, "swarm:vaultKey": "a1".repeat(32), "swarm:consul": {} });
    });
    const { demoUrl = "" } = await cluster.outputs();
    const tally = await underTraffic(demoUrl, "the start of Vault", async () => {
      const { seconds } = await cluster.up();
      say(`Vault and Consul are turned on: up: ${Math.round(seconds)} s`);
    });
    expect(failures(tally)).to.equal(0);
    outputs = await cluster.outputs();
    expect(outputs.vault?.recoveryKeys).to.have.length(1);
    expect(await areUnsealed(outputs)).to.equal(true);
    expect(await consulVoters(outputs)).to.deep.equal([...managers]);
    await cluster.pulumi("preview", "--expect-no-changes");
  });

  it("refuses requests without a login, and keeps no root token", async () => {
    const ask = `curl -s -o /dev/null -w '%{http_code}' http://127.0.0.1:8202/v1/secret/data/shop/db; ls /var/lib/swarm/vault-init.json 2>/dev/null || true`;
    for (const name of managers) expect(await onManager(outputs.access, ask, { name })).to.equal("403");
  });

  it("gives a service a new password within seconds, without a restart", async () => {
    await withVault(outputs, (server, token) => writePassword(server, token, "first"));
    await swarmctl(cluster, "vault", "grant", "shop", "--stack=lab");
    const { stdout: variables } = await swarmctl(cluster, "secret", "ls", "--env", "--stack=lab");
    const folder = join(root, "examples", "vault");
    // the lab has no alpine; this image has a shell as well
    const compose = readFileSync(join(folder, "shop.yml"), "utf8")
      .replace("alpine:3.23", "traefik:v3.6.12")
      .replace('command: ["sh", "-c",', 'entrypoint: ["sh", "-c",');
    const agent = readFileSync(join(folder, "agent.sh"), "utf8");
    const deploy = `cd $(mktemp -d); ${variables}cat >agent.sh <<'AGENT'\n${agent}AGENT\ncat >shop.yml <<'SHOP'\n${compose}SHOP\ndocker stack deploy --compose-file shop.yml shop`;
    await onManager(outputs.access, deploy);
    const container = "$(docker ps --quiet --filter label=com.docker.swarm.service.name=shop_web | head -n 1)";
    const look = `docker inspect --format '{{.Id}} {{.State.StartedAt}}' ${container}; docker exec ${container} cat /run/vault/password`;
    const worker = "lab-worker-az1-0";
    await secondsUntil("the service to have its password", 30, async () =>
      (await onWorker(outputs, worker, look)).endsWith("\nfirst"),
    );
    const before = await onWorker(outputs, worker, look);
    await withVault(outputs, (server, token) => writePassword(server, token, "second"));
    const seconds = await secondsUntil("the service to have the new password", 5, async () =>
      (await onWorker(outputs, worker, look)).endsWith("\nsecond"),
    );
    expect(await onWorker(outputs, worker, look), "the same process").to.equal(before.replace(/first$/, "second"));
    say(`a new password is with the service after ${seconds.toFixed(0)} s`);
    await onManager(outputs.access, "docker stack rm shop");
  });

  it("continues when each server is killed in turn, the active one among them", async () => {
    for (const name of managers) {
      const active = await withVault(outputs, ({ name: one }) => Promise.resolve(one));
      const kill = "docker kill $(docker ps --quiet --filter label=com.docker.swarm.service.name=vault_vault)";
      const seconds = await secondsToWrite(name, name, () => onManager(outputs.access, kill, { name }));
      say(
        `Vault on ${name}${name === active ? ", the active one," : ""} is killed: a write after ${seconds.toFixed(0)} s`,
      );
      await secondsUntil("three servers", 20, () => areUnsealed(outputs));
      expect(await readPassword(outputs)).to.equal(name);
    }
  });

  it("continues without a zone, and is whole when the zone is back", async () => {
    const seconds = await secondsToWrite(managers[2], "without az3", () => lab("zone", "down", "az3"));
    say(`az3 is lost: a write after ${seconds.toFixed(0)} s`);
    await lab("zone", "up", "az3");
    await secondsUntil("three servers", 40, () => areUnsealed(outputs));
    await secondsUntilAllReady(outputs.access);
  });

  it("is back by itself after all nodes were reset at once", async () => {
    const names = outputs.nodes.map(({ name }) => name);
    await signalServers(names, "SIGKILL");
    await powerOn(names);
    const docker = await secondsUntil("Docker on a quorum of the managers", 40, async () => {
      await onManager(outputs.access, "docker node ls --quiet");
      return true;
    });
    const seconds = await secondsUntil(
      "the secrets",
      40,
      async () => (await readPassword(outputs, 0)) === "without az3",
    );
    say(
      `all nodes are reset: the swarm is back after ${docker.toFixed(0)} s, the secrets ${seconds.toFixed(0)} s later`,
    );
    await secondsUntilAllReady(outputs.access);
    await secondsUntil("three servers", 20, () => areUnsealed(outputs));
  });

  it("keeps all data, and so does Consul, while each manager is replaced in turn", async () => {
    for (const name of managers) {
      const others = withoutManager(outputs.access, name);
      const token = await withVault(outputs, (server) => createAdminToken(server, outputs.vault?.keys ?? []));
      const written = await withManagers(others, (connection) =>
        withVaultServers(others, ([server = expect.fail("no other manager")]) =>
          underWrites(
            {
              Vault: (value) => writePassword(server, token, value),
              Consul: (value) => connection.use((manager) => writeToConsul(manager, outputs, "last", value)),
            },
            async () => {
              const { seconds } = await swarmctl(cluster, "node", "replace", name);
              say(`${name} is replaced after ${Math.round(seconds)} s`);
            },
          ),
        ),
      );
      outputs = await cluster.outputs();
      for (const [service, script] of Object.entries(readyScripts))
        await secondsUntil(
          `${service} on ${name}`,
          20,
          async () => (await onManager(outputs.access, script, { name })).trim() === "ready",
        );
      // an outage as long as the replacement would mean that the other two servers had no quorum
      for (const [store, { longestGap }] of Object.entries(written)) expect(longestGap, store).to.be.below(180);
      expect(Number(await readPassword(outputs)), "in Vault").to.be.at.least(written.Vault.last);
      expect(Number(await askConsul(outputs, "kv/last?raw")), "in Consul").to.be.at.least(written.Consul.last);
    }
    expect(await consulVoters(outputs)).to.deep.equal([...managers]);
    await withVault(outputs, (server, token) => writePassword(server, token, "without az3"));
  });

  it("lets a new worker join with a token that is worth nothing afterwards", async () => {
    const fewer = cluster.editConfig((config) => {
      Object.assign(config["swarm:workerGroups"] as object, { az1: { min: 2, max: 2 } });
    });
    const { seconds } = await cluster.up();
    say(`a worker joins with a single-use token: up: ${Math.round(seconds)} s`);
    outputs = await cluster.outputs();
    const userData = "/var/lib/cloud/instance/user-data.txt";
    const given = await onWorker(
      outputs,
      "lab-worker-az1-1",
      `grep -A 2 'path: /etc/swarm/join-token' ${userData} | sed -n 's/ *content: //p'`,
    );
    const token = given.trim();
    expect(token).to.match(/^s\.\w{20,}$/);
    const again = await withVault(outputs, (server) =>
      askVault(server, "sys/wrapping/unwrap", { method: "POST", token }).catch((error: unknown) => error),
    );
    expect(again).to.include({ status: 400 });
    fewer();
  });

  it("is restored from a snapshot, and has its data again after it was turned off and on", async () => {
    const file = join(logFolder, "vault.snapshot");
    await swarmctl(cluster, "vault", "snapshot", file, "--stack=lab");
    await withVault(outputs, (server, token) => writePassword(server, token, "a mistake"));
    await swarmctl(cluster, "vault", "restore", file, "--stack=lab");
    expect(await readPassword(outputs)).to.equal("without az3");
    const { vault: before } = outputs;
    const on = cluster.editConfig((config) => {
      delete config["swarm:vault"];
      config["swarm:allow"] = allowUntilTomorrow("stop-service");
    });
    await cluster.up();
    expect(await onManager(outputs.access, "docker service ls --quiet --filter name=vault_vault")).to.equal("");
    on();
    await cluster.up();
    outputs = await cluster.outputs();
    expect(outputs.vault).to.deep.equal(before);
    expect(await readPassword(outputs)).to.equal("without az3");
  });

  endWithCluster(cluster);
});
