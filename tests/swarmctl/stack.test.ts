import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { parse } from "yaml";
import { FakeManager, outputsOf, swarmNode, type FakeService } from "../support/swarm";
import { TestProject, type Result } from "../support/swarmctl";
import { until } from "../support/until";

const cluster = "prod-swarm-alpha";

/** The voting app of Docker's documentation, in shape. */
const voting = `
services:
  redis: {image: "redis:\${REDIS_TAG:-7}", networks: [frontend]}
  vote:
    image: registry.example/vote:1
    ports: ["5000:80"]
    networks: [frontend]
    environment: {OPTION_A: "\${OPTION:-cats}"}
    deploy: {replicas: 2}
networks: {frontend: }
`;

const blocked =
  'voting.yml: services.vote.ports: the firewall blocks "5000:80"; clients reach services through Traefik, see docs/services.md.\n';

describe("swarmctl stack", () => {
  const project = new TestProject();
  const outputs = outputsOf(
    cluster,
    {},
    {
      stacks: { traefik: ["traefik_traefik"] },
      registries: { "registry.example": { user: "deploy", password: "hunter2" } },
    },
  );
  const manager = new FakeManager(outputs.nodes.map(({ name }) => swarmNode(name)));
  let port = 0;

  const run = async (words: readonly string[], environment: Readonly<Record<string, string>> = {}): Promise<Result> =>
    project.runInProcess(["stack", ...words, "--stack=prod"], environment, { "192.0.2.1": port });
  const deploys = (): string[] => manager.changes.filter((change) => change.includes("docker stack deploy"));

  /** Deploys a file, of which the swarm makes the given services. */
  const failWith = async (services: readonly object[], words: readonly string[], option = "cats"): Promise<Result> => {
    const before = manager.commandOutput;
    manager.commandOutput = (command) => {
      if (command.includes("docker stack deploy")) manager.services = services;
      return "";
    };
    manager.changes.length = 0;
    return run(["deploy", ...words], { OPTION: option }).finally(() => {
      manager.commandOutput = before;
    });
  };

  before(async () => {
    project.setOutputs(outputs);
    project.write("voting.yml", voting);
    port = await manager.start();
    manager.digests.set("redis:7", "sha256:7").set("registry.example/vote:1", "sha256:1");
    // the swarm runs what it is told to, and keeps a volume
    manager.commandOutput = (command) => {
      if (command.includes("docker volume ls")) return "voting_data\n";
      if (command.includes("docker stack rm")) manager.services = [];
      if (command.includes("docker stack rm")) manager.configs.clear();
      const text = /--with-registry-auth[^<]* <[^\n]*\n([^]*)>$/.exec(manager.changes.at(-1) ?? "")?.[1];
      if (!command.includes("docker stack deploy") || text === undefined) return "";
      const { services } = parse(text) as { services: Record<string, { image: string; deploy: { labels: object } }> };
      manager.services = Object.entries(services).map(([name, { image, deploy }]) => ({
        ID: name,
        Version: { Index: 1 },
        Spec: {
          Name: `voting_${name}`,
          Labels: { ...deploy.labels, "com.docker.stack.namespace": "voting" },
          Mode: {},
          TaskTemplate: { ContainerSpec: { Image: image } },
        },
        ServiceStatus: { RunningTasks: 1, DesiredTasks: 1 },
      }));
      return "";
    };
  });
  after(() => {
    manager.stop();
  });

  it("shows, deploys and lists an application, with its images pinned", async () => {
    const first = await run(["diff", "voting.yml"]);
    expect([first.code, first.stderr]).to.deep.equal([3, blocked]);
    expect(first.stdout).to.include("+    image: redis:7\n").and.include("+      OPTION_A: (hidden)\n");
    expect(await run(["deploy", "voting.yml"])).to.deep.equal({
      code: 0,
      stdout: "",
      stderr: `${blocked}voting: runs (voting_redis, voting_vote).\n`,
    });
    expect(await run(["diff", "voting.yml"])).to.deep.equal({ code: 0, stdout: "no differences\n", stderr: blocked });
    expect(JSON.parse((await run(["ls", "-o", "json"])).stdout)).to.deep.equal([
      {
        name: "voting",
        isPartOfCluster: false,
        services: [
          { name: "voting_redis", image: "redis:7@sha256:7", running: 1, desired: 1 },
          { name: "voting_vote", image: "registry.example/vote:1@sha256:1", running: 1, desired: 1 },
        ],
      },
    ]);
    expect(deploys()).to.have.length(1);
    expect((await run(["deploy", "voting.yml"])).code).to.equal(0);
    expect(deploys(), "a second time").to.have.length(1);
  });

  it("gives each file of a folder its own stack, unless a variable names it", async () => {
    const nameOf = async (file: string, environment = {}): Promise<unknown> => {
      project.write(`shop/${file}`, 'services: {web: {image: "redis:7"}}');
      const { stdout } = await run(["diff", `shop/${file}`, "--json"], environment);
      return (JSON.parse(stdout) as { name: string }).name;
    };
    mkdirSync(join(project.folder, "shop"));
    expect(await nameOf("compose.yml")).to.equal("shop");
    expect(await nameOf("docker-compose.test.yaml")).to.equal("shop-test");
    expect(await nameOf("stacks.yml")).to.equal("stacks");
    expect(await nameOf("compose.yml", { COMPOSE_PROJECT_NAME: "other" })).to.equal("other");
  });

  it("takes variables that the shell does not have from the file .env beside the compose file", async () => {
    project.write(".env", "MAIL_TAG=1\nMAIL_NAME=small\n");
    project.write("mail.yml", 'services: {mail: {image: "mail/$MAIL_NAME:$MAIL_TAG"}}\n');
    const { stdout, stderr } = await run(["diff", "mail.yml"], { MAIL_TAG: "2" });
    expect(stdout).to.include("+    image: mail/small:2\n");
    expect(stderr).not.to.include("is not set");
  });

  it("shows an edit, and a service that somebody has removed", async () => {
    const edited = await run(["diff", "voting.yml"], { OPTION: "dogs", REDIS_TAG: "8" });
    expect([edited.code, edited.stdout.match(/^[-+] .*/gm)]).to.deep.equal([
      3,
      ["-    image: redis:7", "+    image: redis:8", "-      OPTION_A: (hidden)", "+      OPTION_A: (hidden, changed)"],
    ]);
    const all = manager.services;
    manager.services = all.slice(0, 1);
    expect(await run(["diff", "voting.yml"])).to.deep.equal({
      code: 3,
      stdout: "",
      stderr: `${blocked}voting: voting_vote was removed; a deploy creates it again.\n`,
    });
    manager.services = all;
  });

  it("deploys nothing if a registry does not have an image", async () => {
    const { code, stderr } = await run(["deploy", "voting.yml"], { REDIS_TAG: "8" });
    expect([code, deploys().length]).to.deep.equal([1, 1]);
    expect(stderr).to.match(
      /\nstack voting: cannot resolve the image "redis:8": [^]*\nstack voting: nothing was changed\.\n$/,
    );
    expect((await run(["diff", "voting.yml"])).stdout).to.equal("no differences\n");
  });

  it("goes back to the version before, also where Docker has begun that, with removed services and their logins", async () => {
    const all = manager.services as readonly FakeService[];
    const redis = all.find(({ Spec }) => Spec.Name === "voting_redis");
    project.write("small.yml", voting.replace(/ {2}vote:[^]*(?=networks: \{frontend: \})/, ""));
    const { code, stderr } = await failWith(
      [{ ...redis, Version: { Index: 2 }, UpdateStatus: { State: "rollback_completed" } }],
      ["small.yml", "--name=voting"],
    );
    expect(code, stderr).to.equal(1);
    expect(stderr).to.match(/\nstack voting: the previous version runs again\.\n$/);
    expect((manager.services as readonly FakeService[]).map(({ Spec }) => Spec)).to.have.deep.members(
      all.map(({ Spec }) => Spec),
    );
    expect(manager.logins.find((line) => line.startsWith("/services/create"))).to.equal(
      '/services/create {"username":"deploy","password":"hunter2","serveraddress":"registry.example"}',
    );
    expect((await run(["diff", "voting.yml"])).stdout).to.equal("no differences\n");
  });

  it("leaves alone what somebody else has deployed in the meantime", async () => {
    const all = manager.services as readonly FakeService[];
    const others = all.map((service) => {
      const { Labels, ...spec } = service.Spec as FakeService["Spec"] & { Labels?: object };
      const Spec = { ...spec, Labels: { ...Labels, "swarm.stack-text": "another" } };
      return { ...service, Version: { Index: 9 }, Spec, UpdateStatus: { State: "paused" } };
    });
    const { stderr } = await failWith(others, ["voting.yml"], "dogs");
    expect(stderr).to.match(
      /\nstack voting: nothing was undone, because somebody else has deployed the stack in the meantime\.\n$/,
    );
    expect(manager.services).to.deep.equal(others);
    manager.services = all;
  });

  it("refuses a second stack with the same names in Traefik, which would get requests for the first", async () => {
    const all = manager.services as readonly FakeService[];
    const labels = {
      "traefik.enable": "true",
      "traefik.http.routers.shop.rule": "Host(`shop.example`)",
      "traefik.http.services.shop.loadbalancer.server.port": "80",
    };
    const Spec = {
      Name: "shop_web",
      Labels: { "com.docker.stack.namespace": "shop", ...labels },
      Mode: {},
      TaskTemplate: {},
    };
    manager.services = [...all, { ID: "shop", Version: { Index: 1 }, Spec }];
    project.write(
      "shop.yml",
      `services: {web: {image: "redis:7", networks: [proxy], deploy: {labels: ${JSON.stringify(labels)}}}}
networks: {proxy: {external: true}}`,
    );
    manager.changes.length = 0;
    expect(await run(["deploy", "shop.yml", "--name=shop-test"])).to.deep.equal({
      code: 1,
      stdout: "",
      stderr:
        'stack shop-test: Traefik\'s http router "shop" belongs to the service shop_web; Traefik\'s http service "shop" belongs to the service shop_web. Nothing was deployed; change this name or rule in the labels, see docs/services.md.\n',
    });
    expect(manager.changes).to.deep.equal([]);
    manager.services = all;
  });

  it("deploys nothing if Docker would refuse to change the mode of a service", async () => {
    const all = manager.services;
    const service = (name: string, Mode: object): object => ({
      ID: name,
      Version: { Index: 1 },
      Spec: { Name: name, Labels: { "com.docker.stack.namespace": "jobs" }, Mode, TaskTemplate: {} },
    });
    manager.services = [service("jobs_seed", { Replicated: { Replicas: 1 } }), service("jobs_web", { Replicated: {} })];
    project.write("jobs.yml", 'services: {web: {image: "redis:7"}, seed: {image: "redis:7", restart: "no"}}');
    manager.changes.length = 0;
    expect(await run(["deploy", "jobs.yml"])).to.deep.equal({
      code: 1,
      stdout: "",
      stderr:
        "jobs.yml: services.seed: runs once, and again after each deploy that changes the application.\n" +
        "stack jobs: Docker cannot change the mode of jobs_seed to replicated-job; remove it first: `docker service rm jobs_seed`. Nothing was deployed.\n",
    });
    expect(manager.changes).to.deep.equal([]);
    manager.services = all;
  });

  it("deploys nothing if the server of a volume does not answer", async () => {
    const volume = (o: string): string => `{driver_opts: {type: nfs, device: ":/x", o: "${o}"}}`;
    project.write(
      "files.yml",
      `services: {web: {image: "redis:7", volumes: ["a:/a", "b:/b"]}}
volumes: {a: ${volume("addr=10.20.0.250,nfsvers=4.2")}, b: ${volume("soft")}, c: ${volume("addr=10.20.0.251,port=2050")}}`,
    );
    manager.changes.length = 0;
    manager.commandCode = (command) => (command.endsWith("10.20.0.250 2049") ? 1 : 0);
    const { code, stderr } = await run(["deploy", "files.yml"]);
    manager.commandCode = () => 0;
    expect([code, stderr]).to.deep.equal([
      1,
      `stack files: the NFS server 10.20.0.250 of the volume a does not accept connections from ${cluster}-manager-az1-0 to port 2049; ` +
        'the volume b names no NFS server; add addr=ADDRESS to its option "o". Nothing was deployed; see docs/storage.md.\n',
    ]);
    expect(manager.changes.filter((change) => !change.includes("/dev/tcp/"))).to.deep.equal([]);
  });

  it("waits for a manager before it removes an application", async () => {
    const before = manager.connections;
    manager.dockerRuns = false;
    const asking = run(["rm", "voting"]);
    // two requests run at the same time, so the third connection is a second attempt
    await until("a second attempt", () => manager.connections > before + 2).finally(() => {
      manager.dockerRuns = true;
    });
    expect((await asking).stderr).to.include("voting: this removes voting_redis, voting_vote.\n");
  });

  it("removes an application only after a confirmation, and names the volumes that stay", async () => {
    const asked = await run(["rm", "voting"]);
    expect([asked.code, manager.services.length]).to.deep.equal([2, 2]);
    expect(asked.stderr).to.include("voting: this removes voting_redis, voting_vote.\n");
    expect(asked.stderr).to.include(`${cluster}-manager-az1-0: keeps the volumes voting_data.\n`);
    expect(asked.stderr).to.match(/is not a terminal to confirm on; add --yes\. Nothing was changed\.\n$/);
    const { code, stderr } = await run(["rm", "voting", "--yes"]);
    expect([code, manager.services, manager.configs.size], stderr).to.deep.equal([0, [], 0]);
  });

  it("leaves the cluster's own stacks alone", async () => {
    manager.changes.length = 0;
    for (const [name, ...words] of [
      ["traefik", "rm", "traefik", "--yes"],
      ["traefik", "deploy", "mail.yml", "--name=traefik"],
      ["traefik", "diff", "mail.yml", "--name=traefik"],
      // the settings may ask for it later, or the update that did has failed
      ["logs", "rm", "logs", "--yes"],
      ["logs", "deploy", "mail.yml", "--name=logs"],
    ])
      expect(await run(words)).to.deep.equal({
        code: 2,
        stdout: "",
        stderr: `stack ${name}: the name belongs to the cluster; change its own stacks in the configuration, or use another name.\n`,
      });
    expect(manager.changes).to.deep.equal([]);
  });

  it("refuses a faulty file before it asks anybody", async () => {
    project.write("bad.yml", "services: {a: {build: .}}");
    expect(await run(["deploy", "bad.yml"])).to.deep.equal({
      code: 2,
      stdout: "",
      stderr:
        "bad.yml: cannot be deployed.\n  services.a: has no image; build it, push it to a registry, and name it under image.\n",
    });
    expect((await run(["deploy", "voting.yml", "--name=Shop"])).stderr).to.match(
      /^stack "Shop": use lower-case letters/,
    );
    expect((await run(["deploy", "gone.yml"])).stderr).to.equal("gone.yml: no such file or directory.\n");
  });
});
