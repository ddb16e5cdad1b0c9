import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "yaml";
import { readCompose } from "../../components/compose";
import { traefikCompose } from "../../components/traefik";
import { goodSettings } from "./settings";
import { Background, imageProgram } from "./tools";
import { until } from "./until";

/** The options of Traefik's compose file for settings without ports, limits, files and flags. */
export const noExtras = { settings: goodSettings().traefik, publish: {}, files: {} } as const;

/** A service of the swarm: its labels, and the addresses of its tasks. */
export interface FakeService {
  readonly labels: Readonly<Record<string, string>>;
  readonly addresses: readonly string[];
}

export interface TraefikServerOptions {
  /** Loopback address instead of a manager's. */
  readonly address: string;
  /** Changes of the settings. */
  readonly settings?: Readonly<Record<string, unknown>>;
  /** Content of the project's files by name. */
  readonly files?: Readonly<Record<string, string>>;
  /** The secret dashboardUsers. It turns the dashboard on. */
  readonly dashboardUsers?: string;
  /** Services of the swarm by name. */
  readonly services?: Readonly<Record<string, FakeService>>;
}

/** The parts of the compose file that the tests use. */
interface Deployed {
  readonly configs?: Readonly<Record<string, { readonly content: string }>>;
  readonly services: {
    readonly traefik: {
      readonly command: readonly string[];
      readonly healthcheck: { readonly test: readonly string[] };
      readonly deploy: { readonly labels: Readonly<Record<string, string>> };
    };
  };
}

/**
 * Traefik with the deployed flags and files, on a loopback address. Instead of a swarm, it has answers of Docker's
 * API.
 */
export class TraefikServer {
  private readonly folder = mkdtempSync(join(tmpdir(), "swarm-traefik-"));
  private readonly deployed: Deployed;
  private readonly services: Readonly<Record<string, FakeService>>;
  private readonly docker = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? "", "http://docker");
    response.writeHead(200, { "Api-Version": "1.44", "Content-Type": "application/json" });
    response.end(JSON.stringify(this.answer(pathname.replace(/^\/v[\d.]+/, ""), searchParams.get("filters") ?? "")));
  });
  private running: Background | undefined;

  constructor(private readonly options: TraefikServerOptions) {
    const { settings: changes, files = {}, dashboardUsers, address, services } = options;
    const settings = goodSettings({
      ...changes,
      ...(dashboardUsers === undefined ? {} : { dashboard: true, dashboardUsers }),
    });
    this.deployed = parse(
      traefikCompose(readCompose("traefik"), {
        images: settings.images,
        settings: settings.traefik,
        publish: settings.publish,
        files,
        readTimeoutSeconds: settings.ingressReadTimeoutSeconds,
        dashboard: settings.dashboard,
        metrics: false,
        consul: false,
        https: false,
        proxyProtocolFrom: [],
      }),
    ) as Deployed;
    const own = { labels: this.deployed.services.traefik.deploy.labels, addresses: [address] };
    this.services = { traefik_traefik: own, ...services };
  }

  /** The port on the loopback address for one of a manager: those that need privileges are moved. */
  port(port: number): number {
    return port < 1024 ? port + 20_000 : port;
  }

  url(port: number, path: string): string {
    return `http://${this.options.address}:${this.port(port)}${path}`;
  }

  /** What Traefik has written. */
  get output(): string {
    return this.running?.output ?? "";
  }

  async start(): Promise<void> {
    const files = join(this.folder, "files");
    mkdirSync(files);
    for (const [name, { content }] of Object.entries(this.deployed.configs ?? {}))
      writeFileSync(join(files, name), this.local(content));
    writeFileSync(join(this.folder, "dashboard-users"), this.options.dashboardUsers ?? "", { mode: 0o600 });
    await new Promise<void>((resolve) => {
      this.docker.listen(join(this.folder, "docker.sock"), resolve);
    });
    const flags = this.deployed.services.traefik.command.map((flag) => this.local(flag));
    const internal = `--entrypoints.traefik.address=${this.options.address}:8080`;
    this.running = new Background(await imageProgram("traefik-3.6"), [internal, ...flags]);
    const answers = async (): Promise<boolean> =>
      (await this.status(this.url(80, "/.well-known/swarm-ingress"))) === 200;
    await until("Traefik to know the services", answers, { details: () => `\n${this.output}` });
  }

  /** Asks as Docker's health check does. */
  async isHealthy(): Promise<boolean> {
    const url = new URL(this.deployed.services.traefik.healthcheck.test.at(-1) ?? "");
    return (await this.status(this.url(Number(url.port), url.pathname))) === 200;
  }

  private async status(url: string): Promise<number | undefined> {
    return fetch(url).then(
      ({ status }) => status,
      () => undefined,
    );
  }

  async stop(): Promise<void> {
    // it would serve for shutdownGraceSeconds more
    await this.running?.stop("SIGKILL");
    this.docker.close();
    this.docker.closeAllConnections();
    rmSync(this.folder, { recursive: true });
  }

  /** A flag or a file of the container, with paths and addresses of this machine. */
  private local(text: string): string {
    return text
      .replaceAll("$$", () => "$")
      .replaceAll("/run/docker/", `${this.folder}/`)
      .replaceAll("/etc/traefik/files", `${this.folder}/files`)
      .replaceAll("/run/secrets/", `${this.folder}/`)
      .replace(/\.address=:(\d+)/, (_, port: string) => `.address=${this.options.address}:${this.port(Number(port))}`);
  }

  /** What Docker's API answers to Traefik's provider for swarms. */
  private answer(path: string, filters: string): unknown {
    const names = Object.keys(this.services);
    switch (path) {
      case "/services":
        return names.map((name) => ({
          ID: name,
          Spec: {
            Name: name,
            Labels: this.services[name]?.labels,
            Mode: { Replicated: {} },
            EndpointSpec: { Mode: "vip" },
          },
          Endpoint: {},
        }));
      case "/tasks":
        return names
          .filter((name) => filters.includes(`"${name}"`))
          .flatMap((name) => this.services[name]?.addresses ?? [])
          .map((address, index) => ({
            ID: address,
            Slot: index + 1,
            Status: { State: "running" },
            NetworksAttachments: [{ Network: { ID: "n1" }, Addresses: [`${address}/24`] }],
          }));
      case "/networks":
        return [{ Id: "n1", Name: "proxy" }];
      default:
        return { Version: "29.0.0", ApiVersion: "1.44" };
    }
  }
}
