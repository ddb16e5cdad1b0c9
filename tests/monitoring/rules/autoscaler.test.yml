rule_files: [rules/autoscaler.yml]
evaluation_interval: 15s
tests:
  - name: a loop that does not run
    interval: 5s
    input_series:
      - {
          series: 'swarm_autoscaler_last_activity_timestamp_seconds{activity="loop", instance="m1:9095"}',
          values: "0+5x24 120x60",
        }
      - { series: 'swarm_autoscaler_active{instance="m1:9095"}', values: "1x90" }
    alert_rule_test:
      - { eval_time: 4m, alertname: AutoscalerStuck, exp_alerts: [] }
      - eval_time: 6m
        alertname: AutoscalerStuck
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              {
                summary: "The autoscaler makes no decisions",
                description: "No instance is active, or none has completed a tick for two minutes, so no worker is added or removed. Check `docker service ps autoscaler_autoscaler`.",
                runbook_url: "docs/runbook.md#autoscalerstuck",
              }
  - name: nobody is active
    interval: 5s
    input_series:
      - { series: 'swarm_autoscaler_active{instance="m1:9095"}', values: "0x90" }
      - {
          series: 'swarm_autoscaler_last_activity_timestamp_seconds{activity="loop", instance="m1:9095"}',
          values: "0+5x90",
        }
    alert_rule_test:
      - eval_time: 2m
        alertname: AutoscalerStuck
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              {
                summary: "The autoscaler makes no decisions",
                description: "No instance is active, or none has completed a tick for two minutes, so no worker is added or removed. Check `docker service ps autoscaler_autoscaler`.",
                runbook_url: "docs/runbook.md#autoscalerstuck",
              }
  - name: paused by a person; nobody is active, as it should be
    interval: 5s
    input_series:
      - { series: 'swarm_autoscaler_active{instance="m1:9095"}', values: "0x90" }
      - { series: 'swarm_autoscaler_paused{instance="m1:9095"}', values: "1x90" }
      - {
          series: 'swarm_autoscaler_last_activity_timestamp_seconds{activity="loop", instance="m1:9095"}',
          values: "0+5x90",
        }
    alert_rule_test:
      - { eval_time: 5m, alertname: AutoscalerStuck, exp_alerts: [] }
      - eval_time: 5m
        alertname: AutoscalerPaused
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              {
                summary: "A person paused the autoscaler",
                description: "No worker is added, removed or replaced. `swarmctl autoscaler resume CLUSTER` ends the pause.",
                runbook_url: "docs/runbook.md#autoscalerpaused",
              }
  - name: no figures on the instance that acts; a standby's do not count
    interval: 5s
    input_series:
      - { series: 'swarm_autoscaler_active{instance="m1:9095"}', values: "1x90" }
      - { series: 'swarm_autoscaler_metrics_usable{instance="m1:9095"}', values: "1x20 0x70" }
      - { series: 'swarm_autoscaler_active{instance="m2:9095"}', values: "0x90" }
      - { series: 'swarm_autoscaler_metrics_usable{instance="m2:9095"}', values: "0x90" }
    alert_rule_test:
      - { eval_time: 90s, alertname: AutoscalerBlind, exp_alerts: [] }
      - eval_time: 3m
        alertname: AutoscalerBlind
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              {
                summary: "The autoscaler has no usable CPU metrics",
                description: "It removes only dead workers, and adds workers only for pending tasks, minimums and repairs. Check `docker service ps monitoring_prometheus monitoring_node-exporter`.",
                runbook_url: "docs/runbook.md#autoscalerblind",
              }
  - name: at its limit, failing, with a zone left out
    interval: 5s
    input_series:
      - { series: 'swarm_autoscaler_at_max{instance="m1:9095"}', values: "0x20 1x100" }
      - { series: 'swarm_autoscaler_max_nodes{instance="m1:9095"}', values: "6x120" }
      - {
          series: 'swarm_autoscaler_failed_scale_outs_total{instance="m1:9095", reason="no-valid-host"}',
          values: "0x20 1x100",
        }
      - {
          series: 'swarm_autoscaler_failed_scale_outs_total{instance="m1:9095", reason="join-deadline"}',
          values: "0x20 1x100",
        }
      - { series: 'swarm_autoscaler_failed_scale_outs_total{instance="m1:9095", reason="quota"}', values: "0x20 2x100" }
      - { series: 'swarm_autoscaler_failed_scale_outs_total{instance="m1:9095", reason="boot"}', values: "3x120" }
      - {
          series: 'swarm_autoscaler_failed_scale_outs_total{instance="m1:9095", reason="refused"}',
          values: "0x20 3x100",
        }
      - { series: 'swarm_autoscaler_zone_backoff{instance="m1:9095", zone="az2", reason="failed"}', values: "1x120" }
      - { series: 'swarm_autoscaler_zone_backoff{instance="m1:9095", zone="az3", reason="down"}', values: "1x120" }
      - { series: 'swarm_autoscaler_zone_backoff{instance="m1:9095", zone="az1", reason="failed"}', values: "0x120" }
    alert_rule_test:
      - { eval_time: 1m, alertname: AutoscalerAtMax, exp_alerts: [] }
      - eval_time: 3m
        alertname: AutoscalerAtMax
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              {
                summary: "The cluster needs more workers than its limits allow",
                description: "Services may be slow, or tasks pending. Raise `autoscale.maxNodes`, or `max` of the groups.",
                value: "limit: 6 workers",
                runbook_url: "docs/runbook.md#autoscaleratmax",
              }
      - { eval_time: 1m, alertname: AutoscalerFailing, exp_alerts: [] }
      - eval_time: 10m
        alertname: AutoscalerFailing
        exp_alerts:
          - exp_labels: { severity: warning, reason: quota }
            exp_annotations:
              {
                summary: "The autoscaler cannot add workers: quota",
                description: "The project's quota is used up. Ask the operators of the cloud to raise it. The autoscaler tries again by itself.",
                value: "failures in 15 minutes: 2",
                threshold: "0",
                runbook_url: "docs/runbook.md#autoscalerfailing",
              }
          - exp_labels: { severity: warning, reason: no-valid-host }
            exp_annotations:
              {
                summary: "The autoscaler cannot add workers: no-valid-host",
                description: "The cloud has no host with room for the server. Ask the operators of the cloud. The autoscaler tries again by itself.",
                value: "failures in 15 minutes: 1",
                threshold: "0",
                runbook_url: "docs/runbook.md#autoscalerfailing",
              }
          - exp_labels: { severity: warning, reason: join-deadline }
            exp_annotations:
              {
                summary: "The autoscaler cannot add workers: join-deadline",
                description: "New servers do not boot, or do not join the swarm. `openstack console log show NODE` shows why. The autoscaler tries again by itself.",
                value: "failures in 15 minutes: 1",
                threshold: "0",
                runbook_url: "docs/runbook.md#autoscalerfailing",
              }
      - { eval_time: 4m, alertname: AutoscalerZoneBarred, exp_alerts: [] }
      - eval_time: 6m
        alertname: AutoscalerZoneBarred
        exp_alerts:
          - exp_labels: { severity: warning, zone: az2, reason: failed }
            exp_annotations:
              {
                summary: "The autoscaler adds no workers in zone az2",
                description: "New workers in the zone failed. New workers start in the other zones. The autoscaler tries this zone again by itself. `swarmctl autoscaler explain CLUSTER` shows the reason.",
                runbook_url: "docs/runbook.md#autoscalerzonebarred",
              }
          - exp_labels: { severity: warning, zone: az3, reason: down }
            exp_annotations:
              {
                summary: "The autoscaler adds no workers in zone az3",
                description: "The nodes of the zone are down. New workers start in the other zones. The autoscaler tries this zone again by itself. `swarmctl autoscaler explain CLUSTER` shows the reason.",
                runbook_url: "docs/runbook.md#autoscalerzonebarred",
              }
