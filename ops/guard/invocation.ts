import { findPulumi } from "../pulumi/find-pulumi";

/** The command line of the Pulumi process that runs the update. */
export interface Invocation {
  /** The verb, e.g. "up" or "destroy". Absent if there is none. */
  readonly verb?: string;
  /** The options that influence the plan, in a form that `pulumi preview` accepts. */
  readonly flags: readonly string[];
  /** Value of `--config-file`, relative to the folder in which Pulumi was started. */
  readonly configFile?: string;
}

/**
 * Options with a value that influence the plan. `--config` is missing on purpose: `pulumi up` has already written its
 * value to the settings file.
 */
const planValues = ["replace", "target", "target-replace", "exclude", "parallel"];
/** Options without a value that influence the plan. */
const planSwitches = ["target-dependents", "exclude-dependents", "run-program"];
/**
 * All other options whose value is the next argument (pkg/cmd/pulumi/operations/up.go, destroy.go, refresh.go, and
 * pulumi.go for all verbs).
 */
const otherValues = [
  "stack",
  "config",
  "secrets-provider",
  "client",
  "message",
  "policy-pack",
  "policy-pack-config",
  "plan",
  "event-log",
  "exec-kind",
  "exec-agent",
  "output",
  "import-file",
  "cwd",
  "color",
  "verbose",
  "profiling",
  "tracing",
  "tracing-header",
  "memprofilerate",
  "otel-traces",
  "remote-executor-image",
];
const shorthands: Readonly<Record<string, string>> = {
  s: "stack",
  c: "config",
  m: "message",
  t: "target",
  p: "parallel",
  r: "refresh",
  C: "cwd",
  v: "verbose",
  x: "exclude",
  d: "debug",
  f: "skip-preview",
  y: "yes",
  e: "emoji",
  j: "json",
  Q: "fully-qualify-stack-names",
  h: "help",
};

/**
 * Parses the command line of Pulumi by the rules of its parser (github.com/spf13/pflag): `--name value`,
 * `--name=value`, `-n value`, `-nvalue`, and combined switches like `-fy`. A switch such as `--refresh` can have a
 * value only after `=`.
 *
 * @param args the arguments, without the program's name.
 */
export function readInvocation(args: readonly string[]): Invocation {
  const queue = [...args];
  const flags: string[] = [];
  const others: string[] = [];
  let configFile: string | undefined;
  const take = (name: string, given: string | undefined): void => {
    const takesValue = planValues.includes(name) || otherValues.includes(name) || name === "config-file";
    const value = given ?? (takesValue ? queue.shift() : undefined);
    if (name === "config-file") configFile = value;
    else if (planValues.includes(name) && value !== undefined) flags.push(`--${name}`, value);
    else if (planSwitches.includes(name) || name === "refresh")
      flags.push(value === undefined ? `--${name}` : `--${name}=${value}`);
  };
  for (let arg = queue.shift(); arg !== undefined && arg !== "--"; arg = queue.shift()) {
    const long = /^--([^=]+)(?:=([\s\S]*))?$/.exec(arg);
    if (long?.[1] !== undefined) take(long[1], long[2]);
    else if (/^-[^-]/.test(arg)) takeShort(arg.slice(1), take);
    else others.push(arg);
  }
  const [verb] = others;
  return { flags, ...(verb === undefined ? {} : { verb }), ...(configFile === undefined ? {} : { configFile }) };
}

/** Reads the command line of the Pulumi that runs this program. It is empty if there is no such process. */
export async function ownInvocation(): Promise<Invocation> {
  return readInvocation((await findPulumi(process.ppid))?.args ?? []);
}

function takeShort(letters: string, take: (name: string, given: string | undefined) => void): void {
  const [letter = "", rest] = [letters[0], letters.slice(1)];
  const name = shorthands[letter] ?? letter;
  if (planValues.includes(name) || otherValues.includes(name)) {
    take(name, rest === "" ? undefined : rest.replace(/^=/, ""));
    return;
  }
  if (rest.startsWith("=")) take(name, rest.slice(1));
  else {
    take(name, undefined);
    if (rest !== "") takeShort(rest, take);
  }
}

/** Verbs that remove everything on purpose or change no resource. Their plan is not judged. */
const unjudged = ["destroy", "down", "dn", "refresh", "preview", "pre"];

/** Returns true if the plan of this verb must be judged. An unknown verb counts. */
export function isJudged({ verb }: Pick<Invocation, "verb">): boolean {
  return verb === undefined || !unjudged.includes(verb);
}

/** Returns true if this command line updates the whole stack, and not only some of its resources. */
export function updatesAll(invocation: Pick<Invocation, "verb" | "flags">): boolean {
  return isJudged(invocation) && !invocation.flags.some((flag) => /^--(target|exclude)/.test(flag));
}
