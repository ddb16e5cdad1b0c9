import { InvalidArgumentError, Option } from "@commander-js/extra-typings";
import { UsageError } from "./errors";

/** Options that several verbs have. Each call creates a new object, because an option belongs to one command. */
export const stackOption = () =>
  new Option("--stack <stack>", "stack of the cluster; needed if several stacks have a cluster of that name");
export const projectOption = () =>
  new Option(
    "--project <dir>",
    "checkout of the project (default: the one that contains the current folder, else the one that swarmctl is in)",
  );
export const lockTimeoutOption = () =>
  numberOption(
    "--lock-timeout <seconds>",
    "how long to wait for another update to release the stack's lock (default: " +
      "the longest time that an update may take)",
  );
/** The name of a Docker stack that a compose file describes. */
export const stackNameOption = () =>
  new Option(
    "--name <name>",
    "name of the Docker stack (default: $COMPOSE_PROJECT_NAME, else `name` in the file, else that of the file or its folder)",
  );
export const jsonOption = () => new Option("--json", "print JSON");

/** The file with the private key that decrypts backups. It is only read on this machine. */
export const identityOption = () =>
  new Option("--identity <file>", "file with the private key, as `age-keygen` has written it").makeOptionMandatory();

/** An option whose value is a whole number, `min` or more; the settings check other limits. */
export function numberOption<const Flags extends string>(flags: Flags, description: string, min = 0) {
  return new Option(flags, description).argParser((text: string) => wholeNumber(text, min));
}

const lists = new WeakSet<object>();

/** True if an option can be repeated. */
export function isList(option: object): boolean {
  return lists.has(option);
}

/**
 * An option that can be repeated, with one value each time. A variadic option would also consume the arguments after
 * it.
 *
 * @param read converts the typed text into the value for the verb.
 */
export function listOption<const Flags extends string, T>(
  flags: Flags,
  description: string,
  read: (text: string) => T,
) {
  const option = new Option(flags, description).argParser((text: string, before: T[] | undefined): T[] => [
    ...(before ?? []),
    read(text),
  ]);
  lists.add(option);
  return option;
}

export const lostOption = () =>
  listOption(
    "--lost <manager>",
    "a manager that is lost for good, although OpenStack does not report its server as off; can be repeated",
    String,
  );

/** An option for the base URL of a service. It can be repeated. */
export function urlOption<const Flags extends string>(flags: Flags, description: string) {
  return listOption(flags, description, webAddress);
}

export const prometheusOption = () =>
  urlOption(
    "--prometheus <url>",
    "Prometheus to read the metrics from; can be repeated (default: port 9090 of the managers, through SSH)",
  );

function webAddress(text: string): string {
  if (!URL.canParse(text) || !/^https?:\/\//.test(text))
    throw new InvalidArgumentError(`use a URL such as "http://prometheus:9090".`);
  return text;
}

function wholeNumber(text: string, min: number): number {
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(Number(text)) || Number(text) < min)
    throw new InvalidArgumentError(`use a whole number${min === 0 ? "" : `, ${min} or more`}.`);
  return Number(text);
}

/** The name of a cluster, from the argument or the flag. @throws UsageError if they differ. */
export function namedOnce(flag: string, argument: string | undefined, option: string | undefined): string | undefined {
  if (argument !== undefined && option !== undefined && argument !== option)
    throw new UsageError(
      `${flag}: ${JSON.stringify(option)} differs from the argument ${JSON.stringify(argument)}; name one cluster.`,
    );
  return argument ?? option;
}

/** Formats the examples in the help of a verb: a comment and a command line each. */
export function examples(...rows: readonly (readonly [string, string])[]): string {
  return `\nExamples:\n${rows.map(([what, line]) => `  # ${what}\n  $ ${line}\n`).join("")}`;
}

/**
 * Formats the exit codes in the help of a verb.
 *
 * @param others codes other than 0, 1 and 2, with their meanings.
 */
export function exitCodesHelp(others: Readonly<Record<string, string>>): string {
  const codes = {
    0: "done",
    1: "failed",
    2: "wrong command line or configuration; nothing was changed",
    ...others,
  };
  return `\nExit codes:\n${Object.entries(codes)
    .map(([code, meaning]) => `  ${code.padEnd(3)} ${meaning}\n`)
    .join("")}`;
}
