# Deployed where `autoscalerService` is set. The metrics are the autoscaler's own; only the instance on the raft leader acts.
groups:
  - name: autoscaler
    rules:
      - alert: AutoscalerStuck
        expr: >-
          time() - max(swarm_autoscaler_last_activity_timestamp_seconds{activity="loop"}) > 120
          or (absent(swarm_autoscaler_active == 1) unless on () max(swarm_autoscaler_paused) == 1)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The autoscaler makes no decisions
          description: "No instance is active, or none has completed a tick for two minutes, so no worker is added or removed. Check `docker service ps autoscaler_autoscaler`."
          runbook_url: "${RUNBOOK_URL}#autoscalerstuck"

      - alert: AutoscalerPaused
        expr: max(swarm_autoscaler_paused) == 1
        labels: {severity: warning}
        annotations:
          summary: A person paused the autoscaler
          description: "No worker is added, removed or replaced. `swarmctl autoscaler resume CLUSTER` ends the pause."
          runbook_url: "${RUNBOOK_URL}#autoscalerpaused"

      # the loop itself posts the same alert, for when Prometheus is what is missing
      - alert: AutoscalerBlind
        expr: min(swarm_autoscaler_metrics_usable and on (instance) swarm_autoscaler_active == 1) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The autoscaler has no usable CPU metrics
          description: "It removes only dead workers, and adds workers only for pending tasks, minimums and repairs. Check `docker service ps monitoring_prometheus monitoring_node-exporter`."
          runbook_url: "${RUNBOOK_URL}#autoscalerblind"

      - alert: AutoscalerAtMax
        # the value is the limit
        expr: max(swarm_autoscaler_max_nodes) and max(swarm_autoscaler_at_max) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The cluster needs more workers than its limits allow
          description: "Services may be slow, or tasks pending. Raise `autoscale.maxNodes`, or `max` of the groups."
          value: "limit: {{ $value }} workers"
          runbook_url: "${RUNBOOK_URL}#autoscaleratmax"

      # refused: another update held the lock, and nothing was begun
      - alert: AutoscalerFailing
        expr: sum by (reason) (increase(swarm_autoscaler_failed_scale_outs_total{reason!="refused"}[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "The autoscaler cannot add workers: {{ $labels.reason }}"
          description: >-
            {{ if eq $labels.reason "quota" }}The project's quota is used up. Ask the operators of the cloud to raise it.
            {{- else if eq $labels.reason "no-valid-host" }}The cloud has no host with room for the server. Ask the operators of the cloud.
            {{- else if or (eq $labels.reason "boot") (eq $labels.reason "join-deadline") }}New servers do not boot, or do not join the swarm. `openstack console log show NODE` shows why.
            {{- else if eq $labels.reason "went-down" }}New workers go down soon after they join. Check the image, and the console of a worker: `openstack console log show NODE`.
            {{- else }}The cloud refuses the request. `swarmctl autoscaler explain CLUSTER` shows its message.{{ end }}
            The autoscaler tries again by itself.
          value: 'failures in 15 minutes: {{ $value | printf "%.0f" }}'
          threshold: "0"
          runbook_url: "${RUNBOOK_URL}#autoscalerfailing"

      - alert: AutoscalerZoneBarred
        expr: max by (zone, reason) (swarm_autoscaler_zone_backoff) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The autoscaler adds no workers in zone {{ $labels.zone }}"
          description: >-
            {{ if eq $labels.reason "down" }}The nodes of the zone are down.{{ else }}New workers in the zone failed.{{ end }}
            New workers start in the other zones. The autoscaler tries this zone again by itself.
            `swarmctl autoscaler explain CLUSTER` shows the reason.
          runbook_url: "${RUNBOOK_URL}#autoscalerzonebarred"
