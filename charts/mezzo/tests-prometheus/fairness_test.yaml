# promtool test rules fairness_test.yaml
rule_files: [../files/rules.yaml]
group_eval_order: [mezzo.roles, mezzo.alerts]
evaluation_interval: 1m
tests:
  - name: what is calm fires nothing
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x130'}
      - {series: 'mezzo_role_owed_tasks{instance="a",role="eng"}', values: '0x130'}
      - {series: 'mezzo_role_tasks{instance="a",role="eng"}', values: '4x130'}
      # Waits with all it is guaranteed, and not as production.
      - {series: 'mezzo_pending_tasks{instance="a",role="eng",tier="preemptible"}', values: '2x130'}
      - {series: 'mezzo_role_tasks{instance="a",role="modest"}', values: '0x130'}
      # Nobody is promised CPU that others lend.
      - {series: 'mezzo_pending_tasks{instance="a",role="modest",tier="revocable"}', values: '2x130'}
      # Closed on purpose.
      - {series: 'mezzo_role_tasks{instance="a",role="closed"}', values: '0x130'}
      - {series: 'mezzo_role_limit_cpu_cores{instance="a",role="closed"}', values: '0x130'}
      - {series: 'mezzo_pending_tasks{instance="a",role="closed",tier="preemptible"}', values: '2x130'}
      - {series: 'mezzo_role_tasks{instance="a",role="no-memory"}', values: '0x130'}
      - {series: 'mezzo_role_limit_memory_bytes{instance="a",role="no-memory"}', values: '0x130'}
      - {series: 'mezzo_pending_tasks{instance="a",role="no-memory",tier="preemptible"}', values: '2x130'}
      - {series: 'mezzo_guaranteed_cpu_cores{instance="a"}', values: '8x130'}
      - {series: 'mezzo_guaranteed_memory_bytes{instance="a"}', values: '0x130'}
      - {series: 'mezzo_live_capacity_cpu_cores{instance="a"}', values: '8x130'}
      - {series: 'mezzo_live_capacity_memory_bytes{instance="a"}', values: '100x130'}
      - {series: 'mezzo_offers_total{instance="a",framework="f",event="expired"}', values: '1x130'}
      - {series: 'mezzo_preemptions_total{instance="a",phase="Completed"}', values: '0+1x130'}
    alert_rule_test:
      - {eval_time: 2h, alertname: GuaranteeUnmet, exp_alerts: []}
      - {eval_time: 2h, alertname: RoleStarved, exp_alerts: []}
      - {eval_time: 2h, alertname: ProductionPending, exp_alerts: []}
      - {eval_time: 2h, alertname: GuaranteesAboveCapacity, exp_alerts: []}
      - {eval_time: 2h, alertname: OffersHoarded, exp_alerts: []}
      - {eval_time: 2h, alertname: PreemptionStorm, exp_alerts: []}

  - name: a role that waits for what it is guaranteed
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x60'}
      - {series: 'mezzo_role_owed_tasks{instance="a",role="eng"}', values: '3x30 0x30'}
    alert_rule_test:
      - {eval_time: 9m, alertname: GuaranteeUnmet, exp_alerts: []}
      - eval_time: 15m
        alertname: GuaranteeUnmet
        exp_alerts:
          - exp_labels: {severity: warning, role: eng}
            exp_annotations:
              summary: 3 tasks of role eng wait for resources that are guaranteed.
              description: For ten minutes 3 tasks of role eng, or of roles below it, have been pending although the guarantee of its quota covers them.
              runbook: docs/guide/alerts.md#guaranteeunmet
      - {eval_time: 45m, alertname: GuaranteeUnmet, exp_alerts: []}

  - name: a role of which nothing runs, with production instances
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x90'}
      - {series: 'mezzo_role_tasks{instance="a",role="eng"}', values: '0x60 1x30'}
      - {series: 'mezzo_pending_tasks{instance="a",role="eng",tier="production"}', values: '2x60 _x30'}
    alert_rule_test:
      - {eval_time: 14m, alertname: ProductionPending, exp_alerts: []}
      - eval_time: 20m
        alertname: ProductionPending
        exp_alerts:
          - exp_labels: {severity: warning, role: eng}
            exp_annotations:
              summary: 2 production tasks of role eng are pending.
              description: For a quarter of an hour 2 tasks of tier production have been pending in role eng.
              runbook: docs/guide/alerts.md#productionpending
      - {eval_time: 29m, alertname: RoleStarved, exp_alerts: []}
      - eval_time: 35m
        alertname: RoleStarved
        exp_alerts:
          - exp_labels: {severity: warning, role: eng}
            exp_annotations:
              summary: Role eng has pending tasks and none that runs.
              description: For half an hour tasks of role eng have been pending and none runs.
              runbook: docs/guide/alerts.md#rolestarved
      - {eval_time: 75m, alertname: RoleStarved, exp_alerts: []}
      - {eval_time: 75m, alertname: ProductionPending, exp_alerts: []}

  - name: more is guaranteed than there is, of memory alone too
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x60'}
      - {series: 'mezzo_guaranteed_cpu_cores{instance="a",job="m"}', values: '4x60'}
      - {series: 'mezzo_guaranteed_memory_bytes{instance="a",job="m"}', values: '300x60'}
      - {series: 'mezzo_live_capacity_cpu_cores{instance="a",job="m"}', values: '4x60'}
      - {series: 'mezzo_live_capacity_memory_bytes{instance="a",job="m"}', values: '200x30 400x30'}
    alert_rule_test:
      - eval_time: 20m
        alertname: GuaranteesAboveCapacity
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: More is guaranteed to roles than the live nodes have.
              description: 'The guarantees of all roles add up to more than the nodes have: if all roles use theirs, some get less.'
              runbook: docs/guide/alerts.md#guaranteesabovecapacity
      - {eval_time: 45m, alertname: GuaranteesAboveCapacity, exp_alerts: []}

  - name: more GPUs are guaranteed than there are, also when no agent has any
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x60'}
      - {series: 'mezzo_guaranteed_resource_units{instance="a",resource="gpus"}', values: '4x60'}
      - {series: 'mezzo_live_capacity_resource_units{instance="a",resource="gpus"}', values: '0x10 2x20 4x30'}
    alert_rule_test:
      - eval_time: 20m
        alertname: GuaranteesAboveCapacity
        exp_alerts:
          - exp_labels: {severity: warning, resource: gpus}
            exp_annotations:
              summary: More is guaranteed to roles than the live nodes have.
              description: 'The guarantees of all roles add up to more than the nodes have: if all roles use theirs, some get less.'
              runbook: docs/guide/alerts.md#guaranteesabovecapacity
      - {eval_time: 45m, alertname: GuaranteesAboveCapacity, exp_alerts: []}

  - name: a framework that lets every offer end
    interval: 1m
    input_series:
      - {series: 'mezzo_offers_total{instance="a",framework="f",framework_name="chronos",namespace="data",event="expired"}', values: '0+1x40 40x40'}
    alert_rule_test:
      - eval_time: 20m
        alertname: OffersHoarded
        exp_alerts:
          - exp_labels: {severity: warning, framework: f, framework_name: chronos, namespace: data}
            exp_annotations:
              summary: Framework data/chronos does not answer its offers.
              description: For a quarter of an hour offers to the framework with the id f have ended without an answer. Other work may have waited for the resources in them.
              runbook: docs/guide/alerts.md#offershoarded
      - {eval_time: 60m, alertname: OffersHoarded, exp_alerts: []}

  - name: preemptions without end
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x60'}
      - {series: 'mezzo_role_tasks{instance="a",role="eng"}', values: '100x60'}
      - {series: 'mezzo_preemptions_total{instance="a",phase="Completed"}', values: '0+4x30 120x30'}
    alert_rule_test:
      - eval_time: 20m
        alertname: PreemptionStorm
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: 60 preemptions in 15 minutes.
              description: In 15 minutes tasks were stopped 60 times to free capacity for others, more than once for every ten running tasks.
              runbook: docs/guide/alerts.md#preemptionstorm
      - {eval_time: 50m, alertname: PreemptionStorm, exp_alerts: []}
