import { RUN_FOR } from '../../../common/model/dependencies/round.ts';
import { type ParameterValue, valueFaults } from '../../../common/model/runParameters.ts';
import { isoTime, parseTime } from '../../../common/model/timestamps.ts';
import { decideManualRun, RESULT_KEPT_SECONDS } from '../../../common/schema/cronRun.ts';
import { MESSAGE_OPTION, madeWithCause } from '../cause.ts';
import { type Answer, type Call, type CommandEntry, UsageError } from '../command.ts';
import type { CronObject, JobObject } from '../objects.ts';
import { printNote } from '../terminal.ts';
import { findCron } from './findJob.ts';
import { parameterLines } from './showCron.ts';
import { deadlineOf, follow, resultText, TIMEOUT_OPTION } from './waitCommand.ts';

function parseValue(pair: string): ParameterValue {
  const equals = pair.indexOf('=');
  if (equals < 1) throw new UsageError(`--set ${pair} is not of the form NAME=VALUE`);
  return { name: pair.slice(0, equals), value: pair.slice(equals + 1) };
}

/** Returns the annotation that gives a manual run the time of `--scheduled-time`. */
function timeAnnotation({ options: { scheduledTime: time } }: Call): object {
  if (typeof time !== 'string') return {};
  const day = /^(\d{4}-\d\d-\d\d)T\d\d:\d\d(:\d\d)?(Z|[+-]\d\d:\d\d)$/.exec(time)?.[1];
  // The parser would take 30 February for a day in March.
  if (
    day === undefined ||
    Number.isNaN(parseTime(time)) ||
    !isoTime(parseTime(day)).startsWith(day)
  )
    throw new UsageError(
      `--scheduled-time ${time} is not a time with a zone, such as 2026-03-01T02:00:00Z`,
    );
  return { [RUN_FOR]: isoTime(parseTime(time)) };
}

type RunSpec = CronObject['spec']['jobTemplate']['spec'];

/** Extends a short time to live, which would delete the run before its result is read. */
const withResultKept = (spec: RunSpec): RunSpec =>
  (spec.ttlSecondsAfterFinished ?? Infinity) < RESULT_KEPT_SECONDS
    ? { ...spec, ttlSecondsAfterFinished: RESULT_KEPT_SECONDS }
    : spec;

async function run(call: Call): Promise<Answer> {
  const { cluster, args, options } = call;
  const { set, wait, timeout, force } = options;
  const values = typeof set === 'object' ? set.map(parseValue) : [];
  if (timeout !== undefined && wait !== true) throw new UsageError('--timeout needs --wait');
  const timed = timeAnnotation(call);
  const untilMs = deadlineOf(call);
  const cron = await findCron(cluster, args[0] ?? '');
  const decided = decideManualRun(cron, values, { random: Math.random(), insists: force === true });
  if (!decided.ok) {
    const table = valueFaults(cron.spec, values).length === 0 ? [] : parameterLines(cron);
    const advice = table.length === 0 ? [] : [...table, '', 'set each with --set NAME=VALUE'];
    throw new Error(
      [`${cron.metadata.name} was not started: ${decided.refusal}`, ...advice].join('\n'),
    );
  }
  const { metadata, spec } = decided.value;
  const manifest = {
    ...decided.value,
    metadata: { ...metadata, annotations: { ...metadata.annotations, ...timed } },
    spec: wait === true ? withResultKept(spec) : spec,
  };
  const created = (await cluster.create(madeWithCause(manifest, call))) as JobObject;
  const started = `started ${created.metadata.name}`;
  if (wait !== true) return { text: started, data: created };
  printNote(started);
  const result = await follow(cluster, created, untilMs);
  return { text: resultText(result), data: result.job, failed: result.state !== 'done' };
}

export const RUN_COMMAND: CommandEntry = {
  usage: 'job run <cron>',
  does: 'starts a run of a CronJob now, as an AdhocJob created from its template',
  options: [
    ['--set <name=value>', 'value of a parameter; may be repeated', 'repeatable'],
    [
      '--scheduled-time <time>',
      'MEZZO_SCHEDULED_TIME of this run and the runs that depend on it, such as 2026-03-01T02:00:00Z; defaults to now',
    ],
    ['--force', 'starts the run beside an active one, although spec.collisionPolicy is not Allow'],
    ['--wait', 'waits for the result; exit code 1 if the run failed, is stalled or takes too long'],
    TIMEOUT_OPTION,
    MESSAGE_OPTION,
  ],
  run,
};
