import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, request, type IncomingMessage, type Server } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect, type ConnectionOptions } from "node:tls";
import { promisify } from "node:util";
import { parse } from "yaml";
import { deriveCertificates, type ServerNames } from "../../components/certificates";
import { readCompose } from "../../components/compose";
import { traefikCompose } from "../../components/traefik";
import { Background, debianPrograms, freePort, imageProgram, isListening } from "./tools";
import { until } from "./until";

/** A certificate of an own authority, as an operator may have one. */
export function ownCertificate(names: ServerNames, seed = "7c"): { readonly text: string; readonly authority: string } {
  const { authority, server } = deriveCertificates(seed.repeat(32), "site", names);
  return { text: `${server.privateKey}${server.certificate}`, authority };
}

/** Pebble, the certificate authority for tests, with its own DNS server. */
export class Authority {
  private readonly folder = mkdtempSync(join(tmpdir(), "swarm-pebble-"));
  private readonly running: Background[] = [];
  private ports = { directory: 0, management: 0, dns: 0, names: 0 };

  /** @param address where its directory answers. */
  constructor(private readonly address = "127.0.0.1") {}

  /**
   * @param httpPort port at which it asks the names for their answers.
   * @param nameServer address of the DNS server that it asks. Default: its own.
   * @param accounts HMAC keys of its customers by id. Default: it serves everybody.
   */
  async start(httpPort: number, nameServer?: string, accounts?: Readonly<Record<string, string>>): Promise<void> {
    const [directory, management, dns, names] = await Promise.all([freePort(), freePort(), freePort(), freePort()]);
    this.ports = { directory, management, dns, names };
    const { authority, server } = deriveCertificates("ac".repeat(32), "pebble", {
      hosts: [],
      addresses: [this.address],
    });
    const file = (name: string, text: string): string => {
      writeFileSync(join(this.folder, name), text, { mode: 0o600 });
      return join(this.folder, name);
    };
    file("authority.pem", authority);
    const config = {
      pebble: {
        listenAddress: `${this.address}:${directory}`,
        managementListenAddress: `127.0.0.1:${management}`,
        certificate: file("server.pem", server.certificate),
        privateKey: file("key.pem", server.privateKey),
        httpPort,
        tlsPort: 1,
        certificateValidityPeriod: 7_776_000,
        ...(accounts === undefined ? {} : { externalAccountBindingRequired: true, externalAccountMACKeys: accounts }),
      },
    };
    const programs = join(await debianPrograms("pebble", ["pebble"]), "usr", "bin");
    const off = ["-http01", "", "-https01", "", "-tlsalpn01", "", "-defaultIPv6", ""];
    const listen = ["-dns01", `127.0.0.1:${dns}`, "-management", `127.0.0.1:${names}`];
    this.running.push(
      new Background(join(programs, "pebble-challtestsrv"), [...off, ...listen]),
      new Background(
        join(programs, "pebble"),
        [
          "-config",
          file("config.json", JSON.stringify(config)),
          "-dnsserver",
          nameServer ?? `127.0.0.1:${dns}`,
          "-strict",
        ],
        // each order asks the names again
        { PEBBLE_VA_NOSLEEP: "1", PEBBLE_AUTHZREUSE: "0" },
      ),
    );
    const areListening = async (): Promise<boolean> =>
      (await isListening(directory, this.address)) && (await isListening(names)) && (await isListening(dns));
    await until("pebble and its DNS server", areListening, { details: () => this.output() });
  }

  get directory(): string {
    return `https://${this.address}:${this.ports.directory}/dir`;
  }

  /** File with the authority of its own server. */
  get certificates(): string {
    return join(this.folder, "authority.pem");
  }

  /** Number of orders so far. */
  get orders(): number {
    return this.output().split("POST /order-plz").length - 1;
  }

  output(): string {
    return this.running.map(({ output }) => output).join("\n");
  }

  /** Changes a DNS record, e.g. `add-a {host, addresses}`. */
  async setName(verb: string, record: object): Promise<void> {
    const answer = await fetch(`http://127.0.0.1:${this.ports.names}/${verb}`, {
      method: "POST",
      body: JSON.stringify(record),
    });
    if (!answer.ok) throw new Error(`${verb}: ${answer.status}`);
  }

  /** The hook of the issuer, for this DNS server. */
  dnsHook(): Server {
    const verbs: Readonly<Record<string, string>> = { "/present": "set-txt", "/cleanup": "clear-txt" };
    return createServer((incoming, response) => {
      let body = "";
      incoming.on("data", (part: Buffer) => {
        body += part.toString();
      });
      incoming.on("end", () => {
        const { fqdn: host, value } = JSON.parse(body) as { fqdn: string; value: string };
        this.setName(verbs[incoming.url ?? ""] ?? "", { host, value }).then(
          () => response.end(),
          () => response.writeHead(500).end(),
        );
      });
    });
  }

  /** Runs an action while the authority answers nobody, so that an order cannot end. */
  async whileSilent(action: () => Promise<void>): Promise<void> {
    const pid = this.running[1]?.pid ?? 0;
    process.kill(pid, "SIGSTOP");
    await action().finally(() => process.kill(pid, "SIGCONT"));
  }

  async stop(): Promise<void> {
    await Promise.all(this.running.map((program) => program.stop()));
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Traefik with the deployed flags, on a loopback address instead of a manager's. */
export class Ingress {
  readonly folder: string;
  private program: Background | undefined;

  constructor(
    folder: string,
    readonly address: string,
    private readonly ports: { readonly http: number; readonly https: number; readonly ping: number },
  ) {
    this.folder = join(folder, `certificates-${address}`);
    mkdirSync(this.folder, { recursive: true });
  }

  /** @param backend URL of the service "shop". */
  async start(backend: string): Promise<void> {
    const options = { traefik: "traefik:v3.6.12", socketProxy: "socket-proxy:1" };
    const text = traefikCompose(readCompose("traefik"), {
      images: options,
      readTimeoutSeconds: 600,
      dashboard: false,
      metrics: false,
      consul: false,
      https: true,
      proxyProtocolFrom: [],
      publish: {},
      files: {},
      settings: { accessLog: false, files: [], flags: [] },
    });
    const { traefik } = (
      parse(text) as { services: { traefik: { command: string[]; deploy: { labels: Record<string, string> } } } }
    ).services;
    const { http, https, ping } = this.ports;
    const flags = traefik.command
      .filter((flag) => !flag.startsWith("--providers.swarm"))
      .map((flag) =>
        flag
          .replace(/=:80$/, `=${this.address}:${http}`)
          .replace(/=:443$/, `=${this.address}:${https}`)
          .replace("=/etc/traefik/files", `=${this.folder}`),
      );
    // Docker is not there to tell the routes of services
    const shop = { rule: "Host(`shop.example`) || Host(`www.shop.example`) || Host(`new.example`)", service: "shop" };
    const routes = {
      routers: { shop, ready: readyRouter(traefik.deploy.labels) },
      services: { shop: { loadBalancer: { servers: [{ url: backend }] } } },
    };
    writeFileSync(join(this.folder, "routes.yml"), JSON.stringify({ http: routes }));
    this.program = new Background(await imageProgram("traefik-3.6"), [
      ...flags,
      `--entrypoints.traefik.address=${this.address}:${ping}`,
    ]);
  }

  get isRunning(): boolean {
    return this.program?.exitCode === null;
  }

  get output(): string {
    return this.program?.output ?? "";
  }

  async stop(): Promise<void> {
    await this.program?.stop("SIGKILL");
  }

  /** Asks by HTTP. */
  async http(host: string, path: string): Promise<IncomingMessage> {
    return new Promise((resolve, reject) => {
      request(
        { host: this.address, port: this.ports.http, path, headers: { Host: host }, agent: false, timeout: 10_000 },
        (response) => {
          response.resume();
          resolve(response);
        },
      )
        .on("error", reject)
        .end();
    });
  }

  /** Asks by HTTPS on a new connection. @returns the answer with its headers, and the serial of the certificate. */
  async https(
    host: string,
    options: ConnectionOptions = {},
  ): Promise<{ readonly serial: string; readonly answer: string }> {
    return new Promise((resolve, reject) => {
      let answer = "";
      let serial = "";
      const socket = connect(
        {
          host: this.address,
          port: this.ports.https,
          servername: host,
          rejectUnauthorized: false,
          timeout: 10_000,
          ...options,
        },
        () => {
          serial = socket.getPeerCertificate().serialNumber;
          socket.write(`GET / HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n\r\n`);
        },
      );
      socket.on("data", (data: Buffer) => {
        answer += data.toString();
      });
      socket.on("timeout", () => socket.destroy(new Error(`${host}: no answer`)));
      socket.on("error", reject).on("close", () => {
        resolve({ serial, answer });
      });
    });
  }
}

/** The router of the path that keepalived asks, as the labels of the compose file describe it. */
function readyRouter(labels: Readonly<Record<string, string>>): object {
  const value = (key: string): string => labels[`traefik.http.routers.swarm-ready.${key}`] ?? "";
  return {
    entryPoints: [value("entrypoints")],
    rule: value("rule"),
    priority: Number(value("priority")),
    service: value("service"),
  };
}

/** Text of the swarm's record with the certificates, as everybody with access to Docker's API sees it. */
export async function recordText(socket: string): Promise<string> {
  const words = ["--silent", "--unix-socket", socket, "http://docker/configs"];
  return (await promisify(execFile)("curl", words, { maxBuffer: 2 ** 26 })).stdout;
}
