import { expect } from "chai";
import type { SwarmTask } from "../../../ops/swarm/services";
import type { NodeSpec } from "../../../settings/specs";
import { swarmNode } from "../../support/swarm";
import { first, nodeWithEngine, second, specOf, useVerbs, type VerbResult } from "../../support/verbs";

describe("admit-node", () => {
  const { fake, run, changes, hasGivenToken } = useVerbs();

  /** Admits a node that joins when it gets its token. Default: the second manager. */
  async function admit(
    changes: Partial<NodeSpec> = {},
    { before = "", name = second, joined = swarmNode(name), joins: isTime = hasGivenToken } = {},
  ): Promise<VerbResult> {
    const others = fake.nodes.filter(({ ID }) => ID !== `id-${name}`);
    fake.nodes = others;
    fake.changes.length = 0;
    const joins = setInterval(() => {
      if (isTime()) {
        fake.nodes = [...others, joined];
        clearInterval(joins);
      }
    }, 100);
    try {
      return await run("admit-node", { ...specOf(name), ...changes }, { before });
    } finally {
      clearInterval(joins);
    }
  }

  it("admits a manager: sends it the join token, labels it when it is reachable, and makes a new token", async () => {
    const rotated: (string | null)[] = [];
    fake.applySwarmUpdate = (_, query) => {
      rotated.push(query.get("rotateManagerToken"), query.get("rotateWorkerToken"));
    };
    expect(await admit()).to.deep.equal({ code: 0, stdout: `{"labels":["az"]}\n`, stderr: "" });
    expect(changes()[0]).to.match(
      /^command: .*install -D -m 600 \/dev\/stdin \/etc\/swarm\/join-token.* <SWMTKN-1-now-manager>$/,
    );
    expect(changes().slice(1)).to.deep.equal([
      `POST /nodes/id-${second}/update ${JSON.stringify({ Role: "manager", Availability: "active", Labels: { az: "az1" } })}`,
      'POST /swarm/update {"Name":"default","Labels":{"swarm.manager-token-rotated":"TIME"}}',
    ]);
    expect(rotated).to.deep.equal(["true", "false"]);
  });

  it("admits a booting worker with one connection to a manager, however often it checks the worker", async () => {
    fake.refusals = 1;
    expect((await admit({}, { name: "test-worker-az1-0" })).code).to.equal(0);
    expect(changes()[0]).to.match(/^command: .*\/etc\/swarm\/join-token.* <SWMTKN-1-now-worker>$/);
    expect(
      { refusals: fake.refusals, connections: fake.connections },
      "one to the manager, one to the worker",
    ).to.deep.equal({ refusals: 0, connections: 2 });
  });

  it("does not disturb a worker that boots with a token, and sends the current one if it has not joined soon", async () => {
    const worker = { name: "test-worker-az1-0" };
    expect((await admit({ holdsToken: true }, { ...worker, joins: () => fake.nodeRequests > 0 })).code).to.equal(0);
    expect(changes(), "its labels alone").to.deep.equal([
      `POST /nodes/id-${worker.name}/update ${JSON.stringify({ Role: "worker", Availability: "active", Labels: { az: "az1" } })}`,
    ]);
    expect((await admit({ holdsToken: true, readySeconds: 8 }, worker)).code).to.equal(0);
    expect(changes()[0]).to.match(/ <SWMTKN-1-now-worker>$/);
  });

  it("lets a node ask Consul for names, and no longer when Consul is turned off", async () => {
    const admitted = await admit({ consulServers: ["10.20.0.10", "10.20.0.11"] });
    expect(admitted).to.deep.equal({ code: 0, stdout: `{"labels":["az"],"asksConsul":true}\n`, stderr: "" });
    const [listener, unit, start, ...more] = changes().filter((change) => /consul/.test(change));
    expect(listener).to.match(/resolved\.conf\.d.* <\[Resolve\]\nDNSStubListenerExtra=169\.254\.53\.53\n>$/);
    expect(unit).to.include("ExecStart=iptables -w 60 -t raw -A PREROUTING ! -i lo -d 127.0.0.0/8 -j DROP\n");
    // a start that fails, e.g. because of systemd-resolved, must not open Consul's API to containers
    expect(unit).not.to.match(/^ExecStopPost=.* -t raw /m);
    expect(unit).to.include("-d 169.254.53.102 -j DNAT --to-destination 10.20.0.11\n");
    expect(unit).to.include("resolvectl dns consul0 169.254.53.101:8600 169.254.53.102:8600\n");
    expect(start).to.match(/systemctl restart swarm-consul-names\.service/);
    expect(more).to.deep.equal([]);

    expect((await admit({}, { before: admitted.stdout })).stdout).to.equal(`{"labels":["az"]}\n`);
    const removed = changes().filter((change) => /consul/.test(change));
    expect(removed.map((change) => /disable --now \S+/.exec(change)?.[0])).to.deep.equal([
      "disable --now swarm-consul-names.service;",
    ]);
    await admit({}, { before: `{"labels":["az"]}` });
    expect(changes().filter((change) => /consul/.test(change))).to.deep.equal([]);
  });

  const traefik = (image: string): object => ({
    ID: "t",
    Version: { Index: 1 },
    Spec: { Name: "traefik_traefik", Mode: { Global: {} }, TaskTemplate: { ContainerSpec: { Image: image } } },
  });

  it("refuses a manager whose engine is incompatible with the running Traefik, and does not label it", async () => {
    fake.services = [traefik("traefik:v2.9@sha256:00")];
    const { code, stderr } = await admit({}, { joined: nodeWithEngine(second, "29.8.0") });
    expect([code, stderr]).to.deep.equal([
      1,
      `${second}: its Docker Engine is not compatible with this swarm. traefik:v2.9: Docker 29 (${second} with 29.8.0) refuses its API version, so it routes no requests; set images.traefik to 2.11.31, or to 3.6.1 or later.\n`,
    ]);
    expect(changes().slice(1)).to.deep.equal([]);
  });

  it("refuses the faulty engine for encrypted overlays, but admits a good one next to it, with a message", async () => {
    const worker = "test-worker-az1-0";
    fake.networks = [{ Name: "proxy", Driver: "overlay", Options: { encrypted: "" } }];
    fake.nodes = fake.nodes.map((node) =>
      node.ID === `id-${second}`
        ? nodeWithEngine(second, "29.1.3")
        : nodeWithEngine(node.Description?.Hostname ?? "", "28.5.2"),
    );
    const good = await admit({}, { name: worker, joined: nodeWithEngine(worker, "28.5.2") });
    const faulty = await admit({}, { joined: nodeWithEngine(second, "29.1.3") });
    fake.networks = [];
    expect([good.code, good.stderr.split("\n")[0]]).to.deep.equal([
      0,
      `encrypted overlay networks: ${second} with 29.1.3 and the other nodes drop each other's packets (moby/moby#51798); install Docker 29.2.1 or later on these nodes.`,
    ]);
    expect([
      faulty.code,
      faulty.stderr.startsWith(
        `${second}: its Docker Engine is not compatible with this swarm. encrypted overlay networks: `,
      ),
    ]).to.deep.equal([1, true]);
  });

  it("removes labels that the program set earlier and that are no longer wanted, but no others", async () => {
    const joined = swarmNode(second, {
      Spec: { Role: "manager", Availability: "active", Labels: { az: "az0", disk: "ssd", own: "kept" } },
    });
    expect((await admit({}, { before: `{"labels":["az","disk"]}`, joined })).code).to.equal(0);
    expect(fake.nodes.find(({ ID }) => ID === joined.ID)?.Spec.Labels).to.deep.equal({ own: "kept", az: "az1" });
  });

  it("admits a manager only when the stack's global services run on it", async () => {
    const service = (name: string, mode: object): object => ({
      ID: name,
      Version: { Index: 1 },
      Spec: { Name: name, Mode: mode, TaskTemplate: {} },
    });
    const task = (node: string, state: string): SwarmTask => ({
      ID: state,
      ServiceID: "everywhere",
      NodeID: `id-${node}`,
      DesiredState: "running",
      Status: { State: state },
      Spec: {},
    });
    fake.services = [service("everywhere", { Global: {} }), service("somewhere", { Replicated: { Replicas: 1 } })];
    for (const tasks of [[task(first, "running")], [task(second, "starting")]]) {
      fake.tasks = tasks;
      const { code, stderr } = await admit({ stacks: ["x"], readySeconds: 5 });
      expect(code).to.equal(1);
      expect(stderr.split("\n")[0]).to.match(
        new RegExp(`^stack x: does not run on ${second}; .*Last state: everywhere: (no task|starting)\\.`),
      );
    }
    fake.tasks = [task(second, "running")];
    expect(await admit({ stacks: ["x"] })).to.deep.equal({ code: 0, stdout: `{"labels":["az"]}\n`, stderr: "" });
  });
});
