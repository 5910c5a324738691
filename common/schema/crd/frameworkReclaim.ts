import { z } from 'zod';
import { FRAMEWORK_TIERS } from '../../model/job.ts';
import { ResourceAmounts } from './amounts.ts';
import { PreemptionRecord } from './common.ts';
import { count, text, time } from './fields.ts';
import { BurstRecord, GatheringRecord } from './gathering.ts';
import { kube } from './kubeMeta.ts';

export const MAX_SEARCHED_POOLS = 64;

const SizeSearch = z
  .object({
    frameworkId: text(255, 'Framework that left the room unused. One with a new id starts over.'),
    taskSize: ResourceAmounts.optional().describe('Its `spec.taskSize`. A change starts over.'),
    unused: z
      .array(
        z.object({
          pool: text(253, 'Pool of the node.'),
          resources: ResourceAmounts.describe('Size of the room.'),
        }),
      )
      .max(MAX_SEARCHED_POOLS)
      .meta(
        kube({
          description: 'The largest room in each pool that stayed unused after the back-off.',
          list: 'atomic',
        }),
      ),
  })
  .describe(
    'Set if no REQUEST asked for the room. After the back-off, each size is tried only once more, until the framework launches a task or calls REVIVE.',
  );

export const ReclaimBackOff = z.object({
  role: text(253, 'Role in which no room is made for the framework.'),
  attempts: count('Consecutive attempts after which most of the room stayed unused.'),
  since: time('When the last attempt ended.'),
  until: time('When the back-off ends. A REVIVE call shortens it to a sixteenth.'),
  search: SizeSearch.optional(),
});

/** Earlier releases cannot read a Framework with more entries in `preemptions`. */
export const MAX_FIRST_RECORDS = 10;
export const MAX_BACK_OFFS = 64;

const role = text(253, 'Role of the waiting task. Default: `reclaim.role`.').optional();

export const FrameworkReclaim = z
  .object({
    role: text(253, 'Role for which the latest preemption makes room.'),
    tier: z.enum(FRAMEWORK_TIERS).describe('Tier for which the latest preemption makes room.'),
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
    gathering: GatheringRecord.extend({ role })
      .optional()
      .describe('Room that is held for waiting tasks while other tasks end.'),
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
            'The last task in each role, by which a new leader sizes room without a REQUEST.',
          list: 'atomic',
        }),
      ),
    backOffs: z
      .array(ReclaimBackOff)
      .max(MAX_BACK_OFFS)
      .meta(
        kube({
          description: 'Roles in which the framework left such room unused.',
          list: 'atomic',
        }),
      ),
  })
  .describe('Room that is made for the waiting tasks of the framework, and held for its offers.');
