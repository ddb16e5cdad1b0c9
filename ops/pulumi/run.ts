import { spawn, type ChildProcess } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import { join } from "node:path";
import { OperationError } from "../errors";
import { followFile } from "./follow-file";

/** A Pulumi stack, and the checkout of this project that it belongs to. */
export interface StackPlace {
  /** The folder with Pulumi.yaml. */
  readonly project: string;
  readonly stack: string;
}

/** Name of the lab's stack. It has its own credentials and its own state. */
export const labStack = "lab";

/** Returns true if a stack uses the lab's credentials and state. The environment can override this with a backend. */
export function isOnLab({ stack }: StackPlace, environment: NodeJS.ProcessEnv): boolean {
  return stack === labStack && environment["PULUMI_BACKEND_URL"] === undefined;
}

/**
 * Returns the command that runs Pulumi on a stack. The toolchain uses an installed Pulumi if it has the right version,
 * and builds one otherwise.
 *
 * @param args arguments for Pulumi.
 */
export function pulumiArgv(
  place: StackPlace,
  args: readonly string[],
  environment: NodeJS.ProcessEnv,
): readonly string[] {
  const { project, stack } = place;
  return isOnLab(place, environment)
    ? [join(project, "lab", "pulumi"), ...args]
    : [join(project, "toolchain", "toolchain"), "exec", "pulumi", ...args, "--stack", stack];
}

export interface PulumiRun {
  readonly environment: NodeJS.ProcessEnv;
  readonly timeoutSeconds: number;
  /** Pulumi's standard input, e.g. a secret. Default: none. */
  readonly input?: string;
  /** Receives Pulumi's output while it runs. */
  readonly onOutput?: (text: string) => void;
  /**
   * File that Pulumi appends its output to, instead of a pipe to this process. Pulumi ends at its next line when it
   * writes to a pipe that nobody reads any more, so an update needs a file to outlive this process. All output then
   * counts as standard error.
   */
  readonly log?: string | undefined;
  /** Interrupts Pulumi, like the deadline. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Receives the process id when Pulumi has started. The scripts in between use `exec`, so it is the id of Pulumi
   * itself.
   */
  readonly onStart?: (pid: number) => void;
}

export interface PulumiResult {
  /** The exit code; undefined if a signal ended Pulumi. */
  readonly code: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
  /** The last part of standard output and standard error, interleaved. */
  readonly end: string;
  readonly timedOut: boolean;
  /** True if Pulumi was interrupted: by the deadline, by `signal`, or because this process was told to stop. */
  readonly interrupted: boolean;
}

/** Number of characters of the output to keep for messages. */
const endLength = 20_000;
/** Seconds that Pulumi gets to finish after an interrupt. */
const graceSeconds = 120;

/**
 * Runs Pulumi. At the deadline, or when this process is told to stop, it interrupts Pulumi, which then finishes the
 * operations in flight and records them in the state. A Pulumi that is killed instead can leave servers behind.
 */
export async function runPulumi(place: StackPlace, args: readonly string[], options: PulumiRun): Promise<PulumiResult> {
  const [program = "", ...rest] = pulumiArgv(place, args, options.environment);
  // its own process group: Ctrl-C in a terminal reaches Pulumi only once, through this process; after a second
  // interrupt Pulumi would abandon the operations in flight
  const log = options.log === undefined ? undefined : openSync(options.log, "a", 0o600);
  const child = spawn(program, rest, {
    cwd: place.project,
    env: options.environment,
    stdio: [options.input === undefined ? "ignore" : "pipe", log ?? "pipe", log ?? "pipe"],
    detached: true,
  });
  if (log !== undefined) closeSync(log);
  // if Pulumi ends before it reads, its exit code reports that
  child.stdin?.on("error", () => undefined).end(options.input);
  if (child.pid !== undefined) options.onStart?.(child.pid);
  const output = new CollectedOutput(options.onOutput);
  const finish = options.log === undefined ? output.takePipes(child) : followFile(options.log, output.takeError);
  const interruption = interruptAtDeadline(child, options);
  try {
    const code = await exitCode(
      child,
      `${program}: cannot start; check that ${place.project} is a checkout of this project`,
    );
    finish();
    const { stdout, stderr, end } = output;
    return { code, stdout, stderr, end, timedOut: interruption.timedOut, interrupted: interruption.interrupted };
  } finally {
    finish();
    interruption.stop();
  }
}

/** What a process has printed so far. */
class CollectedOutput {
  stdout = "";
  stderr = "";
  end = "";

  constructor(private readonly onOutput: PulumiRun["onOutput"]) {}

  readonly takeError = (text: string): void => {
    this.stderr = (this.stderr + text).slice(-endLength);
    this.take(text);
  };

  /** @returns does nothing: pipes are read to their end before the process counts as ended. */
  takePipes(child: ChildProcess): () => void {
    child.stdout?.setEncoding("utf8").on("data", (text: string) => {
      this.stdout += text;
      this.take(text);
    });
    child.stderr?.setEncoding("utf8").on("data", this.takeError);
    return () => undefined;
  }

  private take(text: string): void {
    this.end = (this.end + text).slice(-endLength);
    this.onOutput?.(text);
  }
}

/**
 * Interrupts a process at most once: at the deadline, by `signal`, or when this process is told to stop. Kills it if it
 * has not ended `graceSeconds` after the deadline.
 */
function interruptAtDeadline(
  child: ChildProcess,
  { timeoutSeconds, signal }: PulumiRun,
): { readonly timedOut: boolean; readonly interrupted: boolean; readonly stop: () => void } {
  const state = { timedOut: false, interrupted: false, stop };
  const interrupt = (): void => {
    if (!state.interrupted) child.kill("SIGINT");
    state.interrupted = true;
  };
  if (signal?.aborted === true) interrupt();
  signal?.addEventListener("abort", interrupt, { once: true });
  const deadline = setTimeout(() => {
    state.timedOut = true;
    interrupt();
  }, timeoutSeconds * 1000);
  const end = setTimeout(
    () => {
      child.kill("SIGKILL");
    },
    (timeoutSeconds + graceSeconds) * 1000,
  );
  for (const name of ["SIGINT", "SIGTERM"] as const) process.on(name, interrupt);
  function stop(): void {
    clearTimeout(deadline);
    clearTimeout(end);
    signal?.removeEventListener("abort", interrupt);
    for (const name of ["SIGINT", "SIGTERM"] as const) process.off(name, interrupt);
  }
  return state;
}

/** Waits for the exit code; undefined if a signal ended the process. @throws OperationError when it cannot start. */
async function exitCode(child: ChildProcess, message: string): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    child.once("error", (cause) => {
      reject(new OperationError(message, { cause }));
    });
    child.once("close", (exit) => {
      resolve(exit ?? undefined);
    });
  });
}

/** Returns the reason why a program failed: the last line that begins with "error:", otherwise the last line. */
export function errorLine(output: string): string {
  const lines = output
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "");
  return (lines.findLast((line) => line.startsWith("error:")) ?? lines.at(-1) ?? "it printed no message.").replace(
    /^error: /,
    "",
  );
}
