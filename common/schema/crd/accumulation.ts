import { z } from 'zod';
import { ResourceAmounts } from './amounts.ts';
import { text, time } from './fields.ts';
import { kube } from './kubeMeta.ts';

export const AccumulationRecord = z
  .object({
    phase: z
      .enum(['Gathering', 'Starting'])
      .describe(
        'Gathering: the reserved capacity grows as other tasks end. Starting: the gang will have capacity for minCount instances once the tasks that are being stopped have ended.',
      ),
    places: z
      .array(
        z.object({
          agent: text(253, 'Node on which capacity is reserved.'),
          instances: text(8192, 'Instances that will run there, as ranges: 0-3,5.'),
          part: text(253, 'Part of the gang that these instances belong to.').optional(),
          resources: ResourceAmounts.optional().describe(
            'Resources that each of these instances needs. Defaults to the resources of the whole record.',
          ),
        }),
      )
      .max(5000)
      .meta(kube({ description: 'The nodes on which capacity is reserved.', list: 'atomic' })),
    resources: ResourceAmounts.describe('Resources that one instance needs.'),
    baseline: ResourceAmounts.optional().describe(
      'Resources that were reserved when until was set. Growth is measured against them.',
    ),
    since: time('When the nodes were chosen.'),
    until: time(
      'When Mezzo gives up these nodes, unless the reserved capacity has grown or startsBy is set.',
    ),
    startsBy: time(
      'Latest start of the instances, unless a more important workload takes the capacity. Set if all the tasks that they wait for have a limited run time.',
    ).optional(),
  })
  .describe(
    'Capacity that Mezzo reserves for large pending instances or for a gang, as other tasks end.',
  );

export const MAX_ROLES_AHEAD = 1000;

export const BurstRecord = z
  .object({
    phase: z
      .enum(['Gathering', 'Running'])
      .describe(
        'Gathering: the workload waits for other tasks to end. Running: the workload has started.',
      ),
    role: text(253, 'Role that exceeds its fair share.'),
    pool: text(
      253,
      'Pool in which the fair share is exceeded. Default: all pools that the workload can use.',
    ).optional(),
    resources: ResourceAmounts.describe(
      "Resources of the task, or of the gang's minimum number of members.",
    ),
    tasks: z.int().min(1).max(1_000_000).describe('Number of tasks that need these resources.'),
    since: time('When the phase began.'),
    until: time('When the burst ends, unless the workload starts or ends before then.'),
    against: z
      .array(text(255, 'Path of a role.'))
      .max(MAX_ROLES_AHEAD)
      .optional()
      .meta(
        kube({
          description:
            'Roles that had used more, and must wait for their fair shares. Each entry includes its sub-roles, unless it is a parent of the exceeding role. Other roles take the capacity only if they find no other. Default: all roles.',
          list: 'atomic',
        }),
      ),
    follows: text(
      1024,
      'Workload of the same role whose capacity this workload will take over.',
    ).optional(),
  })
  .describe(
    "A burst: a period in which a workload larger than its role's fair share is not evicted for the fair shares of the roles that had used more.",
  );

export type Burst = z.infer<typeof BurstRecord>;
