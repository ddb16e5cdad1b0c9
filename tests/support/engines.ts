import { execFile, execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import type { RaftManager } from "../../ops/recovery/raft-manager";
import { Background, debianPrograms, imageEngine } from "./tools";
import { until } from "./until";

const execute = promisify(execFile);

/** Real Docker engines in their own network namespaces, joined by a bridge. Containers need `--network host`. Needs root. */
export class Engines {
  readonly folder = mkdtempSync(join(tmpdir(), "swarm-engines-"));
  private readonly running = new Map<string, Background>();
  private readonly namespaces: string[] = [];
  /** Folders with the engine, its client and what the engine starts; the first that has a program is used. */
  private programs: readonly string[] = [];

  /** @param release the engine of lab/images/recipe.txt that runs, e.g. "29". Default: Debian's. */
  constructor(private readonly release?: string) {}

  /** Starts engines with these names. @param settings content of their daemon.json. */
  async startAll(names: readonly string[], settings: object = {}): Promise<void> {
    const debian = await debianPrograms("docker", ["docker.io", "containerd", "runc"]);
    this.programs = [
      ...(this.release === undefined ? [] : [await imageEngine(this.release)]),
      join(debian, "usr/sbin"),
      join(debian, "usr/bin"),
    ];
    writeFileSync(join(this.folder, "daemon.json"), JSON.stringify(settings));
    this.ip("-n", this.addNamespace("bridge"), "link", "add", "bridge", "up", "type", "bridge");
    for (const name of names) this.addHost(name);
    await Promise.all(names.map((name) => this.start(name)));
  }

  /** Adds a network namespace without an engine, which reaches the engines. `background` starts programs there. */
  addHost(name: string): void {
    const space = this.addNamespace(name);
    const bridge = this.namespaceOf("bridge");
    this.ip("-n", space, ..."link add eth0 type veth peer name".split(" "), name, "netns", bridge);
    this.ip("-n", bridge, "link", "set", name, "master", "bridge", "up");
    this.ip("-n", space, "address", "add", `${this.address(name)}/24`, "dev", "eth0");
    this.ip("-n", space, "link", "set", "eth0", "up");
    this.ip("-n", space, "route", "add", "default", "via", address(253));
  }

  async start(name: string): Promise<void> {
    const own = join(this.folder, name);
    mkdirSync(own, { recursive: true });
    // numbers of processes that have ended with the namespace
    for (const part of ["pid", "exec"]) rmSync(join(own, part), { recursive: true, force: true });
    const engine = [
      `dockerd --config-file ${join(this.folder, "daemon.json")} --data-root ${own}/data --exec-root ${own}/exec`,
      `--pidfile ${own}/pid --host unix://${own}/docker.sock --storage-driver vfs --bridge none --iptables=false`,
    ].join(" ");
    const script = `mount -t tmpfs tmpfs /run && hostname ${name} && exec ${engine}`;
    const space = `--net=/run/netns/${this.namespaceOf(name)}`;
    const words = [
      space,
      "unshare",
      ..."--mount --uts --pid --fork --kill-child --mount-proc sh -c".split(" "),
      script,
    ];
    this.running.set(name, new Background("nsenter", words, this.environment(name)));
    await until(`Docker of ${name}`, () => this.run(name, "docker version >/dev/null && echo yes"), {
      details: () => `\n${this.output(name)}`,
    });
  }

  /** Ends an engine and all that it has started, as a power failure does. */
  async stop(name: string): Promise<void> {
    await this.running.get(name)?.stop("SIGKILL");
    this.running.delete(name);
  }

  /** Starts another program in the network of an engine. The caller stops it. */
  background(name: string, ...words: readonly string[]): Background {
    return new Background("nsenter", [`--net=/run/netns/${this.namespaceOf(name)}`, ...words], {});
  }

  /** Number of the process that has started an engine. */
  pid(name: string): number {
    return this.running.get(name)?.pid ?? 0;
  }

  /** Path of an engine's socket. */
  socket(name: string): string {
    return join(this.folder, name, "docker.sock");
  }

  /** Runs a shell script, for which Docker is the engine of this name. @returns its output without spaces around it. */
  async run(name: string, script: string, stdin = ""): Promise<string> {
    return (await this.exec(name, script, stdin)).stdout.trim();
  }

  /** Runs a shell script as `run` does. @returns both of its outputs. */
  async exec(name: string, script: string, stdin: string): Promise<{ stdout: string; stderr: string }> {
    const running = execute("sh", ["-c", script], {
      env: { ...process.env, ...this.environment(name) },
      maxBuffer: 2 ** 28,
      timeout: 120_000,
    });
    // a script may end without reading it
    running.child.stdin?.on("error", () => undefined).end(stdin);
    return running;
  }

  /** An engine as the operations reach it on a manager. */
  manager(name: string): RaftManager {
    return {
      name,
      address: this.address(name),
      run: (script, stdin) => this.run(name, script, stdin),
      engine: (verb) => (verb === "start" ? this.start(name) : this.stop(name)),
    };
  }

  address(name: string): string {
    return address(this.namespaces.indexOf(this.namespaceOf(name)) - 1);
  }

  /**
   * Makes the first engine the first manager of a swarm, and lets the others join as managers.
   *
   * @param options flags of `docker swarm init`.
   */
  async formSwarm([first = "", ...others]: readonly string[], options = ""): Promise<void> {
    await this.run(first, `docker swarm init --advertise-addr ${this.address(first)} ${options}`);
    for (const name of others) await this.join(name, first, "manager");
  }

  /** Lets an engine join the swarm of a manager, and waits until it is a member. */
  async join(name: string, manager: string, role: "manager" | "worker"): Promise<void> {
    const token = await this.run(manager, `docker swarm join-token --quiet ${role}`);
    // if it takes more than 20 s, the client fails, and Docker keeps trying
    await this.run(name, `docker swarm join --token ${token} ${this.address(manager)}:2377 || true`);
    const format = "{{.Swarm.LocalNodeState}} {{.Swarm.ControlAvailable}}";
    const isMember = async (): Promise<boolean> =>
      (await this.run(name, `docker info --format '${format}'`)) === `active ${String(role === "manager")}`;
    await until(`${name} as a ${role}`, isMember, { details: () => `\n${this.output(name)}` });
  }

  output(name: string): string {
    return this.running.get(name)?.output.slice(-3000) ?? "";
  }

  async remove(): Promise<void> {
    await Promise.all([...this.running.keys()].map((name) => this.stop(name)));
    for (const space of this.namespaces) this.ip("netns", "delete", space);
    rmSync(this.folder, { recursive: true, force: true });
  }

  private environment(name: string): NodeJS.ProcessEnv {
    const path = [...this.programs, process.env["PATH"]].join(":");
    return { PATH: path, DOCKER_HOST: `unix://${this.socket(name)}`, DOCKER_CONTEXT: "" };
  }

  private namespaceOf(name: string): string {
    return `swarm-${process.pid}-${name}`;
  }

  private addNamespace(name: string): string {
    const space = this.namespaceOf(name);
    this.ip("netns", "add", space);
    this.namespaces.push(space);
    this.ip("-n", space, "link", "set", "lo", "up");
    return space;
  }

  private ip(...words: string[]): void {
    execFileSync("ip", words);
  }
}

/** Address of an engine by its number, from a range for documentation (RFC 5737). */
function address(index: number): string {
  return `192.0.2.${index + 1}`;
}
