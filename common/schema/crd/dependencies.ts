import { z } from 'zod';
import { MAX_STOP_LENGTH } from '../../model/dependencies/stop.ts';
import { count, patterned, seconds, text, time } from './fields.ts';
import { type CelRule, kube } from './kubeMeta.ts';

/** Fields and rules of `spec.after`, which all three kinds of job have. */

export const MAX_PARENTS = 64;
/** Maximum number of CronJobs that follow one CronJob. */
export const MAX_FOLLOWERS = 1000;

const Kind = z.enum(['ServiceJob', 'AdhocJob', 'CronJob']);

const Dependency = z
  .object({
    job: patterned(
      {
        maxLength: 40,
        pattern: /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/,
        must: 'must be the name of a job in the same namespace: lower-case letters, digits and dashes',
      },
      'Name of the parent, a job in the same namespace. It need not exist yet.',
    ),
    kind: Kind.optional().describe(
      'Kind of the parent. It is needed only if jobs of several kinds have that name.',
    ),
    until: z
      .enum(['Succeeded', 'Ended', 'Ready'])
      .optional()
      .describe(
        'What to wait for. Succeeded: the parent has succeeded. Ended: it has ended in any way, and an AdhocJob or run also runs again after each retry of the parent. Ready: it has a healthy instance. Defaults to Ready if the parent is a ServiceJob, and to Succeeded otherwise.',
      ),
    timeoutSeconds: seconds(
      1,
      31_536_000,
      'Time after which an AdhocJob or a run stops waiting and is skipped. A ServiceJob reports the timeout and keeps waiting. If omitted, there is no limit.',
    ).optional(),
  })
  .meta(
    kube({
      rules: [
        {
          rule: "!has(self.kind) || !has(self.until) || self.kind != 'ServiceJob' || self.until == 'Ready'",
          message: 'must be Ready for a ServiceJob, which never ends',
          fieldPath: '.until',
        },
        {
          rule: "!has(self.kind) || !has(self.until) || self.kind != 'CronJob' || self.until != 'Ready'",
          message: 'must be Succeeded or Ended for a CronJob',
          fieldPath: '.until',
        },
      ],
    }),
  );

/** Returns the field `spec.after`. */
export const after = (description: string) =>
  z
    .array(Dependency)
    .max(MAX_PARENTS)
    .optional()
    .meta(kube({ description, list: { keys: ['job'] } }));

/** Refuses the only cycle that one object shows. The operator reports cycles of several jobs. */
export const notAfterItself = (kind: z.infer<typeof Kind>): CelRule => ({
  rule: `!has(self.spec.after) || self.spec.after.all(a, a.job != self.metadata.name || (has(a.kind) && a.kind != '${kind}'))`,
  message:
    'names the job itself, which is a cycle; remove that entry, or set its kind if it means a job of another kind',
  fieldPath: '.spec.after',
});

export const AfterStatus = z
  .object({
    state: z
      .enum(['Waiting', 'Met', 'Skipped'])
      .describe(
        'Once the state is Met, the parents have no further effect, unless a parent with until: Ended runs again.',
      ),
    since: time('When the job entered this state.'),
    cause: text(
      1024,
      'The original cause of a skip. It may be a job further up the chain of dependencies.',
    ).optional(),
    causeCode: text(
      63,
      'That cause, for programs: Suspended, Stopped, WaitedTooLong, ParentFailed, ParentDeleted:NAME or Other.',
    ).optional(),
    runsAgain: z
      .boolean()
      .optional()
      .describe(
        'True if a parent with until: Ended has run again, and this job has yet to wait for it again.',
      ),
    parents: z
      .array(
        z.object({
          job: text(40, 'Name of the parent.'),
          state: z
            .enum(['Waiting', 'Ready', 'Succeeded', 'Failed', 'TimedOut'])
            .describe(
              'State of the parent. Succeeded and Failed still count after the parent has been deleted.',
            ),
          attempt: text(
            16,
            'Identifies the attempt of an AdhocJob that has ended. It is "open" while the attempt lasts.',
          ).optional(),
          before: z
            .array(text(40, 'Name of an AdhocJob.'))
            .max(MAX_PARENTS)
            .optional()
            .meta(
              kube({
                description:
                  'The jobs that the parent depends on. An exit handler waits for them too. If the parent is deleted, any job waits for them.',
                list: 'atomic',
              }),
            ),
        }),
      )
      .max(MAX_PARENTS)
      .meta(kube({ description: 'The last observed state of each parent.', list: 'atomic' })),
  })
  .describe('Progress of spec.after.');

export const RetryStatus = z
  .object({
    count: count('How often the job was run again.'),
    at: time('When it was last run again.'),
    of: time('The finishedAt of the previous attempt.'),
  })
  .describe('Set once the job has been run again, with mezzo job retry or as an exit handler.');

export const HandledStop = text(
  MAX_STOP_LENGTH,
  'The last value of the annotation mezzo.dev/stop that Mezzo has handled. That value has no further effect.',
);

export const FollowedBy = z
  .array(text(40, 'Name of a CronJob.'))
  .max(MAX_FOLLOWERS)
  .meta(
    kube({
      description:
        'For a run of a CronJob: the dependent CronJobs that have already created their run after this one, and so create no second run.',
      list: 'atomic',
    }),
  );

export const Following = z
  .array(
    z.object({
      job: text(40, 'Name of the parent.'),
      since: time('Runs of the parent that ended before this time start no run.'),
    }),
  )
  .max(MAX_PARENTS)
  .meta(kube({ description: 'When each entry of spec.after took effect.', list: 'atomic' }));

export const LastRun = z
  .object({
    name: text(253, 'Name of the AdhocJob.'),
    createdAt: time('When it was created.'),
    result: z.enum(['Succeeded', 'Failed']).optional().describe('How it ended.'),
  })
  .describe(
    'The newest run, even if it was deleted. A dependent CronJob reads this field when another of its parents is run manually.',
  );

/** Maximum length of `status.owedRuns` of a CronJob. */
export const MAX_OWED_RUNS = 1000;
