/** One metric as a process serves it. */
export interface MetricEntry {
  readonly type: 'counter' | 'gauge' | 'histogram';
  readonly help: string;
  readonly labels?: readonly string[];
}

const counter = <const L extends readonly string[]>(help: string, labels: L) =>
  ({ type: 'counter', help, labels }) as const;
const gauge = <const L extends readonly string[]>(help: string, labels: L) =>
  ({ type: 'gauge', help, labels }) as const;
const histogram = <const L extends readonly string[]>(help: string, labels: L) =>
  ({ type: 'histogram', help, labels }) as const;

const NONE = [] as const;
const ROLE = ['role'] as const;
const JOB = ['namespace', 'job', 'kind', 'role'] as const;
const AGENT = ['agent'] as const;
const POOL = ['pool', 'resource'] as const;
const ROLE_IN_POOL = ['pool', 'role', 'resource'] as const;

/** Every metric of the operator, by name. Base units: seconds, bytes, cores. */
export const OPERATOR_METRICS = {
  mezzo_allocation_cycle_duration_seconds: histogram('Duration of one allocation cycle.', NONE),
  mezzo_allocation_offers_total: counter('Offers made by allocation cycles.', NONE),
  mezzo_offers_total: counter('Offers by framework and outcome.', ['event', 'framework']),
  mezzo_offer_age_seconds: histogram('Lifetime of offers, by outcome.', ['end']),
  mezzo_oldest_offer_age_seconds: gauge('Age of the oldest unanswered offer.', NONE),
  mezzo_offer_rescinds_total: counter('Offers rescinded, by reason.', ['reason']),
  mezzo_framework_backoffs_total: counter(
    'Back-offs of frameworks that let offers expire. During a back-off, the framework gets offers only if no other workload wants the capacity.',
    ['framework'],
  ),
  mezzo_connected_frameworks: gauge('Frameworks with an open stream.', NONE),
  mezzo_open_streams: gauge(
    'Open streams by client type: frameworks, subscribers of the operator API, consoles, node agents.',
    ['reader'],
  ),
  mezzo_launches_total: counter('Task Pods by outcome of their creation.', ['outcome']),
  mezzo_task_assigned_seconds: histogram(
    'Time from when a job instance could start until it was assigned a node.',
    ['tier'],
  ),
  mezzo_task_running_seconds: histogram(
    'Time from when a job instance could start until it was running.',
    ['tier'],
  ),
  mezzo_pod_release_seconds: histogram(
    'Time from the choice of a node for a gated Pod until its gate was removed.',
    [],
  ),
  mezzo_gated_pods_deleted_total: counter(
    'Pods that were deleted while they waited for Mezzo. Kinds beyond the first 32 count as Other.',
    ['owner_kind'],
  ),
  mezzo_gate_probes_total: counter(
    'Dry runs with which the leader tests the gate, by result: gated, failed, or inconclusive if the test Pod was refused for another reason.',
    ['result'],
  ),
  mezzo_certificate_expiry_timestamp_seconds: gauge(
    'When the certificate of a server (api or webhook) expires, as Unix time.',
    ['server'],
  ),
  mezzo_notices_total: counter(
    'Notifications, once per receiver, by outcome: delivered, dropped, or cancelled because the receiver was removed.',
    ['event', 'outcome'],
  ),
  mezzo_notice_attempts_total: counter(
    'Attempts to post notifications to a receiver, by outcome: ok or error.',
    ['format', 'outcome'],
  ),
  mezzo_kube_scheduler_preemptions_total: counter(
    'Pods that kube-scheduler preempted for a Pod that Mezzo had admitted.',
    [],
  ),
  mezzo_preemptions_total: counter('Preemptions by phase reached.', ['phase']),
  mezzo_moves_total: counter(
    'Migrations by phase reached, counted once for each pending instance.',
    ['phase'],
  ),
  mezzo_node_refusals_total: counter('Pods a kubelet refused to admit, by reason.', ['reason']),
  mezzo_illegal_transitions_total: counter('Illegal task transitions; each is a bug.', [
    'from',
    'to',
  ]),
  mezzo_ledger_drift_total: counter(
    "Differences found between the operator's own accounting and the Pods; each is a bug.",
    NONE,
  ),
  mezzo_journal_lost_entries_total: counter(
    'Journal entries lost: not written in time, or refused by the database.',
    NONE,
  ),
  mezzo_journal_behind_seconds: gauge(
    'Time since the journal last stored entries, while entries are buffered.',
    NONE,
  ),

  mezzo_leader: gauge('1 while this process is the leader.', NONE),
  mezzo_leader_changes_total: counter(
    'Leader changes since the lease was created; only the leader reports this metric.',
    NONE,
  ),
  mezzo_quarantine_seconds: gauge(
    'Remaining quarantine time after the API server was restored from a backup; no task is killed during it.',
    NONE,
  ),
  mezzo_reconcile_duration_seconds: histogram('Duration of reconciliations by controller.', [
    'controller',
  ]),
  mezzo_reconcile_errors_total: counter('Failed reconciliations by controller.', ['controller']),
  mezzo_queue_objects: gauge('Objects in the work queue of a controller.', ['controller']),
  mezzo_queue_oldest_seconds: gauge(
    'How long the oldest object in the work queue of a controller has waited.',
    ['controller'],
  ),
  mezzo_failing_objects: gauge('Objects whose last reconciliation failed.', ['controller']),
  mezzo_kube_requests_total: counter(
    'Requests to the API server by verb, resource and code. If the operator ends a watch, for example after five quiet minutes, the code is cancelled.',
    ['verb', 'resource', 'code'],
  ),
  mezzo_kube_request_duration_seconds: histogram(
    'Duration of requests to the API server by verb.',
    ['verb'],
  ),
  mezzo_watch_restarts_total: counter('Watches restarted, by kind and reason.', ['kind', 'why']),
  mezzo_watch_staleness_seconds: gauge('Seconds since the newest event or bookmark of the watch.', [
    'kind',
  ]),
  mezzo_poison_objects_total: counter('Objects that could not be read and were skipped.', ['kind']),
  mezzo_unreadable_objects: gauge('Objects that cannot be read now.', ['kind']),
  mezzo_process_memory_bytes: gauge('Memory of the process.', NONE),
  mezzo_process_memory_limit_bytes: gauge('Memory limit of the process; absent without one.', NONE),
  mezzo_event_loop_delay_seconds: gauge(
    'Event loop delay, 99th percentile since the previous scrape.',
    NONE,
  ),

  mezzo_guaranteed_cpu_cores: gauge('CPU guaranteed to all roles together.', NONE),
  mezzo_guaranteed_memory_bytes: gauge('Memory guaranteed to all roles together.', NONE),
  mezzo_guaranteed_resource_units: gauge('Other resources guaranteed to all roles together.', [
    'resource',
  ]),
  mezzo_live_capacity_cpu_cores: gauge(
    'Allocatable CPU of the nodes that count towards guarantees.',
    NONE,
  ),
  mezzo_live_capacity_memory_bytes: gauge(
    'Allocatable memory of the nodes that count towards guarantees.',
    NONE,
  ),
  mezzo_live_capacity_resource_units: gauge(
    'Other allocatable resources of the nodes that count towards guarantees.',
    ['resource'],
  ),
  mezzo_pending_tasks: gauge(
    'Pending instances of jobs, requested tasks of frameworks, and gated Pods that wait for resources.',
    ['role', 'tier'],
  ),
  mezzo_pending_oldest_seconds: gauge(
    'Longest current waiting time of any pending job instance, requested framework task or gated Pod.',
    ['role', 'tier'],
  ),
  mezzo_refused_pods: gauge('Pods that stay gated because of a fault, such as an unknown role.', [
    'namespace',
    'reason',
  ]),
  mezzo_missed_runs_total: counter(
    'Scheduled starts of a CronJob that never happened although it was not suspended.',
    ['namespace', 'cron_job'],
  ),
  mezzo_held_tasks: gauge(
    'Deleted task Pods that a finalizer has held for over ten minutes.',
    NONE,
  ),
  mezzo_silent_agents: gauge('Nodes whose node agent reports nothing, or reports no usage.', NONE),
  mezzo_rejecting_agents: gauge(
    'Nodes whose devices are quarantined, because their kubelet has rejected several Pods in a row.',
    NONE,
  ),
  mezzo_suspect_agents: gauge(
    'Nodes that get no new tasks, because their node agent has just stopped reporting.',
    NONE,
  ),

  mezzo_role_allocated_cpu_cores: gauge(
    'CPU of the live tasks of a role (not of its sub-roles).',
    ROLE,
  ),
  mezzo_role_allocated_memory_bytes: gauge('Memory of the live tasks of a role.', ROLE),
  mezzo_role_allocated_resource_units: gauge('Other resources of the live tasks of a role.', [
    ...ROLE,
    'resource',
  ]),
  mezzo_role_offered_cpu_cores: gauge('CPU in outstanding offers of a role.', ROLE),
  mezzo_role_offered_memory_bytes: gauge('Memory in outstanding offers of a role.', ROLE),
  mezzo_role_offered_resource_units: gauge('Other resources in outstanding offers of a role.', [
    ...ROLE,
    'resource',
  ]),
  mezzo_role_used_cpu_cores: gauge(
    'CPU used by the tasks of a role, as measured by the node agents.',
    ROLE,
  ),
  mezzo_role_used_memory_bytes: gauge('Working set of the tasks of a role.', ROLE),
  mezzo_role_unmeasured_cpu_cores: gauge(
    'CPU, revocable or not, of the tasks of a role whose usage is unknown.',
    ROLE,
  ),
  mezzo_role_unmeasured_memory_bytes: gauge(
    'Memory, revocable or not, of the tasks of a role whose usage is unknown.',
    ROLE,
  ),
  mezzo_role_idle_reserved_cpu_cores: gauge(
    'CPU in the Reservations of a role (not of its sub-roles) that no task occupies.',
    ROLE,
  ),
  mezzo_role_idle_reserved_memory_bytes: gauge(
    'Memory in the Reservations of a role (not of its sub-roles) that no task occupies.',
    ROLE,
  ),
  mezzo_role_revocable_cpu_cores: gauge('Revocable CPU granted to tasks of a role.', ROLE),
  mezzo_role_revocable_memory_bytes: gauge('Revocable memory granted to tasks of a role.', ROLE),
  mezzo_role_guaranteed_cpu_cores: gauge('CPU guaranteed to a role by its quota.', ROLE),
  mezzo_role_guaranteed_memory_bytes: gauge('Memory guaranteed to a role by its quota.', ROLE),
  mezzo_role_guaranteed_resource_units: gauge(
    'Other resources guaranteed to a role by its quota.',
    [...ROLE, 'resource'],
  ),
  mezzo_role_entitlement_cpu_cores: gauge(
    'Fair share of CPU of a role and its sub-roles; only the leader reports it.',
    ROLE,
  ),
  mezzo_role_entitlement_memory_bytes: gauge(
    'Fair share of memory of a role and its sub-roles; only the leader reports it.',
    ROLE,
  ),
  mezzo_role_entitlement_resource_units: gauge(
    'Fair share of other resources of a role and its sub-roles; only the leader reports it.',
    [...ROLE, 'resource'],
  ),
  mezzo_role_borrowed_cpu_cores: gauge(
    'CPU that a role and its sub-roles hold beyond their fair share; only the leader reports it.',
    ROLE,
  ),
  mezzo_role_borrowed_memory_bytes: gauge(
    'Memory that a role and its sub-roles hold beyond their fair share; only the leader reports it.',
    ROLE,
  ),
  mezzo_role_borrowed_resource_units: gauge(
    'Amount of another resource that a role and its sub-roles hold beyond their fair share; only the leader reports it.',
    [...ROLE, 'resource'],
  ),
  mezzo_role_limit_cpu_cores: gauge('CPU limit of a role; absent where there is none.', ROLE),
  mezzo_role_limit_memory_bytes: gauge('Memory limit of a role; absent where there is none.', ROLE),
  mezzo_role_limit_resource_units: gauge(
    'Limits of a role for other resources; absent where there is none.',
    [...ROLE, 'resource'],
  ),
  mezzo_role_consumed_cpu_cores: gauge(
    'CPU counted against the limit of a role: tasks and reservations, no offers; sub-roles included.',
    ROLE,
  ),
  mezzo_role_consumed_memory_bytes: gauge('Memory counted against the limit of a role.', ROLE),
  mezzo_role_consumed_resource_units: gauge(
    'Other resources counted against the limits of a role.',
    [...ROLE, 'resource'],
  ),
  mezzo_role_dominant_share_ratio: gauge(
    'Dominant share of the live tasks of a role and its sub-roles, not adjusted by the weight of the role.',
    ROLE,
  ),
  mezzo_role_past_use_ratio: gauge(
    "Usage history: the average fraction of its parent's resources that a role has held in a pool; absent without a half-life.",
    [...ROLE, 'pool'],
  ),
  mezzo_role_past_due_ratio: gauge(
    "Fraction of its parent's resources in a pool that is due to a role by its weight, among the siblings with recent demand.",
    [...ROLE, 'pool'],
  ),
  mezzo_role_weight_factor_ratio: gauge(
    'Weight multiplier: the number by which the usage history of a role multiplies its weight in a pool.',
    [...ROLE, 'pool'],
  ),
  mezzo_role_saves_cpu_cores: gauge(
    'CPU that the jobs of a role would free if they requested only what they need.',
    ROLE,
  ),
  mezzo_role_saves_memory_bytes: gauge(
    'Memory that the jobs of a role would free if they requested only what they need.',
    ROLE,
  ),
  mezzo_role_tasks: gauge('Live tasks of a role.', ROLE),
  mezzo_role_owed_tasks: gauge(
    'Pending tasks that fit in the unused guarantee of a role, sub-roles included; absent without a guarantee.',
    ROLE,
  ),

  mezzo_job_allocated_cpu_cores: gauge('CPU of the live tasks of a job.', JOB),
  mezzo_job_allocated_memory_bytes: gauge('Memory of the live tasks of a job.', JOB),
  mezzo_job_allocated_resource_units: gauge('Other resources of the live tasks of a job.', [
    ...JOB,
    'resource',
  ]),
  mezzo_job_used_cpu_cores: gauge('CPU used by the tasks of a job.', JOB),
  mezzo_job_used_memory_bytes: gauge('Working set of the tasks of a job.', JOB),
  mezzo_job_unmeasured_cpu_cores: gauge(
    'CPU, revocable or not, of the tasks of a job whose usage is unknown.',
    JOB,
  ),
  mezzo_job_unmeasured_memory_bytes: gauge(
    'Memory, revocable or not, of the tasks of a job whose usage is unknown.',
    JOB,
  ),
  mezzo_job_instance_cpu_cores: gauge(
    'CPU usage of one instance of a job: median, 95th percentile, and weekly peak (quantile 1).',
    [...JOB, 'quantile'],
  ),
  mezzo_job_instance_memory_bytes: gauge(
    'Working set of one instance of a job: median, 95th percentile, and weekly peak (quantile 1).',
    [...JOB, 'quantile'],
  ),
  mezzo_job_suggested_cpu_cores: gauge(
    'Suggested CPU request per instance of a job; reported after a full week of measurements, or after the job ran out of memory.',
    JOB,
  ),
  mezzo_job_suggested_memory_bytes: gauge('Memory one instance of a job should request.', JOB),
  mezzo_job_saves_cpu_cores: gauge(
    'CPU that the instances of a job would free with the suggested requests.',
    JOB,
  ),
  mezzo_job_saves_memory_bytes: gauge(
    'Memory that the instances of a job would free with the suggested requests.',
    JOB,
  ),

  mezzo_agent_capacity_cpu_cores: gauge(
    'Allocatable CPU of a node; 0 while the node is not ready.',
    AGENT,
  ),
  mezzo_agent_capacity_memory_bytes: gauge(
    'Allocatable memory of a node; 0 while the node is not ready.',
    AGENT,
  ),
  mezzo_agent_capacity_resource_units: gauge(
    'Other allocatable resources of a node; 0 while the node is not ready.',
    [...AGENT, 'resource'],
  ),
  mezzo_agent_allocated_cpu_cores: gauge('CPU of the live tasks on a node.', AGENT),
  mezzo_agent_allocated_memory_bytes: gauge('Memory of the live tasks on a node.', AGENT),
  mezzo_agent_allocated_resource_units: gauge('Other resources of the live tasks on a node.', [
    ...AGENT,
    'resource',
  ]),
  mezzo_agent_used_cpu_cores: gauge('CPU used by the tasks on a node.', AGENT),
  mezzo_agent_used_memory_bytes: gauge('Working set of the tasks on a node.', AGENT),
  mezzo_agent_unmeasured_cpu_cores: gauge(
    'CPU, revocable or not, of the tasks on a node whose usage is unknown.',
    AGENT,
  ),
  mezzo_agent_unmeasured_memory_bytes: gauge(
    'Memory, revocable or not, of the tasks on a node whose usage is unknown.',
    AGENT,
  ),
  mezzo_agent_revocable_cpu_cores: gauge(
    'CPU that a node makes available to revocable tasks.',
    AGENT,
  ),
  mezzo_agent_revocable_memory_bytes: gauge(
    'Memory that a node makes available to revocable tasks.',
    AGENT,
  ),

  mezzo_pool_live_capacity_units: gauge(
    'Allocatable resources of the nodes of a pool that count towards guarantees.',
    POOL,
  ),
  mezzo_pool_allocated_units: gauge('Resources of the live tasks in a pool.', POOL),
  mezzo_pool_guaranteed_units: gauge('Resources of a pool guaranteed to all roles together.', POOL),
  mezzo_pool_role_allocated_units: gauge(
    'Resources of the live tasks of a role and its sub-roles in a pool.',
    ROLE_IN_POOL,
  ),
  mezzo_pool_role_consumed_units: gauge(
    "Resources that count against a role's quota in a pool: tasks and reservations.",
    ROLE_IN_POOL,
  ),
  mezzo_pool_role_entitlement_units: gauge(
    'Fair share of a role and its sub-roles in a pool.',
    ROLE_IN_POOL,
  ),
  mezzo_pool_role_borrowed_units: gauge(
    'Resources of a pool that a role and its sub-roles hold beyond their fair share.',
    ROLE_IN_POOL,
  ),
  mezzo_pool_role_guaranteed_units: gauge(
    'Guarantee of a role in a pool; absent without one.',
    ROLE_IN_POOL,
  ),
  mezzo_pool_role_limit_units: gauge(
    'Limit of a role in a pool; absent without one.',
    ROLE_IN_POOL,
  ),
  mezzo_pool_role_dominant_share_ratio: gauge(
    'Dominant share of a role and its sub-roles in a pool.',
    ['pool', 'role'],
  ),
  mezzo_pool_role_pending_tasks: gauge(
    'Pending tasks, except revocable ones, that could run in a pool, and that no limit or back-off holds back. A task counts in each of its pools.',
    ['pool', 'role'],
  ),
  mezzo_pool_role_owed_tasks: gauge(
    "Pending tasks of a role and its sub-roles that could run in a pool, and that fit in the role's guarantee for that pool. Tasks count as in mezzo_pool_role_pending_tasks.",
    ['pool', 'role'],
  ),
} as const satisfies { readonly [name: string]: MetricEntry };
export type OperatorMetric = keyof typeof OPERATOR_METRICS;
