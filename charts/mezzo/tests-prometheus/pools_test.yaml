# promtool test rules pools_test.yaml
rule_files: [../files/rules.yaml]
group_eval_order: [mezzo.roles, mezzo.alerts]
evaluation_interval: 1m
tests:
  - name: each alert names only the role or pool in trouble, and ends with its cause
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x50'}
      - {series: 'mezzo_leader{instance="b"}', values: '0x50'}
      # Role b runs only on t4 until minute 40.
      - {series: 'mezzo_role_tasks{instance="a",role="b"}', values: '8x50'}
      - {series: 'mezzo_pool_role_pending_tasks{instance="a",pool="h100",role="b"}', values: '8x50'}
      - {series: 'mezzo_pool_role_owed_tasks{instance="a",pool="h100",role="b"}', values: '8x40 0x10'}
      - {series: 'mezzo_pool_role_allocated_units{instance="a",pool="h100",role="b",resource="gpus"}', values: '0x40 8x10'}
      - {series: 'mezzo_pool_role_allocated_units{instance="a",pool="t4",role="b",resource="gpus"}', values: '8x50'}
      # Role a waits too, but runs there.
      - {series: 'mezzo_role_tasks{instance="a",role="a"}', values: '16x50'}
      - {series: 'mezzo_pool_role_pending_tasks{instance="a",pool="h100",role="a"}', values: '4x50'}
      - {series: 'mezzo_pool_role_allocated_units{instance="a",pool="h100",role="a",resource="gpus"}', values: '16x40 8x10'}
      - {series: 'mezzo_pool_role_consumed_units{instance="a",pool="h100",role="a",resource="gpus"}', values: '16x40 8x10'}
      - {series: 'mezzo_pool_role_limit_units{instance="a",pool="h100",role="a",resource="gpus"}', values: '16x50'}
      # RoleStarved covers a role that runs nowhere.
      - {series: 'mezzo_role_tasks{instance="a",role="c"}', values: '0x50'}
      - {series: 'mezzo_pool_role_pending_tasks{instance="a",pool="h100",role="c"}', values: '4x50'}
      # Closed on purpose.
      - {series: 'mezzo_pool_role_consumed_units{instance="a",pool="h100",role="d",resource="gpus"}', values: '1x50'}
      - {series: 'mezzo_pool_role_limit_units{instance="a",pool="h100",role="d",resource="gpus"}', values: '0x50'}
      # A standby does not count.
      - {series: 'mezzo_pool_role_owed_tasks{instance="b",pool="h100",role="a"}', values: '1x50'}
      - {series: 'mezzo_pool_guaranteed_units{instance="a",pool="h100",resource="gpus"}', values: '24x50'}
      - {series: 'mezzo_pool_live_capacity_units{instance="a",pool="h100",resource="gpus"}', values: '16x40 24x10'}
    alert_rule_test:
      - {eval_time: 29m, alertname: RoleStarvedInPool, exp_alerts: []}
      - eval_time: 35m
        alertname: RoleStarvedInPool
        exp_alerts:
          - exp_labels: {severity: warning, pool: h100, role: b}
            exp_annotations:
              summary: Role b waits for pool h100, and runs nothing there.
              description: For half an hour tasks of role b that could run in pool h100 have been pending, and none runs there.
              runbook: docs/guide/alerts.md#rolestarved
      - {eval_time: 45m, alertname: RoleStarvedInPool, exp_alerts: []}
      - {eval_time: 14m, alertname: RoleNearPoolLimit, exp_alerts: []}
      - eval_time: 35m
        alertname: RoleNearPoolLimit
        exp_alerts:
          - exp_labels: {severity: info, pool: h100, role: a, resource: gpus}
            exp_annotations:
              summary: Role a has consumed 100% of its limit of gpus in pool h100.
              description: At the limit, tasks of role a and its sub-roles start in another pool, or stay pending.
              runbook: docs/guide/alerts.md#rolenearlimit
      - {eval_time: 45m, alertname: RoleNearPoolLimit, exp_alerts: []}
      - {eval_time: 9m, alertname: PoolGuaranteeUnmet, exp_alerts: []}
      - eval_time: 35m
        alertname: PoolGuaranteeUnmet
        exp_alerts:
          - exp_labels: {severity: warning, pool: h100, role: b}
            exp_annotations:
              summary: Role b waits for its guarantee in pool h100.
              description: For ten minutes 8 tasks of the role, or of roles below it, have been pending although that guarantee covers them.
              runbook: docs/guide/alerts.md#guaranteeunmet
      - {eval_time: 45m, alertname: PoolGuaranteeUnmet, exp_alerts: []}
      - {eval_time: 14m, alertname: PoolGuaranteesAboveCapacity, exp_alerts: []}
      - eval_time: 35m
        alertname: PoolGuaranteesAboveCapacity
        exp_alerts:
          - exp_labels: {severity: warning, pool: h100, resource: gpus}
            exp_annotations:
              summary: More gpus is guaranteed in pool h100 than its live nodes have.
              description: If all roles use their guarantees in pool h100, some get less.
              runbook: docs/guide/alerts.md#guaranteesabovecapacity
      - {eval_time: 45m, alertname: PoolGuaranteesAboveCapacity, exp_alerts: []}
