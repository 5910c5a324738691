import { z } from 'zod';
import { MAX_UPDATE_CAUSES, MAX_UPDATE_MESSAGE_LENGTH } from '../../model/causes/updateCause.ts';
import { ResourceAmounts } from './amounts.ts';
import { count, text, time } from './fields.ts';
import { kube } from './kubeMeta.ts';
import { byPool } from './pool.ts';
import { Retrying } from './retrying.ts';

/** Long enough for the worst case: a range list that names every second instance out of 100,000. */
export const MAX_RANGES_LENGTH = 400_000;

export const MAX_LOST_AGENTS = 50;

const UpdateState = z
  .enum([
    'ROLLING_FORWARD',
    'ROLLING_BACK',
    'ROLL_FORWARD_PAUSED',
    'ROLL_BACK_PAUSED',
    'ROLLED_FORWARD',
    'ROLLED_BACK',
    'ABORTED',
    'FAILED',
    'ERROR',
  ])
  .describe('State of the update, named as in Aurora.');

export const UpdateStatus = z
  .object({
    state: UpdateState,
    revision: z.int().min(1).optional().describe('Revision that the update rolls out.'),
    cause: text(
      1024,
      'Cause of the change: the kubernetes.io/change-cause annotation of the job at the time, or the config that changed.',
    ).optional(),
    targetHash: text(63, 'Hash of the new template.'),
    previousHash: text(63, 'Hash of the former template.').optional(),
    updatedInstances: count('Instances that have the new template.'),
    step: count('Completed steps of spec.update.steps.').optional(),
    approval: text(
      32,
      'Set while the update waits for a person: the value of spec.update.approved that continues it.',
    ).optional(),
    asks: text(1024, 'Webhook whose answer the update waits for.').optional(),
    stalledAt: time(
      'When the update began to wait for capacity or a webhook. Set only if maxWaitSeconds limits the wait.',
    ).optional(),
    noSurgeFor: text(
      63,
      'Hash of the template for which the extra instances were given up, because the other instances needed their capacity.',
    ).optional(),
    held: ResourceAmounts.optional().describe(
      'Resources that the tasks held when the update began. This much of the quota limit of the role is reserved for a rollback.',
    ),
    heldInPools: byPool(
      'The amounts in held, by pool, for the quotas of pools. Absent if all tasks ran in the default pool.',
      { resources: ResourceAmounts },
    ),
    pulse: text(253, 'The last spec.update.pulse that was seen.').optional(),
    pulsedAt: time('When that value was first seen.').optional(),
    replaced: text(
      MAX_RANGES_LENGTH,
      'Instances that the update has chosen to stop and not yet replaced, as ranges: 0-3,5.',
    ).optional(),
    waiting: text(
      MAX_RANGES_LENGTH,
      'Instances that have no task for reasons unrelated to the update, as ranges. The update does not wait for them.',
    ).optional(),
    behind: text(
      MAX_RANGES_LENGTH,
      'Instances that have no task and restart with their previous template until the update reaches them, as ranges.',
    ).optional(),
    failed: text(
      MAX_RANGES_LENGTH,
      'Instances that failed on the new template, as ranges.',
    ).optional(),
    numbers: text(
      MAX_RANGES_LENGTH,
      'Instance numbers that the job keeps after the update, as ranges. Other instances are extra.',
    ).optional(),
    retrying: Retrying.optional(),
    unproven: z
      .object({
        instances: text(MAX_RANGES_LENGTH, 'Their numbers, as ranges.'),
        since: time('When their progress deadline began.'),
      })
      .optional()
      .describe('The earliest new instances that have not been ready for watchSeconds yet.'),
    earlierTasksUntil: time(
      'Tasks created until this time belong to an earlier attempt; their failures do not count.',
    ).optional(),
    lostAgents: z
      .array(text(253, 'Name of the node.'))
      .max(MAX_LOST_AGENTS)
      .optional()
      .meta(
        kube({
          description: 'Nodes that stopped responding soon after the new template started there.',
          list: 'atomic',
        }),
      ),
    acceptedAgents: count('How many of lostAgents a person has accepted.').optional(),
    supersededAt: time(
      'When another template was requested. A later request for this template begins a new update.',
    ).optional(),
    backTo: text(63, 'Hash of the template that the update rolls back to.').optional(),
    failedAt: time('When it failed.').optional(),
    startedAt: time('When it began.'),
    finishedAt: time('When it ended.').optional(),
    message: text(MAX_UPDATE_MESSAGE_LENGTH, 'Why it is in this state.').optional(),
    causes: z
      .array(
        z.object({
          code: text(63, 'The cause, such as StepDone, AwaitsApproval or RollbackFailed.'),
          detail: text(MAX_UPDATE_MESSAGE_LENGTH, 'With the code Failed: what failed.').optional(),
        }),
      )
      .max(MAX_UPDATE_CAUSES)
      .optional()
      .meta(kube({ description: 'What message says, for programs.', list: 'atomic' })),
    events: z
      .array(
        z.object({
          at: time('When it happened.'),
          revision: z.int().min(1).optional().describe('Revision of the update.'),
          state: UpdateState,
          message: text(512, 'What happened.').optional(),
        }),
      )
      .max(20)
      .optional()
      .meta(
        kube({
          description: 'The last events of this update and earlier ones, the newest first.',
          list: 'atomic',
        }),
      ),
  })
  .describe('The current update, or the last one.');
