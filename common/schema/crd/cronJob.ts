import { z } from 'zod';
import { MAX_PARAMETER_LENGTH, MAX_PARAMETERS } from '../../model/runParameters.ts';
import { AdhocJobSpec, Parameter } from './adhocJob.ts';
import { Allowance, InheritedRole } from './allowance.ts';
import { bornUnobserved, StatusBase } from './common.ts';
import { CRON_FIELDS, RANGE_MUST, SCHEDULE_MUST, SHORTHANDS } from './cronFields.ts';
import {
  after,
  Following,
  LastRun,
  MAX_OWED_RUNS,
  MAX_PARENTS,
  notAfterItself,
} from './dependencies.ts';
import { celString, count, jobName, labels, patterned, seconds, text, time } from './fields.ts';
import { type CelRule, kube } from './kubeMeta.ts';
import { Notify, Outbox, Receivers } from './notifications.ts';
import { Sizing } from './sizing.ts';

const scheduleRules: readonly CelRule[] = [
  {
    rule: "!self.contains('TZ=')",
    message: 'may not name a time zone; set spec.timeZone',
  },
  {
    rule: `self.matches(${celString(SHORTHANDS)}) || self.split(' ').size() == 5`,
    message: SCHEDULE_MUST,
  },
  {
    rule: "self.findAll('[0-9]+-[0-9]+').all(r, int(r.split('-')[0]) <= int(r.split('-')[1]))",
    message: RANGE_MUST,
  },
  ...CRON_FIELDS.map(({ pattern, must }, index) => ({
    rule: `self.split(' ').size() != 5 || self.split(' ')[${index}].matches(${celString(pattern)})`,
    message: must,
  })),
];

const ONE_TRIGGER =
  'must have exactly one trigger: schedule, after (other CronJobs) or onDemand: true';

/** CEL rules on `spec`: it has one trigger, and follows only CronJobs. */
export const triggerRules: readonly CelRule[] = [
  {
    rule:
      '(has(self.schedule) ? 1 : 0) + (has(self.after) && self.after.size() > 0 ? 1 : 0) + ' +
      '(has(self.onDemand) && self.onDemand ? 1 : 0) == 1',
    message: ONE_TRIGGER,
  },
  {
    rule: "!has(self.after) || self.after.all(a, (!has(a.kind) || a.kind == 'CronJob') && (!has(a.until) || a.until != 'Ready'))",
    message:
      'may name only CronJobs, until Succeeded or Ended; to let each run wait for another kind of job, use spec.jobTemplate.spec.after',
    fieldPath: '.after',
  },
  {
    rule: `!has(self.after) || !has(self.jobTemplate.spec.after) || self.after.size() + self.jobTemplate.spec.after.size() <= ${MAX_PARENTS}`,
    message: `may have at most ${MAX_PARENTS} entries together with spec.jobTemplate.spec.after`,
    fieldPath: '.after',
  },
];

const DeclaredParameter = z.object({
  name: Parameter.shape.name,
  description: text(
    1024,
    'Explanation of the parameter for the person who starts a run.',
  ).optional(),
  default: text(
    MAX_PARAMETER_LENGTH,
    'Value for a run that does not set the parameter. Without a default, the parameter is required.',
  ).optional(),
});

export const CronJobSpec = z
  .object({
    schedule: z
      .string()
      .min(1)
      .max(256)
      .meta(
        kube({
          description:
            'When runs start, in timeZone: minute, hour, day of the month, month, day of the week. If neither day field is * or */1, it is enough that a day matches one of the two.',
          rules: scheduleRules,
        }),
      )
      .optional(),
    after: after(
      'CronJobs to wait for, instead of a schedule. A run starts when their runs for the same scheduled time have ended.',
    ),
    onDemand: z
      .boolean()
      .optional()
      .describe('If true, the job has no schedule, and runs start only on request.'),
    parameters: z
      .array(DeclaredParameter)
      .max(MAX_PARAMETERS)
      .optional()
      .meta(
        kube({
          description:
            'Parameters that a run can be started with. Its instances get them as environment variables.',
          list: { keys: ['name'] },
        }),
      ),
    timeZone: patterned(
      {
        maxLength: 64,
        pattern: /^[A-Za-z][A-Za-z0-9_+-]*(\/[A-Za-z0-9_+-]+)*$/,
        must: 'must be the name of a time zone such as Etc/UTC or Europe/Rome',
      },
      'Time zone of the schedule, by its name in the IANA database.',
    )
      .optional()
      .meta(kube({ default: 'Etc/UTC' })),
    collisionPolicy: z
      .enum(['CancelNew', 'KillExisting', 'Allow'])
      .optional()
      .meta(
        kube({
          description:
            'What happens when a run is due and an earlier one still runs: CancelNew skips the new run, ' +
            'KillExisting stops the earlier one first, Allow runs both. Only Allow lets a requested run start beside an active one.',
          default: 'CancelNew',
        }),
      ),
    startingDeadlineSeconds: seconds(
      1,
      604_800,
      'A run that cannot start within this time counts as missed; no limit when left out.',
    ).optional(),
    catchUp: z
      .enum(['Skip', 'Latest', 'All'])
      .optional()
      .meta(
        kube({
          description:
            'Which missed runs are started late after an outage: none, the latest, or all up to maxCatchUpRuns.',
          default: 'Latest',
        }),
      ),
    maxCatchUpRuns: z
      .int()
      .min(1)
      .max(100)
      .optional()
      .meta(
        kube({
          description:
            'Maximum number of missed runs to start when catchUp is All. Older runs are skipped.',
          default: 10,
        }),
      ),
    suspend: z
      .boolean()
      .optional()
      .meta(
        kube({
          description:
            'If true, no new runs start automatically. A job with onDemand also refuses requests for runs. Active runs continue.',
          default: false,
        }),
      ),
    historyLimits: z
      .object({
        succeeded: z
          .int()
          .min(0)
          .max(100)
          .optional()
          .meta(kube({ description: 'Number of successful runs to keep.', default: 3 })),
        failed: z
          .int()
          .min(0)
          .max(100)
          .optional()
          .meta(kube({ description: 'Number of failed runs to keep.', default: 3 })),
      })
      .optional()
      .meta(
        kube({
          description:
            'How many ended runs are kept. Manual runs are counted apart from scheduled runs, and are kept for at least one minute after their end.',
          default: {},
        }),
      ),
    notify: Notify,
    jobTemplate: z
      .object({
        labels: labels(32, 'Labels of these AdhocJobs.').optional(),
        spec: AdhocJobSpec,
      })
      .describe('Template of the AdhocJob of each run.'),
  })
  .refine(
    (spec) => [spec.schedule, spec.after?.length, spec.onDemand].filter(Boolean).length === 1,
    ONE_TRIGGER,
  )
  .meta(kube({ description: 'When runs start, and what they run.', rules: triggerRules }));

const OwedRuns = z
  .array(
    z.object({
      name: text(253, 'Name that the run will have.'),
      time: time('Its scheduled time.'),
      origin: text(
        600,
        'The manual run that this run depends on, as CRONJOB/RUN/UID. It ends in /timed if the user chose the time of that run.',
      ).optional(),
      parameters: z
        .array(Parameter.extend({ name: text(256, 'Name of the parameter.') }))
        .max(MAX_PARAMETERS)
        .meta(kube({ description: 'The values that it takes from its parents.', list: 'atomic' })),
    }),
  )
  .max(MAX_OWED_RUNS)
  .meta(
    kube({
      description:
        'Runs that wait for their parents and lead to an exit handler (until: Ended). They are created even if the runs of the parents are deleted.',
      list: 'atomic',
    }),
  );

export const CronJobStatus = StatusBase.extend({
  lastScheduleTime: time('Last scheduled start that was handled.').optional(),
  lastRunTime: time('When the newest run was created, by any trigger or manually.').optional(),
  lastSuccessfulTime: time('When a run last succeeded.').optional(),
  observedSchedule: text(
    512,
    'Time zone and schedule that this status was computed from.',
  ).optional(),
  scheduleSince: time(
    'When the schedule was first seen; no run is started for earlier times.',
  ).optional(),
  following: Following.optional(),
  lastRun: LastRun.optional(),
  owedRuns: OwedRuns.optional(),
  waitingScheduleTime: time('A scheduled start that waits for an earlier run to end.').optional(),
  queuedScheduleTimes: z
    .array(time('A scheduled start.'))
    .max(100)
    .optional()
    .meta(
      kube({
        description:
          'Further scheduled starts that are queued after the one in waitingScheduleTime, oldest first.',
        list: 'atomic',
      }),
    ),
  madeUpUntil: time(
    'End of the period whose missed runs are being caught up. Runs scheduled after it wait until the missed runs have started.',
  ).optional(),
  nextScheduleTime: time('The next scheduled start.').optional(),
  missed: count('Runs that were due and never started, for any reason.').optional(),
  skipped: count(
    'The missed runs that no suspension caused. Such a run was too late, met an active run, or ended before any of its Pods ran.',
  ).optional(),
  lastSkip: z
    .object({ at: time('When it was skipped.'), cause: text(1024, 'Why it was skipped.') })
    .describe('The last run that is counted in skipped.')
    .optional(),
  active: z
    .array(text(253, 'Name of an AdhocJob.'))
    .max(100)
    .optional()
    .meta(kube({ description: 'Running AdhocJobs.', list: 'atomic' })),
  activeCount: count('Number of running AdhocJobs.').optional(),
  sizing: Sizing.optional(),
  role: InheritedRole.optional(),
  allowance: Allowance.optional(),
  receivers: Receivers,
  notices: Outbox.optional(),
});

export const CronJob = z.object({ spec: CronJobSpec, status: bornUnobserved(CronJobStatus) }).meta(
  kube({
    description:
      'Starts an AdhocJob at the times of a schedule, after other CronJobs, or on demand.',
    rules: [
      notAfterItself('CronJob'),
      jobName(
        29,
        'the names of its runs, which end in - and up to ten digits, stay within 40 characters',
      ),
    ],
  }),
);
