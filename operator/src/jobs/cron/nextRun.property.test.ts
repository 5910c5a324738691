import { expect, test } from '@jest/globals';
import { CronExpressionParser } from 'cron-parser';
import * as fc from '../../../../test/support/fastCheck.ts';
import { parseSchedule } from './nextRun.ts';

/** A value, a range or a step that stays between `min` and `max`. */
function item(min: number, max: number): fc.Arbitrary<string> {
  const value = fc.integer({ min, max });
  const range = fc.tuple(value, value).map((ends) => ends.toSorted((a, b) => a - b).join('-'));
  const step = fc.tuple(range, fc.integer({ min: 1, max: 12 })).map((parts) => parts.join('/'));
  return fc.oneof(value.map(String), range, step);
}

/**
 * Generates one cron field. If the field is a list, its two items come from different halves of the
 * range, because the reference parser rejects overlaps.
 */
function field(min: number, max: number, ...more: readonly string[]): fc.Arbitrary<string> {
  const middle = Math.floor((min + max) / 2);
  const list = fc.tuple(item(min, middle), item(middle + 1, max)).map((items) => items.join(','));
  return fc.oneof(fc.constant('*'), fc.constantFrom('*/2', '3/4', ...more), item(min, max), list);
}

const schedules = fc
  .tuple(
    field(0, 59),
    field(0, 23),
    field(1, 31, 'L', '29', '31'),
    field(1, 12, 'FEB', 'jun-Sep'),
    field(0, 6, '7', '5-7', 'MON-FRI'),
  )
  .map((fields) => fields.join(' '));

// The range includes the year 2100, which is not a leap year.
const times = fc.integer({ min: Date.UTC(2020, 0), max: Date.UTC(2110, 0) });

const RUNS = 4;

/** This function and `oracleTimes` both return no times for a schedule that never fires. */
function ourTimes(schedule: string, fromMs: number): readonly number[] {
  const parsed = parseSchedule(schedule, 'Etc/UTC');
  if (!parsed.ok) return [];
  let atMs = fromMs;
  return Array.from({ length: RUNS }, () => (atMs = parsed.value(atMs) ?? Number.NaN));
}

function oracleTimes(schedule: string, fromMs: number): readonly number[] {
  try {
    // A weekday with a step ends on Saturday in Kubernetes, and on Sunday in cron-parser.
    const explicit = schedule.replace(/ 3\/4$/, ' 3-6/4');
    const expression = CronExpressionParser.parse(explicit, { currentDate: fromMs, tz: 'UTC' });
    return expression.take(RUNS).map((date) => date.getTime());
  } catch (error) {
    if (String(error).includes('Invalid explicit day of month')) return [];
    throw error;
  }
}

test('in UTC a schedule fires at the same times as in cron-parser', () => {
  fc.assert(
    fc.property(schedules, times, (schedule, fromMs) => {
      expect(ourTimes(schedule, fromMs)).toEqual(oracleTimes(schedule, fromMs));
    }),
    { numRuns: 1_000 },
  );
});
