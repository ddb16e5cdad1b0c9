# a week of evaluations every minute would take seconds
rule_files: [rules/backup.yml]
evaluation_interval: 15m
tests:
  - name: drills stop, and one follows
    interval: 4m
    input_series:
      # one manager has not read the bucket yet
      - { series: 'swarm_backup_drill_timestamp_seconds{instance="m1"}', values: "3600x2925 702000x50" }
      - { series: 'swarm_backup_drill_timestamp_seconds{instance="m2"}', values: "0x2975" }
    alert_rule_test:
      - { eval_time: 193h, alertname: BackupNotVerified, exp_alerts: [] }
      - eval_time: 194h
        alertname: BackupNotVerified
        exp_alerts: &unverified
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: No backup of the swarm has been verified for more than eight days
              description: "It is not known whether the backups can be restored. Run `swarmctl backup verify --identity=FILE` to test the newest one."
              runbook_url: docs/runbook.md#backupnotverified
      - { eval_time: 197h, alertname: BackupNotVerified, exp_alerts: [] }

  - name: nobody stores the state or verifies a backup, until one run on the ninth day
    interval: 4m
    input_series:
      - { series: 'swarm_backup_start_timestamp_seconds{instance="m1"}', values: "3600x2975" }
      - { series: 'swarm_backup_drill_timestamp_seconds{instance="m1"}', values: "0x2975" }
      - { series: 'swarm_backup_state_timestamp_seconds{instance="m1"}', values: "0x2925 702000x50" }
    alert_rule_test:
      - { eval_time: 49h, alertname: BackupStateOld, exp_alerts: [] }
      - eval_time: 50h
        alertname: BackupStateOld
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: Pulumi's state has not been backed up for more than two days
              description: "The hourly backups contain neither the state nor Consul and Vault. `swarmctl backup run` stores them."
              runbook_url: docs/runbook.md#backupstateold
      - { eval_time: 197h, alertname: BackupStateOld, exp_alerts: [] }
      - { eval_time: 193h, alertname: BackupNotVerified, exp_alerts: [] }
      - { eval_time: 194h, alertname: BackupNotVerified, exp_alerts: *unverified }
