import { ALERTS, forAll, noteRest, type UnsupportedFields } from './advice.ts';
import { afterParents, onDemand, type Parent, type Trigger } from './chronosParents.ts';
import { dependencyOrder } from './dependencyOrder.ts';
import { urisOf } from './fetched.ts';
import { Fields, textsIn } from './fields.ts';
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
    async: 'a run ends when its program ends',
    owner: ALERTS,
    highPriority: 'set spec.priority',
    ...forAll('executor executorFlags taskInfoData', 'programs start without an executor'),
    ...forAll(
      'networkInfos networkName',
      "each task has its own IP address, in the cluster's network",
    ),
  },
  quiet: `
    description ownerName successCount errorCount errorsSinceLastSuccess lastSuccess lastError
    dataProcessingJobType epsilon concurrent schedule softError disabled
    scheduleTimeZone container.type
  `,
};

/** If a schedule starts in this year or later, the job is treated as never scheduled. */
const NEVER_YEAR = 2500;

interface Context {
  readonly choices: Choices;
  readonly now: Date;
  readonly cycles: ReadonlyMap<string, string>;
  /** Collects the converted jobs by their names in Chronos. */
  readonly parents: Map<string, Parent>;
  /** Collects the name in Chronos of each object, by its kind and name. */
  readonly sources: Map<string, string>;
}

const sourceOf = (job: Fields): string => job.text('name') ?? '';

/**
 * Converts Chronos jobs, parents first. The input is a job, a list as returned by
 * `GET /scheduler/jobs`, or a list of such files.
 */
export function importChronos(files: unknown, choices: Choices, now: Date): readonly Converted[] {
  const jobs = [files].flat(2).map((job) => new Fields(job));
  const { order, cycles } = dependencyOrder(
    new Map(jobs.map((job) => [sourceOf(job), job.texts('parents')])),
  );
  const ranks = new Map(order.map((source, rank) => [source, rank]));
  const rankOf = (job: Fields): number => ranks.get(sourceOf(job)) ?? 0;
  const context: Context = { choices, now, cycles, parents: new Map(), sources: new Map() };
  return jobs.toSorted((a, b) => rankOf(a) - rankOf(b)).flatMap((job) => convert(job, context));
}

function convert(job: Fields, context: Context): readonly Converted[] {
  const source = sourceOf(job);
  const findings = new Findings();
  const { kind, parts, times } = triggerOf(job, context, findings);
  noteUser(job.text('runAsUser'), findings);
  const run = adhocSpecOf(job, context.choices, findings);
  const common = kind === 'CronJob' ? cronFieldsOf(job, run, findings) : run;
  noteRest([job], KNOWN, findings);
  const names = parts.map((_, index) =>
    jobNameOf({ text: source, part: index + 1 }, kind, findings),
  );
  for (const key of names.map((name) => `${kind}/${name}`)) {
    const twin = context.sources.get(key);
    if (twin === undefined) context.sources.set(key, source);
    else findings.problem(`the job would have the same name as ${twin}; rename one of them`);
  }
  const converted = names.map((name, index) =>
    findings.of(source, {
      kind,
      metadata: { name },
      spec: compact({ ...parts[index], ...common }),
    }),
  );
  const isWritten = findings.problems.length === 0;
  context.parents.set(source, { kind, names, times, isWritten, isSoft: job.isTrue('softError') });
  return isWritten ? converted : converted.slice(-1);
}

function cronFieldsOf(job: Fields, spec: JobManifest['spec'], findings: Findings): object {
  const isDisabled = job.isTrue('disabled');
  if (isDisabled)
    findings.note('it was disabled: no run starts until you set spec.suspend to false');
  return compact({
    collisionPolicy: job.isTrue('concurrent') ? 'Allow' : 'CancelNew',
    suspend: isDisabled || undefined,
    jobTemplate: { spec },
  });
}

const ONCE: Trigger = { kind: 'AdhocJob', parts: [{}] };

function triggerOf(job: Fields, { now, cycles, parents }: Context, findings: Findings): Trigger {
  const refused = (problem: string): Trigger => {
    findings.problem(problem);
    return ONCE;
  };
  const cycle = cycles.get(sourceOf(job));
  if (cycle !== undefined)
    return refused(`its parents form a cycle (${cycle}): remove one of them`);
  if (!job.has('command') && !job.at('container').has('image'))
    return refused('not a Chronos job: it needs a command or a container');
  if (job.list('parents').length > 0) {
    if (job.has('schedule')) findings.note('its schedule is ignored, because it has parents');
    return afterParents(job, parents, findings);
  }
  // Without a schedule and without parents, Chronos ran a job once.
  const usual = job.peek('parents') === undefined ? 'R1//P1D' : '';
  const repeating = parseRepeating(job.text('schedule') ?? usual);
  if (repeating === undefined)
    return refused(
      'not a Chronos job: it needs a list of parents, or a schedule such as R/2026-01-01T00:00:00Z/PT24H',
    );
  const start = repeating.start?.iso ?? '';
  if (Number(start.slice(0, 4)) >= NEVER_YEAR)
    return onDemand('its schedule never triggers', findings);
  if (repeating.times !== 1) return scheduled(job, { repeating, now }, findings);
  if (job.isTrue('disabled')) return onDemand('it was to run once', findings);
  if (Date.parse(start) > now.getTime())
    findings.note(
      `it was due at ${start}: apply the job at that time, because it runs immediately`,
    );
  return ONCE;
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
        command: hasShell && command !== '' ? shell([command, ...words].join(' ')) : undefined,
        args: hasShell && command !== '' ? undefined : [...(command.match(/\S+/g) ?? []), ...words],
        fetch: urisOf(job, findings),
        env: envOf(
          { ...dockerOptions(container, findings), ...Object.fromEntries(variables) },
          findings,
        ),
        // Chronos also uses its defaults for an amount of 0.
        resources: resourcesOf({
          cpus: job.amount('cpus', 'cpus') || 0.1,
          memMb: job.amount('mem', 'mebibytes') || 128,
          diskMb: job.amount('disk', 'mebibytes') || 256,
        }),
      },
      findings,
      container,
    ),
  });
}

/** Returns one schedule, or several if a single cron line cannot express all the run times. */
function scheduled(
  job: Fields,
  { repeating, now }: { readonly repeating: Repeating; readonly now: Date },
  findings: Findings,
): Trigger {
  const zone = job.text('scheduleTimeZone') ?? '';
  const timeZone = timeZoneOf(ZONES[zone] ?? zone, findings);
  const given = repeating.start ?? parseRepeating(`R/${now.toISOString()}/P1D`)?.start;
  // If the job has a time zone, the start is read as local time in that zone. The UTC offset
  // written in the start is ignored.
  const start = given === undefined || timeZone !== undefined ? given : inUtc(given);
  const lines = start === undefined ? undefined : cronLines(repeating, start);
  const reason =
    repeating.seconds > 0
      ? 'cron starts runs only at full minutes: choose a period of whole minutes, or use a service with a daemon process'
      : 'cron repeats the same times every day: choose a period that divides an hour or a day';
  if (lines === undefined)
    findings.problem(`cron cannot express ${job.text('schedule')}, because ${reason}`);
  const isAhead = start !== undefined && Date.parse(start.iso) > now.getTime();
  if (isAhead)
    findings.note(`its schedule starts at ${start.iso}: set spec.suspend to false at that time`);
  else findings.note('the first run waits for the schedule; Chronos started a run immediately');
  if (repeating.times === 0) findings.note('it has no runs left, so it is suspended');
  else if (repeating.times !== undefined) findings.note(`delete it after ${repeating.times} runs`);
  if ((start?.day ?? 0) > 28 && repeating.months > 0 && start?.day !== 31)
    findings.note(`the job does not run in months that have no day ${start?.day}`);
  const fields = {
    timeZone: timeZone ?? 'Etc/UTC',
    catchUp: 'Latest',
    startingDeadlineSeconds: secondsOf(job.text('epsilon')),
    suspend: isAhead || repeating.times === 0 || undefined,
  };
  const parts = (lines ?? ['']).map((schedule) => ({ schedule, ...fields }));
  return { kind: 'CronJob', parts, times: `${lines?.join('; ')} in ${fields.timeZone}` };
}

/** `PT5M` → 300. */
function secondsOf(period: string | undefined): number | undefined {
  const parsed = period === undefined ? undefined : parseRepeating(`R//${period}`);
  return parsed && (parsed.minutes * 60 + parsed.seconds || undefined);
}
