import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { clientConfig } from "../../../ops/swarm/registry-logins";
import { registriesVariable, type RegistryLogins } from "../../../settings/registries";
import { EngineSshServer } from "../../support/engine-ssh-server";
import { Engines } from "../../support/engines";
import { outputsOf } from "../../support/swarm";
import { TestProject, type Result } from "../../support/swarmctl";
import { debianPrograms, type Background } from "../../support/tools";
import { swarmFile } from "../../../ops/swarm/stack-files";
import { htpasswd } from "../../support/htpasswd";
import { until } from "../../support/until";
import { runVerb } from "../../support/verbs";

const registry = "127.0.0.1:5000";
const loginWith = (password: string): RegistryLogins => ({ [registry]: { user: "deploy", password } });

/**
 * An application that prints its config. It uses the host's network: the kernel of a test machine may have no VXLAN.
 */
const compose = `
x-app: &app
  image: ${registry}/app:\${TAG:-1}
  networks: [host]
services:
  web:
    <<: *app
    command: [/bin/busybox, sh, -c, "\${START:-true} && /bin/busybox cat /greeting && exec /bin/busybox sleep 10000"]
    configs: [{source: greeting, target: /greeting, mode: 0444}]
    secrets: [password]
    environment: [PASSWORD_HINT]
    volumes: ["data:/data"]
    depends_on: {worker: {condition: service_started}}
    deploy: {replicas: "\${REPLICAS:-1}", update_config: {monitor: 2s}}
  worker:
    <<: *app
    command: [/bin/busybox, sleep, "10000"]
configs: {greeting: {file: ./greeting}}
secrets: {password: {file: ./password}}
volumes: {data: {}}
networks: {host: {name: host, external: true}}
`;

describe("an application and a registry with a login, with a real engine", () => {
  const engines = new Engines();
  const project = new TestProject();
  const { nodes, access, ...facts } = outputsOf("prod-swarm-alpha", {});
  const name = "m1";
  const outputs = {
    ...facts,
    nodes: nodes.slice(0, 1).map((node) => ({ ...node, name })),
    access: { ...access, managers: access.managers.slice(0, 1).map((manager) => ({ ...manager, name })) },
  };
  const door = new EngineSshServer(engines, name, access.privateKey);
  let port = 0;
  let served: Background | undefined;

  const swarmctl = async (
    words: readonly string[],
    environment: Readonly<Record<string, string>> = {},
  ): Promise<Result> =>
    project.swarmctl(["stack", ...words, "--stack=prod"], {
      NODE_OPTIONS: `--require ${join(__dirname, "..", "..", "support", "with-fake-manager.cjs")}`,
      SWARM_TEST_SSH: JSON.stringify({ "192.0.2.1": port }),
      PASSWORD_HINT: "hunter2",
      ...environment,
    });
  const docker = async (command: string): Promise<string> => engines.run(name, `docker ${command}`);
  const container = async (): Promise<string> => docker("ps --quiet --no-trunc --filter name=shop_web");
  /** Sets the password that the registry accepts. */
  const setPassword = (password: string): void => {
    writeFileSync(join(engines.folder, "htpasswd"), htpasswd("deploy", password));
  };
  const useLogin = (password: string): void => {
    project.setOutputs({ ...outputs, registries: loginWith(password) });
  };

  before(async () => {
    const programs = await debianPrograms("registry", ["docker-registry", "busybox-static"]);
    await engines.startAll([name]);
    await engines.formSwarm([name]);
    const settings = {
      version: 0.1,
      storage: { filesystem: { rootdirectory: join(engines.folder, "images") } },
      http: { addr: registry },
      auth: { htpasswd: { realm: "test", path: join(engines.folder, "htpasswd") } },
    };
    writeFileSync(join(engines.folder, "registry.yml"), JSON.stringify(settings));
    setPassword("first");
    served = engines.background(
      name,
      join(programs, "usr/bin/docker-registry"),
      "serve",
      join(engines.folder, "registry.yml"),
    );
    const client = join(engines.folder, "client");
    mkdirSync(client);
    writeFileSync(join(client, "config.json"), clientConfig(loginWith("first")));
    await engines.run(name, `tar --directory ${programs} --create bin | docker import - ${registry}/app:1`);
    await until("the registry to take the image", () => docker(`--config ${client} push --quiet ${registry}/app:1`));
    await docker(`rmi ${registry}/app:1`);
    port = await door.open();
    for (const file of ["greeting", "password"]) project.write(file, `${file} 1\n`);
    project.write("shop.yml", compose);
  });
  after(async () => {
    door.close();
    await served?.stop();
    await engines.remove();
  });

  it("is refused without the login, before anything changes", async () => {
    project.setOutputs(outputs);
    const { code, stderr } = await swarmctl(["deploy", "shop.yml"]);
    expect(code, stderr).to.equal(1);
    expect(stderr)
      .to.include(`stack shop: cannot resolve the image "${registry}/app:1"`)
      .and.include("stack shop: nothing was deployed.")
      .and.not.include("timed out");
    expect(await docker("config ls --quiet; docker secret ls --quiet")).to.equal("");
  });

  it("runs with the login, pinned by digest, and leaves no password behind", async () => {
    useLogin("first");
    const { code, stderr } = await swarmctl(["deploy", "shop.yml"]);
    expect(code, stderr).to.equal(0);
    // a slow machine prints what it waits for before that
    expect(stderr).to.match(/^shop: runs \(shop_web, shop_worker\)\.\n$/m);
    expect(await docker("service inspect shop_web --format '{{.Spec.TaskTemplate.ContainerSpec.Image}}'")).to.match(
      /app:1@sha256:[0-9a-f]{64}$/,
    );
    const guess = swarmFile("shop", "secrets", "password", "password 1\n").name;
    expect(await docker("secret ls --format '{{.Name}}'"))
      .to.match(/^shop_password-\w+$/)
      .and.not.to.equal(guess);
    // a task runs before it has written anything
    await until("its greeting", async () => (await docker("service logs --raw shop_web")) === "greeting 1");
    expect(await engines.run(name, "ls /dev/shm | grep docker || true")).to.equal("");
    expect(JSON.parse((await swarmctl(["ls", "-o", "json"])).stdout)).to.have.nested.property(
      "[0].services[0].running",
      1,
    );
  });

  it("deploys nothing if the server of a volume does not answer", async () => {
    const volume = (nfsPort: number): string =>
      `{driver_opts: {type: nfs, device: ":/x", o: "addr=127.0.0.1,port=${nfsPort}"}}`;
    project.write(
      "files.yml",
      `services: {web: {image: "${registry}/app:1", volumes: ["good:/a", "bad:/b"]}}
volumes: {good: ${volume(port)}, bad: ${volume(1)}}`,
    );
    expect(await swarmctl(["deploy", "files.yml"])).to.deep.equal({
      code: 1,
      stdout: "",
      stderr: `stack files: the NFS server 127.0.0.1 of the volume bad does not accept connections from ${name} to port 1. Nothing was deployed; see docs/storage.md.\n`,
    });
  });

  it("shows what a deploy would change, without values, and rolls an edited config", async () => {
    expect(await swarmctl(["diff", "shop.yml"])).to.deep.include({ code: 0, stdout: "no differences\n" });
    const before = await container();
    project.write("greeting", "greeting 2\n");
    const { code, stdout } = await swarmctl(["diff", "shop.yml"], { PASSWORD_HINT: "hunter3" });
    expect([code, stdout.match(/^[-+] .*/gm)]).to.deep.equal([
      3,
      [
        "-      PASSWORD_HINT: (hidden)",
        "+      PASSWORD_HINT: (hidden, changed)",
        "-      greeting 1",
        "+      greeting 2",
      ],
    ]);
    expect((await swarmctl(["deploy", "shop.yml"])).code).to.equal(0);
    expect(await container()).not.to.equal(before);
  });

  it("gets a new password without a restart, and a node can pull again", async () => {
    const before = await container();
    setPassword("second");
    const login = await runVerb("log-in-services", "", {
      SWARM_ACCESS: JSON.stringify(outputs.access),
      SWARM_TEST_SSH: JSON.stringify({ "192.0.2.1": port }),
      [registriesVariable]: JSON.stringify(loginWith("second")),
    });
    expect(login).to.include({ code: 0, stderr: "" });
    // Docker rolls out a change within a second
    await until("the service to be settled", async () =>
      /^(completed|<no value>|)$/.test(
        await docker("service inspect shop_web --format '{{if .UpdateStatus}}{{.UpdateStatus.State}}{{end}}'"),
      ),
    );
    expect(await container()).to.equal(before);
    await engines.run(name, "docker rm --force $(docker ps --all --quiet); docker image prune --all --force");
    await until("a new task with an image from the registry", async () => (await container()) !== "");
    useLogin("second");
  });

  it("goes back to the version before if a new one does not start, and says why", async () => {
    const before = await docker("service inspect shop_web --format '{{json .Spec}}'");
    const { code, stderr } = await swarmctl(["deploy", "shop.yml"], { START: "/bin/busybox ls /no-database" });
    expect(code).to.equal(1);
    expect(stderr).to.match(/ {2}shop_web: .*app:1 on m1: failed task: non-zero exit \(1\)\n/);
    expect(stderr).to.include("ls: /no-database: No such file or directory");
    expect(stderr).to.match(/stack shop: the previous version runs again\.\n$/);
    expect(await docker("service inspect shop_web --format '{{json .Spec}}'")).to.equal(before);
    expect((await swarmctl(["diff", "shop.yml"])).stdout).to.equal("no differences\n");
  });

  it("undoes a change that somebody has made by hand", async () => {
    await docker("service scale --detach shop_worker=0");
    const { code, stderr } = await swarmctl(["diff", "shop.yml"]);
    expect(code, stderr).to.equal(3);
    expect(stderr).to.match(/^shop: somebody has changed it since; a deploy restores this version\.\n$/m);
    expect((await swarmctl(["deploy", "shop.yml"])).code).to.equal(0);
    expect(await docker("service ls --filter name=shop_worker --format '{{.Replicas}}'")).to.equal("1/1");
    expect((await swarmctl(["diff", "shop.yml"])).stdout).to.equal("no differences\n");
  });

  it("removes a new stack whose service ends some seconds after each start", async () => {
    project.write(
      "crash.yml",
      `services: {web: {image: "${registry}/app:1", networks: [host], command: [/bin/busybox, sleep, "6"]}}
networks: {host: {name: host, external: true}}`,
    );
    const { code, stderr } = await swarmctl(["deploy", "crash.yml", "--timeout=30"]);
    expect(code, stderr).to.equal(1);
    expect(stderr).to.match(/stack crash: the new stack was removed\. Its volumes remain\.\n$/);
  });

  it("leaves nothing behind when it is removed with its volumes", async () => {
    expect((await swarmctl(["rm", "shop"])).stderr)
      .to.include("shop_data")
      .and.include("add --yes. Nothing was changed.");
    const { code, stderr } = await swarmctl(["rm", "shop", "--yes", "--volumes"]);
    expect(code, stderr).to.equal(0);
    const lists = ["service", "config", "secret", "volume"].map((kind) => `docker ${kind} ls --quiet`);
    expect(await engines.run(name, lists.join("; "))).to.equal("");
  });
});
