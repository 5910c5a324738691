import { z } from 'zod';
import { ResourceAmounts } from './amounts.ts';
import { count, text } from './fields.ts';
import { kube } from './kubeMeta.ts';

/** What the instances of a job used, compared with what they request. */
export const Sizing = z
  .object({
    measuredSeconds: count(
      'Time it was measured, up to a week and a day; time without measurements does not count.',
    ),
    peaks: z
      .array(
        z.object({
          used: ResourceAmounts.describe('Highest use of one instance.'),
          killedAt: text(
            32,
            'Memory limit at which an instance was killed because it ran out of memory.',
          ).optional(),
        }),
      )
      .max(8)
      .meta(
        kube({
          description: 'One entry per measured day, the newest first; that day is not over yet.',
          list: 'atomic',
        }),
      ),
    starts: z
      .array(
        z.object({
          used: ResourceAmounts.describe('Highest use of one instance in its first minutes.'),
        }),
      )
      .max(3)
      .optional()
      .meta(
        kube({
          description: 'One entry per recent day on which instances started, the newest first.',
          list: 'atomic',
        }),
      ),
    requested: ResourceAmounts.describe('What one instance requested at that time.'),
    usual: ResourceAmounts.optional().describe(
      'What an instance does not exceed 95 % of the time, without its first minutes.',
    ),
    suggested: ResourceAmounts.optional().describe(
      'What one instance should request: never less than it used in a whole week. Memory is lowered once the CPU fits. Known earlier if it ran out of memory.',
    ),
    saves: ResourceAmounts.optional().describe('What all instances together would free.'),
  })
  .describe('Use of the instances, measured by the node agents, compared with what they request.');
