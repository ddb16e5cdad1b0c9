import { existsSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import type { Application } from "../../ops/application/application";
import { checkStackName } from "../docker-stack";
import { UsageError } from "../errors";
import { readInput, readTextInput } from "../read-input";
import type { Terminal } from "../terminal";
import { readVariables } from "./environment-file";
import { ComposeReader } from "./read-compose";
import { nothingFound, stackVariable } from "./substitute";

/** The start of a file's name that says nothing about the application. */
const generalName = /^(docker-)?(compose|stack)(\.|$)/;

/**
 * Reads an application from a compose file. Variables come from the shell, else from the file `.env` beside it, as with
 * `docker compose`.
 *
 * @param path of the file, relative to the current folder.
 * @param given name of the stack. Default: the variable COMPOSE_PROJECT_NAME, else the name in the file, else that of the
 *   file. For shop/compose.yml that is "shop", for shop/compose.test.yml "shop-test".
 * @throws UsageError with all faults.
 */
export function loadApplication(path: string, given: string | undefined, terminal: Terminal): Application {
  const full = resolve(terminal.cwd, path);
  const defaults = join(dirname(full), ".env");
  const inDefaults = nothingFound();
  const environment = {
    ...(existsSync(defaults) ? readVariables(readTextInput(defaults), ".env", terminal.environment, inDefaults) : {}),
    ...terminal.environment,
  };
  const reader = new ComposeReader({
    environment,
    read: (other) => readInput(resolve(dirname(full), other), other),
    isOwnFile: (other) => other.startsWith(`${dirname(full)}/`) && existsSync(other),
  });
  const file = basename(full).replace(/\.ya?ml$/, "");
  const other = file.replace(generalName, (start) => `${basename(dirname(full))}${start.endsWith(".") ? "-" : ""}`);
  const chosen = given ?? (environment[stackVariable] === "" ? undefined : environment[stackVariable]);
  const found = reader.read(readTextInput(full, path), (own = other) => chosen ?? own);
  const faults = [...inDefaults.faults, ...reader.faults];
  if (found === undefined || faults.length > 0)
    throw new UsageError([`${path}: cannot be deployed.`, ...faults.map((fault) => `  ${fault}`)].join("\n"));
  const name = checkStackName(found.name);
  for (const variable of new Set([...inDefaults.unset, ...reader.unset]))
    terminal.say(`${path}: the variable ${variable} is not set, so it is empty.`);
  for (const note of reader.notes) terminal.say(`${path}: ${note}`);
  const { values, fromShell } = reader;
  return { name, compose: found.compose, values, fromShell };
}
