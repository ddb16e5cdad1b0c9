import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { z } from "zod";
import type { Fault } from "./errors";
import type { Rule } from "./rule";
import { fields, integer, list, onOff, text } from "./values";

const fileName = text(
  /^(?!(?:compose|swarm-settings|https)\.)[a-z0-9][\w-]{0,31}\.ya?ml$/i,
  `the name of a YAML file in stacks/traefik/, e.g. "headers.yml"`,
);
const flag = text(/^--[a-z][\w.[\]-]*(=[^\p{Cc}]*)?$/iu, `a flag of Traefik, e.g. "--log.level=DEBUG"`);

/** Settings of Traefik that it has no other key for. */
export const traefik = fields({
  accessLog: onOff.default(false).describe("Log each HTTP request. `swarmctl logs traefik_traefik` prints the log."),
  maxRequestsPerClient: integer(1, 1_000_000, "requests")
    .optional()
    .describe(
      "Maximum number of open HTTP requests for each client address, including WebSockets. " +
        "Further requests get status 429.",
    ),
  maxRequestMegabytes: integer(1, 1_000_000, "megabytes")
    .optional()
    .describe(
      "Maximum size of an HTTP request's body in megabytes. Larger requests get status 413. " +
        "This setting breaks services that stream, " +
        "because Traefik buffers each request and response until it is complete. " +
        "To limit a single service, see docs/services.md.",
    ),
  files: list(fileName, "file names")
    .default([])
    .describe(
      "Files in stacks/traefik/ with middlewares, routers and services in Traefik's own format. " +
        "They must not contain secrets, because the program stores them as swarm configs.",
    ),
  flags: list(flag, "flags of Traefik")
    .default([])
    .describe("Additional command-line flags of Traefik. They override the flags that the program sets."),
});
export type TraefikSettings = Readonly<z.output<typeof traefik>>;

/**
 * Accounts for the dashboard. Only bcrypt: the other hashes that Traefik accepts are too fast to protect a password.
 */
export const dashboardUsers = text(
  /^(?:[^\s:]+:\$2[aby]\$\d\d\$[./A-Za-z0-9]{53}(?:\s+|$))+$/,
  "lines as `htpasswd -nB NAME` prints them",
);

/** Key of the secret. */
export const dashboardSecretKeys = ["dashboardUsers"] as const;

/** The dashboard needs a password, because every container in the network `proxy` can reach it. */
export const dashboardHasUsers: Rule<{ dashboard: boolean; dashboardUsers: unknown }> = (
  { dashboard, dashboardUsers: users },
  unset,
) => {
  const path = "settings.dashboardUsers";
  if (dashboard === true && unset.has("dashboardUsers")) {
    const command = "htpasswd -nB NAME | pulumi config set --secret swarm:dashboardUsers";
    return [{ path, problem: `missing, but settings.dashboard needs it; run \`${command}\`.` }];
  }
  if (users === undefined || dashboard !== false) return [];
  return [{ path, problem: "has no effect without settings.dashboard; set that to true, or remove this key." }];
};

/** Flags that would break the ingress, with the reason and what to do. */
const refusedFlags: readonly (readonly [RegExp, string])[] = [
  [/^--entrypoints\.[^.=]+(\.address)?(=|$)/i, "is set by the program; use settings.publish to open a port."],
  [/^--providers\.file\b/i, "is set by the program; use settings.traefik.files."],
  [/^--api\b/i, "is set by the program; use settings.dashboard."],
  [/^--ping\b/i, "is set by the program; the health checks need it as it is, so remove it."],
  [
    /^--entrypoints\.web\.http\.(redirections|tls)\b/i,
    "would also apply to the health checks of the managers, so that none counts as healthy; " +
      "use settings.tls to redirect to HTTPS.",
  ],
  [
    /^--certificatesresolvers\b/i,
    "would order certificates for each manager, and again after each restart; use settings.tls.",
  ],
];
const middlewaresFlag: (typeof refusedFlags)[number] = [
  /^--entrypoints\.web(secure)?\.http\.middlewares\b/i,
  "would replace those of settings.tls and the limits of settings.traefik; " +
    "name the middlewares in the labels of services.",
];

export const flagsAreFree: Rule<{ traefik: TraefikSettings; tls: unknown }> = ({ traefik: settings, tls }) => {
  const { flags = [], maxRequestsPerClient, maxRequestMegabytes } = settings ?? {};
  const hasMiddlewares = [tls, maxRequestsPerClient, maxRequestMegabytes].some((one) => one !== undefined);
  const refused = hasMiddlewares ? [...refusedFlags, middlewaresFlag] : refusedFlags;
  return flags.flatMap((one, index) =>
    refused
      .filter(([pattern]) => pattern.test(one))
      .map(([, problem]) => ({
        path: `settings.traefik.flags.${index}`,
        problem: `${JSON.stringify(one)} ${problem}`,
      })),
  );
};

/** Parts of a file in Traefik's own format. */
const parts = z.strictObject({
  http: z.looseObject({}).optional(),
  tcp: z.looseObject({}).optional(),
  udp: z.looseObject({}).optional(),
  tls: z.looseObject({}).optional(),
});

/** Faults for files that do not exist, or that Traefik could not read. */
export function fileFaults({ files }: TraefikSettings, folder = join(__dirname, "..", "stacks", "traefik")): Fault[] {
  return files.flatMap((name, index) => {
    const problem = faultIn(join(folder, name));
    return problem === undefined
      ? []
      : [{ path: `settings.traefik.files.${index}`, problem: `"stacks/traefik/${name}" ${problem}` }];
  });
}

function faultIn(file: string): string | undefined {
  if (!existsSync(file)) return "does not exist; create it, or remove it from the list.";
  try {
    if (parts.safeParse(parse(readFileSync(file, "utf8"))).success) return undefined;
  } catch (error) {
    return `is not valid YAML: ${error instanceof Error ? (error.message.split("\n")[0] ?? "") : String(error)}`;
  }
  return "is not in Traefik's format; use the keys http, tcp, udp and tls, each a map.";
}
