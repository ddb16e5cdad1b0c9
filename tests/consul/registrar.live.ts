import { createServer as createTcpServer, type AddressInfo } from "node:net";
import { expect } from "chai";
import { dockerService, dockerTask } from "../support/consul";
import { ConsulRegistrar } from "../support/consul-registrar";
import { ConsulServers } from "../support/consul-servers";
import { until } from "../support/until";

describe("the registrar of Consul", () => {
  const servers = new ConsulServers();
  const registrar = new ConsulRegistrar(servers);
  const { withOutput } = registrar;
  let database: ReturnType<typeof createTcpServer> | undefined;
  let databasePort = 0;
  let metrics = "";

  const put = async (path: string, value: unknown): Promise<void> => {
    const { status, text } = await servers.ask("m1", path, { method: "PUT", body: JSON.stringify(value) });
    expect(status, text).to.equal(200);
  };

  before(async () => {
    await servers.startAll();
    await put("/v1/acl/policy", { Name: "read-config", Rules: 'key_prefix "config/" { policy = "read" }' });
    await put("/v1/acl/token/00000000-0000-0000-0000-000000000002", { Policies: [{ Name: "read-config" }] });
    await put("/v1/kv/config/motd", "hello");
    database = createTcpServer((socket) => socket.end()).listen(0, "127.0.0.1");
    await until("the database", () => database?.listening);
    databasePort = (database.address() as AddressInfo).port;
    metrics = await registrar.start("m1", {
      orders: { addresses: ["127.0.0.1"], port: databasePort, tags: ["primary"] },
    });
  });

  after(async () => {
    await registrar.remove();
    database?.close();
    await servers.remove();
  });

  it("registers a service, and every server answers its name", async () => {
    await registrar.listed("the service outside the swarm", ["orders"]);
    registrar.show(
      [dockerService("shop_web", { "consul.port": "8080", "consul.tags": "v2" })],
      [
        dockerTask("t1", "shop_web", { proxy: "10.0.1.7" }),
        dockerTask("t2", "shop_web", { proxy: "10.0.1.8" }),
        dockerTask("t3", "shop_web", { proxy: "10.0.1.9" }, { Status: { State: "starting" } }),
      ],
    );
    await registrar.listed("a new service", ["orders", "shop-web"]);
    for (const name of servers.names) {
      const addresses = (): Promise<string[]> => registrar.addresses("shop-web", name);
      await until(`${name} to answer`, async () => (await addresses()).length === 2, withOutput);
      expect(await addresses()).to.deep.equal(["10.0.1.7", "10.0.1.8"]);
    }
    const records = await registrar.resolver("m3").resolveSrv("v2.shop-web.service.consul");
    expect(records.map(({ port }) => port)).to.deep.equal([8080, 8080]);
  });

  it("registers the others if Consul refuses a service, and names that", async () => {
    const { services, tasks } = registrar.swarm;
    // Several, because it depends on timing whether Consul closes the connection before the registrar reads the refusal.
    const big = Array.from({ length: 8 }, (_, index) => `big_${index}`);
    const labels = { "consul.tags": "x".repeat(600_000) };
    registrar.show(
      [...services, ...big.map((name) => dockerService(name, labels)), dockerService("shop_api")],
      [...tasks, ...[...big, "shop_api"].map((name) => dockerTask(`t-${name}`, name))],
    );
    await registrar.listed("the other service", ["orders", "shop-api", "shop-web"]);
    expect(registrar.output).to.include("registrar: big-0: PUT /v1/txn: 413").and.not.to.include("EPIPE");
    registrar.show(services, tasks);
  });

  it("removes it, and leaves alone what others registered", async () => {
    const body = JSON.stringify({ Node: "vm1", Address: "10.0.9.9", Service: { Service: "legacy", Port: 80 } });
    expect((await servers.ask("m1", "/v1/catalog/register", { method: "PUT", body })).text).to.equal("true");
    registrar.show([], []);
    await registrar.listed("no ended service", ["legacy", "orders"]);
    // what an administrator lets everybody read
    expect((await servers.ask("m2", "/v1/kv/config/motd", { secret: "" })).status).to.equal(200);
  });

  it("takes 200 services and lets them go", async () => {
    const names = Array.from({ length: 200 }, (_, index) => `app-${index}`);
    registrar.show(
      names.map((name) => dockerService(name)),
      names.map((name, index) => dockerTask(`t-${name}`, name, { proxy: `10.0.2.${index}` })),
    );
    await registrar.listed("200 more services", ["legacy", "orders", ...names]);
    registrar.show([], []);
    await registrar.listed("none of them", ["legacy", "orders"]);
  });

  it("resolves a service outside the swarm while its port answers", async () => {
    const found = (): Promise<string[]> => registrar.addresses("primary.orders");
    await until("its address", async () => (await found()).join() === "127.0.0.1", withOutput);
    database?.close();
    await until("no address", async () => (await found()).length === 0, withOutput);
    // the registrar counts what it has written
    const line = `swarm_consul_external_up{consul_service="orders",address="127.0.0.1:${databasePort}"} 0`;
    const isReported = async (): Promise<boolean> => (await (await fetch(`${metrics}/metrics`)).text()).includes(line);
    await until("the metric", isReported, withOutput);
  });

  it("reports the servers and the catalogue", async () => {
    const wanted = [
      "leader 1",
      "failure_tolerance 1",
      ...servers.names.map((name) => `server_healthy{node="${name}"} 1`),
    ];
    const reported = async (): Promise<boolean> => {
      const page = await (await fetch(`${metrics}/metrics`)).text();
      return wanted.every((line) => page.includes(`swarm_consul_${line}`));
    };
    await until("three healthy servers", reported, withOutput);
    expect((await fetch(`${metrics}/healthz`)).status).to.equal(200);
  });

  it("names resolve while two of three servers are lost, and the catalogue follows the swarm when one is back", async () => {
    await Promise.all([servers.stop("m2"), servers.stop("m3")]);
    expect(await registrar.addresses("legacy", "m1")).to.deep.equal(["10.0.9.9"]);
    registrar.show([dockerService("late")], [dockerTask("late", "late")]);
    const reported = async (): Promise<boolean> =>
      (await (await fetch(`${metrics}/metrics`)).text()).includes("swarm_consul_leader 0");
    await until("the loss in the metrics", reported, withOutput);
    expect(await registrar.addresses("legacy", "m1")).to.deep.equal(["10.0.9.9"]);
    servers.start("m3");
    await until("the new service", async () => (await registrar.catalogue("m3")).includes("late"), withOutput);
  });

  it("ends if the server on its own manager is down, so that the swarm starts it on another one", async () => {
    await servers.stop("m1");
    await until("its end", () => registrar.exitCode === 1, withOutput);
  });
});
