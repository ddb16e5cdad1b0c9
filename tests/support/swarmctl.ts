import { execFile } from "node:child_process";
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { clusterOutput, type ClusterOutputs } from "../../settings/outputs";
import type { Report } from "../../settings/report";
import { runCommandLine } from "../../swarmctl/command-line";
import { Terminal } from "../../swarmctl/terminal";

const { withFakeManager } = require("./with-fake-manager.cjs") as {
  withFakeManager: <T>(ports: Readonly<Record<string, number>>, action: () => Promise<T>) => Promise<T>;
};

const root = join(__dirname, "..", "..");

/** The tested program, as users start it in a checkout. */
export const swarmctlPath = join(root, "swarmctl", "swarmctl.cjs");

const bin = join(root, "tests", "swarmctl", "bin");

export interface Result {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Keeps what a verb writes. */
class RecordingTerminal extends Terminal {
  stdout = "";
  stderr = "";

  constructor(
    private readonly folder: string,
    override readonly environment: NodeJS.ProcessEnv,
  ) {
    super();
  }

  override get cwd(): string {
    return this.folder;
  }

  override out(text: string): void {
    this.stdout += text;
  }

  override err(text: string): void {
    this.stderr += text;
  }
}

/**
 * A temporary checkout of the project with the stacks prod and lab, and a fake Pulumi that records its calls.
 */
export class TestProject {
  readonly folder = realpathSync(mkdtempSync(join(tmpdir(), "swarm-test-project-")));
  private readonly pulumi = join(this.folder, ".fake");
  private backend: Readonly<Record<string, string>> = {};

  /** @param program true for one that has the program's sources, too, of which the autoscaler takes the fingerprint. */
  constructor({ program: addProgram = false } = {}) {
    for (const path of addProgram
      ? ["index.ts", "program.cjs", "package-lock.json", "settings", "cloudinit", "components", "ops", "stacks"]
      : [])
      symlinkSync(join(root, path), join(this.folder, path));
    for (const file of ["Pulumi.yaml", "Pulumi.prod.yaml", "Pulumi.lab.yaml"])
      cpSync(join(root, file), join(this.folder, file));
    mkdirSync(this.pulumi);
    this.program("lab/pulumi", `exec pulumi "$@"`);
    // The real one would build a plugin. Its choice of a Pulumi is tested separately.
    this.program("toolchain/toolchain", `[ "$1" = exec ] || exit 2; shift; exec "$@"`);
    symlinkSync(join(root, "toolchain", "versions.env"), join(this.folder, "toolchain", "versions.env"));
  }

  private program(path: string, script: string): void {
    mkdirSync(dirname(join(this.folder, path)));
    writeFileSync(join(this.folder, path), `#!/bin/sh\n${script}\n`);
    chmodSync(join(this.folder, path), 0o755);
  }

  read(file: string): string {
    return readFileSync(join(this.folder, file), "utf8");
  }

  write(file: string, text: string): void {
    writeFileSync(join(this.folder, file), text);
  }

  /** Sets the stack's outputs before the first update, after it, and so on. */
  setOutputs(...outputs: readonly (ClusterOutputs | Record<string, never>)[]): void {
    outputs.forEach((each, index) => {
      writeFileSync(
        join(this.pulumi, `outputs-${index}.json`),
        JSON.stringify("version" in each ? { [clusterOutput]: each } : each),
      );
    });
  }

  /**
   * Makes updates fail after they have printed a text.
   *
   * @param options `once`: only the next one fails. `after`: number of updates of the project that succeed first.
   *   `wantedOnly`: only updates that change the workers fail. `report`: what the next one leaves.
   */
  failUpdates(
    text: string,
    {
      once = false,
      after = 0,
      wantedOnly = false,
      report,
    }: {
      readonly once?: boolean;
      readonly after?: number;
      readonly wantedOnly?: boolean;
      readonly report?: Report;
    } = {},
  ): void {
    if (wantedOnly) writeFileSync(join(this.pulumi, "wanted-only"), "");
    writeFileSync(join(this.pulumi, "failure"), text);
    if (report !== undefined) writeFileSync(join(this.pulumi, "report"), JSON.stringify(report));
    writeFileSync(join(this.pulumi, "good"), String(after));
    if (once) writeFileSync(join(this.pulumi, "mend"), "");
  }

  /** Makes Pulumi refuse to export the state. */
  refuseExport(): void {
    writeFileSync(join(this.pulumi, "no-export"), "");
  }

  /** Updates do not fail any more. */
  repairUpdates(): void {
    rmSync(join(this.pulumi, "failure"));
  }

  /** Makes later updates print this number of lines, five a second, before they end. */
  slowUpdates(steps: number): void {
    writeFileSync(join(this.pulumi, "steps"), String(steps));
  }

  /** Whether a slow update came to its end. */
  hasUpdated(): boolean {
    return existsSync(join(this.pulumi, "ended"));
  }

  /** Command lines that the fake Pulumi was called with, in order. */
  calls(): string[] {
    const path = join(this.pulumi, "calls");
    return existsSync(path) ? readFileSync(path, "utf8").trimEnd().split("\n") : [];
  }

  /** After the next update, an update on another machine holds the lock of the stack prod. */
  lockAfterUpdate(username: string, hostname: string): void {
    const folder = join(this.pulumi, "next", "locks", "organization", "swarm", "prod");
    mkdirSync(folder, { recursive: true });
    writeFileSync(
      join(folder, "lock.json"),
      JSON.stringify({ pid: 4711, username, hostname, timestamp: "2026-01-01T00:00:00Z" }),
    );
    this.backend = { PULUMI_BACKEND_URL: `file://${this.pulumi}` };
  }

  /** The environment in which swarmctl finds the fake Pulumi. */
  environment(): Readonly<Record<string, string>> {
    return {
      PATH: `${bin}:${process.env["PATH"] ?? ""}`,
      FAKE_PULUMI: this.pulumi,
      // where swarmctl keeps its compiled program: all of Mocha's workers share it
      SWARM_CACHE_DIR: join(tmpdir(), "cache"),
      COLUMNS: "100",
      ...this.backend,
    };
  }

  /**
   * Runs a command line in this process, which takes a tenth of the time. Not for verbs that read standard input or
   * wait for a signal.
   *
   * @param ports for each address of a manager, the port of the fake one.
   */
  async runInProcess(
    words: readonly string[],
    environment: Readonly<NodeJS.ProcessEnv> = {},
    ports: Readonly<Record<string, number>> = {},
  ): Promise<Result> {
    const terminal = new RecordingTerminal(this.folder, { ...process.env, ...this.environment(), ...environment });
    const code = await withFakeManager(ports, () => runCommandLine(words, terminal));
    return { code, stdout: terminal.stdout, stderr: terminal.stderr };
  }

  /** Runs the real command. @param input its standard input. */
  async swarmctl(
    words: readonly string[],
    environment: Readonly<Record<string, string>> = {},
    input = "",
  ): Promise<Result> {
    const env = { ...process.env, ...this.environment(), ...environment };
    return new Promise((resolve) => {
      execFile(
        process.execPath,
        [swarmctlPath, ...words],
        { cwd: this.folder, env, maxBuffer: 64 * 1024 * 1024 },
        (error, stdout, stderr) => {
          resolve({ code: error === null ? 0 : Number(error.code ?? -1), stdout, stderr });
        },
      ).stdin?.end(input === "" ? undefined : input);
    });
  }
}

/** Runs an action for all items, three at a time: each starts a program. */
export async function inBatches<T, R>(all: readonly T[], run: (one: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  const queue = all.map((one, index) => ({ one, index }));
  const work = async (): Promise<void> => {
    for (let next = queue.shift(); next !== undefined; next = queue.shift()) results[next.index] = await run(next.one);
  };
  await Promise.all([work(), work(), work()]);
  return results;
}
