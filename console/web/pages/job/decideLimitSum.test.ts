import { expect, test } from '@jest/globals';
import { HELD_FOR_OTHERS } from '../../../../common/model/sharing.ts';
import { decideLimitSum } from './decideLimitSum.ts';

const SUMMARY =
  'role small is at its limit: cpus limit 200m, consumed 300m, one instance needs 100m';
const sumOf = (summary: string, inJobs: number, consumed: number) => {
  const { rows, all, note } = decideLimitSum({ summary, resource: 'cpus', inJobs, consumed });
  return [rows.map(({ amount }) => amount), all, note];
};

test('quota that is reserved for others gets a row, so the table adds up to the text', () => {
  const summary = `${SUMMARY}; role small has 100m cpus ${HELD_FOR_OTHERS}, which counts as consumed`;
  expect(sumOf(summary, 200, 200)).toEqual([[100], 300, undefined]);
});

test('consumption that no visible job explains gets a row', () => {
  expect(sumOf(SUMMARY, 100, 300)).toEqual([[200], 300, undefined]);
  expect(sumOf(SUMMARY, 300, 300)).toEqual([[], 300, undefined]);
});

test('a text that is older than the table is marked', () => {
  expect(sumOf(SUMMARY, 200, 200)).toEqual([[], 200, expect.stringContaining('counted 0.3')]);
});
