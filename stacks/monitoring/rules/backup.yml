# Only with `swarm:backup`. Every manager reports the newest backup that it finds in the bucket or directory.
groups:
  - name: backup
    rules:
      - alert: BackupOld
        expr: time() - max(swarm_backup_timestamp_seconds) > 3 * 3600 or absent(swarm_backup_timestamp_seconds)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The newest backup of the swarm is more than three hours old
          description: "If you lose the swarm now, you lose all changes since that backup. `docker service logs --tail 20 backup_agent` shows the reason."
          runbook_url: "${RUNBOOK_URL}#backupold"

      # a run a day, and a day for one that failed; before the first one, the time counts from the start of the backups
      - alert: BackupStateOld
        expr: time() - (max(swarm_backup_state_timestamp_seconds > 0) or min(swarm_backup_start_timestamp_seconds > 0)) > 2 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Pulumi's state has not been backed up for more than two days
          description: "The hourly backups contain neither the state nor Consul and Vault. `swarmctl backup run` stores them."
          runbook_url: "${RUNBOOK_URL}#backupstateold"

      # a drill a week, and a day for one that failed
      - alert: BackupNotVerified
        expr: time() - (max(swarm_backup_drill_timestamp_seconds > 0) or min(swarm_backup_start_timestamp_seconds > 0)) > 8 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: No backup of the swarm has been verified for more than eight days
          description: "It is not known whether the backups can be restored. Run `swarmctl backup verify --identity=FILE` to test the newest one."
          runbook_url: "${RUNBOOK_URL}#backupnotverified"
