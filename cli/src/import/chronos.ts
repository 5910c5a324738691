import { ALERTS, noteRest, type UnsupportedFields } from './advice.ts';
import { noteFetched } from './fetched.ts';
import { Fields, isObject, textsIn } from './fields.ts';
import { marathonConstraint } from './marathonConstraint.ts';
import { dockerOptions, noteHostFolders } from './mesosContainer.ts';
import { mesosTemplate } from './mesosTemplate.ts';
import { cronLines, inUtc, parseRepeating, type Repeating } from './repeating.ts';
import { timeZoneOf } from './schedule.ts';
import { type Choices, type Converted, compact, Findings, type JobManifest } from './types.ts';
import { envOf, imageOf, jobNameOf, noteUser, resourcesOf, shell } from './values.ts';

/**
 * Maps Java's short time zone names to IANA names. A name that is not listed is already an IANA
 * name.
 */
const ZONES: { readonly [short: string]: string } = {
  PST: 'America/Los_Angeles',
  PDT: 'America/Los_Angeles',
  MST: 'America/Denver',
  CST: 'America/Chicago',
  EST: 'America/New_York',
  EDT: 'America/New_York',
  GMT: 'Etc/UTC',
  UTC: 'Etc/UTC',
  CET: 'Europe/Paris',
  IST: 'Asia/Kolkata',
  JST: 'Asia/Tokyo',
};

const KNOWN: UnsupportedFields = {
  advice: {
    parents:
      'job dependencies are not supported: combine the steps into one job, or use a workflow engine',
    async: 'a run ends when its program ends',
    softError: 'ignored: every failed run counts as a failure',
    owner: ALERTS,
    highPriority: 'set spec.priority',
    executor: 'programs start without an executor',
  },
  quiet: `
    description ownerName successCount errorCount errorsSinceLastSuccess lastSuccess lastError
    dataProcessingJobType executorFlags taskInfoData epsilon concurrent schedule
    scheduleTimeZone container.type networkInfos networkName
  `,
};

/** If a schedule starts in this year or later, the job is treated as never scheduled. */
const NEVER_YEAR = 2500;

/** Converts a Chronos file: a single job, or a list as returned by `GET /scheduler/jobs`. */
export function importChronos(file: unknown, choices: Choices, now: Date): readonly Converted[] {
  return (Array.isArray(file) ? file : [file]).flatMap((job) =>
    isObject(job) ? convert(new Fields(job), choices, now) : [],
  );
}

function convert(job: Fields, choices: Choices, now: Date): readonly Converted[] {
  const source = job.text('name') ?? '';
  const findings = new Findings();
  const repeating = parseRepeating(job.text('schedule') ?? '');
  if (!job.has('command') || (repeating === undefined && !job.has('parents'))) {
    findings.problem(
      'not a Chronos job: it needs a command and a schedule such as R/2026-01-01T00:00:00Z/PT24H',
    );
    return [{ source, problems: findings.problems, notes: [] }];
  }
  noteUser(job.text('runAsUser'), findings);
  noteFetched([...job.list('uris'), ...job.list('fetch')], findings);
  const spec = adhocSpecOf(job, choices, findings);
  const start = repeating?.start;
  const isNever = start !== undefined && Number(start.iso.slice(0, 4)) >= NEVER_YEAR;
  if (isNever) findings.note('its schedule never triggers: apply the job when you want it to run');
  if (repeating === undefined || repeating.times === 1 || isNever) {
    if (job.isTrue('disabled'))
      findings.note('it was disabled: apply the job only when you want it to run');
    else if (!isNever && start !== undefined && Date.parse(start.iso) > now.getTime())
      findings.note(
        `it was due at ${start.iso}: apply the job at that time, because it runs immediately`,
      );
    noteRest([job], KNOWN, findings);
    return [
      findings.of(source, {
        kind: 'AdhocJob',
        metadata: { name: jobNameOf(source, 'AdhocJob', findings) },
        spec,
      }),
    ];
  }
  return cronJobs(source, job, { repeating, spec, now, findings });
}

function adhocSpecOf(job: Fields, choices: Choices, findings: Findings): JobManifest['spec'] {
  const container = job.at('container');
  const command = job.text('command') ?? '';
  const words = job.texts('arguments');
  const hasShell = job.flag('shell') !== false;
  const variables = job
    .objects('environmentVariables')
    .map((variable) => [variable.text('name') ?? '', variable.text('value') ?? ''] as const);
  noteHostFolders(container.objects('volumes'), findings);
  return compact({
    role: choices.role,
    maxRetries: job.number('retries') ?? 2,
    constraints: job
      .list('constraints')
      .flatMap((constraint) => marathonConstraint(textsIn(constraint), 1, findings)),
    template: mesosTemplate(
      {
        image: imageOf(container.text('image'), choices.image, findings),
        imagePullPolicy: container.isTrue('forcePullImage') ? 'Always' : undefined,
        command: hasShell ? shell([command, ...words].join(' ')) : undefined,
        args: hasShell ? undefined : [...command.split(/\s+/), ...words],
        env: envOf(
          { ...dockerOptions(container, findings), ...Object.fromEntries(variables) },
          findings,
        ),
        resources: resourcesOf({
          cpus: job.amount('cpus', 'cpus') ?? 0.1,
          memMb: job.amount('mem', 'mebibytes') ?? 128,
          diskMb: job.amount('disk', 'mebibytes') ?? 256,
        }),
      },
      findings,
    ),
  });
}

/** Builds one CronJob, or several if a single cron line cannot express all the run times. */
function cronJobs(
  source: string,
  job: Fields,
  parts: {
    readonly repeating: Repeating;
    readonly spec: JobManifest['spec'];
    readonly now: Date;
    readonly findings: Findings;
  },
): readonly Converted[] {
  const { repeating, spec, now, findings } = parts;
  const zone = job.text('scheduleTimeZone') ?? '';
  const timeZone = timeZoneOf(ZONES[zone] ?? zone, findings);
  const given = repeating.start ?? parseRepeating(`R/${now.toISOString()}/P1D`)?.start;
  // If the job has a time zone, the start is read as local time in that zone. The UTC offset
  // written in the start is ignored.
  const start = given === undefined || timeZone !== undefined ? given : inUtc(given);
  const lines = start === undefined ? undefined : cronLines(repeating, start);
  if (lines === undefined)
    findings.problem(
      `cron cannot express ${job.text('schedule')}, because cron repeats the same times every day: choose a period that divides an hour or a day`,
    );
  const isAhead = start !== undefined && Date.parse(start.iso) > now.getTime();
  if (isAhead)
    findings.note(`its schedule starts at ${start.iso}: set spec.suspend to false at that time`);
  else findings.note('the first run waits for the schedule; Chronos started a run immediately');
  if (repeating.times === 0) findings.note('it has no runs left, so it is suspended');
  else if (repeating.times !== undefined) findings.note(`delete it after ${repeating.times} runs`);
  if ((start?.day ?? 0) > 28 && repeating.months > 0 && start?.day !== 31)
    findings.note(`the job does not run in months that have no day ${start?.day}`);
  const suspend = job.isTrue('disabled') || isAhead || repeating.times === 0;
  const collisionPolicy = job.isTrue('concurrent') ? 'Allow' : 'CancelNew';
  const startingDeadlineSeconds = secondsOf(job.text('epsilon'));
  noteRest([job], KNOWN, findings);
  return (lines ?? ['']).map((schedule, index) =>
    findings.of(source, {
      kind: 'CronJob',
      metadata: {
        name: jobNameOf(index === 0 ? source : `${source}-${index + 1}`, 'CronJob', findings),
      },
      spec: compact({
        schedule,
        timeZone: timeZone ?? 'Etc/UTC',
        collisionPolicy,
        catchUp: 'Latest',
        startingDeadlineSeconds,
        suspend: suspend || undefined,
        jobTemplate: { spec },
      }),
    }),
  );
}

/** `PT5M` → 300. */
function secondsOf(period: string | undefined): number | undefined {
  const parsed = period === undefined ? undefined : parseRepeating(`R//${period}`);
  return parsed && (parsed.minutes * 60 + parsed.seconds || undefined);
}
