# promtool test rules held_and_used_test.yaml
# Days in the life of roles. Each test lists the roles for which AllocatedCpuUnused and AllocatedMemoryUnused fire.
rule_files: [../files/rules.yaml]
group_eval_order: [mezzo.roles, mezzo.alerts]
# One value stands for five minutes, so `40x11` is 40 for an hour.
evaluation_interval: 5m
tests:
  - name: a nightly job does not hide the waste of a service, not even while it runs
    interval: 5m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x312'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="steady"}', values: '40x312'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="steady"}', values: '4x312'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="nightly"}', values: '80x23 40x263 80x24'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="nightly"}', values: '44x23 4x263 44x24'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="steady"}', values: '40e9x312'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="steady"}', values: '4e9x312'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="nightly"}', values: '80e9x23 40e9x263 80e9x24'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="nightly"}', values: '44e9x23 4e9x263 44e9x24'}
    promql_expr_test:
      # The value 2 means that both alerts fire.
      - expr: &firing 'count by (role) (ALERTS{alertname=~"Allocated.*Unused",alertstate="firing"})'
        eval_time: 20h
        exp_samples: [{labels: '{role="steady"}', value: 2}, {labels: '{role="nightly"}', value: 2}]
      - {expr: *firing, eval_time: 25h55m, exp_samples: [{labels: '{role="steady"}', value: 2}, {labels: '{role="nightly"}', value: 2}]}

  - name: a role that uses what it holds during its daily peak wastes nothing, with or without a long job at night
    interval: 5m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x312'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="peak"}', values: '40x312'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="peak"}', values: '36x23 4x263 36x24'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="both"}', values: '40x143 80x95 40x72'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="both"}', values: '36x23 4x119 34x95 4x47 36x24'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="peak"}', values: '40e9x312'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="peak"}', values: '36e9x23 4e9x263 36e9x24'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="both"}', values: '40e9x143 80e9x95 40e9x72'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="both"}', values: '36e9x23 4e9x119 34e9x95 4e9x47 36e9x24'}
    promql_expr_test:
      - {expr: *firing, eval_time: 6h30m, exp_samples: []}
      - {expr: *firing, eval_time: 19h55m, exp_samples: []}
      - {expr: *firing, eval_time: 23h55m, exp_samples: []}
      - {expr: *firing, eval_time: 26h, exp_samples: []}

  # After 7 hours b leads. It first knows the use of no task, and then that of half of them.
  - name: a change of leader neither resolves an alert nor raises one
    interval: 5m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x83 0x24'}
      - {series: 'mezzo_leader{instance="b"}', values: '0x83 1x24'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="idle"}', values: '40x108'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="idle"}', values: '4x108'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="b",role="idle"}', values: '40x108'}
      - {series: 'mezzo_role_used_cpu_cores{instance="b",role="idle"}', values: '_x85 2 4x22'}
      - {series: 'mezzo_role_unmeasured_cpu_cores{instance="b",role="idle"}', values: '40x84 20 0x22'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="busy"}', values: '40x108'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="busy"}', values: '30x108'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="b",role="busy"}', values: '40x108'}
      - {series: 'mezzo_role_used_cpu_cores{instance="b",role="busy"}', values: '_x85 1 30x22'}
      - {series: 'mezzo_role_unmeasured_cpu_cores{instance="b",role="busy"}', values: '40x84 20 0x22'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="idle"}', values: '40e9x108'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="idle"}', values: '4e9x108'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="b",role="idle"}', values: '40e9x108'}
      - {series: 'mezzo_role_used_memory_bytes{instance="b",role="idle"}', values: '_x85 2e9 4e9x22'}
      - {series: 'mezzo_role_unmeasured_memory_bytes{instance="b",role="idle"}', values: '40e9x84 20e9 0x22'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="busy"}', values: '40e9x108'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="busy"}', values: '30e9x108'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="b",role="busy"}', values: '40e9x108'}
      - {series: 'mezzo_role_used_memory_bytes{instance="b",role="busy"}', values: '_x85 1e9 30e9x22'}
      - {series: 'mezzo_role_unmeasured_memory_bytes{instance="b",role="busy"}', values: '40e9x84 20e9 0x22'}
    promql_expr_test:
      - {expr: *firing, eval_time: 6h55m, exp_samples: [{labels: '{role="idle"}', value: 2}]}
      - {expr: *firing, eval_time: 7h, exp_samples: [{labels: '{role="idle"}', value: 2}]}
      - {expr: *firing, eval_time: 7h5m, exp_samples: [{labels: '{role="idle"}', value: 2}]}
      - {expr: *firing, eval_time: 7h10m, exp_samples: [{labels: '{role="idle"}', value: 2}]}
      - {expr: *firing, eval_time: 7h30m, exp_samples: [{labels: '{role="idle"}', value: 2}]}
      - {expr: *firing, eval_time: 8h, exp_samples: [{labels: '{role="idle"}', value: 2}]}

  - name: after an hour without metrics the alert returns within a quarter of an hour
    interval: 5m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x83 stale _x11 1x6'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="idle"}', values: '40x83 stale _x11 40x6'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="idle"}', values: '4x83 stale _x11 4x6'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="idle"}', values: '40e9x83 stale _x11 40e9x6'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="idle"}', values: '4e9x83 stale _x11 4e9x6'}
    promql_expr_test:
      - {expr: *firing, eval_time: 7h30m, exp_samples: []}
      - {expr: *firing, eval_time: 8h15m, exp_samples: [{labels: '{role="idle"}', value: 2}]}

  # The tasks of eng/web fill the Reservation of eng.
  - name: the idle room of a Reservation is held, by the role for which it is reserved
    interval: 5m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x78'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="idle"}', values: '1x78'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="idle"}', values: '1x78'}
      - {series: 'mezzo_role_idle_reserved_cpu_cores{instance="a",role="idle"}', values: '63x78'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="empty"}', values: '0x78'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="empty"}', values: '0x78'}
      - {series: 'mezzo_role_idle_reserved_cpu_cores{instance="a",role="empty"}', values: '64x78'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="eng"}', values: '0x78'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="eng"}', values: '0x78'}
      - {series: 'mezzo_role_idle_reserved_cpu_cores{instance="a",role="eng"}', values: '0x78'}
      - {series: 'mezzo_role_consumed_cpu_cores{instance="a",role="eng"}', values: '64x78'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="eng/web"}', values: '64x78'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="eng/web"}', values: '60x78'}
      - {series: 'mezzo_role_idle_reserved_cpu_cores{instance="a",role="eng/web"}', values: '0x78'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="idle"}', values: '1e9x78'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="idle"}', values: '1e9x78'}
      - {series: 'mezzo_role_idle_reserved_memory_bytes{instance="a",role="idle"}', values: '63e9x78'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="empty"}', values: '0x78'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="empty"}', values: '0x78'}
      - {series: 'mezzo_role_idle_reserved_memory_bytes{instance="a",role="empty"}', values: '64e9x78'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="eng"}', values: '0x78'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="eng"}', values: '0x78'}
      - {series: 'mezzo_role_idle_reserved_memory_bytes{instance="a",role="eng"}', values: '0x78'}
      - {series: 'mezzo_role_consumed_memory_bytes{instance="a",role="eng"}', values: '64e9x78'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="eng/web"}', values: '64e9x78'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="eng/web"}', values: '60e9x78'}
      - {series: 'mezzo_role_idle_reserved_memory_bytes{instance="a",role="eng/web"}', values: '0x78'}
    promql_expr_test:
      - {expr: *firing, eval_time: 6h30m, exp_samples: [{labels: '{role="idle"}', value: 2}, {labels: '{role="empty"}', value: 2}]}

  - name: a role is judged after six hours in which it held something
    interval: 5m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x168'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="first"}', values: '40x168'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="first"}', values: '4x168'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="new"}', values: '_x84 40x84'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="new"}', values: '_x84 4x84'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="empty"}', values: '0x83 40x84'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="empty"}', values: '0x83 4x84'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="first"}', values: '40e9x168'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="first"}', values: '4e9x168'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="new"}', values: '_x84 40e9x84'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="new"}', values: '_x84 4e9x84'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="empty"}', values: '0x83 40e9x84'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="empty"}', values: '0x83 4e9x84'}
    promql_expr_test:
      - {expr: *firing, eval_time: 6h, exp_samples: []}
      - {expr: *firing, eval_time: 6h15m, exp_samples: [{labels: '{role="first"}', value: 2}]}
      - {expr: *firing, eval_time: 13h, exp_samples: [{labels: '{role="first"}', value: 2}]}
      - {expr: *firing, eval_time: 13h15m, exp_samples: [{labels: '{role="first"}', value: 2}, {labels: '{role="new"}', value: 2}, {labels: '{role="empty"}', value: 2}]}

  - name: a role that has grown is judged by the peak that it had since
    interval: 5m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x192'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="grown"}', values: '4x83 100x108'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="grown"}', values: '3x83 90x23 10x84'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="grown"}', values: '4e9x83 100e9x108'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="grown"}', values: '3e9x83 90e9x23 10e9x84'}
    promql_expr_test:
      - {expr: *firing, eval_time: 14h30m, exp_samples: []}
      - {expr: *firing, eval_time: 16h, exp_samples: []}

  - name: tasks that are not measured or only borrow raise no alert
    interval: 5m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x78'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="unknown"}', values: '56x78'}
      - {series: 'mezzo_role_unmeasured_cpu_cores{instance="a",role="unknown"}', values: '56x78'}
      - {series: 'mezzo_role_idle_reserved_cpu_cores{instance="a",role="unknown"}', values: '8x78'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="borrows"}', values: '0x78'}
      - {series: 'mezzo_role_revocable_cpu_cores{instance="a",role="borrows"}', values: '40x78'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="borrows"}', values: '1x78'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="unknown"}', values: '56e9x78'}
      - {series: 'mezzo_role_unmeasured_memory_bytes{instance="a",role="unknown"}', values: '56e9x78'}
      - {series: 'mezzo_role_idle_reserved_memory_bytes{instance="a",role="unknown"}', values: '8e9x78'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="borrows"}', values: '0x78'}
      - {series: 'mezzo_role_revocable_memory_bytes{instance="a",role="borrows"}', values: '40e9x78'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="borrows"}', values: '1e9x78'}
    promql_expr_test:
      - {expr: *firing, eval_time: 6h30m, exp_samples: []}

  - name: an alert ends soon after the role gives enough back or uses it, and not before
    interval: 5m
    input_series:
      - {series: 'mezzo_leader{instance="a"}', values: '1x264'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="smaller"}', values: '40x83 6x180'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="smaller"}', values: '4x264'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="gone"}', values: '40x83 stale'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="gone"}', values: '4x83 stale'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="busier"}', values: '40x264'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="busier"}', values: '4x83 30x180'}
      - {series: 'mezzo_role_allocated_cpu_cores{instance="a",role="halved"}', values: '40x83 20x180'}
      - {series: 'mezzo_role_used_cpu_cores{instance="a",role="halved"}', values: '4x264'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="smaller"}', values: '40e9x83 6e9x180'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="smaller"}', values: '4e9x264'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="gone"}', values: '40e9x83 stale'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="gone"}', values: '4e9x83 stale'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="busier"}', values: '40e9x264'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="busier"}', values: '4e9x83 30e9x180'}
      - {series: 'mezzo_role_allocated_memory_bytes{instance="a",role="halved"}', values: '40e9x83 20e9x180'}
      - {series: 'mezzo_role_used_memory_bytes{instance="a",role="halved"}', values: '4e9x264'}
    promql_expr_test:
      - {expr: *firing, eval_time: 6h55m, exp_samples: [{labels: '{role="smaller"}', value: 2}, {labels: '{role="gone"}', value: 2}, {labels: '{role="busier"}', value: 2}, {labels: '{role="halved"}', value: 2}]}
      - {expr: *firing, eval_time: 7h30m, exp_samples: [{labels: '{role="halved"}', value: 2}]}
      - {expr: *firing, eval_time: 14h30m, exp_samples: [{labels: '{role="halved"}', value: 2}]}
      - {expr: *firing, eval_time: 22h, exp_samples: [{labels: '{role="halved"}', value: 2}]}
