import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { ForwardAgent } from "../../connection/forward-agent";
import { requestText } from "../../connection/http";
import { queryPrometheus, type HttpEndpoint } from "../../connection/prometheus";
import type { SshConnection } from "../../connection/ssh";
import { messageOf, OperationError, withNodeName } from "../../errors";

// ports on the managers that run them (stacks/monitoring/compose.yml)
const prometheusPort = 9090;
const alertmanagerPort = 9093;
/** Deadline in seconds for each answer. */
const answerSeconds = 15;

/** An alert that fires and that nobody has muted. */
export interface Alert {
  readonly name: string;
  /** E.g. "critical", "warning", "info" or "none". */
  readonly severity: string;
  readonly summary: string;
}

/** Prometheus and Alertmanager on one manager. */
export interface MonitoringInstance {
  readonly name: string;
  /** Why one of them does not answer. */
  readonly fault?: string;
}

export interface MonitoringFacts {
  readonly instances: readonly MonitoringInstance[];
  /** Also has the alert Watchdog, which always fires. */
  readonly alerts: readonly Alert[];
  /**
   * Addresses in use by overlay network, counted from the services and tasks (stacks/monitoring/swarm-exporter.mjs).
   */
  readonly addressesUsed: ReadonlyMap<string, number>;
}

/**
 * Reads from each manager with a Prometheus, and takes the facts of the first that answers.
 *
 * @throws OperationError when none answers.
 */
export async function readMonitoring(managers: readonly SshConnection[]): Promise<MonitoringFacts> {
  const readings = await Promise.all(
    managers.map(async (ssh) =>
      readInstance(ssh).then(
        (facts) => ({ name: ssh.target.name, facts }),
        (error: unknown) => ({ name: ssh.target.name, fault: messageOf(error) }),
      ),
    ),
  );
  const facts = readings.find((reading) => "facts" in reading)?.facts;
  const instances = readings.map(({ name, ...rest }) => ("fault" in rest ? { name, fault: rest.fault } : { name }));
  if (facts === undefined)
    throw new OperationError(instances.map(({ name, fault = "" }) => withNodeName(name, fault)).join("; "));
  return { instances, ...facts };
}

async function readInstance(ssh: SshConnection): Promise<Pick<MonitoringFacts, "alerts" | "addressesUsed">> {
  const [{ series }, alerts] = await Promise.all([
    queryPrometheus(endpointOn(ssh, prometheusPort), "max by (network) (swarm_overlay_addresses_used)", answerSeconds),
    listAlerts(ssh),
  ]);
  return { alerts, addressesUsed: new Map(series.map(({ metric, value }) => [metric["network"] ?? "", +value[1]])) };
}

function endpointOn(ssh: SshConnection, port: number): Required<HttpEndpoint> {
  return { url: new URL(`http://127.0.0.1:${port}`), agent: new ForwardAgent(ssh, port) };
}

/** The fields of an alert that are read here (Alertmanager's API v2, GET /alerts). */
const alertSchema = z.object({
  labels: z.object({ alertname: z.string(), severity: z.string().default("") }),
  annotations: z.object({ summary: z.string().default("") }),
});

async function listAlerts(ssh: SshConnection): Promise<Alert[]> {
  const { url, agent } = endpointOn(ssh, alertmanagerPort);
  const path = "/api/v2/alerts?active=true&silenced=false&inhibited=false";
  const text = await requestText(new URL(path, url), { agent, timeoutSeconds: answerSeconds });
  return z
    .array(alertSchema)
    .parse(JSON.parse(text))
    .map(({ labels, annotations }) => ({
      name: labels.alertname,
      severity: labels.severity,
      summary: annotations.summary,
    }));
}

export const testAlertName = "TestAlert";

/** The result of a test alert to Slack. */
export interface TestAlert {
  /** Number of seconds until Slack accepted it; undefined if it did not. */
  readonly seconds: number | undefined;
}

/** Deadline in seconds for Slack. Alertmanager waits for more alerts of a group for 10 seconds. */
const slackSeconds = 30;

/** Sends a test alert to every Alertmanager, and waits until one of them has delivered a notification to Slack. */
export async function sendTestAlert(
  managers: readonly SshConnection[],
  cluster: string,
  now: () => number = Date.now,
): Promise<TestAlert> {
  const begun = now();
  const before = await deliveries(managers);
  const alert = {
    // a new group each time: Alertmanager does not repeat the notification of a group for hours
    labels: { alertname: testAlertName, severity: "warning", cluster, zone: new Date(begun).toISOString() },
    annotations: { summary: "Test by `swarmctl doctor --test-alert`", description: "There is nothing to do." },
    endsAt: new Date(begun + 2 * slackSeconds * 1000).toISOString(),
  };
  await Promise.all(
    managers.map(async (ssh) => {
      const { url, agent } = endpointOn(ssh, alertmanagerPort);
      await requestText(new URL("/api/v2/alerts", url), {
        method: "POST",
        body: [alert],
        agent,
        timeoutSeconds: answerSeconds,
      });
    }),
  );
  while (now() - begun < slackSeconds * 1000) {
    await sleep(1000);
    if ((await deliveries(managers)) > before) return { seconds: Math.round((now() - begun) / 1000) };
  }
  return { seconds: undefined };
}

/** Number of requests that Slack has accepted from all Alertmanagers, from their own metrics. */
async function deliveries(managers: readonly SshConnection[]): Promise<number> {
  const counts = await Promise.all(
    managers.map(async (ssh) => {
      const { url, agent } = endpointOn(ssh, alertmanagerPort);
      const text = await requestText(new URL("/metrics", url), { agent, timeoutSeconds: answerSeconds });
      const sum = (metric: string): number =>
        [...text.matchAll(new RegExp(`^${metric}\\{[^}]*integration="slack"[^}]*\\} (\\S+)$`, "gm"))]
          .map(([, value]) => Number(value))
          .reduce((all, value) => all + value, 0);
      return sum("alertmanager_notification_requests_total") - sum("alertmanager_notification_requests_failed_total");
    }),
  );
  return counts.reduce((all, count) => all + count, 0);
}
