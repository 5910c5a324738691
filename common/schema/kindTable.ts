import type { z } from 'zod';
import type { ResourceRef } from '../ports/kubeApi.ts';
import { AdhocJob } from './crd/adhocJob.ts';
import { Agent } from './crd/agent.ts';
import { CronJob } from './crd/cronJob.ts';
import { Framework } from './crd/framework.ts';
import { MaintenanceWindow } from './crd/maintenanceWindow.ts';
import { PodSet } from './crd/podSet.ts';
import { Pool } from './crd/pool.ts';
import { Quota } from './crd/quota.ts';
import { Reservation } from './crd/reservation.ts';
import { Role } from './crd/role.ts';
import { ServiceJob } from './crd/serviceJob.ts';
import { Stage } from './crd/stage.ts';
import {
  ADHOC_JOBS,
  AGENTS,
  CRON_JOBS,
  FRAMEWORKS,
  MAINTENANCE_WINDOWS,
  POD_SETS,
  POOLS,
  QUOTAS,
  RESERVATIONS,
  ROLES,
  SERVICE_JOBS,
  STAGES,
} from './mezzoKinds.ts';

/** A column of `kubectl get`; `wide` ones appear with `-o wide` only. */
export interface PrinterColumn {
  readonly name: string;
  readonly type: 'string' | 'integer' | 'number' | 'boolean' | 'date';
  readonly jsonPath: string;
  readonly description: string;
  readonly wide?: true;
}

/** The definition of a kind: its names, schema, printer columns and subresources. */
export interface KindEntry {
  readonly ref: ResourceRef;
  /**
   * The singular name. It is set explicitly so that `kubectl get role`, `quota` and `cronjob` still
   * refer to the built-in kinds.
   */
  readonly singular: string;
  readonly shortName: string;
  readonly schema: z.ZodType;
  readonly columns: readonly PrinterColumn[];
  /** Fields that `kubectl get --field-selector` and watches may select on. */
  readonly selectableFields: readonly string[];
  readonly scale?: {
    readonly specReplicasPath: string;
    readonly statusReplicasPath: string;
    readonly labelSelectorPath: string;
  };
}

/** Every kind belongs to this category: `kubectl get mezzo -A`. */
export const CATEGORY = 'mezzo';

const text = (name: string, jsonPath: string, description: string): PrinterColumn => ({
  name,
  type: 'string',
  jsonPath,
  description,
});
const count = (name: string, jsonPath: string, description: string): PrinterColumn => ({
  name,
  type: 'integer',
  jsonPath,
  description,
});
const decimal = (name: string, jsonPath: string, description: string): PrinterColumn => ({
  name,
  type: 'number',
  jsonPath,
  description,
});
const flag = (name: string, jsonPath: string, description: string): PrinterColumn => ({
  name,
  type: 'boolean',
  jsonPath,
  description,
});
const date = (name: string, jsonPath: string, description: string): PrinterColumn => ({
  name,
  type: 'date',
  jsonPath,
  description,
});
const wide = (column: PrinterColumn): PrinterColumn => ({ ...column, wide: true });

const condition = (type: string): PrinterColumn =>
  text(
    type,
    `.status.conditions[?(@.type=="${type}")].status`,
    `Status of the condition ${type}: True, False or Unknown.`,
  );
const reason = (type: string): PrinterColumn =>
  wide(
    text(
      'Reason',
      `.status.conditions[?(@.type=="${type}")].reason`,
      `Reason of the ${type} condition.`,
    ),
  );
const AGE = date('Age', '.metadata.creationTimestamp', 'Time since the object was created.');

/** Returns a CPU column and a memory column for one map of amounts. */
const amounts = (title: string, path: string, what: string): readonly PrinterColumn[] => [
  text(`${title} CPU`, `${path}.cpus`, `CPUs ${what}.`),
  text(`${title} Mem`, `${path}.mem`, `Memory ${what}.`),
];

/**
 * Mezzo's kinds, in the order that the documentation lists them. CRDs, reference pages and tests
 * are generated from this table.
 */
export const KIND_TABLE = [
  {
    ref: ROLES,
    singular: 'mezzorole',
    shortName: 'mrole',
    schema: Role,
    selectableFields: ['.spec.path'],
    columns: [
      text('Path', '.spec.path', 'Path of the role in the role tree.'),
      decimal('Weight', '.spec.weight', 'Weight among the siblings of the role.'),
      text('Share', '.status.dominantShare', 'Dominant share of the cluster the role holds.'),
      ...amounts(
        'Allocated',
        '.status.allocated',
        'allocated to tasks of the role and its sub-roles',
      ),
      ...amounts('Used', '.status.used', 'actually used by tasks of the role and its sub-roles'),
      text(
        'Entitled CPU',
        '.status.entitlement.cpus',
        'Fair share of CPUs of the role and its sub-roles.',
      ),
      text('Borrowed CPU', '.status.borrowed.cpus', 'CPUs held beyond the fair share.'),
      wide(
        text(
          'Entitled Mem',
          '.status.entitlement.mem',
          'Fair share of memory of the role and its sub-roles.',
        ),
      ),
      wide(text('Borrowed Mem', '.status.borrowed.mem', 'Memory held beyond the fair share.')),
      ...amounts('Offered', '.status.offered', 'in outstanding offers').map(wide),
      ...amounts('Reserved', '.status.reserved', 'reserved for the role and its sub-roles').map(
        wide,
      ),
      ...amounts('Guaranteed', '.status.guaranteed', 'guaranteed to the role').map(wide),
      ...amounts('Limit', '.status.limit', 'the role may hold at most').map(wide),
      wide(count('Tasks', '.status.tasks', 'Live tasks of the role and its sub-roles.')),
      condition('Ready'),
      AGE,
    ],
  },
  {
    ref: QUOTAS,
    singular: 'mezzoquota',
    shortName: 'mquota',
    schema: Quota,
    selectableFields: ['.spec.role'],
    columns: [
      text('Role', '.spec.role', 'Path of the role that the quota applies to.'),
      ...amounts('Limit', '.status.inEffect.limits', 'the role may hold at most'),
      ...amounts('Consumed', '.status.consumed', 'counted against the quota'),
      ...amounts('Guarantee', '.status.inEffect.guarantees', 'guaranteed to the role').map(wide),
      ...amounts('Headroom', '.status.headroom', 'remaining until the limit is reached').map(wide),
      condition('Ready'),
      text(
        'OverCommitted',
        '.status.conditions[?(@.type=="OverCommitted")].status',
        'True while consumption exceeds the limit, or guarantees exceed the capacity of the nodes.',
      ),
      reason('Ready'),
      AGE,
    ],
  },
  {
    ref: POOLS,
    singular: 'pool',
    shortName: 'mpool',
    schema: Pool,
    selectableFields: ['.spec.byLabel'],
    columns: [
      count('Order', '.spec.order', 'Workloads try the pool with the lowest order first.'),
      wide(text('By label', '.spec.byLabel', 'The node label whose values make the pools.')),
      count('Agents', '.status.agents', 'Nodes in the pools of this object.'),
      text('CPU', '.status.capacity.cpus', 'CPUs that Mezzo may offer on these nodes.'),
      text('Allocated CPU', '.status.allocated.cpus', 'CPUs allocated to tasks there.'),
      text('GPUs', '.status.capacity.gpus', 'GPUs that Mezzo may offer on these nodes.'),
      text('Allocated GPUs', '.status.allocated.gpus', 'GPUs allocated to tasks there.'),
      condition('Ready'),
      reason('Ready'),
      AGE,
    ],
  },
  {
    ref: RESERVATIONS,
    singular: 'reservation',
    shortName: 'mres',
    schema: Reservation,
    selectableFields: ['.spec.role', '.spec.agent'],
    columns: [
      text('Role', '.spec.role', 'Role the resources are reserved to.'),
      text('CPU', '.spec.resources.cpus', 'CPUs reserved on each node.'),
      text('Mem', '.spec.resources.mem', 'Memory reserved on each node.'),
      count('Agents', '.status.wanted', 'Requested nodes.'),
      count('Bound', '.status.boundCount', 'Nodes the reservation is bound on.'),
      ...amounts(
        'Allocated',
        '.status.allocated',
        'allocated to tasks from the reservation, on all nodes',
      ),
      wide(text('Agent', '.spec.agent', 'The node that the reservation asks for.')),
      wide(text('Principal', '.spec.principal', 'Principal that created the reservation.')),
      wide(text('Expires', '.status.expiresAt', 'When the reservation expires.')),
      condition('Ready'),
      reason('Ready'),
      AGE,
    ],
  },
  {
    ref: SERVICE_JOBS,
    singular: 'servicejob',
    shortName: 'sj',
    schema: ServiceJob,
    selectableFields: ['.spec.role', '.spec.tier'],
    scale: {
      specReplicasPath: '.spec.instances',
      statusReplicasPath: '.status.replicas',
      labelSelectorPath: '.status.selector',
    },
    columns: [
      text('Role', '.spec.role', 'Role whose quota the job uses.'),
      text('Tier', '.spec.tier', 'Tier of the job.'),
      count('Desired', '.status.counts.desired', 'Requested instances.'),
      count('Running', '.status.counts.running', 'Instances running.'),
      count('Pending', '.status.counts.pending', 'Instances waiting for a node.'),
      count('Updated', '.status.counts.updated', 'Instances that have the newest template.'),
      condition('Ready'),
      reason('Ready'),
      wide(count('Priority', '.spec.priority', 'Priority within the role.')),
      wide(text('Update', '.status.update.state', 'State of the current or last update.')),
      wide(text('Image', '.spec.template.image', 'Container image of the task.')),
      wide(text('Why pending', '.status.pending.summary', 'Why instances are pending.')),
      AGE,
    ],
  },
  {
    ref: CRON_JOBS,
    singular: 'mezzocronjob',
    shortName: 'mcron',
    schema: CronJob,
    selectableFields: ['.spec.jobTemplate.spec.role', '.spec.suspend'],
    columns: [
      text(
        'Schedule',
        '.spec.schedule',
        'When runs start. Empty if they start on demand or after other CronJobs.',
      ),
      text('Time zone', '.spec.timeZone', 'Time zone of the schedule.'),
      flag(
        'Suspend',
        '.spec.suspend',
        'True while the CronJob is suspended and starts no new runs.',
      ),
      count('Active', '.status.activeCount', 'Running AdhocJobs.'),
      date('Last run', '.status.lastRunTime', 'Time since the newest run was created.'),
      text('Next run', '.status.nextScheduleTime', 'The next scheduled start.'),
      wide(date('Last success', '.status.lastSuccessfulTime', 'Time since a run last succeeded.')),
      wide(count('Missed', '.status.missed', 'Runs that were due and never started.')),
      wide(text('Role', '.spec.jobTemplate.spec.role', 'Role whose quota the runs use.')),
      condition('Ready'),
      AGE,
    ],
  },
  {
    ref: ADHOC_JOBS,
    singular: 'adhocjob',
    shortName: 'aj',
    schema: AdhocJob,
    selectableFields: ['.spec.role', '.spec.tier'],
    columns: [
      text('Role', '.spec.role', 'Role whose quota the job uses.'),
      text('Tier', '.spec.tier', 'Tier of the job.'),
      count('Desired', '.status.counts.desired', 'Instances that must finish.'),
      count('Running', '.status.counts.running', 'Instances running.'),
      count('Pending', '.status.counts.pending', 'Instances waiting to start.'),
      count('Finished', '.status.counts.finished', 'Instances that finished.'),
      count('Failures', '.status.failures', 'Failed attempts so far.'),
      condition('Succeeded'),
      reason('Succeeded'),
      wide(count('Priority', '.spec.priority', 'Priority within the role.')),
      wide(text('Image', '.spec.template.image', 'Container image of the task.')),
      wide(text('Why pending', '.status.pending.summary', 'Why instances are pending.')),
      AGE,
    ],
  },
  {
    ref: FRAMEWORKS,
    singular: 'framework',
    shortName: 'mfw',
    schema: Framework,
    selectableFields: ['.spec.principal', '.status.id'],
    columns: [
      text('Roles', '.spec.roles', 'Roles the framework is subscribed to.'),
      flag('Connected', '.status.connected', 'True while its scheduler is connected.'),
      count('Offers', '.status.offers.outstanding', 'Offers that the framework has not answered.'),
      count('Running', '.status.tasks.TASK_RUNNING', 'Its running tasks.'),
      wide(text('Principal', '.spec.principal', 'Identity it subscribed with.')),
      wide(text('Id', '.status.id', 'Framework id.')),
      wide(count('Accepted', '.status.offers.accepted', 'Offers accepted so far.')),
      wide(count('Declined', '.status.offers.declined', 'Offers declined so far.')),
      condition('Ready'),
      AGE,
    ],
  },
  {
    ref: AGENTS,
    singular: 'agent',
    shortName: 'magent',
    schema: Agent,
    selectableFields: ['.spec.mode'],
    columns: [
      text('Mode', '.spec.mode', 'Shared with other Pods, or dedicated to Mezzo.'),
      flag('Frozen', '.spec.freeze', 'True while nothing new is placed here.'),
      ...amounts('Capacity', '.status.capacity', 'that Mezzo may offer on this node'),
      ...amounts('Allocated', '.status.allocated', 'allocated to tasks here'),
      count('Tasks', '.status.tasks', 'Live tasks here.'),
      wide(
        count(
          'Revocable mCPU',
          '.status.revocable.cpuMillis',
          'Idle milli-CPUs. Revocable tasks may use them as far as spec.overcommit allows.',
        ),
      ),
      wide(
        text(
          'Lending',
          '.status.conditions[?(@.type=="Lending")].reason',
          'IdleCpu while CPU is oversubscribed; otherwise the reason why it is not.',
        ),
      ),
      wide(text('CPU model', '.status.hardware.cpu.model', 'Model of the CPU.')),
      wide(text('Kernel', '.status.hardware.kernel.release', 'Release of the kernel.')),
      wide(text('Pool', '.status.pool', 'Pool of the node, unless that is default.')),
      condition('Ready'),
      AGE,
    ],
  },
  {
    ref: MAINTENANCE_WINDOWS,
    singular: 'maintenancewindow',
    shortName: 'mmw',
    schema: MaintenanceWindow,
    selectableFields: ['.spec.mode'],
    columns: [
      text('Mode', '.spec.mode', 'Freeze keeps tasks, Drain moves them.'),
      text('Start', '.spec.start', 'When the window opens.'),
      count('Seconds', '.spec.durationSeconds', 'How long it stays open.'),
      text('Phase', '.status.phase', 'Scheduled, Active or Done.'),
      wide(text('Agents', '.spec.agents', 'Nodes named in the window.')),
      condition('Ready'),
      AGE,
    ],
  },
  {
    ref: POD_SETS,
    singular: 'podset',
    shortName: 'mps',
    schema: PodSet,
    selectableFields: ['.spec.role', '.spec.owner.kind', '.spec.owner.name'],
    columns: [
      text('Kind', '.spec.owner.kind', 'Kind of the workload that the Pods belong to.'),
      text('Owner', '.spec.owner.name', 'Name of that workload.'),
      text('Role', '.spec.role', 'Role to which the Pods are charged.'),
      text('Tier', '.spec.tier', 'Tier of the Pods.'),
      count('Pending', '.status.pending.instances', 'Pods that wait for Mezzo.'),
      condition('Ready'),
      reason('Ready'),
      wide(text('Why pending', '.status.pending.summary', 'Why Pods are pending.')),
      AGE,
    ],
  },
  {
    ref: STAGES,
    singular: 'stage',
    shortName: 'mstage',
    schema: Stage,
    selectableFields: ['.spec.base', '.spec.owner'],
    columns: [
      text('Base', '.spec.base', 'Stage that provides all other services.'),
      text('Owner', '.spec.owner', 'User for whom Mezzo created the namespace.'),
      text('Role', '.spec.role', 'Role to which the stage is charged.'),
      text('Expires', '.spec.expiresAt', 'When the stage is deleted.'),
      condition('Ready'),
      reason('Ready'),
      AGE,
    ],
  },
] as const satisfies readonly KindEntry[];
