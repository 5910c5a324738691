import { z } from 'zod';
import { AccumulationRecord, BurstRecord } from './accumulation.ts';
import { Allowance, InheritedRole } from './allowance.ts';
import {
  bornUnobserved,
  Constraints,
  PendingExplanation,
  RecentFailures,
  StatusBase,
} from './common.ts';
import { AfterStatus, after, notAfterItself } from './dependencies.ts';
import { discoveryPortRule, ServiceJobDiscovery } from './discovery.ts';
import { DrainedQuota } from './drainedQuota.ts';
import { count, jobName, RolePathField, roleIsImmutable, text, time } from './fields.ts';
import { Gang, GangStatus, serviceGangRules } from './gang.ts';
import { JobCause } from './jobCause.ts';
import {
  hasOneTemplate,
  instancePriority,
  jobTier,
  templateFields,
  templateRules,
} from './jobFields.ts';
import { kube } from './kubeMeta.ts';
import { Movable, RecentMoves } from './moves.ts';
import { Notify, Outbox, Receivers } from './notifications.ts';
import { JobPools } from './pool.ts';
import { Preempted, Preemptions } from './preemptions.ts';
import { FormerProcesses } from './processes.ts';
import { Update } from './serviceJobUpdate.ts';
import { Sizing } from './sizing.ts';
import { LocalVolumes, stateFields, stateRules } from './stateFields.ts';
import { MAX_RANGES_LENGTH, UpdateStatus } from './updateStatus.ts';

export const ServiceJobSpec = z
  .object({
    role: RolePathField.meta(
      kube({
        description:
          'Role to which the job is charged. With *, the job uses the role of its namespace, if the namespace has one.',
        rules: roleIsImmutable('role', 'create another job in the other role and delete this one'),
      }),
    ),
    instances: z
      .int()
      .min(0)
      .max(100_000)
      .optional()
      .meta(kube({ description: 'Instances to keep running.', default: 1 })),
    perAgent: z
      .boolean()
      .optional()
      .describe(
        "If true, one instance runs on each node that matches the constraints, and the template's node selector, required node affinity and tolerations. The fields instances and update.maxSurge, and kubectl scale, then have no effect.",
      ),
    strictNumbers: z
      .boolean()
      .optional()
      .describe(
        'If true, instance numbers (MEZZO_INSTANCE) always range from 0 to instances - 1, and scaling down stops the highest numbers. Use it for programs that divide work by number. If false, scaling down first stops instances that are not working, and numbers may have gaps.',
      ),
    tier: jobTier,
    priority: instancePriority,
    ...templateFields,
    ...stateFields,
    after: after(
      'Jobs to wait for before the first start. They do not delay replacements, scaling or updates.',
    ),
    constraints: Constraints,
    pools: JobPools,
    movable: Movable,
    gang: Gang.optional(),
    spread: z
      .boolean()
      .optional()
      .describe(
        'If true, instances are spread where possible: first across nodes, then across zones. Instances with GPUs or scarce devices spread over two nodes, and are then packed. If false, nodes are filled one at a time, which leaves capacity for large tasks.',
      ),
    update: Update.optional().meta(
      kube({ description: 'How a changed template is rolled out.', default: {} }),
    ),
    sla: z
      .object({
        minAvailable: z
          .int()
          .min(0)
          .max(100_000)
          .describe(
            'Minimum number of instances that stay available during a drain or an update. Mezzo keeps a PodDisruptionBudget for it, unless another budget selects Pods of the job. It does not prevent preemption.',
          ),
      })
      .optional()
      .describe('Availability that updates and planned maintenance must preserve.'),
    discovery: ServiceJobDiscovery.optional(),
    notify: Notify,
  })
  .refine(...hasOneTemplate)
  .meta(
    kube({
      description: 'What to run.',
      rules: [...templateRules, ...serviceGangRules, ...stateRules, discoveryPortRule],
    }),
  );

/**
 * Instance counts by state. There is no entry per instance, because such a list could exceed the
 * size limit of an etcd object.
 */
export const InstanceCounts = z
  .object({
    desired: count('Requested instances.').optional(),
    pending: count('Instances that wait for a node.').optional(),
    assigned: count('Instances placed on a node that has not started them yet.').optional(),
    starting: count('Instances whose container is being started or not healthy yet.').optional(),
    running: count('Instances that run.').optional(),
    killing: count('Instances that are being stopped.').optional(),
    throttled: count('Instances that wait because they failed too often.').optional(),
    updated: count('Instances that have the newest template.').optional(),
    failed: count('Instances that failed permanently.').optional(),
    finished: count('Instances that succeeded.').optional(),
  })
  .describe('Instances by state.');

export const ServiceJobStatus = StatusBase.extend({
  /** Serialized label selector: `kubectl scale` and the autoscaler read it. */
  selector: text(1024, 'Label selector of the Pods of the job; autoscalers read it.').optional(),
  replicas: count('Live instances; autoscalers read it.').optional(),
  templateHash: text(63, 'Hash of the template from which instances are started.').optional(),
  formerProcesses: FormerProcesses,
  seen: z
    .object({
      template: text(63, 'Hash of the template in the spec.'),
      restart: text(253, 'Value of spec.update.restart.').optional(),
    })
    .optional()
    .describe('The spec at the last status write, from which Mezzo tells what has changed.'),
  rollback: z
    .object({
      revision: z.int().min(1).describe('Value of spec.update.revision.'),
      holdsBack: z
        .boolean()
        .optional()
        .describe('True if the template in the spec would be rolled out but for this revision.'),
    })
    .optional()
    .describe('Set while spec.update.revision holds the job on a revision.'),
  revisions: z
    .array(
      z.object({
        revision: z.int().min(1).describe('Its number, for spec.update.revision.'),
        hash: text(63, 'Hash of its template; the Pods carry it as a label.'),
        image: text(512, 'Image it runs.'),
        cause: text(
          1024,
          'Cause of the change: the kubernetes.io/change-cause annotation of the job at the time, or the config that changed.',
        ).optional(),
        good: z
          .boolean()
          .optional()
          .describe(
            'True for the newest revision that all instances ran: a failed update rolls back to it.',
          ),
        worked: z
          .boolean()
          .optional()
          .describe('True if the field good is or once was true for this revision.'),
        ran: z
          .array(text(640, 'Such as app:latest@sha256:…'))
          .max(32)
          .optional()
          .meta(
            kube({
              description:
                'The images that instances of this revision ran, with digests. A rollback uses these digests, even if a tag has moved.',
              list: 'atomic',
            }),
          ),
      }),
    )
    .max(50)
    .optional()
    .meta(
      kube({
        description: 'The templates the job had, the newest first.',
        list: { keys: ['revision'] },
      }),
    ),
  config: z
    .array(
      z.object({
        kind: z.enum(['ConfigMap', 'Secret']).describe('Kind of the object.'),
        name: text(253, 'Its name.'),
        first: text(32, 'Hash of the content when the job began to watch the object for changes.'),
        hash: text(32, 'Hash of its content.'),
        changedAt: time('When a change to the object was last detected.').optional(),
      }),
    )
    .max(64)
    .optional()
    .meta(
      kube({
        description: 'Config maps and secrets that the job watches for changes.',
        list: { keys: ['kind', 'name'] },
      }),
    ),
  cause: JobCause.optional(),
  after: AfterStatus.optional(),
  counts: InstanceCounts.optional(),
  numbers: text(MAX_RANGES_LENGTH, 'Instance numbers of the job, as ranges: 0-3,5.').optional(),
  restedAt: time(
    'When the job was last scaled to 0; earlier failures no longer delay its instances.',
  ).optional(),
  update: UpdateStatus.optional(),
  localVolumes: LocalVolumes.optional(),
  preemptions: Preemptions,
  burst: BurstRecord.optional(),
  gathering: AccumulationRecord.optional(),
  preempted: Preempted,
  moves: RecentMoves,
  recentFailures: RecentFailures,
  gang: GangStatus.optional(),
  pending: PendingExplanation.optional(),
  drained: text(
    MAX_RANGES_LENGTH,
    'Pending instances that a drain left without capacity, as ranges.',
  ).optional(),
  drainedQuota: DrainedQuota,
  receivers: Receivers,
  notices: Outbox.optional(),
  sizing: Sizing.optional(),
  role: InheritedRole.optional(),
  allowance: Allowance.optional(),
});

export const ServiceJob = z
  .object({ spec: ServiceJobSpec, status: bornUnobserved(ServiceJobStatus) })
  .meta(
    kube({
      description:
        'A long-running service. Keeps a number of instances running, replaces those that fail, and rolls out changes.',
      rules: [
        jobName(40, 'the names of its tasks and of its Service stay within 63 characters'),
        notAfterItself('ServiceJob'),
      ],
    }),
  );
