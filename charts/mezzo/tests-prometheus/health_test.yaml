# promtool test rules health_test.yaml
rule_files: [../files/rules.yaml]
group_eval_order: [mezzo.roles, mezzo.alerts]
evaluation_interval: 1m
tests:
  - name: a healthy operator
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x130'}
      - {series: 'mezzo_leader_changes_total{instance="a"}', values: '7x60 8x70'}
      - {series: 'mezzo_missed_run_age_seconds{instance="a",namespace="apps",cron_job="tick"}', values: '0+60x130'}
      - {series: 'mezzo_overdue_run_seconds{instance="a",namespace="apps",cron_job="tick"}', values: '600x130'}
      - {series: 'mezzo_held_tasks{instance="a"}', values: '0x130'}
      - {series: 'mezzo_silent_agents{instance="a"}', values: '0x130'}
      - {series: 'mezzo_rejecting_agents{instance="a"}', values: '0x130'}
      - {series: 'mezzo_quarantine_seconds{instance="a"}', values: '0x130'}
      - {series: 'mezzo_process_memory_bytes{instance="a"}', values: '800x130'}
      - {series: 'mezzo_process_memory_limit_bytes{instance="a"}', values: '1000x130'}
      - {series: 'mezzo_reconcile_errors_total{instance="a",controller="role"}', values: '0+1x130'}
      - {series: 'mezzo_reconcile_duration_seconds_count{instance="a",controller="role"}', values: '0+60x130'}
    alert_rule_test:
      - {eval_time: 2h, alertname: MezzoLeaderChanges, exp_alerts: []}
      - {eval_time: 2h, alertname: CronRunsMissed, exp_alerts: []}
      - {eval_time: 2h, alertname: TasksHeld, exp_alerts: []}
      - {eval_time: 2h, alertname: NodeAgentSilent, exp_alerts: []}
      - {eval_time: 2h, alertname: NodeRejectsPods, exp_alerts: []}
      - {eval_time: 2h, alertname: RestoredBackup, exp_alerts: []}
      - {eval_time: 2h, alertname: MezzoMemoryHigh, exp_alerts: []}
      - {eval_time: 2h, alertname: MezzoReconcileErrors, exp_alerts: []}
      - {eval_time: 2h, alertname: MezzoUnreadableObjects, exp_alerts: []}

  - name: one where everything goes wrong for an hour
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x60 0x140'}
      - {series: 'mezzo_leader{instance="b"}', values: '0x60 1x140'}
      # Each leader serves the current count.
      - {series: 'mezzo_leader_changes_total{instance="a"}', values: '3x60'}
      - {series: 'mezzo_leader_changes_total{instance="b"}', values: '_x60 9x140'}
      # A process reports a missed run from its first scrape on.
      - {series: 'mezzo_missed_run_age_seconds{instance="a",namespace="apps",cron_job="tick"}', values: '0+60x60'}
      - {series: 'mezzo_missed_run_age_seconds{instance="b",namespace="apps",cron_job="tick"}', values: '_x60 3600+60x140'}
      - {series: 'mezzo_overdue_run_seconds{instance="b",namespace="apps",cron_job="tick"}', values: '_x60 0+60x140'}
      - {series: 'mezzo_held_tasks{instance="a"}', values: '3x50 0x10'}
      - {series: 'mezzo_silent_agents{instance="a"}', values: '2x50 0x10'}
      # A trial runs in minute 30.
      - {series: 'mezzo_rejecting_agents{instance="a"}', values: '2x29 0 2x14 0x14'}
      - {series: 'mezzo_quarantine_seconds{instance="a"}', values: '300 240 180 120 60 0x55'}
      - {series: 'mezzo_process_memory_bytes{instance="a"}', values: '950x50 500x150'}
      - {series: 'mezzo_process_memory_limit_bytes{instance="a"}', values: '1000x200'}
      - {series: 'mezzo_reconcile_errors_total{instance="a",controller="role"}', values: '0+30x50 1500x150'}
      - {series: 'mezzo_reconcile_duration_seconds_count{instance="a",controller="role"}', values: '0+60x200'}
      - {series: 'mezzo_unreadable_objects{instance="a",kind="ServiceJob"}', values: '1x50 stale'}
    alert_rule_test:
      - eval_time: 1m
        alertname: RestoredBackup
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: The API server was restored from a backup; no task is killed for now.
              description: The API server serves an older state of the cluster. For another 4m 0s Mezzo kills no task; apply again what was written since the backup.
              runbook: docs/guide/recovery.md#a-backup-was-restored
      - {eval_time: 10m, alertname: RestoredBackup, exp_alerts: []}
      - eval_time: 30m
        alertname: CronRunsMissed
        exp_alerts: &missed
          - exp_labels: {severity: warning, namespace: apps, cron_job: tick}
            exp_annotations:
              summary: CronJob apps/tick missed a run.
              description: CronJob apps/tick has missed a run in the last hour, or a run has been due for an hour and has not started.
              runbook: docs/guide/alerts.md#cronrunsmissed
      - {eval_time: 90m, alertname: CronRunsMissed, exp_alerts: []}
      - {eval_time: 130m, alertname: CronRunsMissed, exp_alerts: *missed}
      - eval_time: 30m
        alertname: TasksHeld
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: 3 deleted task Pods are stuck in Terminating.
              description: 3 task Pods should have been removed ten minutes ago, but the finalizer of Mezzo blocks that. Their names cannot be reused, and their namespaces cannot be deleted.
              runbook: docs/guide/alerts.md#tasksheld
      - {eval_time: 55m, alertname: TasksHeld, exp_alerts: []}
      - eval_time: 30m
        alertname: NodeAgentSilent
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: 2 node agents report nothing.
              description: 'For a quarter of an hour the operator has received nothing, or no usage, from 2 node agents: what their nodes use is unknown.'
              runbook: docs/guide/alerts.md#nodeagentsilent
      - {eval_time: 55m, alertname: NodeAgentSilent, exp_alerts: []}
      - eval_time: 30m
        alertname: NodeRejectsPods
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: 2 nodes reject Pods with devices.
              description: 2 nodes are Ready, but have rejected several Pods in a row. Their devices get no tasks until a trial succeeds.
              runbook: docs/guide/alerts.md#noderejectspods
      - {eval_time: 55m, alertname: NodeRejectsPods, exp_alerts: []}
      - eval_time: 30m
        alertname: MezzoMemoryHigh
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: The operator on a uses 95% of its memory.
              description: For ten minutes the operator on a has used 95% of its memory limit. At the limit the kernel kills it.
              runbook: docs/guide/alerts.md#mezzomemoryhigh
      - {eval_time: 55m, alertname: MezzoMemoryHigh, exp_alerts: []}
      - eval_time: 40m
        alertname: MezzoReconcileErrors
        exp_alerts:
          - exp_labels: {severity: warning, controller: role}
            exp_annotations:
              summary: 50% of the reconciliations of controller role fail.
              description: For a quarter of an hour 50% of the reconciliations of controller role have failed.
              runbook: docs/guide/alerts.md#mezzoreconcileerrors
      - {eval_time: 80m, alertname: MezzoReconcileErrors, exp_alerts: []}
      - eval_time: 30m
        alertname: MezzoUnreadableObjects
        exp_alerts:
          - exp_labels: {severity: warning, kind: ServiceJob}
            exp_annotations:
              summary: 1 objects of kind ServiceJob cannot be read.
              description: This version of Mezzo cannot read 1 objects of kind ServiceJob. Their running tasks continue, but are neither replaced nor changed.
              runbook: docs/guide/alerts.md#mezzounreadableobjects
      - {eval_time: 60m, alertname: MezzoUnreadableObjects, exp_alerts: []}
      - eval_time: 70m
        alertname: MezzoLeaderChanges
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: The leader of Mezzo changed 6 times in an hour.
              description: Another operator took over 6 times in an hour. Each time nothing is started or replaced for some seconds.
              runbook: docs/guide/alerts.md#mezzoleaderchanges
      - {eval_time: 190m, alertname: MezzoLeaderChanges, exp_alerts: []}

  - name: the Role of a Quota is missing for half an hour, and another Quota is refused for two minutes
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x10 0x50'}
      - {series: 'mezzo_leader{instance="b"}', values: '0x10 1x50'}
      - {series: 'mezzo_unready_quota_objects{instance="a",quota="web",reason="RoleNotFound"}', values: '1x60'}
      - {series: 'mezzo_unready_quota_objects{instance="b",quota="web",reason="RoleNotFound"}', values: '1x30 stale'}
      - {series: 'mezzo_unready_quota_objects{instance="a",quota="ops",reason="LimitBelowConsumption"}', values: '1x2 stale'}
    alert_rule_test:
      - {eval_time: 2m, alertname: QuotaNotReady, exp_alerts: []}
      - eval_time: 12m
        alertname: QuotaNotReady
        exp_alerts:
          - exp_labels: {severity: warning, quota: web, reason: RoleNotFound}
            exp_annotations:
              summary: 'Quota web does not apply as written: RoleNotFound.'
              description: For five minutes Quota web has not been ready, so its role may have other limits and guarantees than you intend. The message of its condition Ready says what to correct.
              runbook: docs/guide/alerts.md#quotanotready
      - {eval_time: 35m, alertname: QuotaNotReady, exp_alerts: []}

  - name: Pods name an unknown role for half an hour
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x60'}
      - {series: 'mezzo_leader{instance="b"}', values: '0x60'}
      - {series: 'mezzo_refused_pods{instance="a",namespace="apps",reason="RoleNotFound"}', values: '3x30 stale'}
      - {series: 'mezzo_refused_pods{instance="b",namespace="apps",reason="RoleNotFound"}', values: '4x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: PodsRefused, exp_alerts: []}
      - eval_time: 15m
        alertname: PodsRefused
        exp_alerts:
          - exp_labels: {severity: warning, namespace: apps, reason: RoleNotFound}
            exp_annotations:
              summary: '3 Pods in namespace apps stay gated: RoleNotFound.'
              description: For ten minutes a fault has kept Pods in namespace apps behind the scheduling gate of Mezzo. They do not start until it is corrected, however much the cluster has free.
              runbook: docs/guide/alerts.md#podsrefused
      - {eval_time: 35m, alertname: PodsRefused, exp_alerts: []}
