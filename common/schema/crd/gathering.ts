import { z } from 'zod';
import { ResourceAmounts } from './amounts.ts';
import { text, time } from './fields.ts';
import { kube } from './kubeMeta.ts';

export const GatheringRecord = z
  .object({
    phase: z
      .enum(['Gathering', 'Starting'])
      .describe(
        'Gathering: the room grows as other tasks end. Starting: a gang has room for all of minCount, once the tasks that are being stopped have ended.',
      ),
    places: z
      .array(
        z.object({
          agent: text(253, 'Agent on which room is held.'),
          instances: text(8192, 'Instances that will run there, as ranges: 0-3,5.'),
          part: text(253, 'Part of the gang that these instances belong to.').optional(),
          resources: ResourceAmounts.optional().describe(
            'Resources that each of these instances needs. Default: those of the record.',
          ),
        }),
      )
      .max(5000)
      .meta(kube({ description: 'Where room is held.', list: 'atomic' })),
    resources: ResourceAmounts.describe('Resources that one instance needs.'),
    baseline: ResourceAmounts.optional().describe(
      'Resources that were held when until was set. Growth is measured against them.',
    ),
    since: time('When the places were chosen.'),
    until: time('When the places are given up, unless the room has grown or startsBy is set.'),
    startsBy: time(
      'When the instances start at the latest, unless more important work takes the room. Set if all awaited tasks have a limited run time.',
    ).optional(),
  })
  .describe('Room that is held for large instances or for a gang.');

export const MAX_ROLES_AHEAD = 1000;

export const BurstRecord = z
  .object({
    phase: z
      .enum(['Gathering', 'Running'])
      .describe('Gathering: the work waits for other tasks to end. Running: it has started.'),
    role: text(253, 'Role that exceeds its share.'),
    pool: text(253, 'Pool of the share. Default: all pools that the work can use.').optional(),
    resources: ResourceAmounts.describe('Resources of the task, or of the minimum of the gang.'),
    tasks: z.int().min(1).max(1_000_000).describe('Number of tasks that need these resources.'),
    since: time('When the phase began.'),
    until: time('When the burst ends, unless the work starts or ends before.'),
    against: z
      .array(text(255, 'Path of a role.'))
      .max(MAX_ROLES_AHEAD)
      .optional()
      .meta(
        kube({
          description:
            'Roles that were ahead, and whose fair shares must wait. Each includes its sub-roles, unless it is a parent of the role with the burst. Others take the room if they find no other. Default: all roles.',
          list: 'atomic',
        }),
      ),
    follows: text(1024, 'Workload of the same role whose room this one will take over.').optional(),
  })
  .describe(
    "A time in which work that is larger than its role's share keeps its room against the fair shares of the roles that were ahead.",
  );

export type Burst = z.infer<typeof BurstRecord>;
