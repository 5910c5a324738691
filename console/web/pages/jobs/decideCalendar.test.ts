import { expect, test } from '@jest/globals';
import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import { decideCalendar } from './decideCalendar.ts';

const HOUR = 3_600_000;
const job = (name: string, next?: number, paused = false): FeedRows['jobs'] =>
  ({ job: name, next, paused }) as FeedRows['jobs'];

test('groups cron jobs by the hour of their next start', () => {
  const { hours, suspended } = decideCalendar([
    job('CronJob/a/late', 5 * HOUR + 5),
    job('CronJob/a/second', 2 * HOUR + 30),
    job('CronJob/a/first', 2 * HOUR + 10),
    job('CronJob/a/off', 2 * HOUR, true),
    job('ServiceJob/a/web'),
  ]);
  expect(hours.map(({ startMs, jobs }) => [startMs / HOUR, jobs.map((row) => row.job)])).toEqual([
    [2, ['CronJob/a/first', 'CronJob/a/second']],
    [5, ['CronJob/a/late']],
  ]);
  expect(suspended.map((row) => row.job)).toEqual(['CronJob/a/off']);
});
