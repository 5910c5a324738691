# promtool test rules waste_test.yaml
rule_files: [../files/rules.yaml]
group_eval_order: [mezzo.roles, mezzo.alerts]
evaluation_interval: 1m
tests:
  - name: a job that asks for ten times what it uses
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x200'}
      - {series: 'mezzo_job_allocated_cpu_cores{instance="a",kind="ServiceJob",namespace="apps",job="idle",role="eng"}', values: '10x120 1x80'}
      - {series: 'mezzo_job_saves_cpu_cores{instance="a",kind="ServiceJob",namespace="apps",job="idle",role="eng"}', values: '9x120 0x80'}
      # Much of a large job, but no half of it.
      - {series: 'mezzo_job_allocated_cpu_cores{instance="a",kind="ServiceJob",namespace="apps",job="large",role="eng"}', values: '100x200'}
      - {series: 'mezzo_job_saves_cpu_cores{instance="a",kind="ServiceJob",namespace="apps",job="large",role="eng"}', values: '20x200'}
      # Most of a small one.
      - {series: 'mezzo_job_allocated_cpu_cores{instance="a",kind="ServiceJob",namespace="apps",job="small",role="eng"}', values: '1x200'}
      - {series: 'mezzo_job_saves_cpu_cores{instance="a",kind="ServiceJob",namespace="apps",job="small",role="eng"}', values: '0.9x200'}
    alert_rule_test:
      - {eval_time: 50m, alertname: JobOversized, exp_alerts: []}
      - eval_time: 70m
        alertname: JobOversized
        exp_alerts:
          - exp_labels: {severity: info, kind: ServiceJob, namespace: apps, job: idle, role: eng}
            exp_annotations:
              summary: ServiceJob apps/idle requests more than twice what it needs.
              description: Measured for a whole week, ServiceJob apps/idle never used half of what it requests. More than a core, or 4 GiB, would be free for others; mezzo top sizes shows the suggested request.
              runbook: docs/guide/alerts.md#joboversized
      - {eval_time: 190m, alertname: JobOversized, exp_alerts: []}

  - name: the owners take back what was lent
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x60'}
      - {series: 'mezzo_role_revocable_cpu_cores{instance="a",role="batch"}', values: '3x60'}
      - {series: 'mezzo_agent_revocable_cpu_cores{instance="a",agent="n1"}', values: '4x5 1x25 4x30'}
      # The same name, served by the node agent: it does not count twice.
      - {series: 'mezzo_agent_revocable_cpu_cores{instance="n1",node="n1"}', values: '4x60'}
    alert_rule_test:
      - {eval_time: 4m, alertname: RevocableWithdrawn, exp_alerts: []}
      - eval_time: 20m
        alertname: RevocableWithdrawn
        exp_alerts:
          - exp_labels: {severity: info}
            exp_annotations:
              summary: Revocable tasks hold 2 cores more than the nodes offer.
              description: 'For ten minutes revocable tasks have held 2 cores more than the nodes offer: the owners need them back. The tasks slow down, and no new ones start.'
              runbook: docs/guide/alerts.md#revocablewithdrawn
      - {eval_time: 40m, alertname: RevocableWithdrawn, exp_alerts: []}

  - name: the owners take back memory that was lent
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x60'}
      - {series: 'mezzo_role_revocable_memory_bytes{instance="a",role="batch"}', values: '3221225472x60'}
      - {series: 'mezzo_agent_revocable_memory_bytes{instance="a",agent="n1"}', values: '4294967296x5 1073741824x25 4294967296x30'}
      - {series: 'mezzo_agent_revocable_memory_bytes{instance="n1",node="n1"}', values: '4294967296x60'}
    alert_rule_test:
      - {eval_time: 4m, alertname: RevocableMemoryWithdrawn, exp_alerts: []}
      - eval_time: 20m
        alertname: RevocableMemoryWithdrawn
        exp_alerts:
          - exp_labels: {severity: info}
            exp_annotations:
              summary: Revocable tasks hold 2GiB of memory more than the nodes offer.
              description: 'For ten minutes revocable tasks have held 2GiB of memory more than the nodes offer: the owners need it back. Where a node runs short of memory these tasks are killed.'
              runbook: docs/guide/alerts.md#revocablememorywithdrawn
      - {eval_time: 40m, alertname: RevocableMemoryWithdrawn, exp_alerts: []}

  - name: an estimate that owners exceed now and then is no fault, one they exceed each minute is
    interval: 1m
    input_series:
      - {series: 'mezzo_agent_sample_duration_seconds_count{instance="n1",node="n1"}', values: '0+12x200'}
      - {series: 'mezzo_agent_estimate_violations_total{instance="n1",node="n1"}', values: '0+0.6x90 54x110'}
      - {series: 'mezzo_agent_sample_duration_seconds_count{instance="n2",node="n2"}', values: '0+12x200'}
      - {series: 'mezzo_agent_estimate_violations_total{instance="n2",node="n2"}', values: '0+0.06x200'}
    alert_rule_test:
      - eval_time: 80m
        alertname: EstimateViolated
        exp_alerts:
          - exp_labels: {severity: warning, node: n1}
            exp_annotations:
              summary: On node n1 owners needed capacity that revocable Pods were using.
              description: In 5% of the samples of an hour the owners on node n1 used more CPU or memory than the estimates had kept for them.
              runbook: docs/guide/alerts.md#estimateviolated
      - {eval_time: 190m, alertname: EstimateViolated, exp_alerts: []}
