import { expect } from "chai";
import { parse } from "yaml";
import { failedRollout, unreadyReason, stuckTasks } from "../../../ops/swarm/stack-rollout";
import type { SwarmService, SwarmTask } from "../../../ops/swarm/services";
import { access, first, nodeWithEngine, second, useVerbs, type VerbResult } from "../../support/verbs";

const advice = 'see "A new version of a stack does not run" in docs/runbook.md';

describe("deploy-stack", () => {
  const { fake, run, changes } = useVerbs();

  it("deploys a stack, and continues on another manager if the first one fails", async () => {
    const service = (running: number): object => ({
      ID: "x",
      Version: { Index: 1 },
      Spec: { Name: "x_x" },
      ServiceStatus: { RunningTasks: running, DesiredTasks: 1 },
    });
    fake.services = [service(0)];
    fake.onServicesRequest = () => {
      fake.services = [service(1)];
      fake.onServicesRequest = undefined;
      fake.disconnect();
    };
    const { code, stderr } = await run("deploy-stack", { name: "x", deadlineSeconds: 30 }, { stdin: "services: {}\n" });
    expect([code, stderr]).to.deep.equal([0, ""]);
    expect(changes()).to.deep.equal([
      "command: docker stack deploy --detach=true --prune --resolve-image=never --compose-file - x <services: {}\n>",
    ]);
  });

  it("waits until the network of a stack that was just removed is gone", async () => {
    const Labels = { "com.docker.stack.namespace": "x" };
    fake.networks = [{ Id: "n", Name: "x_default", Labels, Containers: { ending: {} } }];
    // the first request is for the stack's services, the others are checks of the network
    fake.onServicesRequest = () => {
      if (fake.serviceRequests === 3) fake.networks = [];
    };
    fake.digests.set("x:1", "sha256:11");
    let networksAtDeploy: unknown;
    fake.commandOutput = (command) => {
      if (!command.includes("stack deploy")) return "";
      networksAtDeploy = fake.networks;
      const ServiceStatus = { RunningTasks: 1, DesiredTasks: 1 };
      fake.services = [{ ID: "x", Version: { Index: 1 }, Spec: { Name: "x_x" }, ServiceStatus }];
      return "";
    };
    const stdin = "services:\n  x:\n    image: x:1\n";
    const { code, stderr } = await run("deploy-stack", { name: "x", deadlineSeconds: 30 }, { stdin });
    expect([code, stderr, networksAtDeploy]).to.deep.equal([0, "", []]);
  });

  describe("for a stack that is deployed already", () => {
    const compose = (one: string, two = "two:2"): string =>
      `services:\n  one:\n    image: ${one}\n  two:\n    image: ${two}\n`;
    /** The input of `docker stack deploy`. */
    const given = (): string =>
      changes()
        .flatMap((change) => /--resolve-image=never --compose-file - x <([^]*)>$/.exec(change)?.slice(1) ?? [])
        .join("\n");
    /** The stack's services after the last deployment. */
    const settle = (): void => {
      const { services } = parse(given()) as {
        services: Record<string, { image: string; deploy: { labels: Record<string, string> } }>;
      };
      fake.services = Object.entries(services).map(([name, { image, deploy }]) => ({
        ID: name,
        Version: { Index: 1 },
        Spec: { Name: `x_${name}`, Labels: deploy.labels, Mode: {}, TaskTemplate: { ContainerSpec: { Image: image } } },
        ServiceStatus: { RunningTasks: 1, DesiredTasks: 1 },
      }));
      fake.changes.length = 0;
      fake.digestRequests.length = 0;
    };
    const deploy = async (stdin: string, deadlineSeconds = 90): Promise<VerbResult> =>
      run("deploy-stack", { name: "x", deadlineSeconds }, { stdin });
    beforeEach(async () => {
      for (const [reference, digest] of [
        ["one:1", "sha256:11"],
        ["two:2", "sha256:22"],
      ] as const)
        fake.digests.set(reference, digest);
      fake.services = [
        {
          ID: "z",
          Version: { Index: 1 },
          Spec: { Name: "x_zero", Mode: {}, TaskTemplate: {} },
          ServiceStatus: { RunningTasks: 1, DesiredTasks: 1 },
        },
      ];
      expect(await deploy(compose("one:1"))).to.deep.equal({ code: 0, stdout: "", stderr: "" });
      expect(fake.digestRequests.sort()).to.deep.equal(["one:1", "two:2"]);
      expect(given()).to.include("image: one:1@sha256:11\n").and.to.include("image: two:2@sha256:22\n");
      settle();
      // from here on no registry answers, unless a test enables one
      fake.digests.clear();
    });

    it("changes nothing if the text is the same, even with another deadline", async () => {
      for (const deadlineSeconds of [90, 100])
        expect((await deploy(compose("one:1"), deadlineSeconds)).code).to.equal(0);
      expect([fake.changes, fake.digestRequests]).to.deep.equal([[], []]);
    });

    it("deploys again if a service is missing, with the digests of the others", async () => {
      fake.services = fake.services.slice(0, 1);
      fake.digests.set("two:2", "sha256:new").set("one:1", "sha256:moved");
      expect((await deploy(compose("one:1"))).code).to.equal(0);
      expect(given()).to.include("image: one:1@sha256:11\n").and.to.include("image: two:2@sha256:new\n");
    });

    it("asks the registry only for new references", async () => {
      fake.digests.set("two:3", "sha256:33");
      expect((await deploy(compose("one:1", "two:3"))).code).to.equal(0);
      expect(fake.digestRequests).to.deep.equal(["two:3"]);
      expect(given()).to.include("image: one:1@sha256:11\n").and.to.include("image: two:3@sha256:33\n");
    });

    it("deploys nothing if the registry does not know a new reference", async () => {
      const { code, stderr } = await deploy(compose("one:1", "two:3"));
      expect([code, fake.changes]).to.deep.equal([1, []]);
      expect(stderr).to.match(
        /^stack x: cannot resolve the image "two:3": .*manifest unknown: two:3.* Nothing was deployed; correct the reference or its login in swarm:registries, or try again when the managers can reach the registry\.\n$/,
      );
    });

    it("does not deploy a Traefik that is incompatible with the managers' engines", async () => {
      fake.nodes = [nodeWithEngine(second, "29.8.0")];
      const { code, stderr } = await deploy(compose("one:1", "traefik:v2.9"));
      expect([code, stderr, fake.changes, fake.digestRequests]).to.deep.equal([
        1,
        `stack x: nothing is deployed. traefik:v2.9: Docker 29 (${second} with 29.8.0) refuses its API version, so it routes no requests; set images.traefik to 2.11.31, or to 3.6.1 or later.\n`,
        [],
        [],
      ]);
    });

    it("repeats a rollout that Docker gave up", async () => {
      fake.services = fake.services.map((service) => ({
        ...(service as object),
        UpdateStatus: { State: "paused", Message: "why" },
      }));
      expect((await deploy(compose("one:1"))).code, "since the fake one stays paused").to.equal(1);
      expect(given()).to.include("image: one:1@sha256:11\n");
    });
  });

  it("removes no stack whose networks other services use", async () => {
    const service = (stack: string, networks: readonly string[]): object => ({
      ID: `${stack}_web`,
      Version: { Index: 1 },
      Spec: {
        Name: `${stack}_web`,
        Labels: { "com.docker.stack.namespace": stack },
        TaskTemplate: { Networks: networks.map((Target) => ({ Target })) },
      },
    });
    fake.networks = [{ Id: "n1", Name: "vault", Labels: { "com.docker.stack.namespace": "vault" } }];
    fake.services = [service("vault", ["n1"]), service("shop", ["n1"]), service("blog", ["n2"])];
    const remove = async (): Promise<VerbResult> => run("remove-stack", { name: "vault", deadlineSeconds: 30 });
    expect(await remove()).to.deep.include({
      code: 1,
      stderr: "stack vault: shop_web uses its network vault; remove or change these services first.\n",
    });
    expect(changes()).to.deep.equal([]);
    fake.services = [service("vault", ["n1"])];
    expect((await remove()).code).to.equal(0);
    expect(changes()).to.deep.equal(["command: docker stack rm vault"]);
  });

  it("removes a stack in a second attempt if the swarm still counts a task as a user of its network", async () => {
    const codes = [1, 0];
    fake.commandCode = () => codes.shift() ?? 0;
    expect((await run("remove-stack", { name: "vault", deadlineSeconds: 30 })).code).to.equal(0);
    expect(changes()).to.deep.equal(["command: docker stack rm vault", "command: docker stack rm vault"]);
  });

  it("reports immediately that the new version of a service does not start, and why", async () => {
    fake.services = [
      {
        ID: "x",
        Version: { Index: 1 },
        Spec: { Name: "x_x" },
        ServiceStatus: { RunningTasks: 1, DesiredTasks: 1 },
        UpdateStatus: { State: "rollback_completed" },
      },
    ];
    fake.tasks = [
      {
        ID: "t",
        ServiceID: "x",
        NodeID: "n",
        DesiredState: "shutdown",
        Status: { State: "rejected", Err: "No such image: x:2" },
        Spec: { ContainerSpec: { Image: "x:2" } },
      },
    ];
    const { code, stderr } = await run(
      "deploy-stack",
      { name: "x", deadlineSeconds: 600 },
      { stdin: "services: {}\n" },
    );
    expect(code).to.equal(1);
    expect(stderr).to.equal(
      `stack x: does not run; ${advice} (x_x: its new version did not start, so Docker rolled back to the previous one)\n  x_x: x:2 on n: rejected No such image: x:2\n`,
    );
  });

  it("reports after the deadline which service does not run", async () => {
    fake.services = [
      {
        ID: "x",
        Version: { Index: 1 },
        Spec: { Name: "x_x", Mode: {} },
        ServiceStatus: { RunningTasks: 0, DesiredTasks: 1 },
      },
    ];
    const { code, stderr } = await run("deploy-stack", { name: "x", deadlineSeconds: 1 }, { stdin: "services: {}\n" });
    expect(code).to.equal(1);
    expect(stderr.split("\n")[0]).to.equal(
      `stack x: does not run; ${advice} (timed out after 1 seconds waiting for stack x to run. Last state: x_x: 0 of 1 tasks run.)`,
    );
  });

  it("does not wait for the route on a manager that joins the swarm later", async () => {
    fake.services = [];
    fake.nodes = fake.nodes.filter(({ ID }) => ID === `id-${first}`);
    let asked = 0;
    fake.commandOutput = (command) => {
      if (!command.includes("http://127.0.0.1/y")) return "";
      asked += 1;
      return "200";
    };
    const { code, stderr } = await run(
      "deploy-stack",
      { name: "x", deadlineSeconds: 20, route: "/y" },
      { stdin: "services: {}\n" },
    );
    expect([code, stderr, asked]).to.deep.equal([0, "", 1]);
  });

  it("reports each manager's answer and Traefik's logs if a route does not answer", async () => {
    fake.services = [];
    const { code, stderr } = await run(
      "deploy-stack",
      { name: "x", deadlineSeconds: 1, route: "/y" },
      { stdin: "services: {}\n" },
    );
    expect(code).to.equal(1);
    const answers = access.managers.map(({ name }) => `${name}: `).join(", ");
    expect(stderr.split("\n").slice(0, 2)).to.deep.equal([
      `stack x: /y does not answer through Traefik (timed out after 1 seconds waiting for /y to answer on every manager. Last state: ${answers}.)`,
      `Traefik and its proxy on ${first}:`,
    ]);
  });
});

describe("a rollout", () => {
  it("finds tasks that have been starting for minutes", () => {
    const task = (ID: string, State: string, seconds: number, DesiredState = "running"): SwarmTask => ({
      ID,
      ServiceID: "x",
      DesiredState,
      Status: { State, Timestamp: new Date(Date.UTC(2026) - seconds * 1000).toISOString() },
      Spec: {},
    });
    const tasks = [
      task("late", "starting", 200),
      task("young", "starting", 100),
      task("pulls", "preparing", 900),
      task("goes", "starting", 900, "shutdown"),
      task("runs", "running", 900),
      { ...task("checked", "starting", 400), Spec: { ContainerSpec: { Healthcheck: { StartPeriod: 300e9 } } } },
    ];
    expect(stuckTasks(tasks, Date.UTC(2026), 180).map(({ ID }) => ID)).to.deep.equal(["late"]);
  });

  it("is awaited from its start to its end, unless Docker gives it up", () => {
    const service = (State: string | undefined, running: number, more: Partial<SwarmService> = {}): SwarmService => ({
      ID: "x",
      Version: { Index: 1 },
      Spec: { Name: "x_x", Mode: {}, TaskTemplate: {} },
      ServiceStatus: { RunningTasks: running, DesiredTasks: 2 },
      ...(State === undefined ? {} : { UpdateStatus: { State, Message: "why" } }),
      ...more,
    });
    const judge = (one: SwarmService, seconds = 60): string =>
      failedRollout(one) ?? unreadyReason(one, seconds) ?? "runs";
    expect(judge(service(undefined, 1))).to.equal("x_x: 1 of 2 tasks run");
    expect(judge(service(undefined, 2), 0), "a new service").to.equal("runs");
    expect(judge(service(undefined, 2, { PreviousSpec: {} }), 4), "just deployed").to.equal(
      "x_x: its rollout may not have started yet",
    );
    expect(judge(service(undefined, 2, { PreviousSpec: {} }), 5), "with nothing to roll out").to.equal("runs");
    expect(judge(service("updating", 2))).to.equal("x_x: rollout updating why");
    expect(judge(service("completed", 2, { PreviousSpec: {} }), 4)).to.equal("runs");
    expect(judge(service("completed", 1))).to.equal("x_x: 1 of 2 tasks run");
    const other = (Mode: SwarmService["Spec"]["Mode"], desired: number, completed?: number): SwarmService => ({
      ...service(undefined, 0),
      Spec: { Name: "x_x", Mode, TaskTemplate: {} },
      ServiceStatus: {
        RunningTasks: 0,
        DesiredTasks: desired,
        ...(completed === undefined ? {} : { CompletedTasks: completed }),
      },
    });
    expect(judge(other({ Replicated: { Replicas: 0 } }, 0)), "without replicas").to.equal("runs");
    expect(judge(other({ ReplicatedJob: { TotalCompletions: 2 } }, 2, 1))).to.equal("x_x: 0 of 2 tasks run");
    expect(judge(other({ ReplicatedJob: { TotalCompletions: 2 } }, 2, 2)), "a job that is done").to.equal("runs");
    expect(judge(other({ GlobalJob: {} }, 0, 3)), "a job on all nodes that is done").to.equal("runs");
    expect(judge(service("rollback_started", 2))).to.equal("x_x: rollout rollback_started why");
    expect(judge(service("rollback_completed", 2))).to.equal(
      "x_x: its new version did not start, so Docker rolled back to the previous one",
    );
    for (const State of ["paused", "rollback_paused"])
      expect(judge(service(State, 2))).to.equal("x_x: Docker paused its rollout: why");
  });
});
