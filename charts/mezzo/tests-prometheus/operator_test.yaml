# promtool test rules operator_test.yaml
rule_files: [../files/rules.yaml]
group_eval_order: [mezzo.roles, mezzo.alerts]
evaluation_interval: 1m
tests:
  - name: RoleNearLimit fires after 15 min over 90 % of any resource, counts sub-roles, and needs a limit
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x40'}
      - {series: 'mezzo_role_consumed_cpu_cores{instance="a",role="full"}', values: '9.5x40'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="full"}', values: '1x40'}
      - {series: 'mezzo_role_limit_cpu_cores{instance="a",role="full"}', values: '10x40'}
      - {series: 'mezzo_role_consumed_cpu_cores{instance="a",role="roomy"}', values: '8x40'}
      - {series: 'mezzo_role_limit_cpu_cores{instance="a",role="roomy"}', values: '10x40'}
      - {series: 'mezzo_role_consumed_cpu_cores{instance="a",role="unlimited"}', values: '100x40'}
      - {series: 'mezzo_role_consumed_cpu_cores{instance="a",role="closed"}', values: '0x40'}
      - {series: 'mezzo_role_limit_cpu_cores{instance="a",role="closed"}', values: '0x40'}
      - {series: 'mezzo_role_consumed_memory_bytes{instance="a",role="roomy"}', values: '94x40'}
      - {series: 'mezzo_role_limit_memory_bytes{instance="a",role="roomy"}', values: '100x40'}
      - {series: 'mezzo_role_consumed_resource_units{instance="a",role="roomy",resource="gpus"}', values: '7x40'}
      - {series: 'mezzo_role_limit_resource_units{instance="a",role="roomy",resource="gpus"}', values: '7x40'}
      - {series: 'mezzo_role_consumed_resource_units{instance="a",role="roomy",resource="disk"}', values: '1x40'}
      - {series: 'mezzo_role_limit_resource_units{instance="a",role="roomy",resource="disk"}', values: '7x40'}
    alert_rule_test:
      - {eval_time: 10m, alertname: RoleNearLimit, exp_alerts: []}
      - eval_time: 20m
        alertname: RoleNearLimit
        exp_alerts:
          - exp_labels: {severity: info, role: full, resource: cpus}
            exp_annotations:
              summary: Role full has consumed 95% of its limit of cpus.
              description: 95% of the cpus limit of role full is consumed, sub-roles included. At the limit their jobs stay pending, however much the cluster has free.
              runbook: docs/guide/alerts.md#rolenearlimit
          - exp_labels: {severity: info, role: roomy, resource: mem}
            exp_annotations:
              summary: Role roomy has consumed 94% of its limit of mem.
              description: 94% of the mem limit of role roomy is consumed, sub-roles included. At the limit their jobs stay pending, however much the cluster has free.
              runbook: docs/guide/alerts.md#rolenearlimit
          - exp_labels: {severity: info, role: roomy, resource: gpus}
            exp_annotations:
              summary: Role roomy has consumed 100% of its limit of gpus.
              description: 100% of the gpus limit of role roomy is consumed, sub-roles included. At the limit their jobs stay pending, however much the cluster has free.
              runbook: docs/guide/alerts.md#rolenearlimit

  - name: MezzoLedgerDrift fires on one difference and ends 15 min later
    interval: 1m
    input_series:
      - {series: 'mezzo_ledger_drift_total{instance="a",job="mezzo",pod="p",container="operator",endpoint="metrics"}', values: '0x20 1x40'}
    alert_rule_test:
      - {eval_time: 19m, alertname: MezzoLedgerDrift, exp_alerts: []}
      - eval_time: 25m
        alertname: MezzoLedgerDrift
        exp_alerts:
          - exp_labels: {severity: critical, job: mezzo}
            exp_annotations:
              summary: Mezzo's ledger differed from the Pods it is computed from.
              description: 'The allocations the operator kept in memory differed 1 times in 15 minutes from the sum over Pods and reservations. The operator corrected it, but this is a bug: quotas may have been wrong meanwhile.'
              runbook: docs/guide/alerts.md#mezzoledgerdrift
      - {eval_time: 45m, alertname: MezzoLedgerDrift, exp_alerts: []}

  - name: a restart of the operator (counter reset) and a gap are no drift
    interval: 1m
    input_series:
      - {series: 'mezzo_ledger_drift_total{instance="a"}', values: '7x10 _x5 7x5 0x20'}
    alert_rule_test:
      - {eval_time: 12m, alertname: MezzoLedgerDrift, exp_alerts: []}
      - {eval_time: 22m, alertname: MezzoLedgerDrift, exp_alerts: []}
      - {eval_time: 35m, alertname: MezzoLedgerDrift, exp_alerts: []}

  - name: a difference after a restart counts
    interval: 1m
    input_series:
      - {series: 'mezzo_ledger_drift_total{instance="a"}', values: '7x20 0x3 1x20'}
    alert_rule_test:
      - eval_time: 26m
        alertname: MezzoLedgerDrift
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: Mezzo's ledger differed from the Pods it is computed from.
              description: 'The allocations the operator kept in memory differed 1 times in 15 minutes from the sum over Pods and reservations. The operator corrected it, but this is a bug: quotas may have been wrong meanwhile.'
              runbook: docs/guide/alerts.md#mezzoledgerdrift

  - name: MezzoWatchStale needs 5 min over 120 s
    interval: 1m
    input_series:
      - {series: 'mezzo_watch_staleness_seconds{instance="a",kind="Pod"}', values: '10 70 130 190 250 310 370 430 490 550 610'}
      - {series: 'mezzo_watch_staleness_seconds{instance="a",kind="Node"}', values: '10 70 130 20 60 130 10 50 130 10 50'}
      # A kind without bookmarks, which is listed again every 150 s.
      - {series: 'mezzo_watch_staleness_seconds{instance="a",kind="Quota"}', values: '149 59 119 29 89 149 59 119 29 89 149'}
    alert_rule_test:
      - {eval_time: 6m, alertname: MezzoWatchStale, exp_alerts: []}
      - eval_time: 8m
        alertname: MezzoWatchStale
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, kind: Pod}
            exp_annotations:
              summary: The operator on a has received no Pod events for 8m 10s.
              description: 'The watch of Pod received neither event nor bookmark for 8m 10s: the operator on a decides on stale data.'
              runbook: docs/guide/alerts.md#mezzowatchstale

  - name: MezzoJournalBehind fires once entries have waited for over 5 min
    interval: 1m
    input_series:
      - {series: 'mezzo_journal_behind_seconds{instance="a"}', values: '0x5 60+60x10 0x20'}
    alert_rule_test:
      - {eval_time: 10m, alertname: MezzoJournalBehind, exp_alerts: []}
      - eval_time: 12m
        alertname: MezzoJournalBehind
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: The journal has stored nothing from the operator on a for 7m 0s.
              description: The operator on a keeps new entries in memory until the journal stores them. They are lost when the operator stops, or when too many wait.
              runbook: docs/guide/alerts.md#mezzojournalbehind
      - {eval_time: 30m, alertname: MezzoJournalBehind, exp_alerts: []}

  - name: MezzoJournalLostEntries fires at once, and ends an hour later
    interval: 1m
    input_series:
      - {series: 'mezzo_journal_lost_entries_total{instance="a"}', values: '0x9 7x70'}
    alert_rule_test:
      - {eval_time: 9m, alertname: MezzoJournalLostEntries, exp_alerts: []}
      - eval_time: 10m
        alertname: MezzoJournalLostEntries
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: Mezzo's journal has lost entries.
              description: A part of the history is missing, and possibly usage for charging. The journal's entries of the kind gap give the cause.
              runbook: docs/guide/alerts.md#mezzojournallostentries
      - {eval_time: 75m, alertname: MezzoJournalLostEntries, exp_alerts: []}

  - name: MezzoNoLeader fires when nobody leads, when nobody is scraped, and not for a short election
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x10 0x3 0x20 stale'}
      - {series: 'mezzo_leader{instance="b"}', values: '0x13 1x10 0x20'}
    alert_rule_test:
      - {eval_time: 9m, alertname: MezzoNoLeader, exp_alerts: []}
      - {eval_time: 13m, alertname: MezzoNoLeader, exp_alerts: []}
      - {eval_time: 20m, alertname: MezzoNoLeader, exp_alerts: []}
      - eval_time: 32m
        alertname: MezzoNoLeader
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: &noLeader
              summary: Mezzo has no leader.
              description: 'For 5 minutes no operator has reported that it leads: none is running, none gets the lease, or none is scraped. Running tasks continue; nothing is started, replaced or updated.'
              runbook: docs/guide/alerts.md#mezzonoleader

  - name: MezzoNoLeader fires on scrape loss
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x10 stale'}
    alert_rule_test:
      - {eval_time: 10m, alertname: MezzoNoLeader, exp_alerts: []}
      - eval_time: 18m
        alertname: MezzoNoLeader
        exp_alerts:
          - {exp_labels: {severity: critical}, exp_annotations: *noLeader}
