import { spawn } from "node:child_process";
import { once } from "node:events";
import { z } from "zod";
import { quote } from "../../../ops/connection/quote";
import { root, run, type RunResult } from "./run";
import type { LabStack } from "./stack";

const program = [process.execPath, "swarmctl/swarmctl.cjs"];

/** Runs a verb that must succeed. */
export async function swarmctl(cluster: LabStack, ...words: string[]): Promise<RunResult> {
  return run([...program, ...words], { deadlineMinutes: 45, environment: cluster.environment });
}

/** The same for a verb that reads a text from standard input. The text must not be secret. */
export async function swarmctlWithInput(cluster: LabStack, input: string, ...words: string[]): Promise<RunResult> {
  const pipe = ["sh", "-c", 'printf %s "$0" | "$@"', input];
  return run([...pipe, ...program, ...words], { deadlineMinutes: 45, environment: cluster.environment });
}

const explained = z.object({
  verdict: z.object({ kind: z.string(), why: z.string() }),
  gates: z.array(
    z.object({
      name: z.string(),
      passed: z.boolean(),
      value: z.string(),
      reason: z.object({ code: z.string().optional(), service: z.string().optional() }),
    }),
  ),
});

/** What the autoscaler would decide now, and its gates. */
export async function explain(cluster: LabStack, ...options: string[]): Promise<z.output<typeof explained>> {
  const words = ["autoscaler", "explain", cluster.name, `--stack=${cluster.name}`, "--json", ...options];
  return explained.parse(JSON.parse((await swarmctl(cluster, ...words)).stdout));
}

export interface Session {
  readonly code: number | null;
  /** What a person would have seen, with escape sequences. */
  readonly screen: string;
}

/**
 * Runs a verb in its own terminal, as a person does.
 *
 * @param interruptAfter what the screen shows before Ctrl-C is pressed.
 */
export async function inTerminal(
  cluster: LabStack,
  words: readonly string[],
  interruptAfter?: RegExp,
): Promise<Session> {
  // util-linux' script gives it a terminal, and hands its exit code on
  const child = spawn(
    "script",
    ["--quiet", "--return", "--command", [...program, ...words].map(quote).join(" "), "/dev/null"],
    {
      cwd: root,
      env: { ...process.env, ...cluster.environment, TERM: "xterm-256color" },
      stdio: ["pipe", "pipe", "inherit"],
      timeout: 10 * 60_000,
    },
  );
  let screen = "";
  let pressed = false;
  child.stdout.on("data", (data: Buffer) => {
    screen += data.toString();
    if (pressed || interruptAfter?.test(screen) !== true) return;
    pressed = true;
    child.stdin.write("\u0003");
  });
  const ended = once(child, "close") as Promise<[number | null]>;
  const [code] = await ended;
  return { code, screen };
}
