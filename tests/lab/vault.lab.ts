import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { askVault } from "../../ops/vault/ask";
import { createAdminToken } from "../../ops/vault/login";
import { onEveryManager } from "../../ops/connection/every-manager";
import { withManagers } from "../../ops/connection/managers";
import { readyScripts } from "../../ops/swarm/spare-servers";
import { vaultServerOn } from "../../ops/vault/server";
import type { ClusterOutputs } from "../../settings/outputs";
import { askConsul, consulVoters, writeToConsul } from "./support/consul";
import { listNotReady, secondsUntil, secondsUntilAllReady, secondsUntilSwarm, withoutManager } from "./support/faults";
import { lab } from "./support/lab";
import { onManager, onWorker } from "./support/on-manager";
import { powerOn, signalServers } from "./support/power";
import { logFolder, root, say } from "./support/run";
import { allowUntilTomorrow, labConfiguration, LabStack } from "./support/stack";
import { endWithCluster, startOnNewCloud, reportFailures } from "./support/suite";
import { swarmctl, swarmctlWithInput } from "./support/swarmctl";
import { failures, underTraffic } from "./support/traffic";
import { underWrites } from "./support/writes";
import { areUnsealed, readPassword, withVault, writeAndRead, writePassword } from "./support/vault";

/** As `make up` builds it, so that a standing cluster does as well (docs/lab.md). */
const cluster = new LabStack("lab", labConfiguration());
const managers = ["lab-manager-az1-0", "lab-manager-az2-0", "lab-manager-az3-0"] as const;

describe("Vault on the lab", () => {
  reportFailures(cluster);
  let outputs: ClusterOutputs;

  /** Runs an action while clients use Vault and Consul on all managers except `lost`. Fails if a write is lost. */
  const underUse = async (lost: string, action: () => Promise<void>): Promise<void> => {
    const others = withoutManager(outputs.access, lost);
    const token = await withVault(outputs, (server) => createAdminToken(server, outputs.vault?.keys ?? []));
    const written = await withManagers(others, (vault) =>
      withManagers(others, (consul) =>
        underWrites(
          {
            Vault: (value) => vault.use(({ ssh }) => writeAndRead(vaultServerOn(ssh), token, value)),
            Consul: (value) => consul.use((manager) => writeToConsul(manager, outputs, "last", value)),
          },
          action,
        ),
      ),
    );
    for (const [store, { last, longestGap }] of Object.entries(written)) {
      expect(last, `writes to ${store}`).to.be.above(0);
      // an election takes less time; a longer outage means that the other two servers had no quorum
      expect(longestGap, store).to.be.below(180);
    }
    expect(Number(await readPassword(outputs)), "in Vault").to.be.at.least(written.Vault.last);
    expect(Number(await askConsul(outputs, "kv/last?raw")), "in Consul").to.be.at.least(written.Consul.last);
  };

  /** Seconds until each manager has a server of Vault and of Consul with the data and a vote. */
  const secondsUntilWhole = async (deadlineMinutes = 20): Promise<number> =>
    secondsUntil("three servers of Vault and Consul", deadlineMinutes, async () => {
      const script = Object.values(readyScripts).join("; ");
      const answers = await onEveryManager(outputs.access, ["sudo", "sh", "-c", script]);
      return answers.every(({ output }) => output === "ready\nready\n");
    });

  const setPassword = (value: string): Promise<void> =>
    withVault(outputs, (server, token) => writePassword(server, token, value));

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
    expect(failures(tally), tally.report).to.equal(0);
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
    await setPassword("first");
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
    await setPassword("second");
    const seconds = await secondsUntil("the service to have the new password", 5, async () =>
      (await onWorker(outputs, worker, look)).endsWith("\nsecond"),
    );
    expect(await onWorker(outputs, worker, look), "the same process").to.equal(before.replace(/first$/, "second"));
    say(`a new password is with the service after ${seconds.toFixed(0)} s`);
    await onManager(outputs.access, "docker stack rm shop");
  });

  it("changes a swarm secret of a running service, and reverts it", async () => {
    const worker = "lab-worker-az1-0";
    await onManager(
      outputs.access,
      `printf first | docker secret create key -
docker service create --quiet --name reader --secret key --constraint node.hostname==${worker} --init --entrypoint sleep traefik:v3.6.12 86400`,
    );
    const read = "docker exec $(docker ps --quiet --filter name=reader) cat /run/secrets/key";
    await swarmctlWithInput(cluster, "second", "secret", "rotate", "key", "--stack=lab");
    expect(await onWorker(outputs, worker, read)).to.equal("second");
    await swarmctl(cluster, "secret", "revert", "key", "--stack=lab");
    expect(await onWorker(outputs, worker, read)).to.equal("first");
    await onManager(outputs.access, "docker service rm reader");
  });

  it("continues when each server is killed in turn, the active one among them", async () => {
    for (const name of managers) {
      const active = await withVault(outputs, ({ name: one }) => Promise.resolve(one));
      say(`Vault on ${name}${name === active ? ", the active one," : ""} is killed`);
      const kill = "docker kill $(docker ps --quiet --filter label=com.docker.swarm.service.name=vault_vault)";
      await underUse(name, async () => {
        await onManager(outputs.access, kill, { name });
        await secondsUntilWhole();
      });
    }
  });

  it("continues without a zone, and is whole when the zone is back", async () => {
    const [, , lost] = managers;
    await underUse(lost, async () => {
      await lab("zone", "down", "az3");
      await secondsUntilSwarm(withoutManager(outputs.access, lost), "the swarm to miss the zone", 15, async (manager) =>
        (await listNotReady(manager)).includes(lost),
      );
      await lab("zone", "up", "az3");
      say(`az3 is back: its servers are ready after ${(await secondsUntilWhole(40)).toFixed(0)} s`);
    });
    await secondsUntilAllReady(outputs.access);
  });

  it("is back by itself after all nodes were reset at once", async () => {
    await setPassword("before the reset");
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
      async () => (await readPassword(outputs, 0)) === "before the reset",
    );
    say(
      `all nodes are reset: the swarm is back after ${docker.toFixed(0)} s, the secrets ${seconds.toFixed(0)} s later`,
    );
    await secondsUntilAllReady(outputs.access);
    await secondsUntilWhole();
  });

  for (const name of managers)
    it(`keeps all data, and so does Consul, while ${name} is replaced`, async () => {
      await underUse(name, async () => {
        const { seconds } = await swarmctl(cluster, "node", "replace", name);
        say(`${name} is replaced after ${Math.round(seconds)} s`);
        outputs = await cluster.outputs();
        await secondsUntilWhole();
      });
      expect(await consulVoters(outputs)).to.deep.equal([...managers]);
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
    const log = await onWorker(outputs, "lab-worker-az1-1", "journalctl --unit swarm-join; ls /etc/swarm");
    expect(log, "the worker itself has used the token").not.to.match(/Vault refuses|^vault-token$/m);
    fewer();
  });

  it("is restored from a snapshot", async () => {
    const file = join(logFolder, "vault.snapshot");
    await setPassword("in the snapshot");
    await swarmctl(cluster, "vault", "snapshot", file, "--stack=lab");
    await setPassword("a mistake");
    const { seconds } = await swarmctl(cluster, "vault", "restore", file, "--stack=lab");
    say(`Vault is restored after ${Math.round(seconds)} s`);
    expect(await readPassword(outputs)).to.equal("in the snapshot");
  });

  it("is turned off with Consul while clients send requests: none fails, and both have their data when turned on", async () => {
    const { vault: before, demoUrl = "" } = outputs;
    await setPassword("kept");
    await askConsul(outputs, "kv/kept", { method: "PUT" });
    const on = cluster.editConfig((config) => {
      delete config["swarm:vault"];
      delete config["swarm:consul"];
      config["swarm:allow"] = allowUntilTomorrow("stop-service");
    });
    const tally = await underTraffic(demoUrl, "the end of Vault and Consul", async () => {
      await cluster.up();
    });
    expect(await onManager(outputs.access, "docker stack ls")).not.to.match(/vault|consul/);
    on();
    await cluster.up();
    outputs = await cluster.outputs();
    expect(outputs.vault).to.deep.equal(before);
    expect(await readPassword(outputs)).to.equal("kept");
    expect(await askConsul(outputs, "kv/kept")).to.include('"Key":"kept"');
    expect(failures(tally), tally.report).to.equal(0);
  });

  endWithCluster(cluster);
});
