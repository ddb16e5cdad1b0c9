import { withNodeName } from "../../errors";
import { check, problemsOr, observation, type Check } from "../check";
import { testAlertName } from "../readings/monitoring";

/** The alert that always fires (stacks/monitoring/rules/cluster.yml). */
const watchdog = "Watchdog";

/** What Prometheus and Alertmanager say. */
export const monitoringChecks: readonly Check[] = [
  check({
    name: "prometheus",
    should: "every Prometheus and Alertmanager answers",
    runbook: "TargetDown",
    needs: ["monitoring"],
    evaluate: ({ monitoring }) =>
      monitoring.instances.map(({ name, fault }) =>
        observation(
          fault === undefined ? name : withNodeName(name, fault),
          fault === undefined,
          "docker stack ps monitoring",
        ),
      ),
  }),
  check({
    name: "alerts",
    should: "no alert fires",
    runbook: "Alerts",
    needs: ["monitoring"],
    evaluate: ({ monitoring }) =>
      problemsOr(
        monitoring.alerts
          // others tell of an event, or only affect other alerts
          .filter(({ name, severity }) => /critical|warning/.test(severity) && name !== testAlertName)
          .map(({ name, summary }) => ({
            saw: `${name}: ${summary}`,
            mend: `see docs/runbook.md#${name.toLowerCase()}`,
          })),
        "none",
      ),
  }),
  check({
    name: "alert-path",
    should: `Alertmanager has the alert ${watchdog}, which Prometheus always sends`,
    runbook: watchdog,
    needs: ["monitoring"],
    evaluate: ({ monitoring }) => {
      const isThere = monitoring.alerts.some(({ name }) => name === watchdog);
      return [
        observation(
          isThere ? "it has the alert" : "it does not have the alert",
          isThere,
          "docker service logs monitoring_prometheus",
        ),
      ];
    },
  }),
  check({
    name: "test-alert",
    should: "a test alert arrives in Slack (--test-alert)",
    runbook: "NotificationsFailing",
    needs: ["testAlert"],
    evaluate: ({ testAlert: { seconds } }) => [
      observation(
        seconds === undefined ? "it did not arrive" : `it arrived after ${seconds} s`,
        seconds !== undefined,
        "docker service logs monitoring_alertmanager",
      ),
    ],
  }),
];
