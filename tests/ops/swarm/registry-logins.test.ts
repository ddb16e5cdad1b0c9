import { expect } from "chai";
import { clientConfig, loginFor, registryOf } from "../../../ops/swarm/registry-logins";
import { registriesVariable } from "../../../settings/registries";
import { until } from "../../support/until";
import { useVerbs } from "../../support/verbs";

const logins = {
  "r.example:5000": { user: "deploy", password: "hunter2" },
  "docker.io": { user: "hub", password: "hunter3" },
};

describe("logins to registries", () => {
  it("belong to the images of a registry", () => {
    const table: readonly (readonly [string, string, string | undefined])[] = [
      ["traefik:v3", "docker.io", "hub"],
      ["library/traefik@sha256:1", "docker.io", "hub"],
      ["r.example:5000/shop/web:1", "r.example:5000", "deploy"],
      ["r.example/shop/web:1", "r.example", undefined],
      ["localhost/a:1", "localhost", undefined],
    ];
    for (const [image, registry, user] of table)
      expect([registryOf(image), loginFor(image, logins)?.username], image).to.deep.equal([registry, user]);
  });

  it("have the names that Docker's client looks for", () => {
    expect(JSON.parse(clientConfig(logins))).to.deep.equal({
      auths: {
        "r.example:5000": { auth: Buffer.from("deploy:hunter2").toString("base64") },
        "https://index.docker.io/v1/": { auth: Buffer.from("hub:hunter3").toString("base64") },
      },
    });
  });
});

describe("the verbs that use logins", () => {
  const { fake, run, changes } = useVerbs();
  const variables = { [registriesVariable]: JSON.stringify(logins) };
  const service = (name: string, Image: string, Mode: object = {}): object => ({
    ID: name,
    Version: { Index: 3 },
    Spec: { Name: name, Mode, TaskTemplate: { ContainerSpec: { Image } } },
  });

  it("deploy a stack with them, on standard input and never in an argument", async () => {
    fake.digests.set("r.example:5000/a:1", "sha256:11");
    fake.commandOutput = () => {
      fake.services = [{ ...service("x_a", "a"), ServiceStatus: { RunningTasks: 1, DesiredTasks: 1 } }];
      return "";
    };
    const stdin = "services: {a: {image: r.example:5000/a:1}}\n";
    const { code, stderr } = await run("deploy-stack", { name: "x", deadlineSeconds: 30 }, { stdin, variables });
    expect(code, stderr).to.equal(0);
    const [command = "", input = ""] = changes()[0]?.split(" <{") ?? [];
    expect(command).to.match(/^command: sh -c [^]* sh docker stack deploy --with-registry-auth --detach=true /);
    expect(command).not.to.include(Buffer.from("deploy:hunter2").toString("base64"));
    expect(`{${input}`.split("\n")[0]).to.equal(clientConfig(logins));
  });

  it("give them to every service that has an image there, but run no job again and continue no paused rollout", async () => {
    fake.services = [
      service("shop_web", "r.example:5000/web:1"),
      service("other", "q.example/other:1"),
      service("migrate", "r.example:5000/web:1", { ReplicatedJob: {} }),
      { ...service("broken", "r.example:5000/web:2"), UpdateStatus: { State: "paused" } },
    ];
    const { code, stderr } = await run("log-in-services", { name: "x", deadlineSeconds: 30 }, { variables });
    expect(code, stderr).to.equal(0);
    expect(changes().map((change) => change.split(" {")[0])).to.deep.equal(["POST /services/shop_web/update"]);
  });

  it("update only the services whose login has changed or was removed", async () => {
    const spec = { name: "x", deadlineSeconds: 30 };
    const { stdout: before } = await run("log-in-services", spec, { variables });
    expect(before).not.to.include("hunter");
    fake.services = [
      service("own", "r.example:5000/web:1"),
      service("hub", "nginx:1"),
      service("new", "q.example/a:1"),
    ];
    const others = { "r.example:5000": logins["r.example:5000"], "q.example": { user: "a", password: "b" } };
    await run("log-in-services", spec, { before, variables: { [registriesVariable]: JSON.stringify(others) } });
    expect(changes().map((change) => change.split("/")[2])).to.deep.equal(["hub", "new"]);
  });

  it("wait for a running rollout before they change the login", async () => {
    const web = service("web", "nginx:1");
    fake.services = [{ ...web, UpdateStatus: { State: "updating" } }];
    const running = run("log-in-services", { name: "x", deadlineSeconds: 30 }, { variables });
    await until("a second look at the services", () => fake.serviceRequests > 1);
    expect(changes()).to.deep.equal([]);
    fake.services = [web];
    expect([(await running).code, changes().length]).to.deep.equal([0, 1]);
  });
});
