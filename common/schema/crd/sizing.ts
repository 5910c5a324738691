import { z } from 'zod';
import { ResourceAmounts } from './amounts.ts';
import { count, text } from './fields.ts';
import { kube } from './kubeMeta.ts';

/** Measured resource usage of a job's instances, compared with their requests. */
export const Sizing = z
  .object({
    measuredSeconds: count(
      'How long usage has been measured, up to eight days; time without measurements does not count.',
    ),
    peaks: z
      .array(
        z.object({
          used: ResourceAmounts.describe('Peak usage of one instance.'),
          killedAt: text(
            32,
            'Memory limit at which an instance was killed because it ran out of memory.',
          ).optional(),
        }),
      )
      .max(8)
      .meta(
        kube({
          description:
            'One entry per measured day, newest first. The newest day is still incomplete.',
          list: 'atomic',
        }),
      ),
    starts: z
      .array(
        z.object({
          used: ResourceAmounts.describe('Peak usage of one instance in its first minutes.'),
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
    requested: ResourceAmounts.describe(
      'Resources that one instance requested when usage was measured.',
    ),
    usual: ResourceAmounts.optional().describe(
      '95th percentile of the usage of an instance, excluding its first minutes.',
    ),
    suggested: ResourceAmounts.optional().describe(
      'Suggested request for one instance, never below its usage over a whole week. Less memory is suggested only once the CPU request is the right size. If an instance ran out of memory, a suggestion appears before a week has been measured.',
    ),
    saves: ResourceAmounts.optional().describe(
      'Resources that the suggested request would free across all instances.',
    ),
  })
  .describe(
    'Resource usage of the instances compared with their requests. The node agents measure the usage.',
  );
