import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { root, run, say } from "./run";
import type { Outcome, Tally } from "./requests";

/** Requests while they are sent. */
export interface Traffic {
  /** In the order in which they were sent, up to the first one that still waits for its answer. */
  readonly outcomes: readonly Outcome[];
}

/** Command line that sends requests from a namespace that reaches only the lab. */
function requestCommand(...words: string[]): string[] {
  return ["lab/lab", "client", process.execPath, "--import", "tsx", "tests/lab/support/requests.ts", ...words];
}

/** Sends a number of requests, eight at a time. */
export async function sendRequests(url: string, count: number): Promise<Tally> {
  const { stdout } = await run(requestCommand(url, "count", String(count), "8"), { deadlineMinutes: 10 });
  return JSON.parse(stdout) as Tally;
}

/**
 * Runs an action while requests are sent, five in two seconds by default, and prints the results.
 *
 * @param what the name under which it is printed.
 * @param interval milliseconds between two requests.
 * @returns the tally, and in `report` how many requests failed, why and when.
 */
export async function underTraffic(
  url: string,
  what: string,
  action: (traffic: Traffic) => Promise<void>,
  interval = 400,
): Promise<Tally & { readonly report: string }> {
  const [program = "", ...words] = requestCommand(url, "loop", String(interval));
  const child: ChildProcess = spawn(program, words, { cwd: root, stdio: ["pipe", "pipe", "inherit"] });
  const ended = once(child, "close");
  if (child.stdout === null) throw new Error("the request loop has no output");
  const outcomes: Outcome[] = [];
  let tally: Tally | undefined;
  createInterface({ input: child.stdout }).on("line", (line) => {
    const printed = JSON.parse(line) as Outcome | Tally;
    if ("sentAt" in printed) outcomes.push(printed);
    else tally = printed;
  });
  const begun = Date.now();
  const ticks = cpuTicks();
  try {
    await action({ outcomes });
  } finally {
    child.stdin?.end();
    await ended;
  }
  if (tally === undefined)
    throw new Error(`the request loop ended with ${String(child.exitCode ?? child.signalCode)} and without its tally`);
  const failed = failures(tally);
  const failedAt = outcomes.filter(({ isAnswered }) => !isAnswered).map(({ sentAt }) => sentAt);
  const [firstFailure = 0, lastFailure = 0] = [failedAt[0], failedAt.at(-1)].map(
    (at) => ((at ?? begun) - begun) / 1000,
  );
  const span = `from ${firstFailure.toFixed(0)} s to ${lastFailure.toFixed(0)} s of ${tally.seconds.toFixed(0)} s`;
  const details = `${JSON.stringify(tally.failures)} ${span}, ${stolenSince(ticks)} % of the CPU time stolen`;
  const report = `${tally.answered} answered, ${failed} not${failed === 0 ? "" : `: ${details}`}`;
  say(`requests during ${what}: ${report}, longest gap ${tally.longestGap.toFixed(1)} s`);
  return { ...tally, report };
}

/** This machine's CPU time since its boot: all of it, and what its hypervisor gave to others (proc_stat(5)). */
function cpuTicks(): { all: number; stolen: number } {
  const ticks = readFileSync("/proc/stat", "utf8").split(/\s+/).slice(1, 9).map(Number);
  return { all: ticks.reduce((sum, part) => sum + part, 0), stolen: ticks[7] ?? 0 };
}

/** Percentage of the CPU time that the hypervisor took. Emulated servers lose requests if it is high. */
function stolenSince(before: ReturnType<typeof cpuTicks>): number {
  const now = cpuTicks();
  return Math.round((100 * (now.stolen - before.stolen)) / (now.all - before.all));
}

export function failures({ failures: reasons }: Tally): number {
  return Object.values(reasons).reduce((sum, count) => sum + count, 0);
}
