import { spawn } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { generateIdentity, identityToRecipient } from "age-encryption";
import { expect } from "chai";
import { agentProgram } from "../../../components/backup";
import { decryptArchive, packArchive, unpackArchive } from "../../../ops/recovery/archive";
import { backupName, inventoryName, platformName } from "../../../ops/recovery/turn";
import { Background, freePort } from "../../support/tools";
import { until } from "../../support/until";

/** What needs no engine; backup.live.ts has the rest. */
describe("the backup service", () => {
  const folder = mkdtempSync(join(tmpdir(), "swarm-agent-"));
  const program = join(folder, "agent.cjs");
  let identity = "";
  const environment = {
    SETTINGS_FILE: join(folder, "backup.json"),
    BACKUP_FOLDER: folder,
    SWARM_FOLDER: join(folder, "swarm"),
    DOCKER_SOCKET: join(folder, "docker.sock"),
  };
  const docker = createServer(({ url }, response) => response.end(url === "/info" ? '{"Swarm":{}}' : "[]"));
  const store = (...names: readonly string[]): void => {
    for (const name of names) writeFileSync(join(folder, name), "stored");
  };
  const ask = async (words: readonly string[], stdin = ""): Promise<string> => {
    const child = spawn(process.execPath, [program, ...words], { env: { ...process.env, ...environment } });
    child.stdin.end(stdin);
    const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr)]);
    return `${stdout}${stderr}`;
  };

  before(async () => {
    identity = await generateIdentity();
    const settings = { clusterName: "test", recipients: [await identityToRecipient(identity)], keepDays: 30 };
    writeFileSync(join(folder, "backup.json"), JSON.stringify(settings));
    writeFileSync(program, agentProgram());
    for (const part of ["certificates", "raft/snap-v3-encrypted"])
      mkdirSync(join(folder, "swarm", part), { recursive: true });
    const log = "swarm/raft/wal-v3-encrypted/0000000000000000-0000000000000000.wal";
    cpSync(join(__dirname, "raft.wal"), join(folder, log));
    docker.listen(environment.DOCKER_SOCKET);
  });
  beforeEach(() => {
    rmSync(join(folder, "test"), { recursive: true, force: true });
    mkdirSync(join(folder, "test"));
  });
  after(() => {
    docker.close();
  });

  it("deletes all files of expired backups, but not the newest state or other files", async () => {
    const filesOf = (days: number): string[] => {
      const name = backupName("test", Date.now() - days * 86_400_000);
      return [name, inventoryName(name), platformName(name)];
    };
    const kept = [...filesOf(40), ...filesOf(29).slice(0, 2), "test/drill.txt"];
    store(...kept, ...filesOf(50), ...filesOf(31).slice(0, 2));
    const made = (await ask(["run"])).trim();
    const left = readdirSync(join(folder, "test")).map((name) => `test/${name}`);
    expect(left).to.have.members([...kept, made, inventoryName(made)]);
  });

  it("stores no archive beside a backup that another manager has", async () => {
    const backup = "test/2026-12-23T20-00-00Z.age";
    expect(await ask(["attach", backup])).to.equal(`backup: ${backup}: not on this manager.\n`);
  });

  it("reports the time of the newest state, and no drill before the first one", async () => {
    const [older, newer] = [backupName("test", 1_000_000), backupName("test", 2_000_000)];
    store(older, platformName(older), newer);
    const [port, begun] = [await freePort(), Date.now()];
    const service = new Background(process.execPath, [program], { ...environment, PORT: String(port) });
    const metrics = await until("the metrics", async () => {
      const page = await (await fetch(`http://127.0.0.1:${port}/`)).text();
      return page.includes("swarm_backup_timestamp_seconds 2000\n") && page;
    }).finally(() => service.stop());
    const time = (name: string): number =>
      1000 * Number(new RegExp(`^swarm_backup_${name}_timestamp_seconds (.+)$`, "m").exec(metrics)?.[1]);
    expect([time("drill"), time("state")]).to.deep.equal([0, 1_000_000]);
    expect(time("start")).to.be.within(begun, Date.now());
  });

  it("encrypts an archive and stores it beside a backup, but does not list it as one", async () => {
    const backup = "test/2026-12-23T20-00-00Z.age";
    const beside = "test/2026-12-23T20-00-00Z.platform.age";
    writeFileSync(join(folder, backup), "a backup");
    const archive = await packArchive([{ path: "a", content: Buffer.from("hidden") }]);
    expect(await ask(["attach", backup], archive.toString("base64"))).to.equal(`${beside}\n`);
    expect(await ask(["list"])).to.equal(`${backup}\n`);
    const stored = await ask(["read", beside]);
    const files = await unpackArchive(await decryptArchive(stored, identity));
    expect([...files].map(([path, content]) => [path, content.toString()])).to.deep.equal([["a", "hidden"]]);
  });

  it("notes a drill, prints nothing for a name that does not exist, and refuses an unknown verb", async () => {
    const before = Date.now();
    expect(Date.parse((await ask(["note-drill"])).trim())).to.be.within(before, Date.now());
    expect(await ask(["read", "test/none.age"])).to.equal("");
    expect(await ask(["other"])).to.equal(
      "backup: other: unknown; use run, list, list-complete, read, attach, note-drill.\n",
    );
  });
});
