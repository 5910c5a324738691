# promtool test rules allocated_unused_test.yaml
rule_files: [../files/rules.yaml]
group_eval_order: [mezzo.roles, mezzo.alerts]
# These tests play days. Each gap and peak in them lasts at least three minutes.
evaluation_interval: 3m
tests:
  - name: fires after 6 h of a role that uses a tenth of ten cores
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x420'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",job="mezzo",pod="p",role="eng/web"}', values: '10x420'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",job="mezzo",pod="p",role="eng/web"}', values: '1x420'}
    alert_rule_test:
      - {eval_time: 6h, alertname: AllocatedCpuUnused, exp_alerts: []}
      - eval_time: 6h15m
        alertname: AllocatedCpuUnused
        exp_alerts:
          - exp_labels: {severity: info, role: eng/web}
            exp_annotations:
              summary: Role eng/web uses 10% of the CPU that it holds.
              description: "Of the CPU that role eng/web usually holds in tasks and Reservations, only 10% was used (95th percentile of a day), and more than one core is idle. Others can use it only as revocable capacity. To see which jobs leave it unused, run: mezzo usage --by job --role 'eng/web' --from 1d"
              runbook: docs/guide/alerts.md#allocatedcpuunused
    promql_expr_test:
      - expr: role:mezzo_cpu_used_per_allocated:ratio
        eval_time: 1h
        exp_samples: [{labels: 'role:mezzo_cpu_used_per_allocated:ratio{role="eng/web"}', value: 0.1}]

  - name: stays quiet when over half is used, when less than a core is idle, and when nothing is allocated
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x420'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="busy"}', values: '10x420'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="busy"}', values: '6x420'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="small"}', values: '1.1x420'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="small"}', values: '0.2x420'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="empty"}', values: '0x420'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="empty"}', values: '0x420'}
    alert_rule_test:
      - {eval_time: 6h30m, alertname: AllocatedCpuUnused, exp_alerts: []}

  - name: a daily peak of two hours is not waste
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x900'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="eng"}', values: '10x900'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="eng"}', values: '9x120 1x780'}
    alert_rule_test:
      - {eval_time: 14h, alertname: AllocatedCpuUnused, exp_alerts: []}

  - name: usage that nobody measures is a gap, not waste
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x420'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="eng"}', values: '10x420'}
    alert_rule_test:
      - {eval_time: 6h30m, alertname: AllocatedCpuUnused, exp_alerts: []}

  - name: usage is compared with the allocation of the measured tasks only
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x420'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="eng"}', values: '20x420'}
      - {series: 'mezzo_role_unmeasured_cpu_cores{instance="a",role="eng"}', values: '16x420'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="eng"}', values: '3x420'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="eng"}', values: '21474836480x420'}
      - {series: 'mezzo_role_unmeasured_memory_bytes{instance="a",role="eng"}', values: '17179869184x420'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="eng"}', values: '3221225472x420'}
    alert_rule_test:
      - {eval_time: 6h30m, alertname: AllocatedCpuUnused, exp_alerts: []}
      - {eval_time: 6h30m, alertname: AllocatedMemoryUnused, exp_alerts: []}
    promql_expr_test:
      - expr: role:mezzo_cpu_used_per_allocated:ratio
        eval_time: 1h
        exp_samples: [{labels: 'role:mezzo_cpu_used_per_allocated:ratio{role="eng"}', value: 0.75}]

  - name: single missed scrapes do not start the wait again
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x120 _x3 1x297'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="eng"}', values: '10x120 _x3 10x297'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="eng"}', values: '1x120 _x3 1x297'}
    alert_rule_test:
      - eval_time: 6h15m
        alertname: AllocatedCpuUnused
        exp_alerts:
          - exp_labels: {severity: info, role: eng}
            exp_annotations:
              summary: Role eng uses 10% of the CPU that it holds.
              description: "Of the CPU that role eng usually holds in tasks and Reservations, only 10% was used (95th percentile of a day), and more than one core is idle. Others can use it only as revocable capacity. To see which jobs leave it unused, run: mezzo usage --by job --role 'eng' --from 1d"
              runbook: docs/guide/alerts.md#allocatedcpuunused

  - name: what a standby exports does not count, and a change of leader does not start the wait again
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x180 0x240'}
      - {series: 'mezzo_leader{instance="b"}', values: '0x180 1x240'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="idle"}', values: '10x420'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="b",role="idle"}', values: '10x420'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="idle"}', values: '1x180 9x240'}
      - {series: 'mezzo_role_used_cpu_cores{instance="b",role="idle"}', values: '9x180 1x240'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="busy"}', values: '10x420'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="b",role="busy"}', values: '10x420'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="busy"}', values: '9x180 0x240'}
      - {series: 'mezzo_role_used_cpu_cores{instance="b",role="busy"}', values: '0x180 9x240'}
    alert_rule_test:
      - eval_time: 6h15m
        alertname: AllocatedCpuUnused
        exp_alerts:
          - exp_labels: {severity: info, role: idle}
            exp_annotations:
              summary: Role idle uses 10% of the CPU that it holds.
              description: "Of the CPU that role idle usually holds in tasks and Reservations, only 10% was used (95th percentile of a day), and more than one core is idle. Others can use it only as revocable capacity. To see which jobs leave it unused, run: mezzo usage --by job --role 'idle' --from 1d"
              runbook: docs/guide/alerts.md#allocatedcpuunused

  - name: memory counts its peak, and needs more than 4 GiB idle
    interval: 1m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x420'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="idle"}', values: '17179869184x420'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="idle"}', values: '4294967296x420'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="peak"}', values: '17179869184x420'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="peak"}', values: '4294967296x10 12884901888x2 4294967296x407'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="small"}', values: '4294967296x420'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="small"}', values: '1048576x420'}
    alert_rule_test:
      - {eval_time: 5h, alertname: AllocatedMemoryUnused, exp_alerts: []}
      - eval_time: 6h30m
        alertname: AllocatedMemoryUnused
        exp_alerts:
          - exp_labels: {severity: info, role: idle}
            exp_annotations:
              summary: Role idle uses 25% of the memory that it holds.
              description: Of the memory that role idle usually holds in tasks and Reservations, only 25% was used at the peak of a day, and more than 4 GiB are idle.
              runbook: docs/guide/alerts.md#allocatedmemoryunused
