import { z } from 'zod';
import { patterned, seconds, text } from './fields.ts';
import { intOrMatchRule } from './intOrString.ts';
import { kube } from './kubeMeta.ts';

const PART_OF_INSTANCES = /^([1-9][0-9]?|100)%$/;
const PART_OF_INSTANCES_MUST = 'must be a number of instances or a percentage from 1% to 100%';

const instancesRule = intOrMatchRule('instances', PART_OF_INSTANCES, PART_OF_INSTANCES_MUST);

const WEEK_SECONDS = 7 * 86400;

const UpdateStep = z.object({
  instances: z
    .union([
      z.int().min(1),
      z
        .string()
        .min(1)
        .max(4)
        .refine((value) => PART_OF_INSTANCES.test(value), PART_OF_INSTANCES_MUST),
    ])
    .meta({
      description:
        'Instances that have the new template at the end of the step: a number, or a percentage such as 25%, rounded up.',
      'x-kubernetes-int-or-string': true,
    }),
  approval: z
    .boolean()
    .optional()
    .describe('If true, the update waits after this step until update.approved includes it.'),
  webhook: patterned(
    {
      maxLength: 1024,
      pattern: /^https?:\/\/[^\s@]+$/,
      must: 'must be an address such as https://gate.example.com/web, without a user or password',
    },
    'Webhook that decides after the step whether the update continues. The chart value operator.updateWebhooks must allow it.',
  ).optional(),
  maxWaitSeconds: seconds(
    1,
    WEEK_SECONDS,
    'The update fails if the webhook has not decided within this time. If omitted, the update waits indefinitely.',
  ).optional(),
});

/** How a changed template is rolled out. */
export const Update = z.object({
  batchSize: z
    .int()
    .min(1)
    .max(1000)
    .optional()
    .meta(kube({ description: 'Instances replaced at the same time.', default: 1 })),
  waitForBatch: z
    .boolean()
    .optional()
    .describe(
      'If true, the next batch starts only after all instances of the previous batch have been healthy for watchSeconds. Otherwise each ' +
        'healthy instance allows the next replacement to begin.',
    ),
  maxSurge: z
    .int()
    .min(0)
    .max(1000)
    .optional()
    .describe(
      'Extra instances during an update, so that new instances are ready before old ones stop. If no node has capacity for them within 30 seconds, old instances stop first. Defaults to 1 if the job has a podTemplate or if sla.minAvailable allows no instance to stop, and to 0 otherwise. A drain also starts extra instances if sla.minAvailable allows no instance to stop.',
    ),
  watchSeconds: seconds(
    0,
    86400,
    'Time a replaced instance must stay healthy before it counts as updated.',
  )
    .optional()
    .meta(kube({ default: 10 })),
  maxPerInstanceFailures: z
    .int()
    .min(0)
    .max(100)
    .optional()
    .meta(
      kube({
        description:
          'Number of times a replaced instance may fail before it has been healthy for watchSeconds.',
        default: 0,
      }),
    ),
  maxFailedInstances: z
    .int()
    .min(0)
    .max(10000)
    .optional()
    .meta(
      kube({
        description:
          'Number of failed instances to tolerate. The update fails if more instances fail, or if all of them fail.',
        default: 0,
      }),
    ),
  rollbackOnFailure: z
    .boolean()
    .optional()
    .meta(
      kube({
        description:
          'If true, a failed update rolls back to the last template that all instances ran. If false, instances are left as they are.',
        default: true,
      }),
    ),
  paused: z
    .boolean()
    .optional()
    .meta(
      kube({
        description: 'If true, the update is paused.',
        default: false,
      }),
    ),
  steps: z
    .array(UpdateStep.meta(kube({ rules: [instancesRule] })))
    .max(20)
    .optional()
    .meta(
      kube({
        description:
          'Splits an update into steps, for example to update a single canary instance before the others. A step ends once its instances have been healthy for watchSeconds; ' +
          'after the last step, the remaining instances are updated. A rollback has no steps.',
        list: 'atomic',
      }),
    ),
  approved: patterned(
    {
      maxLength: 32,
      pattern: /^[0-9]+\/([0-9]+|all|agents-[0-9]+)$/,
      must: 'must name a revision and one of its steps, such as 3/1, or all of them: 3/all',
    },
    'Steps that a person has approved. 3/1 approves revision 3 up to and including step 1, and 3/all approves all its steps. status.update.approval has the value that the update waits for.',
  ).optional(),
  abort: z
    .int()
    .min(1)
    .optional()
    .describe(
      'Revision whose update is to be aborted: instances keep their current template, and extra instances started for the update are stopped.',
    ),
  pulseSeconds: seconds(
    1,
    86400,
    'An update continues only while update.pulse gets a new value at least this often.',
  ).optional(),
  pulse: text(253, 'Heartbeat: set a new value at least every pulseSeconds.').optional(),
  revision: z
    .int()
    .min(1)
    .optional()
    .describe(
      'Earlier revision to run instead of the template; see status.revisions. Mezzo removes the field when the template changes, unless the applied manifest sets it.',
    ),
  restart: text(
    253,
    'Set a new value to replace all instances, as if the template had changed. After a failed update this tries the template again, unless revision is set.',
  ).optional(),
  followConfig: z
    .boolean()
    .optional()
    .describe(
      'If true, all instances are replaced when a config map or secret of the template changes.',
    ),
  progressDeadlineSeconds: seconds(
    1,
    86400,
    'A replaced instance fails if it is not ready within this time after its first placement. Retries do not restart this time, and waiting for capacity does not count.',
  )
    .optional()
    .meta(kube({ default: 600 })),
  maxWaitSeconds: seconds(
    0,
    WEEK_SECONDS,
    'The update fails if it is stalled for this long by a lack of capacity. Defaults to 3600. With 0 it waits without a limit.',
  ).optional(),
});
