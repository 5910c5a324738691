# Prometheus rules of Mezzo. Usable as a plain rule file; the chart renders the same as a PrometheusRule
# (templates/monitoring/prometheusrule.yaml), where single alerts can be changed by values.
#
# Every operator replica exports metrics, but only those of the leader count: `and on (instance) (mezzo_leader == 1)`.
# Ratios are computed from sums, so numerator and denominator are recorded separately.
groups:
  - name: mezzo.roles
    rules:
      - record: role:mezzo_allocated_cpu_cores:max
        expr: max without (instance, pod, container, endpoint, service, job, namespace) (mezzo_role_allocated_cpu_cores and on (instance) (mezzo_leader == 1))
      - record: role:mezzo_used_cpu_cores:max
        expr: max without (instance, pod, container, endpoint, service, job, namespace) (mezzo_role_used_cpu_cores and on (instance) (mezzo_leader == 1))
      - record: role:mezzo_allocated_memory_bytes:max
        expr: max without (instance, pod, container, endpoint, service, job, namespace) (mezzo_role_allocated_memory_bytes and on (instance) (mezzo_leader == 1))
      - record: role:mezzo_used_memory_bytes:max
        expr: max without (instance, pod, container, endpoint, service, job, namespace) (mezzo_role_used_memory_bytes and on (instance) (mezzo_leader == 1))
      # Consumed counts sub-roles too, as the limit does; allocated does not.
      - record: role:mezzo_consumed_cpu_cores:max
        expr: max without (instance, pod, container, endpoint, service, job, namespace) (mezzo_role_consumed_cpu_cores and on (instance) (mezzo_leader == 1))
      - record: role:mezzo_consumed_memory_bytes:max
        expr: max without (instance, pod, container, endpoint, service, job, namespace) (mezzo_role_consumed_memory_bytes and on (instance) (mezzo_leader == 1))
      - record: role:mezzo_limit_cpu_cores:max
        expr: max without (instance, pod, container, endpoint, service, job, namespace) (mezzo_role_limit_cpu_cores and on (instance) (mezzo_leader == 1))
      # The same for every resource, by the label `resource`.
      - record: role_resource:mezzo_consumed:max
        expr: >-
          max without (instance, pod, container, endpoint, service, job, namespace) (
            (
              label_replace(mezzo_role_consumed_cpu_cores, "resource", "cpus", "", "")
              or label_replace(mezzo_role_consumed_memory_bytes, "resource", "mem", "", "")
              or mezzo_role_consumed_resource_units
            ) and on (instance) (mezzo_leader == 1)
          )
      - record: role_resource:mezzo_limit:max
        expr: >-
          max without (instance, pod, container, endpoint, service, job, namespace) (
            (
              label_replace(mezzo_role_limit_cpu_cores, "resource", "cpus", "", "")
              or label_replace(mezzo_role_limit_memory_bytes, "resource", "mem", "", "")
              or mezzo_role_limit_resource_units
            ) and on (instance) (mezzo_leader == 1)
          )
      # The allocation of the tasks whose usage is known. A role that only a Reservation names has no `unmeasured`.
      - record: role:mezzo_measured_cpu_cores:max
        expr: >-
          clamp_min(
            role:mezzo_allocated_cpu_cores:max
              - max without (instance, pod, container, endpoint, service, job, namespace) (mezzo_role_unmeasured_cpu_cores and on (instance) (mezzo_leader == 1)),
            0
          ) or role:mezzo_allocated_cpu_cores:max
      - record: role:mezzo_measured_memory_bytes:max
        expr: >-
          clamp_min(
            role:mezzo_allocated_memory_bytes:max
              - max without (instance, pod, container, endpoint, service, job, namespace) (mezzo_role_unmeasured_memory_bytes and on (instance) (mezzo_leader == 1)),
            0
          ) or role:mezzo_allocated_memory_bytes:max
      # The use of a day, whatever was held meanwhile: the 95th percentile for CPU, the peak for memory.
      - record: role:mezzo_used_cpu_cores:p95_1d
        expr: quantile_over_time(0.95, role:mezzo_used_cpu_cores:max[1d])
      - record: role:mezzo_used_memory_bytes:max_1d
        expr: max_over_time(role:mezzo_used_memory_bytes:max[1d])
      # The room in a role's Reservations that no task occupies.
      - record: role:mezzo_idle_reserved_cpu_cores:max
        expr: >-
          max without (instance, pod, container, endpoint, service, job, namespace) (mezzo_role_idle_reserved_cpu_cores and on (instance) (mezzo_leader == 1))
      - record: role:mezzo_idle_reserved_memory_bytes:max
        expr: >-
          max without (instance, pod, container, endpoint, service, job, namespace) (mezzo_role_idle_reserved_memory_bytes and on (instance) (mezzo_leader == 1))
      # What a role holds: its measured tasks, and that idle room. A moment in which it holds nothing, or in which none of
      # its tasks is measured, says nothing about waste and has no sample.
      - record: role:mezzo_held_cpu_cores:max
        expr: >-
          (role:mezzo_measured_cpu_cores:max + role:mezzo_idle_reserved_cpu_cores:max or role:mezzo_measured_cpu_cores:max) > 0
          and role:mezzo_used_cpu_cores:max
      - record: role:mezzo_held_memory_bytes:max
        expr: >-
          (role:mezzo_measured_memory_bytes:max + role:mezzo_idle_reserved_memory_bytes:max or role:mezzo_measured_memory_bytes:max) > 0
          and role:mezzo_used_memory_bytes:max
      # What it usually holds: the median of a day.
      - record: role:mezzo_held_cpu_cores:p50_1d
        expr: quantile_over_time(0.5, role:mezzo_held_cpu_cores:max[1d:5m])
      - record: role:mezzo_held_memory_bytes:p50_1d
        expr: quantile_over_time(0.5, role:mezzo_held_memory_bytes:max[1d:5m])
      # How much of that usual amount it needs: the 95th percentile of a day for CPU, the peak for memory. The use of each
      # moment is reduced by what the role held in that moment beyond the usual amount. For example, a service holds 40
      # CPUs and uses 4, and a nightly job holds and uses 40 more. The role then needs 4 of its 40 at night too, although
      # it uses 44. `@ end()` compares the whole day with the median of now, since the median moves when a role grows.
      - record: role:mezzo_needed_cpu_cores:p95_1d
        expr: >-
          quantile_over_time(0.95,
            clamp_min(
              role:mezzo_used_cpu_cores:max
                - clamp_min(role:mezzo_held_cpu_cores:max - role:mezzo_held_cpu_cores:p50_1d @ end(), 0),
              0
            )[1d:5m]
          )
      # Each step takes the peak of its five minutes, so that no peak falls between two steps.
      - record: role:mezzo_needed_memory_bytes:max_1d
        expr: >-
          max_over_time(
            clamp_min(
              max_over_time(role:mezzo_used_memory_bytes:max[5m])
                - clamp_min(max_over_time(role:mezzo_held_memory_bytes:max[5m]) - role:mezzo_held_memory_bytes:p50_1d @ end(), 0),
              0
            )[1d:5m]
          )
      # How much of the usual amount it still holds, so that an alert ends soon after the role has given the rest back.
      # The ten minutes bridge a change of leader or a restart of node agents, after which tasks are briefly not measured.
      - record: role:mezzo_still_held_cpu_cores:max_10m
        expr: >-
          role:mezzo_held_cpu_cores:p50_1d < max_over_time(role:mezzo_held_cpu_cores:max[10m])
          or max_over_time(role:mezzo_held_cpu_cores:max[10m])
      - record: role:mezzo_still_held_memory_bytes:max_10m
        expr: >-
          role:mezzo_held_memory_bytes:p50_1d < max_over_time(role:mezzo_held_memory_bytes:max[10m])
          or max_over_time(role:mezzo_held_memory_bytes:max[10m])
      - record: role:mezzo_cpu_used_per_allocated:ratio
        expr: role:mezzo_needed_cpu_cores:p95_1d / role:mezzo_still_held_cpu_cores:max_10m
      - record: role:mezzo_memory_used_per_allocated:ratio
        expr: role:mezzo_needed_memory_bytes:max_1d / role:mezzo_still_held_memory_bytes:max_10m
  - name: mezzo.alerts
    rules:
      # This alert and the next need six hours of history within the day: 72 samples, five minutes apart. A `for` of six
      # hours would begin again after each gap.
      - alert: AllocatedCpuUnused
        expr: >-
          role:mezzo_cpu_used_per_allocated:ratio < 0.5
          and (role:mezzo_still_held_cpu_cores:max_10m - role:mezzo_needed_cpu_cores:p95_1d) > 1
          and count_over_time(role:mezzo_held_cpu_cores:max[1d:5m]) >= 72
        for: 15m
        labels:
          severity: info
        annotations:
          summary: Role {{ $labels.role }} uses {{ $value | humanizePercentage }} of the CPU that it holds.
          description: >-
            Of the CPU that role {{ $labels.role }} usually holds in tasks and Reservations, only {{ $value | humanizePercentage }} was
            used (95th percentile of a day), and more than one core is idle. Others can use it only as revocable capacity.
            To see which jobs leave it unused, run: mezzo usage --by job --role '{{ $labels.role }}' --from 1d
          runbook: docs/guide/alerts.md#allocatedcpuunused
      - alert: AllocatedMemoryUnused
        expr: >-
          role:mezzo_memory_used_per_allocated:ratio < 0.5
          and (role:mezzo_still_held_memory_bytes:max_10m - role:mezzo_needed_memory_bytes:max_1d) > 4294967296
          and count_over_time(role:mezzo_held_memory_bytes:max[1d:5m]) >= 72
        for: 15m
        labels:
          severity: info
        annotations:
          summary: Role {{ $labels.role }} uses {{ $value | humanizePercentage }} of the memory that it holds.
          description: >-
            Of the memory that role {{ $labels.role }} usually holds in tasks and Reservations, only {{ $value | humanizePercentage }} was
            used at the peak of a day, and more than 4 GiB are idle.
          runbook: docs/guide/alerts.md#allocatedmemoryunused
      - alert: RoleNearLimit
        expr: role_resource:mezzo_consumed:max / (role_resource:mezzo_limit:max > 0) > 0.9
        for: 15m
        labels:
          severity: info
        annotations:
          summary: Role {{ $labels.role }} has consumed {{ $value | humanizePercentage }} of its limit of {{ $labels.resource }}.
          description: >-
            {{ $value | humanizePercentage }} of the {{ $labels.resource }} limit of role {{ $labels.role }} is consumed, sub-roles included. At
            the limit their jobs stay pending, however much the cluster has free.
          runbook: docs/guide/alerts.md#rolenearlimit
      - alert: MezzoLedgerDrift
        expr: sum without (instance, pod, container, endpoint) (increase(mezzo_ledger_drift_total[15m])) > 0
        labels:
          severity: critical
        annotations:
          summary: Mezzo's ledger differed from the Pods it is computed from.
          description: >-
            The allocations the operator kept in memory differed {{ printf "%.0f" $value }} times in 15 minutes from the sum
            over Pods and reservations. The operator corrected it, but this is a bug: quotas may have been wrong meanwhile.
          runbook: docs/guide/alerts.md#mezzoledgerdrift
      - alert: MezzoWatchStale
        expr: mezzo_watch_staleness_seconds > 120
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The operator on {{ $labels.instance }} has received no {{ $labels.kind }} events for {{ $value | humanizeDuration }}.
          description: >-
            The watch of {{ $labels.kind }} received neither event nor bookmark for {{ $value | humanizeDuration }}: the operator
            on {{ $labels.instance }} decides on stale data.
          runbook: docs/guide/alerts.md#mezzowatchstale
      - alert: MezzoJournalBehind
        expr: mezzo_journal_behind_seconds > 300
        labels:
          severity: warning
        annotations:
          summary: The journal has stored nothing from the operator on {{ $labels.instance }} for {{ $value | humanizeDuration }}.
          description: >-
            The operator on {{ $labels.instance }} keeps new entries in memory until the journal stores them. They are lost
            when the operator stops, or when too many wait.
          runbook: docs/guide/alerts.md#mezzojournalbehind
      - alert: MezzoJournalLostEntries
        expr: sum without (instance, pod, container, endpoint) (increase(mezzo_journal_lost_entries_total[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: Mezzo's journal has lost entries.
          description: >-
            A part of the history is missing, and possibly usage for charging. The journal's entries of the kind gap give the cause.
          runbook: docs/guide/alerts.md#mezzojournallostentries
      - alert: MezzoGateFails
        expr: sum without (instance, pod, container, endpoint, result) (increase(mezzo_gate_probes_total{result="failed"}[5m])) >= 3
        labels:
          severity: critical
        annotations:
          summary: Mezzo's gate fails for new Pods.
          description: >-
            The operator's dry runs of a Pod in an admitted namespace come back without the gate, or are refused. New Pods there
            do not wait for their role's share or limit, or cannot be created.
          runbook: docs/guide/alerts.md#mezzogatefails
      - alert: MezzoCertificateExpires
        expr: min without (instance, pod, container, endpoint) (mezzo_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
        labels:
          severity: warning
        annotations:
          summary: The certificate of Mezzo's {{ $labels.server }} server expires within 14 days, or has expired.
          description: >-
            Clients refuse an expired certificate. Without the webhook, new Pods miss their gate; without the API, frameworks and
            node agents cannot connect.
          runbook: docs/guide/alerts.md#mezzocertificateexpires
      - alert: MezzoNoLeader
        expr: absent(mezzo_leader == 1)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Mezzo has no leader.
          description: >-
            For 5 minutes no operator has reported that it leads: none is running, none gets the lease, or none is scraped.
            Running tasks continue; nothing is started, replaced or updated.
          runbook: docs/guide/alerts.md#mezzonoleader
      - alert: JobOversized
        expr: >-
          max without (instance, pod, container, endpoint, service) (
            (
              (mezzo_job_saves_cpu_cores > 1 and mezzo_job_saves_cpu_cores > 0.5 * mezzo_job_allocated_cpu_cores)
              or (mezzo_job_saves_memory_bytes > 4294967296 and mezzo_job_saves_memory_bytes > 0.5 * mezzo_job_allocated_memory_bytes)
            ) and on (instance) (mezzo_leader == 1)
          )
        for: 1h
        labels:
          severity: info
        annotations:
          summary: '{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.job }} requests more than twice what it needs.'
          description: >-
            Measured for a whole week, {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.job }} never
            used half of what it requests. More than a core, or 4 GiB, would be free for others;
            mezzo top sizes shows the suggested request.
          runbook: docs/guide/alerts.md#joboversized
      - alert: GuaranteesAboveCapacity
        expr: >-
          max without (instance, pod, container, endpoint, service, job, namespace) (
            (
              (mezzo_guaranteed_cpu_cores > mezzo_live_capacity_cpu_cores)
              or (mezzo_guaranteed_memory_bytes > mezzo_live_capacity_memory_bytes)
              or (mezzo_guaranteed_resource_units > mezzo_live_capacity_resource_units)
            ) and on (instance) (mezzo_leader == 1)
          )
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: More is guaranteed to roles than the live nodes have.
          description: >-
            The guarantees of all roles add up to more than the nodes have: if all roles use theirs,
            some get less.
          runbook: docs/guide/alerts.md#guaranteesabovecapacity
      - alert: GuaranteeUnmet
        expr: max by (role) (mezzo_role_owed_tasks and on (instance) (mezzo_leader == 1)) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} tasks of role {{ $labels.role }} wait for resources that are guaranteed.'
          description: >-
            For ten minutes {{ $value }} tasks of role {{ $labels.role }}, or of roles below it, have been
            pending although the guarantee of its quota covers them.
          runbook: docs/guide/alerts.md#guaranteeunmet
      - alert: RoleStarved
        expr: >-
          (
            max by (role) (mezzo_role_tasks and on (instance) (mezzo_leader == 1)) == 0
            and on (role) max by (role) (mezzo_pending_tasks{tier!="revocable"} and on (instance) (mezzo_leader == 1)) > 0
          )
          unless on (role) role_resource:mezzo_limit:max{resource=~"cpus|mem"} == 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: Role {{ $labels.role }} has pending tasks and none that runs.
          description: >-
            For half an hour tasks of role {{ $labels.role }} have been pending and none runs.
          runbook: docs/guide/alerts.md#rolestarved
      - alert: RoleStarvedInPool
        expr: >-
          (
            max by (role, pool) (mezzo_pool_role_pending_tasks and on (instance) (mezzo_leader == 1)) > 0
            unless on (role, pool) (mezzo_pool_role_allocated_units and on (instance) (mezzo_leader == 1)) > 0
          )
          and on (role) (mezzo_role_tasks and on (instance) (mezzo_leader == 1)) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: Role {{ $labels.role }} waits for pool {{ $labels.pool }}, and runs nothing there.
          description: >-
            For half an hour tasks of role {{ $labels.role }} that could run in pool {{ $labels.pool }} have been pending, and none runs there.
          runbook: docs/guide/alerts.md#rolestarved
      - alert: RoleNearPoolLimit
        expr: >-
          max by (role, pool, resource) (mezzo_pool_role_consumed_units / (mezzo_pool_role_limit_units > 0) and on (instance) (mezzo_leader == 1)) > 0.9
        for: 15m
        labels:
          severity: info
        annotations:
          summary: Role {{ $labels.role }} has consumed {{ $value | humanizePercentage }} of its limit of {{ $labels.resource }} in pool {{ $labels.pool }}.
          description: >-
            At the limit, tasks of role {{ $labels.role }} and its sub-roles start in another pool, or stay pending.
          runbook: docs/guide/alerts.md#rolenearlimit
      - alert: PoolGuaranteeUnmet
        expr: >-
          max by (role, pool) (mezzo_pool_role_owed_tasks and on (instance) (mezzo_leader == 1)) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Role {{ $labels.role }} waits for its guarantee in pool {{ $labels.pool }}.
          description: >-
            For ten minutes {{ $value }} tasks of the role, or of roles below it, have been pending although that guarantee covers them.
          runbook: docs/guide/alerts.md#guaranteeunmet
      - alert: PoolGuaranteesAboveCapacity
        expr: >-
          max by (pool, resource) (mezzo_pool_guaranteed_units > mezzo_pool_live_capacity_units and on (instance) (mezzo_leader == 1))
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: More {{ $labels.resource }} is guaranteed in pool {{ $labels.pool }} than its live nodes have.
          description: >-
            If all roles use their guarantees in pool {{ $labels.pool }}, some get less.
          runbook: docs/guide/alerts.md#guaranteesabovecapacity
      - alert: ProductionPending
        expr: >-
          max by (role) (mezzo_pending_tasks{tier="production"} and on (instance) (mezzo_leader == 1)) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} production tasks of role {{ $labels.role }} are pending.'
          description: >-
            For a quarter of an hour {{ $value }} tasks of tier production have been pending in role {{
            $labels.role }}.
          runbook: docs/guide/alerts.md#productionpending
      - alert: PodsRefused
        expr: max by (namespace, reason) (mezzo_refused_pods and on (instance) (mezzo_leader == 1)) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} Pods in namespace {{ $labels.namespace }} stay gated: {{ $labels.reason }}.'
          description: >-
            For ten minutes a fault has kept Pods in namespace {{ $labels.namespace }} behind the scheduling gate of
            Mezzo. They do not start until it is corrected, however much the cluster has free.
          runbook: docs/guide/alerts.md#podsrefused
      - alert: QuotaNotReady
        expr: max by (quota, reason) (mezzo_unready_quota_objects and on (instance) (mezzo_leader == 1)) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Quota {{ $labels.quota }} does not apply as written: {{ $labels.reason }}.'
          description: >-
            For five minutes Quota {{ $labels.quota }} has not been ready, so its role may have other limits and
            guarantees than you intend. The message of its condition Ready says what to correct.
          runbook: docs/guide/alerts.md#quotanotready
      - alert: SlowAssignment
        expr: >-
          histogram_quantile(0.5, sum by (le) (increase(mezzo_task_assigned_seconds_bucket{tier="production"}[1h]))) > 30
          and on () sum(increase(mezzo_task_assigned_seconds_count{tier="production"}[1h])) >= 5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Production instances wait {{ $value | humanizeDuration }} for a node.
          description: >-
            Half of the production instances that started within an hour had waited {{ $value |
            humanizeDuration }} or longer for a node. The objective is 30 seconds.
          runbook: docs/guide/alerts.md#slowassignment
      - alert: SlowStart
        expr: >-
          histogram_quantile(0.5, sum by (le) (increase(mezzo_task_running_seconds_bucket{tier="production"}[1h]))) > 300
          and on () sum(increase(mezzo_task_running_seconds_count{tier="production"}[1h])) >= 5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Production instances take {{ $value | humanizeDuration }} to run.
          description: >-
            Half of the production instances that started within an hour took {{ $value |
            humanizeDuration }} or longer until they were ready. The objective is 5 minutes.
          runbook: docs/guide/alerts.md#slowstart
      - alert: OffersHoarded
        expr: >-
          sum by (framework, framework_name, namespace) (increase(mezzo_offers_total{event="expired"}[10m])) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Framework {{ $labels.namespace }}/{{ $labels.framework_name }} does not answer its offers.
          description: >-
            For a quarter of an hour offers to the framework with the id {{ $labels.framework }} have ended without an
            answer. Other work may have waited for the resources in them.
          runbook: docs/guide/alerts.md#offershoarded
      - alert: PreemptionStorm
        expr: >-
          sum(increase(mezzo_preemptions_total{phase="Completed"}[15m])) > 20
          and sum(increase(mezzo_preemptions_total{phase="Completed"}[15m]))
            > 0.1 * sum(max by (role) (mezzo_role_tasks and on (instance) (mezzo_leader == 1)))
        labels:
          severity: warning
        annotations:
          summary: '{{ printf "%.0f" $value }} preemptions in 15 minutes.'
          description: >-
            In 15 minutes tasks were stopped {{ printf "%.0f" $value }} times to free capacity for others, more than
            once for every ten running tasks.
          runbook: docs/guide/alerts.md#preemptionstorm
      - alert: RevocableWithdrawn
        expr: >-
          sum(max by (role) (mezzo_role_revocable_cpu_cores and on (instance) (mezzo_leader == 1)))
            - sum(max by (agent) (mezzo_agent_revocable_cpu_cores and on (instance) (mezzo_leader == 1))) > 0
        for: 10m
        labels:
          severity: info
        annotations:
          summary: Revocable tasks hold {{ printf "%.3g" $value }} cores more than the nodes offer.
          description: >-
            For ten minutes revocable tasks have held {{ printf "%.3g" $value }} cores more than the
            nodes offer: the owners need them back. The tasks slow down, and no new ones start.
          runbook: docs/guide/alerts.md#revocablewithdrawn
      - alert: RevocableMemoryWithdrawn
        expr: >-
          sum(max by (role) (mezzo_role_revocable_memory_bytes and on (instance) (mezzo_leader == 1)))
            - sum(max by (agent) (mezzo_agent_revocable_memory_bytes and on (instance) (mezzo_leader == 1))) > 0
        for: 10m
        labels:
          severity: info
        annotations:
          summary: Revocable tasks hold {{ $value | humanize1024 }}B of memory more than the nodes offer.
          description: >-
            For ten minutes revocable tasks have held {{ $value | humanize1024 }}B of memory more than the
            nodes offer: the owners need it back. Where a node runs short of memory these tasks are killed.
          runbook: docs/guide/alerts.md#revocablememorywithdrawn
      - alert: EstimateViolated
        expr: >-
          sum by (node) (increase(mezzo_agent_estimate_violations_total[1h]))
            / sum by (node) (increase(mezzo_agent_sample_duration_seconds_count[1h])) > 0.01
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: On node {{ $labels.node }} owners needed capacity that revocable Pods were using.
          description: >-
            In {{ $value | humanizePercentage }} of the samples of an hour the owners on node {{
            $labels.node }} used more CPU or memory than the estimates had kept for them.
          runbook: docs/guide/alerts.md#estimateviolated
      - alert: CronRunsMissed
        expr: >-
          max by (namespace, cron_job) (mezzo_missed_run_age_seconds and on (instance) (mezzo_leader == 1)) < 3600
          or max by (namespace, cron_job) (mezzo_overdue_run_seconds and on (instance) (mezzo_leader == 1)) > 3600
        labels:
          severity: warning
        annotations:
          summary: CronJob {{ $labels.namespace }}/{{ $labels.cron_job }} missed a run.
          description: >-
            CronJob {{ $labels.namespace }}/{{ $labels.cron_job }} has missed a run in the last hour,
            or a run has been due for an hour and has not started.
          runbook: docs/guide/alerts.md#cronrunsmissed
      - alert: TasksHeld
        expr: max(mezzo_held_tasks and on (instance) (mezzo_leader == 1)) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} deleted task Pods are stuck in Terminating.'
          description: >-
            {{ $value }} task Pods should have been removed ten minutes ago, but the finalizer of Mezzo blocks that.
            Their names cannot be reused, and their namespaces cannot be deleted.
          runbook: docs/guide/alerts.md#tasksheld
      - alert: NodeAgentSilent
        expr: max(mezzo_silent_agents and on (instance) (mezzo_leader == 1)) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} node agents report nothing.'
          description: >-
            For a quarter of an hour the operator has received nothing, or no usage, from {{ $value }} node
            agents: what their nodes use is unknown.
          runbook: docs/guide/alerts.md#nodeagentsilent
      - alert: NodeRejectsPods
        # The range spans the trial between two pauses.
        expr: max(max_over_time(mezzo_rejecting_agents[2m]) and on (instance) (mezzo_leader == 1)) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} nodes reject Pods with devices.'
          description: >-
            {{ $value }} nodes are Ready, but have rejected several Pods in a row. Their devices get no tasks
            until a trial succeeds.
          runbook: docs/guide/alerts.md#noderejectspods
      - alert: MezzoUnreadableObjects
        expr: max by (kind) (mezzo_unreadable_objects) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} objects of kind {{ $labels.kind }} cannot be read.'
          description: >-
            This version of Mezzo cannot read {{ $value }} objects of kind {{ $labels.kind }}. Their
            running tasks continue, but are neither replaced nor changed.
          runbook: docs/guide/alerts.md#mezzounreadableobjects
      - alert: MezzoReconcileErrors
        expr: >-
          sum by (controller) (increase(mezzo_reconcile_errors_total[15m]))
            / sum by (controller) (increase(mezzo_reconcile_duration_seconds_count[15m])) > 0.1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value | humanizePercentage }} of the reconciliations of controller {{ $labels.controller }} fail.'
          description: >-
            For a quarter of an hour {{ $value | humanizePercentage }} of the reconciliations of
            controller {{ $labels.controller }} have failed.
          runbook: docs/guide/alerts.md#mezzoreconcileerrors
      - alert: MezzoLeaderChanges
        expr: >-
          max(max_over_time(mezzo_leader_changes_total[1h])) - min(min_over_time(mezzo_leader_changes_total[1h])) > 3
        labels:
          severity: warning
        annotations:
          summary: The leader of Mezzo changed {{ $value }} times in an hour.
          description: >-
            Another operator took over {{ $value }} times in an hour. Each time nothing is started or
            replaced for some seconds.
          runbook: docs/guide/alerts.md#mezzoleaderchanges
      - alert: MezzoMemoryHigh
        expr: mezzo_process_memory_bytes / mezzo_process_memory_limit_bytes > 0.9
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The operator on {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its memory.
          description: >-
            For ten minutes the operator on {{ $labels.instance }} has used {{ $value | humanizePercentage
            }} of its memory limit. At the limit the kernel kills it.
          runbook: docs/guide/alerts.md#mezzomemoryhigh
      - alert: RestoredBackup
        expr: max(mezzo_quarantine_seconds) > 0
        labels:
          severity: warning
        annotations:
          summary: The API server was restored from a backup; no task is killed for now.
          description: >-
            The API server serves an older state of the cluster. For another {{ $value | humanizeDuration }} Mezzo
            kills no task; apply again what was written since the backup.
          runbook: docs/guide/recovery.md#a-backup-was-restored
