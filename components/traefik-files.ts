import { stringify, type Document, type YAMLSeq } from "yaml";
import type { TraefikSettings } from "../settings/traefik";
import { dashboardPort } from "./firewall-rules";
import { certificatesVolume } from "./https";

/** What decides which files Traefik reads. */
export interface TraefikFiles {
  readonly settings: Pick<TraefikSettings, "maxRequestsPerClient" | "maxRequestMegabytes">;
  /** The project's own files: content by name. */
  readonly files: Readonly<Record<string, string>>;
  /** True to serve the dashboard on a port of the managers. Its accounts are a secret of the stack. */
  readonly dashboard: boolean;
  /** True to serve HTTPS with the certificates of the stack `tls`. */
  readonly https: boolean;
}

/** Environment variable with the dashboard's accounts when the stack is deployed. */
export const dashboardUsersVariable = "SWARM_SECRET_DASHBOARD_USERS";

/** Traefik reads one folder. With HTTPS, the file with the certificates is there too (ops/tls/traefik-file.ts). */
const folder = "/etc/traefik/files";
const usersFile = "dashboard-users";

/** Traefik in the compose file. */
const service = ["services", "traefik"];

/** True if there are files for Traefik: the project's own, or one for settings that Traefik has no flags for. */
function hasFiles({ settings, files, dashboard }: TraefikFiles): boolean {
  return Object.keys({ ...limitsOf(settings), ...files }).length > 0 || dashboard;
}

/** Mounts all that Traefik reads from files, and returns the flags for it. Changes nothing if there is none. */
export function addFiles(compose: Document, options: TraefikFiles): string[] {
  const { https, settings } = options;
  if (https) {
    // Docker creates the mount points of the other files in the volume
    const access = hasFiles(options) ? "" : ":ro";
    compose.addIn([...service, "volumes"], `${certificatesVolume.name}:${folder}${access}`);
    compose.setIn(["volumes", certificatesVolume.name], certificatesVolume);
  }
  if (hasFiles(options)) mountFiles(compose, options);
  // A manager without certificates is not ready: Traefik serves no route with a middleware that it does not know. A
  // label of the health path would say the same to every Traefik at once, also to those that do not read the file yet.
  const middlewares = [...(https ? ["swarm-https"] : []), ...Object.keys(limitsOf(settings))];
  const list = middlewares.map((name) => `${name}@file`).join(",");
  return [
    ...(https || hasFiles(options) ? [`--providers.file.directory=${folder}`] : []),
    ...(https ? ["--entrypoints.websecure.http.tls=true"] : []),
    ...(list === "" ? [] : ["web", "websecure"].map((name) => `--entrypoints.${name}.http.middlewares=${list}`)),
  ];
}

/**
 * Traefik ignores all files if one of them has a mistake, and continues without their middlewares. So the health check
 * asks for a route of these files: a rollout then stops at the first manager and is taken back.
 */
function mountFiles(compose: Document, options: TraefikFiles): void {
  const contents = { ...options.files, "swarm-settings.yml": stringify({ http: ownRoutes(options) }) };
  compose.setIn([...service, "configs"], compose.createNode([]));
  for (const [name, content] of Object.entries(contents)) {
    compose.setIn(["configs", name, "content"], content);
    compose.addIn([...service, "configs"], { source: name, target: `${folder}/${name}` });
  }
  if (options.dashboard) {
    compose.setIn(["secrets", usersFile, "environment"], dashboardUsersVariable);
    compose.setIn([...service, "secrets"], compose.createNode([{ source: usersFile, target: usersFile, mode: 0o400 }]));
  }
  const test = [...service, "healthcheck", "test"];
  const url = `http://127.0.0.1:${dashboardPort}${filesPath}`;
  compose.setIn([...test, (compose.getIn(test) as YAMLSeq).items.length - 1], url);
}

/** Answers once Traefik has read the files, on the port of its own health check. */
const filesPath = "/files";

/** Middlewares for all HTTP requests. */
function limitsOf({ maxRequestsPerClient, maxRequestMegabytes }: TraefikFiles["settings"]): Record<string, object> {
  const sourceCriterion = { ipStrategy: { depth: 0 } };
  return {
    ...(maxRequestsPerClient === undefined
      ? {}
      : { "open-requests": { inFlightReq: { amount: maxRequestsPerClient, sourceCriterion } } }),
    ...(maxRequestMegabytes === undefined
      ? {}
      : { "request-size": { buffering: { maxRequestBodyBytes: maxRequestMegabytes * 1_000_000 } } }),
  };
}

function ownRoutes({ settings, dashboard }: TraefikFiles): object {
  const entryPoints = ["traefik"];
  const users = { "dashboard-users": { basicAuth: { usersFile: `/run/secrets/${usersFile}` } } };
  const middlewares = { ...limitsOf(settings), ...(dashboard ? users : {}) };
  return {
    routers: {
      files: { entryPoints, rule: `Path(\`${filesPath}\`)`, service: "ping@internal", priority: 100 },
      ...(dashboard
        ? {
            dashboard: {
              entryPoints,
              rule: "PathPrefix(`/`)",
              service: "api@internal",
              middlewares: Object.keys(users),
              // the password must not cross the network in clear
              tls: {},
            },
          }
        : {}),
    },
    ...(Object.keys(middlewares).length === 0 ? {} : { middlewares }),
  };
}
