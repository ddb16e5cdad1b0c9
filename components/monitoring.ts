import { parseDocument, type Document } from "yaml";
import type { MonitoringSettings } from "../settings/monitoring";
import type { SharedNetwork } from "../settings/overlays";
import { userNamespacesLabel } from "../settings/user-namespaces";
import { renderCompose } from "./compose";
import { dashboardJson } from "./dashboards";

/** Overlay network on which Prometheus scrapes services and answers queries. */
export const monitoringNetwork = "monitoring" as const satisfies SharedNetwork;

/** The environment variable that holds each webhook URL when the stack is deployed. */
export const hookVariables = {
  slackWebhook: "SWARM_SECRET_SLACK_WEBHOOK",
  deadMansSwitchUrl: "SWARM_SECRET_DEAD_MANS_SWITCH",
} as const;

/** What the compose file of the monitoring stack depends on. */
export interface MonitoringOptions extends MonitoringSettings {
  readonly clusterName: string;
  /** Image references by service name. */
  readonly images: Readonly<
    Record<
      "prometheus" | "alertmanager" | "node-exporter" | "cadvisor" | "swarm-exporter" | "socket-proxy" | "grafana",
      string
    >
  >;
  /** Options of the overlay driver for the stack's internal network. */
  readonly overlay: Readonly<Record<string, string>>;
  /** True to deploy the alert rules for the autoscaler. */
  readonly autoscale: boolean;
  /** True to deploy the alert rules and the dashboard for Consul. */
  readonly consul: boolean;
  /** True to deploy the alert rules for Vault. */
  readonly vault: boolean;
  /** True to deploy the alert rule for backups. */
  readonly backup: boolean;
  /** True to deploy the alert rules for the logs. */
  readonly logs: boolean;
  /** True to deploy the alert rules for certificates. */
  readonly tls: boolean;
  /** True to keep cAdvisor away from workers with user namespaces, where it cannot open Docker's socket. Default: false. */
  readonly usesUserNamespaces?: boolean;
  /** Days for which the swarm's certificate of a node is valid. */
  readonly certificateDays: number;
  /** Window in seconds over which Prometheus averages the utilisation. */
  readonly windowSeconds: number;
  /** The webhooks that are configured. Their URLs are passed as secrets. */
  readonly hooks: readonly (keyof typeof hookVariables)[];
}

/**
 * Renders the compose file of the monitoring stack, with the content of its config files.
 *
 * @param read returns the content of a file in stacks/monitoring/.
 */
export function monitoringCompose(read: (path: string) => string, options: MonitoringOptions): string {
  const compose = parseDocument(
    renderCompose(read("compose.yml"), {
      RETENTION_DAYS: String(options.retentionDays),
      RETENTION_GIGABYTES: String(options.retentionGigabytes),
    }),
  );
  const memory = ["services", "prometheus", "deploy", "resources", "limits", "memory"];
  compose.setIn(memory, `${options.memoryGigabytes}G`);
  for (const [service, image] of Object.entries(options.images)) compose.setIn(["services", service, "image"], image);
  compose.setIn(["networks", "control", "driver_opts"], options.overlay);
  if (options.usesUserNamespaces === true)
    compose.setIn(["services", "cadvisor", "deploy", "placement"], {
      constraints: [`node.labels.${userNamespacesLabel} != true`],
    });
  if (!options.autoscale) dropConfigs(compose, "prometheus", (name) => name === "rules-autoscaler");
  if (options.consul) {
    addConfig(compose, "prometheus", "rules-consul", "rules/consul.yml");
    addConfig(compose, "grafana", "dashboard-consul", "dashboards/consul.yml");
  }
  if (options.vault) addConfig(compose, "prometheus", "rules-vault", "rules/vault.yml");
  if (options.backup) addConfig(compose, "prometheus", "rules-backup", "rules/backup.yml");
  if (options.logs) addConfig(compose, "prometheus", "rules-logs", "rules/logs.yml");
  if (options.tls) addConfig(compose, "prometheus", "rules-certificates", "rules/certificates.yml");
  if (!options.grafana) {
    compose.deleteIn(["services", "grafana"]);
    for (const name of configNames(compose))
      if (/^(grafana|dashboard)-/.test(name)) compose.deleteIn(["configs", name]);
  }
  for (const name of configNames(compose)) {
    const path = String(compose.getIn(["configs", name, "content"]));
    compose.setIn(["configs", name, "content"], monitoringFile(path, read(path), options));
  }
  for (const hook of options.hooks) {
    const source = secretFiles[hook];
    compose.setIn(["secrets", source, "environment"], hookVariables[hook]);
    const secret = compose.createNode({ source, target: source, uid: "65534", gid: "65534", mode: 0o400 });
    if (compose.hasIn(["services", "alertmanager", "secrets"]))
      compose.addIn(["services", "alertmanager", "secrets"], secret);
    else compose.setIn(["services", "alertmanager", "secrets"], compose.createNode([secret]));
  }
  return compose.toString({ lineWidth: 0 });
}

/** File names in /run/secrets; alertmanager.yml refers to them. */
const secretFiles = { slackWebhook: "slack-webhook", deadMansSwitchUrl: "dead-mans-switch" } as const;

/** Renders one config file of the stack. */
export function monitoringFile(
  path: string,
  text: string,
  options: Pick<MonitoringOptions, "clusterName" | "runbookUrl" | "certificateDays" | "windowSeconds" | "hooks">,
): string {
  if (path === "prometheus.yml") return renderCompose(text, { CLUSTER: options.clusterName });
  if (path === "rules/utilisation.yml") return renderCompose(text, { WINDOW: `${options.windowSeconds}s` });
  if (path.startsWith("rules/"))
    return renderCompose(text, {
      RUNBOOK_URL: options.runbookUrl ?? "docs/runbook.md",
      ...(path === "rules/cluster.yml" ? { REMEMBERED_DAYS: String(options.certificateDays + 7) } : {}),
    });
  const dashboard = /^dashboards\/(.+)\.yml$/.exec(path)?.[1];
  if (dashboard !== undefined) return dashboardJson(dashboard, text);
  return path === "alertmanager.yml" ? withHooks(text, options.hooks) : text;
}

/** Removes the webhooks that are not configured from their receivers. Such a receiver notifies nobody. */
function withHooks(text: string, hooks: MonitoringOptions["hooks"]): string {
  const document = parseDocument(text);
  const { receivers } = document.toJS() as { receivers: { slack_configs?: unknown; webhook_configs?: unknown }[] };
  receivers.forEach((_, index) => {
    if (!hooks.includes("slackWebhook")) document.deleteIn(["receivers", index, "slack_configs"]);
    if (!hooks.includes("deadMansSwitchUrl")) document.deleteIn(["receivers", index, "webhook_configs"]);
  });
  return document.toString({ lineWidth: 0 });
}

function configNames(compose: Document): string[] {
  return Object.keys((compose.toJS() as { configs: Record<string, unknown> }).configs);
}

/** Mounts one more config file. It is not in compose.yml, because a stack is deployed again when its text changes. */
function addConfig(compose: Document, service: "prometheus" | "grafana", source: string, path: string): void {
  const target = `/etc/${service}/${service === "grafana" ? path.replace(/yml$/, "json") : path}`;
  compose.setIn(["configs", source, "content"], path);
  compose.addIn(["services", service, "configs"], { source, target });
}

function dropConfigs(compose: Document, service: string, isDropped: (name: string) => boolean): void {
  const { services } = compose.toJS() as { services: Record<string, { configs?: { source: string }[] }> };
  compose.setIn(
    ["services", service, "configs"],
    compose.createNode((services[service]?.configs ?? []).filter(({ source }) => !isDropped(source))),
  );
  for (const name of configNames(compose)) if (isDropped(name)) compose.deleteIn(["configs", name]);
}
