import { z } from 'zod';
import { ResourceAmounts } from './amounts.ts';
import { count, text, time } from './fields.ts';
import { kube } from './kubeMeta.ts';
import { TaskMoves } from './moves.ts';

const EvictionRules = z
  .array(text(64, 'Name of an eviction rule, such as HigherTier or FairShare.'))
  .max(16)
  .optional()
  .meta(kube({ description: 'Eviction rules that allowed the preemption.', list: 'atomic' }));

export const PreemptionRecord = z.object({
  id: text(253, 'Id of the preemption. The evicted Pods carry it as an annotation.'),
  phase: z
    .enum(['Intended', 'Evicting', 'Held', 'Completed', 'Abandoned'])
    .describe(
      'Phase of the preemption. Intended: no Pod has been evicted yet. Held: the freed capacity is reserved for the preempting instance.',
    ),
  preemptor: text(512, 'Job the capacity is freed for: kind/namespace/name.'),
  instance: count('Instance of the job that will run on the freed capacity.'),
  rule: text(128, 'Rule that allowed the preemption.'),
  rules: EvictionRules,
  agent: text(253, 'Node on which the instance will run.'),
  victims: z
    .array(
      z.object({
        pod: text(512, 'Pod that is evicted: namespace/name.'),
        uid: text(64, 'Uid of that Pod.'),
        job: text(512, 'Job of that Pod: kind/namespace/name.'),
        role: text(253, 'Role of that job.'),
      }),
    )
    .max(128)
    .meta(
      kube({ description: 'Pods that are evicted. They may be on other nodes.', list: 'atomic' }),
    ),
  moves: TaskMoves,
  readyBy: time(
    'When Mezzo abandons a move, unless all its tasks are being stopped by then.',
  ).optional(),
  resources: ResourceAmounts.describe('Capacity that is freed and reserved.'),
  holdEnded: z
    .boolean()
    .optional()
    .describe('True if a move is still open, but its capacity is no longer reserved.'),
  quotaRole: text(
    253,
    "Set if the instance needs the rest of this role's quota. Until the instance is placed, no task that it could preempt starts in this role or its sub-roles.",
  ).optional(),
  graceDeadline: time(
    'When the last of the grace periods ends, among the tasks that the instance waits for.',
  ),
  startedAt: time('When the preemption was decided.'),
  finishedAt: time('When the preemption was completed or abandoned.').optional(),
  shareBefore: text(32, "Dominant share of the preemptor's role before the preemption.").optional(),
  shareAfter: text(32, "Dominant share of the preemptor's role after the preemption.").optional(),
  reason: text(
    64,
    'VictimStuck if the preemption was abandoned because a victim does not terminate. PreemptionBlocked if a dry run was refused before any eviction. ReplacementFailed if a move was abandoned because a task could not be replaced. Otherwise unset.',
  ).optional(),
  message: text(1024, 'Human-readable details.').optional(),
});

export const PreemptedRecord = z.object({
  id: text(253, 'Id of the preemption, as in the status of the preempting job.'),
  pod: text(512, 'Pod that was evicted: namespace/name.'),
  by: text(512, 'Cause of the eviction: the kind/namespace/name of a job or a Pod, or Agent/name.'),
  rule: text(128, 'Rule that allowed the preemption.'),
  cause: z
    .object({
      code: text(64, 'Preemption, Revocation or KubeScheduler.'),
      preemptor: text(1024, 'For Preemption: the work that gets the capacity.').optional(),
      rules: EvictionRules,
    })
    .optional()
    .describe('What the message says, for programs.'),
  at: time('When the Pod was evicted.'),
  number: count('Sequence number among the evicted Pods of the workload, from 1.').optional(),
  stopsGang: z.boolean().optional().describe('True if the whole gang of the Pod must stop.'),
  contestSince: time(
    'Since when the workload has lost Pods to fair shares and reclaimed for its own, in turn.',
  ).optional(),
  message: text(1024, 'Human-readable details.').optional(),
});

/**
 * The most recent preemptions, recorded on both the preempting job and the victim's job. Older
 * preemptions are in the history.
 */
export const Preemptions = z
  .array(PreemptionRecord)
  .max(100)
  .optional()
  .meta(
    kube({
      description:
        'The open preemptions that free capacity for this job, and the latest finished ones.',
      list: 'atomic',
    }),
  );
export const Preempted = z
  .array(PreemptedRecord)
  .max(10)
  .optional()
  .meta(
    kube({
      description: 'The most recent preemptions that evicted tasks of this job.',
      list: 'atomic',
    }),
  );
