import { gauge } from './metricEntry.ts';

const ROLE = ['role'] as const;
const JOB = ['namespace', 'job', 'kind', 'role'] as const;
const AGENT = ['agent'] as const;
const POOL = ['pool', 'resource'] as const;
const ROLE_IN_POOL = ['pool', 'role', 'resource'] as const;

/** The operator's metrics for each role, job, node and pool. */
export const RESOURCE_METRICS = {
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
  mezzo_agent_foreign_cpu_cores: gauge('CPU of the Pods on a node that count in no role.', AGENT),
  mezzo_agent_foreign_memory_bytes: gauge(
    'Memory of the Pods on a node that count in no role.',
    AGENT,
  ),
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
} as const;
