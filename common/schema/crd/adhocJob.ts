import { z } from 'zod';
import { MAX_PARAMETER_LENGTH, MAX_PARAMETERS } from '../../model/runParameters.ts';
import { AccumulationRecord, BurstRecord } from './accumulation.ts';
import { InheritedRole } from './allowance.ts';
import {
  bornUnobserved,
  Constraints,
  PendingExplanation,
  RecentFailures,
  StatusBase,
} from './common.ts';
import {
  AfterStatus,
  after,
  FollowedBy,
  HandledStop,
  notAfterItself,
  RetryStatus,
} from './dependencies.ts';
import { AdhocJobDiscovery } from './discovery.ts';
import { DrainedQuota } from './drainedQuota.ts';
import { count, jobName, patterned, RolePathField, seconds, text, time } from './fields.ts';
import { adhocGangRules, Gang, GangStatus } from './gang.ts';
import { JobCause } from './jobCause.ts';
import {
  hasOneTemplate,
  instancePriority,
  jobTier,
  templateFields,
  templateRules,
} from './jobFields.ts';
import { type CelRule, immutable, kube } from './kubeMeta.ts';
import { Movable, RecentMoves } from './moves.ts';
import { Notify, Outbox, Receivers } from './notifications.ts';
import { JobPools } from './pool.ts';
import { Preempted, Preemptions } from './preemptions.ts';
import { Retrying } from './retrying.ts';
import { InstanceCounts } from './serviceJob.ts';
import { volumesHaveSource } from './taskInputs.ts';

export const Parameter = z.object({
  name: patterned(
    {
      maxLength: 256,
      pattern: /^[A-Za-z_][A-Za-z0-9_]*$/,
      must: 'must be letters, digits and _, not starting with a digit, as it becomes an environment variable',
    },
    'Name of the parameter, and of the environment variable that holds it.',
  ),
  value: text(MAX_PARAMETER_LENGTH, 'Value of the parameter.'),
});

const adhocRules: readonly CelRule[] = [
  ...templateRules,
  ...adhocGangRules,
  {
    rule: '!has(self.perAgent) || !self.perAgent || self.instances == 1',
    message:
      'cannot be combined with perAgent, which runs one instance on each matching node; remove instances, or set parallelism to limit how many run at the same time',
    fieldPath: '.instances',
  },
  volumesHaveSource(),
  {
    rule:
      '!has(self.podTemplate) || !has(self.podTemplate.spec.restartPolicy) || ' +
      "self.podTemplate.spec.restartPolicy != 'Always'",
    message:
      'must not be Always, as an AdhocJob runs its instances to completion; leave it out, or use a ServiceJob, which keeps them running',
    fieldPath: '.podTemplate.spec.restartPolicy',
  },
];

export const AdhocJobSpec = z
  .object({
    role: RolePathField.describe(
      'Role to which the job is charged. With *, the job uses the role of its namespace, if the namespace has one.',
    ),
    instances: z
      .int()
      .min(1)
      .max(100_000)
      .optional()
      .meta(kube({ description: 'Number of instances that must finish.', default: 1 })),
    perAgent: z
      .boolean()
      .optional()
      .describe(
        "If true, one instance runs to completion on each node that matches when the job starts. A node must match the constraints, and the template's node selector, required node affinity and tolerations. Unschedulable and deleted nodes are skipped. The job waits for capacity for maxRunSeconds, or for an hour if that is omitted.",
      ),
    parallelism: z
      .int()
      .min(1)
      .max(100_000)
      .optional()
      .describe(
        'Maximum number of instances that run at the same time. Defaults to all instances.',
      ),
    tier: jobTier,
    priority: instancePriority,
    ...templateFields,
    after: after(
      'Jobs to wait for. This job holds no resources while it waits, and is skipped if one of those jobs fails.',
    ),
    constraints: Constraints,
    pools: JobPools,
    movable: Movable,
    gang: Gang.optional(),
    discovery: AdhocJobDiscovery.optional(),
    notify: Notify,
    maxRetries: z
      .int()
      .min(0)
      .max(1000)
      .optional()
      .meta(kube({ description: 'Maximum number of retries of a failed instance.', default: 0 })),
    parameters: z
      .array(Parameter)
      .max(MAX_PARAMETERS)
      .optional()
      .meta(
        kube({
          description: 'Values given to every instance as environment variables.',
          list: { keys: ['name'] },
        }),
      ),
    maxRunSeconds: seconds(
      1,
      31_536_000,
      'Time limit after which the job fails. It is measured from the start of the program. If the program has not started yet, it is measured from placement on a node. Time in which no instance is on a node does not count. If omitted, there is no limit.',
    ).optional(),
    ttlSecondsAfterFinished: seconds(
      0,
      31_536_000,
      'Time after which a finished job is deleted. If omitted, the job is kept.',
    ).optional(),
  })
  .refine(...hasOneTemplate)
  .meta(kube({ description: 'What to run to completion.', rules: adhocRules }));

export const MAX_NAMED_AGENTS = 50;

const agentGroup = (description: string) =>
  z
    .object({
      count: count('Number of these nodes.'),
      names: z
        .array(text(253, 'Name of a node.'))
        .max(MAX_NAMED_AGENTS)
        .meta(kube({ description: `The first ${MAX_NAMED_AGENTS} of them.`, list: 'atomic' })),
    })
    .optional()
    .describe(description);

const RunAgents = z
  .object({
    list: text(
      253,
      'Name of the ControllerRevision that lists the node of each instance, in order.',
    ),
    since: time('When the nodes were chosen.'),
    failed: agentGroup('Nodes on which the task failed permanently.'),
    waiting: agentGroup(
      'Nodes on which the task waits to start, or still waited when the job ended.',
    ),
    skipped: agentGroup('Nodes that are unschedulable, were deleted, or no longer match.'),
    failedBefore: text(
      65536,
      'Unfinished instances that have failed at least once, as ranges. The job cannot succeed by skipping their nodes.',
    ).optional(),
  })
  .describe('The nodes of a job with perAgent.');

export const AdhocJobStatus = StatusBase.extend({
  role: InheritedRole.optional(),
  counts: InstanceCounts.optional(),
  agents: RunAgents.optional(),
  finished: text(65536, 'Instances that finished, as ranges: 0-3,5.').optional(),
  failed: text(65536, 'Instances that failed permanently, as ranges.').optional(),
  failures: count('Failed attempts of all instances so far.').optional(),
  retrying: Retrying.optional(),
  settledFailures: count(
    'Failed attempts of the instances in the fields finished and failed, plus all failed attempts from before the job was retried.',
  ).optional(),
  placedAt: time('When the first instance was placed on a node.').optional(),
  startedAt: time('When the first instance started.').optional(),
  waitedSeconds: seconds(
    0,
    2 ** 31 - 1,
    'Total time in which no instance was on a node, counted from startedAt or else placedAt, without the current wait. It does not count towards maxRunSeconds.',
  ).optional(),
  waitingSince: time(
    'When the last instance left its node. Set only while no instance is on a node and the job has not ended.',
  ).optional(),
  finishedAt: time('When the job ended.').optional(),
  result: z
    .enum(['Succeeded', 'Failed'])
    .optional()
    .describe(
      'How the job ended. A skipped job has the result Failed, and its condition has the reason Skipped.',
    ),
  cause: JobCause.optional(),
  after: AfterStatus.optional(),
  retry: RetryStatus.optional(),
  handledStop: HandledStop.optional(),
  followedBy: FollowedBy.optional(),
  preemptions: Preemptions,
  burst: BurstRecord.optional(),
  gathering: AccumulationRecord.optional(),
  preempted: Preempted,
  moves: RecentMoves,
  recentFailures: RecentFailures,
  gang: GangStatus.optional(),
  pending: PendingExplanation.optional(),
  drainedQuota: DrainedQuota,
  receivers: Receivers,
  notices: Outbox.optional(),
});

const REMEDY = 'delete the job and create another';

/**
 * An AdhocJob cannot be updated, so the fields that define its workload are immutable. The job
 * template of a CronJob stays mutable.
 */
const ImmutableSpec = AdhocJobSpec.meta(
  kube({
    rules: [
      ...adhocRules,
      ...(['role', 'instances'] as const).map((field) => ({
        ...immutable(`spec.${field}`, REMEDY),
        rule: `self.${field} == oldSelf.${field}`,
        fieldPath: `.${field}`,
      })),
      {
        ...immutable('spec.perAgent', REMEDY),
        rule: '(has(self.perAgent) && self.perAgent) == (has(oldSelf.perAgent) && oldSelf.perAgent)',
        fieldPath: '.perAgent',
      },
      ...(['template', 'podTemplate'] as const).map((field) => ({
        ...immutable(`spec.${field}`, REMEDY),
        rule:
          `has(self.${field}) == has(oldSelf.${field}) && ` +
          `(!has(self.${field}) || self.${field} == oldSelf.${field})`,
        fieldPath: `.${field}`,
      })),
    ],
  }),
);

/**
 * Parameters and tier may be changed until the first task is created, because the change then still
 * applies to all instances. An instance that has no live task and has not ended counts as pending.
 */
const NOT_BEGUN =
  '!has(self.status) || !has(self.status.counts) || !has(self.status.counts.pending) || ' +
  'self.status.counts.pending == self.status.counts.desired';

const immutableOnceBegun = [
  {
    rule:
      'has(self.spec.parameters) == has(oldSelf.spec.parameters) && ' +
      `(!has(self.spec.parameters) || self.spec.parameters == oldSelf.spec.parameters) || ${NOT_BEGUN}`,
    message: `spec.parameters may not be changed once an instance has begun with them; ${REMEDY}`,
    fieldPath: '.spec.parameters',
  },
  {
    rule:
      "(has(self.spec.tier) && self.spec.tier == 'revocable') == " +
      `(has(oldSelf.spec.tier) && oldSelf.spec.tier == 'revocable') || ${NOT_BEGUN}`,
    message: `spec.tier may not be changed from or to revocable once an instance has begun; ${REMEDY}`,
    fieldPath: '.spec.tier',
  },
];

export const AdhocJob = z
  .object({ spec: ImmutableSpec, status: bornUnobserved(AdhocJobStatus) })
  .meta(
    kube({
      description:
        'A batch job. Runs a number of instances to completion, retries those that fail, and reports the result.',
      rules: [
        jobName(40, 'the names of its tasks stay within 63 characters'),
        notAfterItself('AdhocJob'),
        ...immutableOnceBegun,
      ],
    }),
  );
