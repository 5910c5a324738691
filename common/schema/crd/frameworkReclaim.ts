import { z } from 'zod';
import { FRAMEWORK_TIERS } from '../../model/job.ts';
import { AccumulationRecord, BurstRecord } from './accumulation.ts';
import { ResourceAmounts } from './amounts.ts';
import { count, text, time } from './fields.ts';
import { kube } from './kubeMeta.ts';
import { PreemptionRecord } from './preemptions.ts';

export const MAX_SEARCHED_POOLS = 64;

const SizeSearch = z
  .object({
    frameworkId: text(
      255,
      'Framework that left the capacity unused. If the id changes, the search starts over.',
    ),
    taskSize: ResourceAmounts.optional().describe(
      "The framework's `spec.taskSize`. If it changes, the search starts over.",
    ),
    unused: z
      .array(
        z.object({
          pool: text(253, 'Pool of the node.'),
          resources: ResourceAmounts.describe('Amount of the unused capacity.'),
        }),
      )
      .max(MAX_SEARCHED_POOLS)
      .meta(
        kube({
          description: 'For each pool, the freed capacity that stayed unused after the back-off.',
          list: 'atomic',
        }),
      ),
  })
  .describe(
    'Set if no REQUEST asked for the capacity. After the back-off, each pool is tried only once more, until the framework launches a task or calls REVIVE.',
  );

export const ReclaimBackOff = z.object({
  role: text(253, 'Role in which Mezzo frees no capacity for the framework.'),
  attempts: count('Consecutive attempts after which most of the freed capacity stayed unused.'),
  since: time('When the last attempt ended.'),
  until: time('When the back-off ends. A REVIVE call shortens it to a sixteenth.'),
  search: SizeSearch.optional(),
});

/** The stored bound of `preemptions`. Further records go into `morePreemptions`. */
export const MAX_FIRST_RECORDS = 10;
export const MAX_BACK_OFFS = 64;

const role = text(253, 'Role of the waiting task. Default: `reclaim.role`.').optional();

export const FrameworkReclaim = z
  .object({
    role: text(253, 'Role for which the latest preemption frees capacity.'),
    tier: z.enum(FRAMEWORK_TIERS).describe('Tier for which the latest preemption frees capacity.'),
    preemptions: z
      .array(PreemptionRecord.extend({ role }))
      .max(MAX_FIRST_RECORDS)
      .meta(
        kube({
          description: 'The latest preemptions, each for one waiting task.',
          list: 'atomic',
        }),
      ),
    morePreemptions: z
      .array(PreemptionRecord.extend({ role }))
      .max(100)
      .optional()
      .meta(kube({ description: 'The preemptions after the first ten.', list: 'atomic' })),
    burst: BurstRecord.optional(),
    gathering: AccumulationRecord.extend({ role })
      .optional()
      .describe('Capacity that is reserved for pending tasks as other tasks end.'),
    lastTasks: z
      .array(
        z.object({
          role: text(253, 'Role of the task.'),
          resources: ResourceAmounts.describe('Its size.'),
        }),
      )
      .max(MAX_BACK_OFFS)
      .optional()
      .meta(
        kube({
          description:
            'The last task in each role. Without a REQUEST or `spec.taskSize`, a new leader takes from it how much capacity to free for a guarantee.',
          list: 'atomic',
        }),
      ),
    finishesTasks: z
      .boolean()
      .optional()
      .describe(
        'True if a task of the framework has finished by itself. Mezzo then expects its other tasks to end too, when it reserves capacity for a large Pod.',
      ),
    backOffs: z
      .array(ReclaimBackOff)
      .max(MAX_BACK_OFFS)
      .meta(
        kube({
          description:
            'Roles in which the framework did not use the capacity that was freed for it.',
          list: 'atomic',
        }),
      ),
  })
  .describe(
    "Capacity that Mezzo frees for the framework's pending tasks, and reserves for its offers.",
  );
