import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { files } from "../../../cloudinit/files";
import { packArchive } from "../../../ops/recovery/archive";
import { bootCopy } from "../../../ops/recovery/boot-copy";
import { copyLive } from "../../../ops/recovery/live-copy";
import { recoverQuorum } from "../../../ops/recovery/recover-quorum";
import { Engines } from "../../support/engines";
import type { Background } from "../../support/tools";
import { until } from "../../support/until";

const names = ["m1", "m2", "m3"];
const state = "docker info --format '{{.Swarm.LocalNodeState}}'";

/** Answers as OpenStack's metadata service does, with the server's secret. */
const metadataService = (secret: string): string =>
  `const answer = '{"uuid": "1", "meta": {"role": "manager", "unlock": "${secret}"}, "name": "m"}';
  require("node:http").createServer((_, response) => response.end(answer)).listen(80, "169.254.169.254");`;
/** Prints what Alertmanager would be told. */
const alertmanager = `require("node:http").createServer((request, response) =>
  request.on("data", (data) => process.stdout.write(request.url + " " + data)).on("end", () => response.end())).listen(9093);`;

describe("the keys of a swarm, with real engines", () => {
  const engines = new Engines();
  const programs: Background[] = [];
  const metadataServices = new Map<string, Background>();
  let key = "";

  /** Starts a program in the network of a manager. */
  const inNetwork = (name: string, ...words: string[]): Background => {
    const program = engines.background(name, ...words);
    programs.push(program);
    return program;
  };
  /** Runs the script of a manager in its network, with its files and its engine. */
  const unlock = (name: string, ...words: string[]): Background =>
    inNetwork(name, "sh", join(engines.folder, name, "swarm-unlock"), ...words);
  const ended = (program: Background): Promise<string> =>
    until("the end of the script", () => program.exitCode === 0 && program.output, { details: () => program.output });
  const seal = async (name: string): Promise<void> => {
    const script = `printf '${key}\\n' | sh ${join(engines.folder, name, "swarm-unlock")} seal`;
    await ended(inNetwork(name, "sh", "-c", script));
  };
  const serveMetadata = (name: string): void => {
    metadataServices.set(
      name,
      inNetwork(name, process.execPath, "-e", metadataService(`${names.indexOf(name)}`.repeat(64))),
    );
  };
  const untilLocked = (name: string): Promise<unknown> =>
    until(`${name} to be locked`, async () => (await engines.run(name, state)) === "locked");
  const allReady = async (): Promise<void> => {
    let table = "";
    const logs = (): string => names.map((name) => `--- ${name}\n${engines.output(name)}`).join("\n");
    await until(
      "three managers",
      async () => {
        table = await engines.run("m1", "docker node ls --format '{{.Status}} {{.ManagerStatus}}'");
        return /^(Ready (Leader|Reachable)\n?){3}$/.test(table);
      },
      { details: () => `\n${table}\n${logs()}` },
    );
  };

  before(async () => {
    await engines.startAll(names);
    await engines.formSwarm(names);
    await engines.run("m1", "echo hidden | docker secret create kept - && docker swarm update --autolock");
    key = await engines.run("m1", "docker swarm unlock-key --quiet");
    for (const name of names) {
      const folder = join(engines.folder, name);
      const script = files.unlock.replaceAll("/etc/swarm", folder).replaceAll("/run/docker.sock", engines.socket(name));
      writeFileSync(join(folder, "swarm-unlock"), script);
      writeFileSync(join(folder, "node.env"), `MANAGERS="${engines.address("m2")}"\n`);
      writeFileSync(join(folder, "unlock-alert.json"), '[{"labels":{"alertname":"SwarmManagerLocked"}}]');
      await ended(inNetwork(name, "ip", "address", "add", "169.254.169.254/32", "dev", "lo"));
      serveMetadata(name);
    }
    await Promise.all(names.map(seal));
  });
  after(async () => {
    await Promise.all(programs.map((program) => program.stop()));
    await engines.remove();
  });

  /** Restarts all managers, and then makes a new key. */
  const comeBack = async (): Promise<void> => {
    await Promise.all(names.map((name) => engines.stop(name)));
    await Promise.all(names.map((name) => engines.start(name)));
    // Docker answers after 20 s, even if it does not know yet that it is locked
    for (const name of names) await untilLocked(name);
    const scripts = names.map((name) => unlock(name));
    await allReady();

    const stored = (name: string): string => readFileSync(join(engines.folder, name, "unlock-keys"), "latin1");
    const before = names.map(stored);
    key = await engines.run("m1", "docker swarm unlock-key --rotate --quiet");
    await until("the new key on all disks", () => names.every((name, index) => stored(name) !== before[index]));
    await Promise.all(scripts.map((script) => script.stop()));
  };

  it("lets all managers come back by themselves after a power failure, also with a key that a person has made", async () => {
    await comeBack();
    await comeBack();
  });

  it("keeps a copied disk locked without the server's metadata, and raises an alert", async () => {
    const sealed = readFileSync(join(engines.folder, "m3", "unlock-keys"), "latin1");
    expect(sealed).not.to.include(key);
    const told = inNetwork("m2", process.execPath, "-e", alertmanager);
    await metadataServices.get("m3")?.stop();
    await engines.stop("m3");
    // the key that the disk has is no longer the swarm's when the manager comes back
    // it may have been the leader
    await until("a new key", () => engines.run("m1", "docker swarm unlock-key --rotate --quiet"));
    await engines.start("m3");
    const script = unlock("m3");
    await until("the alert", () => told.output.includes("SwarmManagerLocked"), { details: () => script.output });
    await told.stop();
    expect(told.output).to.match(/^\/api\/v2\/alerts \[/);
    await untilLocked("m3");
    serveMetadata("m3");
    await allReady();
    await script.stop();
    key = await engines.run("m1", "docker swarm unlock-key --quiet");
  });

  it("starts from a backup of a locked swarm", async () => {
    const archive = await packArchive(await copyLive(join(engines.folder, "m2", "data", "swarm")));
    const refused = await bootCopy(engines.manager("m3"), archive, ["SWMKEY-1-AAAA"]).catch((error: unknown) =>
      String(error),
    );
    expect(refused).to.include("no unlock key in the state of the stack fits");
    expect(await bootCopy(engines.manager("m3"), archive, ["SWMKEY-1-AAAA", key])).to.include({ nodes: 3, secrets: 1 });
  });

  it("brings back a swarm without a quorum, which can be locked again", async () => {
    for (const name of ["m1", "m2"]) await engines.stop(name);
    const recovered = await recoverQuorum({
      managers: [engines.manager("m3")],
      pools: { overlayPools: [], overlayPrefix: 24 },
      unlockKeys: [key],
      electionSeconds: 5,
      say: () => undefined,
      confirm: () => Promise.resolve(),
    });
    expect(recovered.voters).to.deep.equal(["m3"]);
    expect(await engines.run("m3", "docker secret ls --format '{{.Name}}'")).to.equal("kept");
    // Docker turns autolock off when it leads alone, and `lock-managers` turns it on again
    const file = join(engines.folder, "m3", "data", "swarm", "certificates", "swarm-node.key");
    await until("Docker to decrypt its key", () => !readFileSync(file, "utf8").includes("ENCRYPTED"));
    await engines.run("m3", "docker swarm update --autolock");
    await until("Docker to encrypt its key", () => readFileSync(file, "utf8").includes("ENCRYPTED"));
  });

  it("do not let a worker read or change the swarm", async () => {
    await engines.start("m2");
    await engines.run("m2", "docker swarm leave --force");
    await engines.join("m2", "m3", "worker");
    for (const verb of [
      "node ls",
      "secret ls",
      "swarm join-token manager",
      "swarm unlock-key",
      "service create none:1",
    ]) {
      const refused = await engines.run("m2", `docker ${verb}`).catch((error: unknown) => String(error));
      expect(refused, verb).to.include("This node is not a swarm manager");
    }
  });
});
