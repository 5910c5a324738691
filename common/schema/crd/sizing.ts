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
          used: ResourceAmounts.describe(
            'Peak usage of one instance. A memory peak counts again on each later day on which that instance still runs.',
          ),
          killedAt: text(
            32,
            'Memory limit at which an instance was killed because it ran out of memory.',
          ).optional(),
          sampled: z
            .boolean()
            .optional()
            .describe(
              'True if memory was only sampled, because no node of an instance recorded peaks. A short peak may then be missing.',
            ),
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
      'Suggested request for one instance, never below its measured usage. It appears after an hour of measurements, or when an instance ran out of memory. Less memory is suggested only after a week, and once the CPU request is the right size.',
    ),
    confidence: z
      .enum(['Low', 'Medium', 'High'])
      .optional()
      .describe(
        'Reliability of the suggestion: Low with less than a day of measurements, Medium with less than a week, and then High. It stays Medium if a High suggestion would lower memory that was only sampled.',
      ),
    note: text(
      2048,
      'Why the suggestion is not lower: an autoscaler would add instances, or memory cannot be lowered yet.',
    ).optional(),
    saves: ResourceAmounts.optional().describe(
      'Resources that the suggested request would free across all instances.',
    ),
  })
  .describe(
    'Resource usage of the instances compared with their requests. The node agents measure the usage.',
  );
