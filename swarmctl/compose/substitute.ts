import { isPair, isScalar, parse, visit, type Document } from "yaml";
import { customTags } from "../stack-file";

/** Text whose braces are in pairs: a default can contain variables with their own defaults. */
const balanced = (inner: string): string => String.raw`(?:[^{}]|\{${inner}\})*`;
const word = balanced(balanced(balanced("[^{}]*")));

/**
 * "$$", "$NAME", "${NAME}" and "${NAME-default}" with its variants
 * (https://docs.docker.com/reference/compose-file/interpolation/).
 */
const variable = new RegExp(String.raw`\$(?:(\$)|([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(?:(:?[-?+])(${word}))?\}|)`, "g");

/**
 * Keys whose values have to be a number or a boolean. Text is converted there, as Docker does it with what variables
 * contain (github.com/docker/cli, cli/compose/loader/interpolate.go).
 */
const typedKeys = new Set([
  ...["replicas", "parallelism", "max_failure_ratio", "max_attempts", "max_replicas_per_node", "retries"],
  ...["published", "target", "mode", "disable", "external", "internal", "attachable", "read_only", "nocopy", "size"],
  ...["init", "tty", "stdin_open", "soft", "hard"],
]);

/** The variable with the name of the stack, as `docker compose` sets it. */
export const stackVariable = "COMPOSE_PROJECT_NAME";

/** What a substitution has found. */
export interface Found {
  readonly faults: string[];
  /** Names of variables that are not set and have no default. They are empty, as with Docker. */
  readonly unset: Set<string>;
  /** Texts with the value of a variable, but for images. They may be passwords. */
  readonly fromShell: Set<string>;
}

export function nothingFound(): Found {
  return { faults: [], unset: new Set(), fromShell: new Set() };
}

/** Replaces the variables in a text. @param place where it is in the file, for faults: the text may be a password. */
export function substitute(text: string, place: string, environment: NodeJS.ProcessEnv, found: Found): string {
  const inner = (part: string): string => substitute(part, place, environment, found);
  return text.replaceAll(
    variable,
    (all: string, dollar?: string, plain?: string, braced?: string, marks?: string, alternative?: string) => {
      const name = plain ?? braced;
      const operator = marks ?? "";
      const given = alternative ?? "";
      if (dollar !== undefined) return dollar;
      if (name === undefined) {
        found.faults.push(`${place}: no variable follows a "$"; write "$$" for a dollar sign.`);
        return all;
      }
      const value = environment[name] ?? "";
      const isSet = environment[name] !== undefined && (value !== "" || !operator.startsWith(":"));
      if (operator.endsWith("+")) return isSet ? inner(given) : "";
      if (isSet) return value;
      if (operator.endsWith("-")) return inner(given);
      if (operator === "") found.unset.add(name);
      else
        found.faults.push(`variable ${name}: not set${given === "" ? "" : ` (${given})`}; set it in the environment.`);
      return value;
    },
  );
}

/** Replaces the variables in all values of a compose file. */
export function substituteAll(document: Document, environment: NodeJS.ProcessEnv, found: Found): void {
  visit(document, {
    Scalar: (key, node, path) => {
      if (key === "key" || typeof node.value !== "string") return;
      const names = path.flatMap((one) => (isPair(one) && isScalar(one.key) ? [String(one.key.value)] : []));
      const name = isPair(path.at(-1)) ? (names.at(-1) ?? "") : "";
      const before = node.value;
      const text = substitute(before, names.join("."), environment, found);
      // `docker compose config` prints the mode of a file as text, e.g. "0440"
      const value: unknown = typedKeys.has(name) && /^[\w.]+$/.test(text) ? parse(text, { customTags }) : undefined;
      node.value = typeof value === "number" || typeof value === "boolean" ? value : text;
      if (name !== "image" && usesShell(before, environment)) found.fromShell.add(text);
      // a list of labels becomes a map, in which the value stands alone
      if (names.at(-1) === "labels" && name === "" && usesShell(afterName(before), environment))
        found.fromShell.add(afterName(text));
    },
  });
}

/** True if a text gets the value of a variable of the shell. */
function usesShell(text: string, environment: NodeJS.ProcessEnv): boolean {
  return [...text.matchAll(/\$\{?(\w+)/g)].some(
    ([, one = ""]) => one !== stackVariable && (environment[one] ?? "") !== "",
  );
}

/** The value of "name=value". */
function afterName(pair: string): string {
  return pair.slice(pair.indexOf("=") + 1);
}
