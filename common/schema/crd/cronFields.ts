/**
 * The schedule syntax that the API server accepts. It is kept apart from the schemas because the
 * CLI uses it too and does not include zod.
 */

export const SHORTHANDS = '^@(yearly|annually|monthly|weekly|daily|hourly)$';

export const SCHEDULE_MUST =
  'must be five fields separated by single spaces (minute, hour, day of the month, month, day of the week), ' +
  'such as 30 2 * * MON-FRI, or one of @hourly, @daily, @weekly, @monthly, @yearly';

export const RANGE_MUST = 'a range must begin with the smaller value; write 50-59,0-10 for 50-10';

/** One field of a schedule: values, ranges, steps and lists of them. */
const patternOf = (value: string): string => {
  const item = `(\\*|${value}(-${value})?)(/[1-9][0-9]*)?`;
  return `^${item}(,${item})*$`;
};

const MONTHS = 'JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC';
const DAYS = 'SUN|MON|TUE|WED|THU|FRI|SAT';

interface CronField {
  /** Regular expression in RE2 syntax. */
  readonly pattern: string;
  readonly must: string;
}

const field = (name: string, pattern: string, allowed: string): CronField => ({
  pattern,
  must: `${name} must be *, ${allowed}, a range, a step such as */5, or a list of these`,
});

export const CRON_FIELDS: readonly CronField[] = [
  field('minute (first field)', patternOf('[0-5]?[0-9]'), '0 to 59'),
  field('hour (second field)', patternOf('(2[0-3]|[01]?[0-9])'), '0 to 23'),
  field(
    'day of the month (third field)',
    `${patternOf('(3[01]|[12][0-9]|0?[1-9])')}|^L$`,
    '1 to 31 (or L alone, for the last day)',
  ),
  field(
    'month (fourth field)',
    patternOf(`(1[0-2]|0?[1-9]|(?i:${MONTHS}))`),
    '1 to 12 or JAN to DEC',
  ),
  field(
    'day of the week (fifth field)',
    patternOf(`([0-7]|(?i:${DAYS}))`),
    '0 to 7 (Sunday is 0 and 7) or SUN to SAT',
  ),
];
