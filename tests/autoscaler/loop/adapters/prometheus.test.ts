import { expect } from "chai";
import { clusterMetricsQuery } from "../../../../autoscaler/loop/cluster-metrics";
import { Prometheus } from "../../../../autoscaler/loop/adapters/prometheus";
import { Alertmanager } from "../../../../autoscaler/loop/adapters/alertmanager";
import { metricsAnswer, WebServer } from "../../../support/web";

describe("Prometheus", () => {
  const servers: WebServer[] = [];
  const start = async (answer: ConstructorParameters<typeof WebServer>[0]): Promise<WebServer> => {
    const server = new WebServer(answer);
    servers.push(server);
    await server.start();
    return server;
  };
  after(() => {
    for (const server of servers) server.stop();
  });

  it("asks one question for all figures", async () => {
    const newest = Math.floor(Date.now() / 1000) * 1000;
    const server = await start(() => ({ body: metricsAnswer(0.8, 6, newest, "60s", ["az1", "az2"]) }));
    const metrics = await Prometheus.at([`${server.address}/base/`]).read(60);
    expect(metrics.cpu).to.deep.equal({ ratio: 0.8, nodes: 6, newestSampleAt: newest });
    expect(Object.keys(metrics.zoneCpu)).to.deep.equal(["az1", "az2"]);
    expect(server.requests.map(({ url }) => [url.pathname, url.searchParams.get("query")])).to.deep.equal([
      ["/base/api/v1/query", clusterMetricsQuery],
    ]);
  });

  it("reads each signal with its own query, and says why one has no value", async () => {
    const server = await start(({ url }) => {
      const text = url.searchParams.get("query");
      if (text === "sum(") return { status: 400, body: "parse error" };
      const queue = { status: "success", data: { resultType: "vector", result: [{ metric: {}, value: [1, "640"] }] } };
      return { body: text === "sum(queue)" ? JSON.stringify(queue) : metricsAnswer(0.8, 6, Date.now()) };
    });
    const { cpu, signals } = await Prometheus.at([server.address]).read(60, [
      { name: "queue", query: "sum(queue)" },
      { name: "broken", query: "sum(" },
    ]);
    expect(cpu?.ratio).to.equal(0.8);
    expect(signals?.["queue"]).to.deep.equal({ value: 640 });
    expect(signals?.["broken"]).to.have.property("fault").that.includes("400");
  });

  it("asks the next one if the first does not answer, answers with an error, or has no fresh utilisation", async () => {
    const now = Date.now();
    const bad = await Promise.all([
      start(() => ({ status: 503, body: "starting" })),
      start(() => ({ body: "<html>" })),
      start(() => ({ body: JSON.stringify({ status: "success", data: { resultType: "vector", result: [] } }) })),
      start(() => ({ body: metricsAnswer(0.1, 3, now - 300_000) })),
    ]);
    const good = await start(() => ({ body: metricsAnswer(0.7, 3, now) }));
    const urls = ["http://127.0.0.1:1", ...bad.map(({ address }) => address)];
    expect((await Prometheus.at([...urls, good.address]).read(60)).cpu?.ratio).to.equal(0.7);
    // none is fresh: the newest, whose age the decision checks
    expect((await Prometheus.at(urls).read(60)).cpu).to.deep.equal({
      ratio: 0.1,
      nodes: 3,
      newestSampleAt: now - 300_000,
    });
  });

  const faults: readonly (readonly [string, string, RegExp])[] = [
    [
      "nothing listens",
      "http://127.0.0.1:1",
      /^GET http:\/\/127\.0\.0\.1:1\/api\/v1\/query: no response \(.*ECONNREFUSED/,
    ],
    [
      "the name is unknown",
      "http://nowhere.invalid:9090",
      /^GET http:\/\/nowhere\.invalid:9090\/api\/v1\/query: no response/,
    ],
  ];
  for (const [what, url, message] of faults) {
    it(`has no CPU utilisation and reports why if ${what}`, async () => {
      const { cpu, fault } = await Prometheus.at([url]).read(60);
      expect(cpu).to.equal(undefined);
      expect(fault?.code === "prometheus-unreachable" && fault.message).to.match(message);
    });
  }

  it("waits for no response longer than a few seconds", async () => {
    const server = await start(() => undefined);
    const begun = Date.now();
    const { fault } = await Prometheus.at([server.address]).read(60);
    expect(Date.now() - begun).to.be.at.least(3900);
    expect(fault?.code === "prometheus-unreachable" && fault.message).to.match(/timeout after 4 seconds/);
  });
});

describe("Alertmanager", () => {
  const now = Date.UTC(2026, 10, 24, 10);
  const event = {
    operation: "x@1",
    phase: "done" as const,
    kind: "scale-out" as const,
    from: 3,
    to: 5,
    why: "CPU of the cluster is 90 %.",
    nodes: ["az1-1", "az2-1"],
    seconds: 95,
    at: now,
  };

  it("receives the event on every instance, also if one fails", async () => {
    const servers = [
      new WebServer(() => ({ body: "" })),
      new WebServer(() => ({ status: 400, body: "bad label" })),
      new WebServer(() => ({ body: "" })),
    ];
    const urls = await Promise.all(servers.map(async (server) => server.start()));
    const said: string[] = [];
    const target = new Alertmanager(
      ["http://127.0.0.1:1", ...urls],
      () => "prod",
      { now: () => now },
      (line) => {
        said.push(line);
      },
    );
    await target.scaled(event);
    for (const server of servers) server.stop();
    expect(servers.map(({ requests }) => requests.map(({ method, url }) => `${method} ${url.pathname}`))).to.deep.equal(
      [["POST /api/v2/alerts"], ["POST /api/v2/alerts"], ["POST /api/v2/alerts"]],
    );
    expect(JSON.parse(servers[2]?.requests[0]?.body ?? "")).to.deep.equal([
      {
        labels: {
          alertname: "ScaleEvent",
          severity: "info",
          cluster: "prod",
          direction: "out",
          operation: "x@1",
          phase: "done",
        },
        annotations: {
          summary: "3 → 5 workers",
          from: "3",
          to: "5",
          why: "CPU of the cluster is 90 %.",
          nodes: "az1-1, az2-1",
          took: "95 s",
        },
        startsAt: "2026-11-24T10:00:00.000Z",
        endsAt: "2026-11-24T10:05:00.000Z",
      },
    ]);
    expect(said).to.have.length(2);
    expect(said.join("\n"))
      .to.match(/ScaleEvent was not delivered; .*ECONNREFUSED/)
      .and.to.match(/400 Bad Request: bad label/);
  });

  it("receives one alert for all ticks without a CPU utilisation", async () => {
    const server = new WebServer(() => ({ body: "" }));
    const target = new Alertmanager(
      [await server.start()],
      () => "prod",
      { now: () => now },
      () => undefined,
    );
    await target.blind({
      since: now - 30_000,
      gate: {
        name: "metrics",
        side: "in",
        role: "guard",
        passed: false,
        reason: { reading: { code: "stale", ageSeconds: 90 }, staleAfterSeconds: 60 },
      },
    });
    server.stop();
    expect(JSON.parse(server.requests[0]?.body ?? "[]")).to.deep.equal([
      {
        labels: { alertname: "AutoscalerBlind", severity: "warning", cluster: "prod" },
        annotations: {
          summary: "The autoscaler has no usable CPU metrics",
          description:
            "The newest CPU sample is 90 s old; a removal needs a CPU sample from the last 60 s. " +
            "The autoscaler removes only dead workers, and adds workers only for pending tasks, minimums and repairs. " +
            "Check `docker service ps monitoring_prometheus monitoring_node-exporter`.",
        },
        startsAt: "2026-11-24T09:59:30.000Z",
        endsAt: "2026-11-24T10:02:00.000Z",
      },
    ]);
  });
});
