import { expect, test } from '@jest/globals';
import { nextStarts } from './nextStarts.ts';
import { inZone } from './schedule.ts';

test("start times are computed in the schedule's time zone", () => {
  const starts = nextStarts('30 2 * * *', 'Europe/Rome', Date.parse('2026-12-24T03:00:00Z'), 2);
  expect(starts.map((ms) => new Date(ms).toISOString())).toEqual([
    '2026-12-25T01:30:00.000Z',
    '2026-12-26T01:30:00.000Z',
  ]);
  expect(inZone(starts[0] ?? 0, 'Europe/Rome')).toBe('Fri 25 Dec 02:30');
});

test('an invalid schedule or time zone has no start times', () => {
  expect(nextStarts('every day', 'Etc/UTC', 0, 3)).toEqual([]);
  expect(nextStarts('@daily', 'Nowhere/Land', 0, 3)).toEqual([]);
});
