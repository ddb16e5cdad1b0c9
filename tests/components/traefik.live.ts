import { readFileSync } from "node:fs";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer as createHttpServer, request } from "node:http";
import { request as httpsRequest, type RequestOptions } from "node:https";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import { parse } from "yaml";
import { TraefikServer, type FakeService } from "../support/traefik-server";
import { htpasswd } from "../support/htpasswd";
import { until } from "../support/until";

/** Blocks of YAML in docs/services.md. */
const examples = readFileSync(join(__dirname, "..", "..", "docs", "services.md"), "utf8")
  .split("```yaml\n")
  .slice(1)
  .map((block) => parse(block.split("```")[0] ?? "") as Record<string, unknown>);

/** The example that has a key. */
function example(key: string, has: string): Record<string, unknown> {
  const found = examples.find((one) => key in one && JSON.stringify(one[key]).includes(has));
  if (found === undefined) throw new Error(`docs/services.md: no example with ${key} and ${has}`);
  return found[key] as Record<string, unknown>;
}

const traefik = "127.0.6.1";
const tasks = "127.0.6.2";
const client = "127.0.6.8";
const stranger = "127.0.6.9";

/** A service of the swarm whose task is a server of this test. */
function service(labels: Readonly<Record<string, string>>): FakeService {
  return { addresses: [tasks], labels: { "traefik.enable": "true", ...labels } };
}

interface Answer {
  readonly status: number | undefined;
  readonly headers: Readonly<Record<string, unknown>>;
  readonly body: string;
}

/** Sends a request. The body's parts are sent with a pause between them. */
async function ask(
  url: string,
  {
    parts = [],
    pauseSeconds = 0,
    ...options
  }: RequestOptions & { parts?: readonly Buffer[]; pauseSeconds?: number } = {},
): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const send = url.startsWith("https:") ? httpsRequest : request;
    const sent = send(url, { agent: false, localAddress: client, ...options }, (response) => {
      text(response).then((body) => {
        resolve({ status: response.statusCode, headers: response.headers, body });
      }, reject);
    });
    sent.on("error", reject);
    void (async () => {
      for (const part of parts) {
        sent.write(part);
        await sleep(pauseSeconds * 1000);
      }
      sent.end();
    })();
  });
}

describe("Traefik as it is deployed", () => {
  const { db } = example("services", "traefik.tcp") as { db: { deploy: { labels: Record<string, string> } } };
  const { "swarm:publish": published } = example("config", "swarm:publish") as { "swarm:publish": object };
  const cidrs = ["192.0.2.0/24"];
  const slow = new Set<() => void>();
  const web = createHttpServer((asked, response) => {
    if (asked.url === "/slow") slow.add(() => response.end());
    else void text(asked).then((body) => response.end(`${body.length} bytes`));
  });
  /** Speaks first, as MySQL and SMTP servers do. */
  const database = createServer((socket) => {
    socket.write("welcome ");
    socket.once("data", (said) => socket.end(said));
  });
  const broker = createServer((socket) => {
    socket.once("data", (header) => socket.end(header.toString("hex")));
  });
  const echo = createSocket("udp4", (message, from) => {
    echo.send(message, from.port, from.address);
  });

  const server = new TraefikServer({
    address: traefik,
    settings: {
      publish: {
        ...published,
        mqtt: { port: 1883, cidrs },
        syslog: { port: 5514, protocol: "udp", cidrs },
        unused: { port: 5999, cidrs },
      },
      traefik: { accessLog: true, maxRequestsPerClient: 2, maxRequestMegabytes: 1, flags: ["--log.level=WARN"] },
    },
    files: { "headers.yml": JSON.stringify({ http: example("http", "headers") }) },
    dashboardUsers: htpasswd("alice", "open sesame"),
    services: {
      db_db: service(db.deploy.labels),
      mqtt_broker: service({
        "traefik.tcp.routers.mqtt.entrypoints": "mqtt",
        "traefik.tcp.routers.mqtt.rule": "HostSNI(`*`)",
        "traefik.tcp.services.mqtt.loadbalancer.server.port": "1883",
        "traefik.tcp.services.mqtt.loadbalancer.proxyprotocol.version": "2",
      }),
      logs_syslog: service({
        "traefik.udp.routers.syslog.entrypoints": "syslog",
        "traefik.udp.services.syslog.loadbalancer.server.port": "5514",
      }),
      shop_web: service({
        "traefik.http.routers.shop.rule": "PathPrefix(`/`)",
        "traefik.http.routers.shop.middlewares": "headers@file",
        "traefik.http.services.shop.loadbalancer.server.port": "8000",
      }),
    },
  });

  before(async () => {
    web.listen(8000, tasks);
    database.listen(5432, tasks);
    broker.listen(1883, tasks);
    echo.bind(5514, tasks);
    await Promise.all([web, database, broker, echo].map((one) => once(one, "listening")));
    await server.start();
  });

  after(async () => {
    await server.stop();
    for (const end of slow) end();
    for (const one of [web, database, broker, echo]) one.close();
  });

  /** What a server says to a text before it ends the connection. */
  async function talk(port: number, said: string): Promise<string> {
    const socket = connect({ host: traefik, port, localAddress: client });
    socket.write(said);
    return text(socket);
  }

  it("passes TCP on to the example of the documentation, also if the server speaks first", async () => {
    expect(await talk(5432, "select 1")).to.equal("welcome select 1");
  });

  it("tells a service the client's address in a PROXY header", async () => {
    // https://www.haproxy.org/download/3.0/doc/proxy-protocol.txt, section 2.2: signature, version, family, length,
    // source
    const address = Buffer.from(client.split(".").map(Number)).toString("hex");
    expect(await talk(1883, "hello")).to.match(new RegExp(`^0d0a0d0a000d0a515549540a2111000c${address}`));
  });

  it("passes UDP on, and the answer back", async () => {
    const socket = createSocket("udp4");
    const answer = once(socket, "message");
    socket.send("log this", 5514, traefik);
    expect(String((await answer)[0])).to.equal("log this");
    socket.close();
  });

  it("serves HTTP on its own ports only", async () => {
    expect((await ask(server.url(80, "/"))).status).to.equal(200);
    expect((await ask(server.url(5999, "/"))).status).to.equal(404);
  });

  it("applies a middleware of the project's file", async () => {
    expect((await ask(server.url(80, "/"))).headers).to.include({ "x-frame-options": "DENY" });
  });

  it("refuses a body above the limit", async () => {
    const body = (bytes: number): Promise<Answer> =>
      ask(server.url(80, "/"), { method: "POST", parts: [Buffer.alloc(bytes)] });
    expect(await body(900_000)).to.deep.include({ status: 200, body: "900000 bytes" });
    expect((await body(1_100_000)).status).to.equal(413);
  });

  it("limits the open requests of each client", async () => {
    const open = [1, 2].map(() => ask(server.url(80, "/slow")));
    await until("two open requests", () => slow.size === 2);
    expect((await ask(server.url(80, "/"))).status).to.equal(429);
    expect((await ask(server.url(80, "/"), { localAddress: stranger })).status).to.equal(200);
    for (const end of slow) end();
    expect((await Promise.all(open)).map(({ status }) => status)).to.deep.equal([200, 200]);
  });

  it("shows the dashboard's data only with a password, and only over TLS", async () => {
    const host = `${traefik}:8080`;
    const path = "/api/overview";
    const status = async (scheme: string, auth?: string): Promise<number | undefined> =>
      (await ask(`${scheme}://${host}${path}`, { rejectUnauthorized: false, ...(auth === undefined ? {} : { auth }) }))
        .status;
    expect(await status("https")).to.equal(401);
    expect(await status("https", "alice:wrong")).to.equal(401);
    expect(await status("https", "alice:open sesame")).to.equal(200);
    expect(await status("http", "alice:open sesame")).to.equal(404);
  });

  it("logs requests but not the health checks, and takes flags of the settings", async () => {
    expect((await ask(server.url(80, "/.well-known/swarm-ingress"))).status).to.equal(200);
    expect((await ask(server.url(80, "/logged"))).status).to.equal(200);
    await until("the request in the log", () => server.output.includes('"GET /logged HTTP/1.1"'));
    expect(server.output).not.to.match(/swarm-ingress\S* HTTP\/1\.1" 200/);
    expect(server.output).not.to.include(" INF ");
  });

  describe("with other settings", () => {
    const others: TraefikServer[] = [];
    const start = async (address: string, options: object): Promise<TraefikServer> => {
      const other = new TraefikServer({ address, ...options });
      others.push(other);
      await other.start();
      return other;
    };
    after(async () => {
      for (const other of others) await other.stop();
    });

    it("ends an upload after ingressReadTimeoutSeconds, and not before", async () => {
      const upload = async (url: string): Promise<number | undefined> =>
        // several times the timeout, because on a busy machine Traefik reads the first part late
        ask(url, { method: "POST", parts: [1, 2, 3].map(() => Buffer.alloc(1000)), pauseSeconds: 4 }).then(
          ({ status }) => status,
          () => undefined,
        );
      const shop = service({
        "traefik.http.routers.shop.rule": "PathPrefix(`/`)",
        "traefik.http.services.shop.loadbalancer.server.port": "8000",
      });
      const short = await start("127.0.6.3", { settings: { ingressReadTimeoutSeconds: 1 }, services: { shop } });
      const [ended, whole] = await Promise.all([upload(short.url(80, "/")), upload(server.url(80, "/"))]);
      expect(ended).not.to.equal(200);
      expect(whole).to.equal(200);
    });

    it("answers the health checks of the managers itself, whatever routers the services have", async () => {
      const port = (name: string): object => ({ [`traefik.http.services.${name}.loadbalancer.server.port`]: "8000" });
      const services = {
        closed: service({
          "traefik.http.routers.closed.rule": "PathPrefix(`/`)",
          "traefik.http.routers.closed.priority": "1000000",
          ...port("closed"),
        }),
        ready: service({ "traefik.http.routers.ready.rule": "Host(`ready.example`)", ...port("ready") }),
      };
      const other = await start("127.0.6.5", { services });
      expect((await ask(other.url(80, "/.well-known/swarm-ingress"))).body).to.equal("OK");
      expect((await ask(other.url(80, "/"))).body).to.equal("0 bytes");
    });

    it("is unhealthy if it cannot read a file, so that a rollout stops", async () => {
      expect(await server.isHealthy()).to.equal(true);
      const broken = { "headers.yml": "http: {middlewares: {headers: {headers: {frameDenied: true}}}}" };
      const other = await start("127.0.6.4", { files: broken, dashboardUsers: htpasswd("alice", "a") });
      expect(await other.isHealthy(), other.output).to.equal(false);
    });
  });
});
