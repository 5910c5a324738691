import { CronExpressionParser } from 'cron-parser';
import { ok, type Result, refuse } from './result.ts';

/** The values of a schedule's five fields. */
export interface CronFields {
  /** Minutes and hours are sorted in ascending order. */
  readonly minutes: readonly number[];
  readonly hours: readonly number[];
  readonly months: ReadonlySet<number>;
  /** Days of the month. Undefined means any day. */
  readonly days: ReadonlySet<number> | undefined;
  /** `L`: the last day of the month, whichever that is. */
  readonly lastDay: boolean;
  /** Days of the week, where 0 is Sunday. Undefined means any day. */
  readonly weekdays: ReadonlySet<number> | undefined;
}

const SHORTHANDS: Readonly<Record<string, string>> = {
  '@yearly': '0 0 1 1 *',
  '@annually': '0 0 1 1 *',
  '@monthly': '0 0 1 * *',
  '@weekly': '0 0 * * 0',
  '@daily': '0 0 * * *',
  '@hourly': '0 * * * *',
};

/**
 * Matches one list item: a value or a range, with an optional step. cron-parser also accepts `H`,
 * `?`, `5L` and `1#2`, but `CronFields` cannot express them.
 */
const itemPattern = (value: string): RegExp =>
  new RegExp(`^(\\*|(${value})(-(${value}))?)(/[0-9]{1,4})?$`, 'i');
const NUMBERS = itemPattern('[0-9]{1,2}');
const NUMBERS_OR_NAMES = itemPattern('[0-9]{1,2}|[a-z]{3}');

/** The five fields in schedule order, keyed by their cron-parser names. */
const FIELDS = {
  minute: { name: 'minute', values: '0 to 59', pattern: NUMBERS },
  hour: { name: 'hour', values: '0 to 23', pattern: NUMBERS },
  dayOfMonth: { name: 'day of the month', values: '1 to 31', pattern: NUMBERS },
  month: { name: 'month', values: '1 to 12', pattern: NUMBERS_OR_NAMES },
  dayOfWeek: { name: 'day of the week', values: '0 to 7', pattern: NUMBERS_OR_NAMES },
} as const;

type Field = keyof typeof FIELDS;

/** Without these options cron-parser reads the clock and draws a random number. */
const PURE = { currentDate: 0, tz: 'UTC', hashSeed: 'unused' };

/**
 * Reads the five fields of a schedule, or a shorthand such as `@daily`.
 * Errors: a sentence that names the wrong field.
 * Source: crontab(5), as Kubernetes and Aurora read it; `L` for the last day of the month is an
 * addition.
 */
export function readCronFields(schedule: string): Result<CronFields, string> {
  const known = SHORTHANDS[schedule];
  if (schedule.startsWith('@') && known === undefined)
    return refuse(`must be one of ${Object.keys(SHORTHANDS).join(', ')}`);
  const texts = (known ?? schedule).trim().split(/\s+/);
  if (texts.length !== 5)
    return refuse('must have five fields: minute hour day-of-month month day-of-week');
  const [minute = '', hour = '', day = '', month = '', weekday = ''] = texts;
  const lastDay = day.toUpperCase() === 'L';
  const minutes = readField(minute, 'minute');
  if (!minutes.ok) return minutes;
  const hours = readField(hour, 'hour');
  if (!hours.ok) return hours;
  const days = readField(lastDay ? '*' : day, 'dayOfMonth');
  if (!days.ok) return days;
  const months = readField(month, 'month');
  if (!months.ok) return months;
  const weekdays = readField(weekday, 'dayOfWeek');
  if (!weekdays.ok) return weekdays;
  const fields: CronFields = {
    minutes: minutes.value,
    hours: hours.value,
    months: new Set(months.value),
    days: isUnrestricted(day) ? undefined : new Set(lastDay ? [] : days.value),
    lastDay,
    // Sunday is 0 and 7.
    weekdays: isUnrestricted(weekday)
      ? undefined
      : new Set(weekdays.value.map((value) => value % 7)),
  };
  return hasAnyDay(fields) ? ok(fields) : refuse('never fires: none of its months has such a day');
}

/**
 * True if a day field leaves the choice of days to the other day field. That depends on how it is
 * written: `1-31` is a restriction, although it includes every day.
 * Source: robfig/cron v3 `getRange` (`starBit`), which Kubernetes uses.
 */
const isUnrestricted = (text: string): boolean =>
  text.split(',').some((item) => /^\*(\/0*1)?$/.test(item));

/**
 * The values of one field, ascending. Lists are read item by item, because cron-parser refuses a
 * list whose items overlap, such as `1-5,3`.
 */
function readField(text: string, field: Field): Result<readonly number[], string> {
  const { name, pattern } = FIELDS[field];
  const values = new Set<number>();
  for (const item of text.split(',')) {
    const itemValues = pattern.test(item) ? readItem(item, field) : undefined;
    if (itemValues === undefined)
      return refuse(`cannot be read: its ${name} \`${item}\` ${describeMistake(item, field)}`);
    for (const value of itemValues) values.add(value);
  }
  return ok([...values].toSorted((left, right) => left - right));
}

function describeMistake(item: string, field: Field): string {
  const { values, pattern } = FIELDS[field];
  const [, , from, , to] = pattern.exec(item) ?? [];
  const isBackwards = to !== undefined && readItem(`${to}-${from}`, field) !== undefined;
  return isBackwards && readItem(`${from}-${to}`, field) === undefined
    ? 'runs backwards; write it as a list of ranges that go forwards, such as FRI-SUN,MON or DEC,JAN-FEB'
    : `must be *, a value from ${values}, a range such as 1-5 or a step such as */5`;
}

/** Matches `SUN` at the end of a range that starts on another day, where it means 7. */
const SUNDAY_AT_END = /(?<=^(?!sun|0+-)\w+-)sun/i;

/** Matches a weekday with a step and no end, such as `MON/2`. Kubernetes ends it on Saturday. */
const STEP_WITHOUT_END = /^(0?[0-6]|[a-z]{3})(?=\/)/i;

/** The values of one item; undefined when cron-parser refuses it. */
function readItem(item: string, field: Field): readonly number[] | undefined {
  // Fill the other fields with 1: it is valid in every field, and month 1 (January) has all 31
  // days.
  const text =
    field === 'dayOfWeek'
      ? item.replace(SUNDAY_AT_END, '7').replace(STEP_WITHOUT_END, '$1-6')
      : item;
  const expression = Object.keys(FIELDS).map((other) => (other === field ? text : '1'));
  try {
    return CronExpressionParser.parse(expression.join(' '), PURE).fields[field].values.map(Number);
  } catch {
    return undefined;
  }
}

/** Number of days in each month of a leap year. */
const DAYS_IN_MONTH = [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

function hasAnyDay({ days, lastDay, weekdays, months }: CronFields): boolean {
  if (days === undefined || lastDay || weekdays !== undefined) return true;
  const first = Math.min(...days);
  return [...months].some((month) => first <= (DAYS_IN_MONTH[month - 1] ?? 0));
}
