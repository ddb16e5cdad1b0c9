import { execFile } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { generateIdentity, identityToRecipient } from "age-encryption";
import { expect } from "chai";
import { agentProgram } from "../../../components/backup";
import { decryptArchive } from "../../../ops/recovery/archive";
import { bootCopy } from "../../../ops/recovery/boot-copy";
import type { AgentSettings } from "../../../ops/recovery/agent";
import type { Inventory } from "../../../ops/recovery/inventory";
import { swarmIdOf } from "../../../ops/recovery/manager-key";
import { endRestore, restoreSwarm } from "../../../ops/recovery/restore-swarm";
import { Engines } from "../../support/engines";
import { Background, freePort } from "../../support/tools";
import { until } from "../../support/until";

const execute = promisify(execFile);
const names = ["m1", "m2", "m3"];
const contents = { nodes: 3, services: 1, networks: 2, secrets: 1, configs: 1 };

describe("backups of a swarm, with real engines", () => {
  const engines = new Engines();
  const backups = join(engines.folder, "backups");
  let identity = "";
  let archive: Buffer = Buffer.alloc(0);

  /** The deployed program, as the service on a manager runs it. */
  const agent = (name: string): NodeJS.ProcessEnv => ({
    SETTINGS_FILE: join(engines.folder, "backup.json"),
    SWARM_FOLDER: join(engines.folder, name, "data", "swarm"),
    BACKUP_FOLDER: backups,
    DOCKER_SOCKET: join(engines.folder, name, "docker.sock"),
  });
  const program = join(engines.folder, "agent.cjs");
  const run = async (name: string, ...words: string[]): Promise<string> =>
    (await execute(process.execPath, [program, ...words], { env: { ...process.env, ...agent(name) } })).stdout.trim();

  before(async () => {
    identity = await generateIdentity();
    const settings: AgentSettings = {
      clusterName: "test",
      recipients: [await identityToRecipient(identity)],
      keepDays: 30,
    };
    writeFileSync(join(engines.folder, "backup.json"), JSON.stringify(settings));
    writeFileSync(program, agentProgram());
    mkdirSync(join(backups, "test"), { recursive: true });
    await engines.startAll([...names, "new"]);
    await engines.formSwarm(names);
    await engines.run("m1", "echo hidden | docker secret create kept - && echo kept | docker config create kept -");
    await engines.run("m1", "docker network create -d overlay kept");
    const service = "--secret kept --env PASSWORD=hidden --publish 8080:80 --replicas 2 none:1";
    await engines.run("m1", `docker service create --detach --name kept ${service}`);
  });
  after(() => engines.remove());

  it("are made by one follower and by nobody else, without an argument", async () => {
    const services = await Promise.all(
      names.map(
        async (name) => new Background(process.execPath, [program], { ...agent(name), PORT: String(await freePort()) }),
      ),
    );
    const written = await until(
      "a backup",
      () =>
        services.map(({ output }) => output.includes("written")).some(Boolean) && services.map(({ output }) => output),
      { details: () => services.map(({ output }) => output).join("\n") },
    );
    for (const service of services) await service.stop();
    expect(written.filter((output) => output !== "")).to.have.length(1);
    const leader = await engines.run("m1", "docker node ls --format '{{.Hostname}} {{.ManagerStatus}}'");
    const maker = names[written.findIndex((output) => output !== "")] ?? "";
    expect(leader).to.match(new RegExp(`^${maker} Reachable$`, "m"));
  });

  it("are complete while the swarm changes, and show no secret", async () => {
    const writing = new AbortController();
    const writer = (async () => {
      for (let count = 0; !writing.signal.aborted; count += 1)
        await engines.run("m1", `docker service update --detach --label-add count=${count} kept`);
    })();
    const made: string[] = [];
    while (made.length < 3) made.push(await run("m2", "run"));
    writing.abort();
    await writer;
    expect((await run("m3", "list")).split("\n")).to.include.members(made);
    for (const name of new Set(made)) {
      archive = await decryptArchive(await run("m1", "read", name), identity);
      expect(await bootCopy(engines.manager("m3"), archive)).to.deep.equal(contents);
    }
    const inventory = await run("m1", "read", (made[0] ?? "").replace(/age$/, "json"));
    expect(inventory).not.to.include("hidden");
    const { services, nodes, secrets } = JSON.parse(inventory) as Inventory;
    expect(services).to.deep.equal([{ name: "kept", image: "none:1", replicas: 2, ports: ["8080/tcp"] }]);
    expect([nodes.map(({ name }) => name).sort(), secrets]).to.deep.equal([names, ["kept"]]);
  });

  it("have the newest change of a swarm in which nothing else happens", async () => {
    for (const count of [2, 3, 4]) {
      await engines.run("m1", `echo hidden | docker secret create newest-${count} -`);
      const copy = await decryptArchive(await run("m1", "read", await run("m2", "run")), identity);
      expect(await bootCopy(engines.manager("m3"), copy)).to.include({ secrets: count });
    }
  });

  const restore = (isForeign: boolean, ...managers: string[]): Promise<unknown> =>
    restoreSwarm({
      managers: managers.map((name) => engines.manager(name)),
      pools: { overlayPools: [], overlayPrefix: 24 },
      archive,
      isForeign,
      say: () => undefined,
    });
  const namesOf = async (kind: string, field = "Name"): Promise<string[]> =>
    (await engines.run("m2", `docker ${kind} ls --format '{{.${field}}}'`)).split("\n");

  it("are restored at the address of their maker, without the platform, and other managers join again", async () => {
    const platform = "--label com.docker.stack.namespace=backup";
    await engines.run("m1", `echo hidden | docker secret create ${platform} backup_key -`);
    const options = `${platform} --mode global --secret backup_key --no-resolve-image none:1`;
    await engines.run("m1", `docker service create --detach --name backup_agent ${options}`);
    await engines.run("m1", "echo record | docker config create --label record=1 swarm-autoscaler -");
    await engines.run("m2", "docker node update --label-add disk=fast m2");
    archive = await decryptArchive(await run("m1", "read", await run("m2", "run")), identity);
    expect(await restore(false, "m1").catch(String)).to.match(/m1: still in a swarm/);
    expect(await swarmIdOf(archive)).to.equal(await engines.run("m1", "docker info --format '{{.Swarm.Cluster.ID}}'"));
    const old = await engines.run("m1", "docker swarm join-token --quiet manager");
    for (const name of names) await engines.stop(name);
    expect(await restore(false, "new").catch(String)).to.include(`the manager at ${engines.address("m2")}, and`);
    rmSync(join(engines.folder, "m2", "data", "swarm"), { recursive: true });
    await engines.start("m2");
    // as a server that was rebuilt does, with the token in its user data, while the other manager accepts connections only
    const listen = `require("node:net").createServer().listen(2377, "${engines.address("m1")}")`;
    const listener = engines.background("m1", process.execPath, "-e", listen);
    await engines.run("m2", `docker swarm join --token ${old} ${engines.address("m1")}:2377 || true`);
    expect(await engines.run("m2", "docker info --format '{{.Swarm.LocalNodeState}}'")).not.to.equal("inactive");
    await listener.stop();
    await restore(false, "new", "m2");
    expect(await namesOf("service")).to.deep.equal(["kept"]);
    expect(await namesOf("config")).to.have.members(["kept", "swarm-autoscaler"]);
    expect(await namesOf("node", "Hostname")).to.have.members(names);
    await engines.join("new", "m2", "manager");
    await engines.run("new", "echo later | docker config create later -");
    // an interrupted run continues with this swarm, but a complete one does not
    await restore(false, "new", "m2");
    expect(await namesOf("config")).to.include("later");
    await endRestore([engines.manager("m2")]);
    expect(await restore(false, "m2").catch(String)).to.match(/m2: still in a swarm/);
  });

  it("of another cluster are restored without its platform, nodes and records, and with everything else", async () => {
    await engines.stop("new");
    await engines.stop("m2");
    rmSync(join(engines.folder, "m2", "data", "swarm"), { recursive: true });
    await engines.start("m2");
    await restore(true, "m2");
    expect(await engines.run("m2", "docker service ls --format '{{.Name}} {{.Ports}}'")).to.equal(
      "kept *:8080->80/tcp",
    );
    expect(
      await engines.run("m2", "docker service inspect kept --format '{{.Spec.TaskTemplate.ContainerSpec.Env}}'"),
    ).to.equal("[PASSWORD=hidden]");
    expect(await namesOf("secret"))
      .to.include("kept")
      .and.not.include("backup_key");
    expect(await namesOf("config")).to.deep.equal(["kept"]);
    expect(await namesOf("network")).to.include("kept");
    expect(await namesOf("node", "Hostname")).to.deep.equal(["m2"]);
    expect(await engines.run("m2", "docker node inspect self --format '{{.Spec.Labels.disk}}'")).to.equal("fast");
    await engines.start("m1");
    await engines.run("m1", "docker swarm leave --force");
    await engines.join("m1", "m2", "worker");
  });
});
