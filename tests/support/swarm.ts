import { randomBytes } from "node:crypto";
import { createServer } from "node:http";
import { connect, type AddressInfo, type Server as TcpServer } from "node:net";
import type { Duplex } from "node:stream";
import { Server, type Connection } from "ssh2";
import { deriveSshKeyPair } from "../../cloudinit/ssh-keys";
import { testedApi } from "../../ops/connection/api-version";
import { quote } from "../../ops/connection/quote";
import { afterWholeInput } from "../../ops/connection/ssh";
import type { SwarmNodeState } from "../../ops/swarm/nodes";
import type { SwarmTask } from "../../ops/swarm/services";
import type { SecretUser, SwarmSecret } from "../../ops/swarm/secret-versions";
import { placedGroups } from "../../components/plan";
import { madeWith } from "../../settings/made-with";
import { outputsVersion, type ClusterOutputs } from "../../settings/outputs";
import { goodSettings } from "./settings";

/** A node in Docker's API: ready, active and, if it is a manager, reachable. */
export function swarmNode(
  name: string,
  changes: Partial<SwarmNodeState> & { availability?: SwarmNodeState["Spec"]["Availability"] } = {},
): SwarmNodeState {
  const { availability = "active", ...rest } = changes;
  const manager = name.includes("-manager-");
  return {
    ID: `id-${name}`,
    Version: { Index: 1 },
    Spec: { Role: manager ? "manager" : "worker", Availability: availability },
    Description: { Hostname: name },
    Status: { State: "ready" },
    ...(manager ? { ManagerStatus: { Leader: name.endsWith("az1-0"), Reachability: "reachable" } } : {}),
    ...rest,
  };
}

// ssh2's own generator sometimes creates private keys that ssh2 refuses
const keys = deriveSshKeyPair(randomBytes(32).toString("hex"), "test");

/** Outputs of a stack whose cluster has three managers and the given workers, all in zones az1 to az3. */
export function outputsOf(
  clusterName: string,
  workerSets: Record<string, number[]>,
  changes: Partial<ClusterOutputs> = {},
): ClusterOutputs {
  const zones = ["az1", "az2", "az3"];
  const managers = zones.map((zone, index) => ({
    name: `${clusterName}-manager-${zone}-0`,
    role: "manager" as const,
    zone,
    group: "managers",
    ordinal: 0,
    address: `10.20.0.${10 + index}`,
    stale: false,
    hostKey: keys.publicKey,
  }));
  const workers = Object.entries(workerSets).flatMap(([group, ordinals]) =>
    ordinals.map((ordinal) => ({
      name: `${clusterName}-worker-${group}-${ordinal}`,
      role: "worker" as const,
      zone: group,
      group,
      ordinal,
      address: `10.20.0.${20 + 10 * zones.indexOf(group) + ordinal}`,
      stale: false,
      hostKey: keys.publicKey,
    })),
  );
  return {
    version: outputsVersion,
    clusterName,
    clusterId: "cluster-id",
    madeWith: madeWith(goodSettings({ clusterName })),
    program: "0".repeat(64),
    workerGroups: placedGroups(goodSettings({ clusterName })),
    deadlines: goodSettings().deadlines,
    workerSets,
    nodes: [...managers, ...workers],
    staleNodes: 0,
    ingressAddress: "192.0.2.100",
    access: {
      user: "swarm",
      privateKey: keys.privateKey,
      managers: managers.map(({ name }, index) => ({ name, host: `192.0.2.${index + 1}`, hostKey: keys.publicKey })),
    },
    joinTokens: { manager: "SWMTKN-1-manager", worker: "SWMTKN-1-worker" },
    ...changes,
  };
}

/** A command without the words that wait for its whole standard input. */
function withoutWait(line: string, input: string): string {
  const wait = `${afterWholeInput(input).map(quote).join(" ")} `;
  return line.startsWith(wait) ? line.slice(wait.length) : line;
}

/** A service, as far as the fake manager knows it. */
export type FakeService = SecretUser & {
  readonly PreviousSpec?: unknown;
  readonly UpdateStatus?: { readonly State: string };
};

/** A fake manager: an SSH server with the pinned host key, and the used parts of Docker's API on a socket. */
export class FakeManager {
  /** False to refuse connections to its Docker socket. */
  dockerRuns = true;
  /** All changes, in order: "command: <line>" through SSH, "<method> <path> <body>" through Docker's API. */
  readonly changes: string[] = [];
  /** Numbers of running tasks for the next requests for a node's tasks; 0 for all later ones. */
  runningTasks: number[] = [];
  /** Tasks that should run or belong to a stack, and services, as the API returns them. */
  tasks: readonly SwarmTask[] = [];
  services: readonly unknown[] = [];
  /** Secrets, as the API returns them. */
  secrets: readonly SwarmSecret[] = [];
  /** Returns a service as it is after an update. */
  applyUpdate: (service: FakeService, spec: FakeService["Spec"]) => FakeService = (service, Spec) => ({
    ...service,
    Spec,
    PreviousSpec: service.Spec,
    UpdateStatus: { State: "completed" },
  });
  /** Digests in the registry by image reference, and the references that were requested. */
  readonly digests = new Map<string, string>();
  readonly digestRequests: string[] = [];
  /** The logins to registries that came with requests: "<path> <JSON>". */
  readonly logins: string[] = [];
  /** Overlay networks, as the API returns them. */
  networks: readonly unknown[] = [];
  /** The swarm's specification, and other fields of the API's answer. */
  swarm: Readonly<Record<string, unknown>> = { Name: "default" };
  swarmState: Readonly<Record<string, unknown>> = {};
  /** Called with each update of the swarm and the parameters of the request. */
  applySwarmUpdate: (spec: Readonly<Record<string, unknown>>, query: URLSearchParams) => void = () => undefined;
  /** Returns the output of a command over SSH. */
  commandOutput: (command: string) => string = () => "";
  /** Returns the exit code of a command over SSH. */
  commandCode: (command: string) => number = () => 0;
  /** Returns the status and message that refuse a change through Docker's API; undefined to accept it. */
  refuse: (
    method: string,
    path: string,
    body: string,
  ) => { readonly status: number; readonly message: string } | undefined = () => undefined;
  /** Number of connections to workers that it refuses, as if they were booting. Later ones reach its own SSH server. */
  refusals = 0;
  /** Ports of its loopback address that it forwards, each with the port of this machine that answers for it. */
  readonly loopback = new Map<number, number>();
  /** True to never answer connections to workers, as if they hung. */
  forwardsHang = false;
  /** Connections to workers: the current number, and the highest so far. */
  forwards = { now: 0, most: 0 };
  /** Number of SSH connections to it, including its own. */
  connections = 0;
  /** Number of requests for the nodes. */
  nodeRequests = 0;
  /** Number of requests for the list of services. */
  serviceRequests = 0;
  /** Called after each request for the services. */
  onServicesRequest: (() => void) | undefined;
  /** Configs by name, with their version and content. */
  readonly configs = new Map<
    string,
    { readonly version: number; readonly labels: Record<string, string>; readonly data?: string | undefined }
  >();
  private readonly docker = createServer((request, response) => {
    const url = new URL(request.url ?? "", "http://docker");
    const path = url.pathname.replace(/^\/v1\.\d+/, "");
    const id = /^\/nodes\/([^/]+)/.exec(path)?.[1];
    const node = this.nodes.find(({ ID }) => ID === id);
    const serviceId = /^\/services\/([^/]+)/.exec(path)?.[1];
    const service = (this.services as readonly FakeService[]).find(({ ID }) => ID === serviceId);
    let body = "";
    request.on("data", (data: Buffer) => {
      body += data.toString();
    });
    request.on("end", () => {
      const answer = (value: unknown): void => {
        response.setHeader("Content-Type", "application/json");
        response.end(JSON.stringify(value));
      };
      if (request.method !== "GET") this.changes.push(`${request.method ?? ""} ${path} ${body}`);
      const login = request.headers["x-registry-auth"];
      if (typeof login === "string") this.logins.push(`${path} ${Buffer.from(login, "base64url").toString()}`);
      const refusal = url.searchParams.has("Data")
        ? { status: 400, message: "the content of a config or secret is in the URL, which Docker logs" }
        : request.method === "GET"
          ? undefined
          : this.refuse(request.method ?? "", path, body);
      if (refusal !== undefined) {
        response.statusCode = refusal.status;
        answer({ message: refusal.message });
      } else if (path === "/_ping") response.setHeader("Api-Version", testedApi.newest).end("OK");
      else if (path === "/swarm")
        answer({
          ID: "cluster-id",
          CreatedAt: new Date().toISOString(),
          Version: { Index: 7 },
          Spec: this.swarm,
          JoinTokens: { Manager: "SWMTKN-1-now-manager", Worker: "SWMTKN-1-now-worker" },
          ...this.swarmState,
        });
      else if (path === "/swarm/update" && url.searchParams.get("version") === "7") {
        this.applySwarmUpdate(JSON.parse(body) as Readonly<Record<string, unknown>>, url.searchParams);
        answer({});
      } else if (path === "/nodes") {
        answer(this.nodes);
        this.nodeRequests += 1;
      } else if (path === "/tasks" && /desired-state|label/.test(url.searchParams.get("filters") ?? "")) {
        const filters = JSON.parse(url.searchParams.get("filters") ?? "") as { "desired-state"?: readonly string[] };
        const wanted = filters["desired-state"];
        answer(this.tasks.filter(({ DesiredState }) => wanted === undefined || wanted.includes(DesiredState)));
      } else if (path === "/services/create") {
        const Spec = JSON.parse(body) as FakeService["Spec"];
        const created = { ID: Spec.Name, Version: { Index: 1 }, Spec };
        this.services = [...this.services, { ...created, ServiceStatus: { RunningTasks: 1, DesiredTasks: 1 } }];
        answer({ ID: Spec.Name });
      } else if (path === "/services") {
        this.serviceRequests += 1;
        answer(this.services);
        this.onServicesRequest?.();
      } else if (path === "/networks") answer(this.networks);
      else if (path.startsWith("/networks/") && request.method === "GET") {
        const network = this.networks.find((one) => (one as { Id?: string }).Id === path.slice("/networks/".length));
        if (network === undefined) response.statusCode = 404;
        answer(network ?? { message: "network not found" });
      } else if (path.startsWith("/secrets")) answer(this.answerSecrets(path, request.method ?? "", body));
      else if (service !== undefined) answer(this.answerService(service, request.method ?? "", body));
      else if (path === "/info") answer({ SystemTime: new Date().toISOString() });
      else if (path.startsWith("/distribution/")) {
        const reference = path.slice("/distribution/".length, -"/json".length);
        this.digestRequests.push(reference);
        const digest = this.digests.get(reference);
        if (digest === undefined) response.statusCode = 404;
        answer(
          digest === undefined
            ? { message: `manifest unknown: ${reference}` }
            : { Descriptor: { digest }, Platforms: [] },
        );
      } else if (path.startsWith("/configs") && request.method === "DELETE")
        answer(this.configs.delete(path.slice("/configs/id-".length)));
      else if (path.startsWith("/configs"))
        this.answerConfigs(path, url, body, answer, (status) => {
          response.statusCode = status;
        });
      else if (path === "/tasks")
        answer(Array.from({ length: this.runningTasks.shift() ?? 0 }, () => ({ Status: { State: "running" } })));
      else if (node !== undefined && request.method === "GET") answer(node);
      else if (
        node !== undefined &&
        request.method === "POST" &&
        url.searchParams.get("version") === String(node.Version.Index)
      ) {
        const spec = JSON.parse(body) as SwarmNodeState["Spec"];
        const { ManagerStatus: status, ...worker } = node;
        const role = spec.Role === "worker" || status === undefined ? {} : { ManagerStatus: status };
        const Spec = {
          Role: spec.Role,
          Availability: spec.Availability,
          ...(spec.Labels === undefined ? {} : { Labels: spec.Labels }),
        };
        this.nodes = this.nodes.map((one) =>
          one === node ? { ...worker, ...role, Version: { Index: one.Version.Index + 1 }, Spec } : one,
        );
        answer({});
      } else if (node !== undefined && request.method === "DELETE") {
        this.nodes = this.nodes.filter((one) => one !== node);
        answer({});
      } else {
        response.statusCode = 404;
        answer({ message: `${path}: not expected` });
      }
    });
  });
  private readonly ssh = new Server({ hostKeys: [keys.privateKey] }, (client) => {
    client.on("authentication", (context) => {
      context.accept();
    });
    client.on("error", () => undefined);
    // as OpenSSH does; the method is missing in @types/ssh2
    (client as Connection & { setNoDelay(on: boolean): void }).setNoDelay(true);
    this.clients.add(client);
    client.on("close", () => {
      this.clients.delete(client);
    });
    client.on("ready", () => {
      this.connections += 1;
      client.on("tcpip", (accept, reject, { destPort }) => {
        const port = this.loopback.get(destPort);
        if (port !== undefined) {
          const channel = accept();
          // also where nobody listens
          this.pipe(channel, { port }).once("close", () => channel.end());
          return;
        }
        if (this.refusals > 0) {
          this.refusals -= 1;
          reject();
          return;
        }
        this.forwards.now += 1;
        this.forwards.most = Math.max(this.forwards.most, this.forwards.now);
        if (this.forwardsHang) return;
        const channel = accept();
        channel.once("close", () => {
          this.forwards.now -= 1;
        });
        this.pipe(channel, this.ssh.address() as AddressInfo);
      });
      client.on("session", (acceptSession) => {
        acceptSession().on("exec", (acceptExec, _, { command: line }) => {
          const channel = acceptExec();
          let input = "";
          channel.on("data", (data: Buffer) => {
            input += data.toString();
          });
          channel.on("end", () => {
            const command = withoutWait(line, input);
            this.changes.push(`command: ${command}${input === "" ? "" : ` <${input}>`}`);
            channel.write(this.commandOutput(command));
            channel.exit(this.commandCode(command));
            channel.end();
          });
        });
      });
      client.on("openssh.streamlocal", (accept, reject) => {
        if (this.dockerRuns) this.pipe(accept(), this.docker.address() as AddressInfo);
        else reject();
      });
    });
  });

  private readonly clients = new Set<Connection>();

  constructor(public nodes: SwarmNodeState[]) {}

  private answerSecrets(path: string, method: string, body: string): unknown {
    if (method === "GET") return this.secrets;
    const id = path.slice("/secrets/".length);
    if (method === "DELETE") {
      this.secrets = this.secrets.filter(({ ID }) => ID !== id);
      return {};
    }
    const { Name, Labels } = JSON.parse(body) as SwarmSecret["Spec"];
    this.secrets = [...this.secrets, { ID: `id-${Name}`, Spec: { Name, Labels: Labels ?? {} } }];
    return { ID: `id-${Name}` };
  }

  private answerService(service: FakeService, method: string, body: string): unknown {
    if (method === "GET") return service;
    const updated = this.applyUpdate(service, JSON.parse(body) as FakeService["Spec"]);
    this.services = this.services.map((one) => (one === service ? updated : one));
    return {};
  }

  private answerConfigs(
    path: string,
    url: URL,
    body: string,
    answer: (value: unknown) => void,
    refuse: (status: number) => void,
  ): void {
    const [, id = ""] = /^\/configs\/id-(.+)\/update$/.exec(path) ?? [];
    const known = this.configs.get(id);
    const given =
      body === "" ? undefined : (JSON.parse(body) as { Name: string; Labels: Record<string, string>; Data?: string });
    if (path === "/configs" && given === undefined) {
      answer(
        [...this.configs].map(([name, { version, labels, data }]) => ({
          ID: `id-${name}`,
          Version: { Index: version },
          Spec: { Name: name, Labels: labels, Data: data },
        })),
      );
    } else if (path === "/configs/create" && given !== undefined && !this.configs.has(given.Name)) {
      this.configs.set(given.Name, { version: 1, labels: given.Labels, data: given.Data });
      answer({ ID: `id-${given.Name}` });
    } else if (given === undefined && this.configs.delete(path.slice("/configs/id-".length))) {
      answer({});
    } else if (
      given !== undefined &&
      known !== undefined &&
      url.searchParams.get("version") === String(known.version)
    ) {
      this.configs.set(id, { version: known.version + 1, labels: given.Labels });
      answer({});
    } else {
      refuse(path === "/configs/create" ? 409 : 500);
      answer({
        message:
          path === "/configs/create"
            ? "rpc error: code = AlreadyExists desc = config already exists"
            : "rpc error: code = Unknown desc = update out of sequence",
      });
    }
  }

  private pipe(channel: Duplex, { port }: Pick<AddressInfo, "port">): Duplex {
    const socket = connect(port, "127.0.0.1");
    channel.pipe(socket).pipe(channel);
    for (const end of [channel, socket]) end.on("error", () => undefined);
    return socket;
  }

  /** @returns the port of its SSH server. */
  async start(): Promise<number> {
    const listen = async (server: TcpServer): Promise<void> =>
      new Promise((resolve) => {
        server.listen(0, "127.0.0.1", resolve);
      });
    await listen(this.docker);
    await listen(this.ssh);
    return (this.ssh.address() as AddressInfo).port;
  }

  /** Ends every connection, as a machine that dies does. */
  disconnect(): void {
    for (const client of this.clients) client.end();
  }

  stop(): void {
    this.docker.close();
    this.docker.closeAllConnections();
    this.ssh.close();
  }
}
