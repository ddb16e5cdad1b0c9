import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { configureVault } from "../../../ops/vault/configure";
import { initializeVault } from "../../../ops/vault/initialize";
import { leaveVault } from "../../../ops/vault/leave";
import { createAdminToken, logInToVault } from "../../../ops/vault/login";
import { askVault, VaultRefusal } from "../../../ops/vault/ask";
import { readyScripts } from "../../../ops/swarm/spare-servers";
import { activeServer, sealStatusOf, type VaultServer } from "../../../ops/vault/server";
import { restoreSnapshot, saveSnapshot } from "../../../ops/vault/snapshot";
import { ownAddress, runTool } from "../../support/tools";
import { guardSeconds, until } from "../../support/until";
import { testVault } from "../../support/unsealer";
import { hashiCorpVault, type TestVault } from "../../support/vault";

const key = "a1".repeat(32);
const nextKey = "b2".repeat(32);
const names = [ownAddress(1), ownAddress(2), ownAddress(3)] as const;

describe("three Vault servers with the stack's configuration", () => {
  let vault: TestVault;
  let recoveryKeys: readonly string[];
  /** The last value that was written. */
  let last = "";

  const serverOf = (name: string): VaultServer => {
    const server = vault.servers.find((one) => one.name === name);
    if (server === undefined) throw new Error(`no server ${name}`);
    return server;
  };
  const write = async (value: string, server = serverOf(names[0])): Promise<void> => {
    const token = await logInToVault(server, vault.setup.keys);
    await askVault(server, "secret/data/shop", { method: "POST", token, body: { data: { value } } });
    last = value;
  };
  const readWith = async (token: string, server: VaultServer): Promise<unknown> => {
    const answer = (await askVault(server, "secret/data/shop", { token })) as { data: { data: { value: unknown } } };
    return answer.data.data.value;
  };
  /** Waits until servers answer with the last value, whatever state they began in. */
  const areBack = async (...back: readonly string[]): Promise<void> => {
    for (const name of back) {
      const server = serverOf(name);
      const read = async (): Promise<unknown> => readWith(await logInToVault(server, vault.setup.keys), server);
      await until(`${name} to read ${last}`, async () => (await read().catch(() => undefined)) === last, {
        details: () => vault.endOf(name),
      });
      vault.markAsMember(name);
    }
  };

  /** Waits until a replacement of another manager finds the server in this state. */
  const counts = async (name: string, state: "empty" | "ready"): Promise<void> => {
    const script = readyScripts["vault_vault"]?.replace("127.0.0.1", name) ?? "";
    await until(`${name} to be ${state}`, async () => (await serverOf(name).run(script)) === `${state}\n`);
  };

  before(async () => {
    vault = await testVault(names, [key]);
    vault.start(...names);
  });
  after(async () => vault.remove());

  it("are initialized once, also if the program was killed before it had the answer", async () => {
    await counts(names[0], "empty");
    ({ recoveryKeys } = await initializeVault(vault.setup));
    expect(recoveryKeys).to.have.length(1);
    expect(await initializeVault(vault.setup)).to.deep.equal({ recoveryKeys });
  });

  it("are configured, after which the root token is nowhere", async () => {
    const answer = vault.setup.answerFile ?? "";
    const { output } = await runTool("cat", [answer]);
    const { root_token: root } = JSON.parse(output) as { root_token: string };
    await configureVault(vault.setup);
    for (const name of names) await counts(name, "ready");
    expect(existsSync(answer)).to.equal(false);
    const refusal = await askVault(serverOf(names[0]), "auth/token/lookup-self", { token: root }).catch(
      (error: unknown) => error,
    );
    expect(refusal).to.be.instanceOf(VaultRefusal).and.to.include({ status: 403 });
    await configureVault(vault.setup);
    expect(await initializeVault(vault.setup)).to.deep.equal({ recoveryKeys });
  });

  it("let the program log in after others have tried wrong passwords", async () => {
    for (let tries = 0; tries < 6; tries += 1)
      expect(await logInToVault(serverOf(names[0]), [nextKey]).catch((error: unknown) => error)).to.be.instanceOf(
        VaultRefusal,
      );
    await logInToVault(serverOf(names[0]), vault.setup.keys);
  });

  it("all answer, and log each request without its secrets", async () => {
    await write("first");
    await areBack(...names);
    const log = names.map((name) => vault.outputOf(name)).join("");
    expect(log).to.include('"path":"secret/data/shop"').and.not.include('"first"');
  });

  it("serve metrics without a login, and TLS with the cluster's authority", async () => {
    // what Prometheus asks for; without it the answer is JSON
    const accept = "Accept: application/openmetrics-text;version=1.0.0;q=0.5,text/plain;version=0.0.4;q=0.3";
    const words = ["-sf", "-H", accept, `http://${names[1]}:8202/v1/sys/metrics`];
    for (const name of ["vault_core_unsealed", "vault_core_active"])
      await until(name, async () => (await runTool("curl", words)).output.includes(`\n${name}{`));
    const health = [
      "-s",
      "--cacert",
      join(vault.folder, "authority.pem"),
      `https://${names[1]}:8200/v1/sys/health?standbyok=true`,
    ];
    expect(JSON.parse((await runTool("curl", health)).output)).to.include({ initialized: true, sealed: false });
  });

  it("elect another active server when it is killed, and take it back unsealed", async () => {
    const active = await activeServer(vault.servers, guardSeconds);
    await vault.kill(active.name);
    const other = serverOf(names.find((name) => name !== active.name) ?? "");
    await until("a write without the killed server", async () => write("second", other).then(() => true));
    vault.start(active.name);
    await areBack(active.name);
  });

  it("answer every read while they are restarted one after the other, as an update does", async function () {
    // HashiCorp's standby servers pass reads on to the active one, so some fail
    if (hashiCorpVault !== undefined) this.skip();
    const token = await createAdminToken(serverOf(names[0]), vault.setup.keys);
    const failures: string[] = [];
    let [reads, isOver] = [0, false];
    let up: readonly string[] = names;
    const reading = (async (): Promise<void> => {
      for (; !isOver; reads += 1) {
        const [one = names[0], another = names[0]] = reads % 2 === 0 ? up : up.slice().reverse();
        // Vault's clients ask again where a server that ends cuts the connection
        const value = await readWith(token, serverOf(one)).catch((error: unknown) =>
          error instanceof VaultRefusal ? String(error) : readWith(token, serverOf(another)).catch(String),
        );
        if (value !== last) failures.push(`${new Date().toISOString()} ${String(value)}`);
      }
    })();
    for (const name of names) {
      // the swarm sends no more requests to a task that is to end
      up = names.filter((other) => other !== name);
      await vault.stop(name);
      vault.start(name);
      await areBack(name);
      up = names;
    }
    isOver = true;
    await reading;
    expect(failures, `of ${reads} reads`).to.deep.equal([]);
    expect(reads).to.be.above(100);
  });

  it("are back by themselves after all were killed at once, and an update waits for their election", async () => {
    await vault.kill(...names);
    vault.start(...names);
    expect(await initializeVault(vault.setup)).to.deep.equal({ recoveryKeys });
    await areBack(...names);
  });

  it("take a server in that was killed while it joined", async () => {
    const { name } = await activeServer(vault.servers, guardSeconds);
    const joining = names.find((one) => one !== name) ?? "";
    await vault.kill(joining);
    vault.wipe(joining);
    // the others cannot send it their data there
    vault.startWith(joining, { VAULT_CLUSTER_ADDR: `https://${joining}:9` });
    const hasJoined = (): boolean => vault.outputOf(joining).includes("joined the raft cluster");
    await until("the server to join without data", () => Promise.resolve(hasJoined()));
    await vault.kill(joining);
    vault.start(joining);
    await areBack(joining);
  });

  it("take a server back whose data is lost, at its old name and address", async () => {
    const { name } = await activeServer(vault.servers, guardSeconds);
    await vault.kill(name);
    vault.wipe(name);
    vault.start(name);
    await areBack(name);
    expect((await sealStatusOf(serverOf(name))).sealed).to.equal(false);
  });

  it("continue from the only one that is left, as the runbook says, and the others join it again", async () => {
    const [left, ...lost] = names;
    await vault.kill(...names);
    for (const name of lost) vault.wipe(name);
    vault.makeQuorumOf(left);
    vault.start(...names);
    await areBack(...names);
    // ends when all three vote again
    await configureVault(vault.setup);
  });

  it("stay sealed with another key", async () => {
    const [name] = names;
    await vault.kill(name);
    vault.useKeys([nextKey]);
    vault.start(name);
    const url = `http://${name}:8202/v1/sys/health?standbyok=true&uninitcode=200`;
    const status = async (): Promise<string> =>
      (await runTool("curl", ["-s", "-o", "/dev/null", "-w", "%{http_code}", url])).output;
    await until(
      "an unhealthy server",
      async () => (await status()) === "503" && vault.outputOf(name).includes("failed to unseal"),
      { details: () => vault.endOf(name) },
    );
    await vault.kill(name);
    vault.useKeys([key]);
    vault.start(name);
    await areBack(name);
  });

  it("are restored from a snapshot, here and in a new cluster with the same vaultKey", async () => {
    const path = join(vault.folder, "vault.snapshot");
    await saveSnapshot(vault.servers, vault.setup.keys, path);
    const saved = last;
    await write("third");
    // as on a drained manager
    await vault.kill(names[2]);
    await restoreSnapshot(vault.servers, vault.setup.keys, path);
    vault.start(names[2]);
    last = saved;
    await areBack(...names);
    await vault.kill(...names);
    for (const name of names) vault.wipe(name);
    vault.start(...names);
    const fresh = await initializeVault(vault.setup);
    expect(fresh.recoveryKeys).not.to.deep.equal(recoveryKeys);
    await configureVault(vault.setup);
    await restoreSnapshot(vault.servers, vault.setup.keys, path);
    await areBack(...names);
    expect(await initializeVault(vault.setup)).to.deep.equal({ recoveryKeys });
  });

  it("refuse a damaged snapshot, and keep their data", async () => {
    const path = join(vault.folder, "damaged.snapshot");
    writeFileSync(path, "no snapshot");
    const refusal = await restoreSnapshot(vault.servers, vault.setup.keys, path).catch(String);
    expect(refusal).to.match(/Vault refuses the snapshot/);
    await areBack(names[0]);
  });

  it("refuse a snapshot that they could not unseal, and keep their data", async () => {
    const other = await testVault([ownAddress(4)], [nextKey]);
    try {
      other.start(...other.names);
      await initializeVault(other.setup);
      await configureVault(other.setup);
      const path = join(vault.folder, "other-key.snapshot");
      await saveSnapshot(other.servers, other.setup.keys, path);
      expect(await restoreSnapshot(vault.servers, vault.setup.keys, path).catch(String)).to.include(
        "with the current or the previous vaultKey",
      );
    } finally {
      await other.remove();
    }
    await areBack(...names);
  });

  it("get a new vaultKey one after the other, and still take the old one's snapshots", async () => {
    const path = join(vault.folder, "old-key.snapshot");
    await saveSnapshot(vault.servers, vault.setup.keys, path);
    const keys = [nextKey, key];
    const restart = async (used: readonly string[], ...restarted: readonly string[]): Promise<void> => {
      vault.useKeys(used);
      for (const name of restarted) {
        await vault.stop(name);
        vault.start(name);
        await areBack(name);
      }
    };
    await restart(keys, ...names);
    await configureVault({ ...vault.setup, keys });
    vault.setup = { ...vault.setup, keys };
    const refusal = await logInToVault(serverOf(names[0]), [key]).catch((error: unknown) => error);
    expect(refusal, "the old key's login").to.be.instanceOf(VaultRefusal);
    if (hashiCorpVault === undefined) {
      // the data does not need the old key any more
      await restart([nextKey], names[0]);
      await restart(keys, names[0]);
    }
    await restoreSnapshot(vault.servers, keys, path);
    await areBack(...names);
  });

  it("leave as their managers do, after one of them was lost, and the last one continues alone", async () => {
    const { keys } = vault.setup;
    const { name: active } = await activeServer(vault.servers, guardSeconds);
    const [lost = "", remaining = ""] = names.filter((name) => name !== active);
    await vault.kill(lost);
    await leaveVault(serverOf(lost), keys, guardSeconds);
    await leaveVault(serverOf(active), keys, guardSeconds, [lost]);
    await vault.kill(active);
    await until("a write to the last server", () => write("alone", serverOf(remaining)).then(() => true));
    expect((await activeServer([serverOf(remaining)], guardSeconds)).name).to.equal(remaining);
  });
});

describe("a Vault server with a full disk", () => {
  const name = ownAddress(5);
  let vault: TestVault;
  let disk = "";

  before(async () => {
    vault = await testVault([name], [key]);
    disk = vault.dataOf(name);
    const made = await runTool("sh", ["-ec", `mkdir ${disk}; mount -t tmpfs -o size=64m vault ${disk}`]);
    expect(made.status, made.output).to.equal(0);
    vault.start(name);
    await initializeVault(vault.setup);
    await configureVault(vault.setup);
  });
  after(async () => {
    await vault.kill(name);
    await runTool("umount", [disk]);
    await vault.remove();
  });

  it("answers reads, and takes writes again as soon as there is room, with all data", async () => {
    const server = await activeServer(vault.servers, guardSeconds);
    const token = await createAdminToken(server, vault.setup.keys);
    const write = async (data: unknown): Promise<unknown> =>
      askVault(server, "secret/data/shop", { method: "POST", token, body: { data } });
    // a server that cannot write stops being the active one for a moment, and then refuses reads too
    const read = async (): Promise<unknown> =>
      until(
        "a read",
        async () => ((await askVault(server, "secret/data/shop", { token })) as { data: { data: unknown } }).data.data,
      );
    await write({ value: "first" });
    await runTool("sh", ["-c", `cat /dev/zero >${disk}/full`]);
    const large = { value: "x".repeat(400_000) };
    await until("a write to be refused", async () =>
      write(large).then(
        () => false,
        (error: unknown) => error instanceof VaultRefusal,
      ),
    );
    // HashiCorp's server does not become active again while the disk is full (docs/vault.md)
    const kept = hashiCorpVault === undefined ? [await read()] : [{ value: "first" }, large];
    rmSync(join(disk, "full"));
    expect(kept).to.deep.include(await read());
    await until("a write", async () => write({ value: "second" }).then(() => true));
    expect(await read()).to.deep.equal({ value: "second" });
  });
});
