import { gateClause } from "../model/wording/gates";
import { sentence } from "../model/wording/format";
import type { Blindness, ScaleEvent } from "./ports";

/** An alert as Alertmanager's API takes it (API v2, POST /api/v2/alerts). */
export interface PostedAlert {
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly startsAt: string;
  readonly endsAt: string;
}

/** Minutes after which the alert of a scale event resolves by itself. */
const eventMinutes = 5;
/** Minutes after which an alert about missing metrics resolves, unless a tick repeats it. */
const blindMinutes = 2;

const directions = { "scale-out": "out", "scale-in": "in", replace: "manager" } as const;

export function eventAlert(
  cluster: string,
  { operation, phase, kind, from, to, why, nodes, seconds, at }: ScaleEvent,
): PostedAlert {
  return {
    labels: {
      alertname: "ScaleEvent",
      severity: "info",
      cluster,
      direction: directions[kind],
      operation,
      phase,
    },
    annotations: {
      summary: kind === "replace" ? `replacement of ${nodes.join()}` : `${from} → ${to} workers`,
      from: String(from),
      to: String(to),
      why,
      nodes: nodes.join(", "),
      ...(seconds === undefined ? {} : { took: `${seconds} s` }),
    },
    startsAt: iso(at),
    endsAt: iso(at + eventMinutes * 60_000),
  };
}

export function blindAlert(cluster: string, { since, gate }: Blindness, now: number): PostedAlert {
  return {
    labels: { alertname: "AutoscalerBlind", severity: "warning", cluster },
    annotations: {
      summary: "The autoscaler has no usable CPU metrics",
      description:
        `${sentence(gateClause(gate))} The autoscaler removes only dead workers, ` +
        "and adds workers only for pending tasks, minimums and repairs. " +
        "Check `docker service ps monitoring_prometheus monitoring_node-exporter`.",
    },
    startsAt: iso(since),
    endsAt: iso(now + blindMinutes * 60_000),
  };
}

function iso(at: number): string {
  return new Date(at).toISOString();
}
