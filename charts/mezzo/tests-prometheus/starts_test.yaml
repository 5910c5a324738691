# promtool test rules starts_test.yaml
rule_files: [../files/rules.yaml]
group_eval_order: [mezzo.roles, mezzo.alerts]
evaluation_interval: 1m
tests:
  - name: production instances that start late
    interval: 1m
    input_series:
      - {series: 'mezzo_task_assigned_seconds_bucket{instance="a",tier="production",le="30"}', values: '0x180'}
      - {series: 'mezzo_task_assigned_seconds_bucket{instance="a",tier="production",le="60"}', values: '0+1x60 60x120'}
      - {series: 'mezzo_task_assigned_seconds_bucket{instance="a",tier="production",le="+Inf"}', values: '0+1x60 60x120'}
      - {series: 'mezzo_task_assigned_seconds_count{instance="a",tier="production"}', values: '0+1x60 60x120'}
      - {series: 'mezzo_task_running_seconds_bucket{instance="a",tier="production",le="300"}', values: '0x180'}
      - {series: 'mezzo_task_running_seconds_bucket{instance="a",tier="production",le="900"}', values: '0+1x60 60x120'}
      - {series: 'mezzo_task_running_seconds_bucket{instance="a",tier="production",le="+Inf"}', values: '0+1x60 60x120'}
      - {series: 'mezzo_task_running_seconds_count{instance="a",tier="production"}', values: '0+1x60 60x120'}
    alert_rule_test:
      - eval_time: 50m
        alertname: SlowAssignment
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: Production instances wait 45s for a node.
              description: Half of the production instances that started within an hour had waited 45s or longer for a node. The objective is 30 seconds.
              runbook: docs/guide/alerts.md#slowassignment
      - eval_time: 50m
        alertname: SlowStart
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: Production instances take 10m 0s to run.
              description: Half of the production instances that started within an hour took 10m 0s or longer until they were ready. The objective is 5 minutes.
              runbook: docs/guide/alerts.md#slowstart
      - {eval_time: 170m, alertname: SlowAssignment, exp_alerts: []}
      - {eval_time: 170m, alertname: SlowStart, exp_alerts: []}

  - name: others may wait, and one late start is no rule
    interval: 1m
    input_series:
      - {series: 'mezzo_task_assigned_seconds_bucket{instance="a",tier="preemptible",le="30"}', values: '0x60'}
      - {series: 'mezzo_task_assigned_seconds_bucket{instance="a",tier="preemptible",le="+Inf"}', values: '0+1x60'}
      - {series: 'mezzo_task_assigned_seconds_count{instance="a",tier="preemptible"}', values: '0+1x60'}
      - {series: 'mezzo_task_running_seconds_bucket{instance="a",tier="production",le="300"}', values: '0x60'}
      - {series: 'mezzo_task_running_seconds_bucket{instance="a",tier="production",le="900"}', values: '0x20 1x39'}
      - {series: 'mezzo_task_running_seconds_bucket{instance="a",tier="production",le="+Inf"}', values: '0x20 1x39'}
      - {series: 'mezzo_task_running_seconds_count{instance="a",tier="production"}', values: '0x20 1x39'}
    alert_rule_test:
      - {eval_time: 50m, alertname: SlowAssignment, exp_alerts: []}
      - {eval_time: 50m, alertname: SlowStart, exp_alerts: []}
