import { triggerText } from '../../../common/model/cronTrigger.ts';
import { jobWarnings } from '../../../common/model/jobWarnings.ts';
import { type DeclaredParameter, declaredParameters } from '../../../common/model/runParameters.ts';
import type { Call } from '../command.ts';
import type { CronObject, JobObject } from '../objects.ts';
import { type Column, formatTable } from '../table.ts';
import { jobColumns, whyOf } from './show.ts';

const MAX_RUNS = 100;
const MAX_DEFAULT_LENGTH = 40;

function defaultCell({ default: value }: DeclaredParameter): string {
  if (value === undefined) return '(required)';
  return value.length > MAX_DEFAULT_LENGTH
    ? `${value.slice(0, MAX_DEFAULT_LENGTH)}…`
    : value || '""';
}

const PARAMETER_COLUMNS: readonly Column<DeclaredParameter>[] = [
  ['PARAMETER', ({ name }) => name],
  ['DEFAULT', defaultCell],
  ['DESCRIPTION', ({ description }) => description],
];

/** Returns an empty line and the table of a CronJob's parameters, or nothing if it has none. */
export function parameterLines({ spec }: CronObject): readonly string[] {
  const parameters = declaredParameters(spec);
  return parameters.length === 0 ? [] : ['', formatTable(PARAMETER_COLUMNS, parameters)];
}

function skipLines({ status: { skipped = 0, lastSkip } = {} }: CronObject): readonly string[] {
  const last = lastSkip && `, the last at ${lastSkip.at} because ${lastSkip.cause}`;
  return skipped === 0 ? [] : [`skipped runs: ${skipped}${last ?? ''}`];
}

/** A summary of a CronJob: its trigger, state and parameters, and its runs, newest first. */
export function describeCron(
  cron: CronObject,
  runs: readonly JobObject[],
  { now, style }: Call,
): string {
  return [
    `CronJob ${cron.metadata.name}: ${triggerText(cron.spec)}`,
    whyOf(cron),
    ...skipLines(cron),
    ...jobWarnings(cron.status?.conditions).map(({ message }) => `warning: ${message}`),
    ...parameterLines(cron),
    '',
    runs.length === 0 ? 'no runs' : formatTable(jobColumns(now), runs.slice(0, MAX_RUNS), style),
    ...(runs.length > MAX_RUNS
      ? [`and ${runs.length - MAX_RUNS} more; mezzo job list shows all`]
      : []),
  ].join('\n');
}
