import { expect, test } from '@jest/globals';
import type { WaitCause } from '../../../../common/model/causes/waitCause.ts';
import { pendingFor, roleLimit } from '../../../../test/support/waits.ts';
import { decideLimitSum } from './decideLimitSum.ts';

const LIMIT = [roleLimit('small', { limit: 200, consumed: 300, requested: 100 })];
const sumOf = (why: readonly WaitCause[], inJobs: number, consumed: number) => {
  const { causes } = pendingFor(...why);
  const { rows, all, note } = decideLimitSum({ causes, resource: 'cpus', inJobs, consumed });
  return [rows.map(({ amount }) => amount), all, note];
};

test('quota that is reserved for others gets a row, so the table adds up to the text', () => {
  const held: WaitCause = {
    code: 'HeldForOthers',
    role: 'small',
    resource: 'cpus',
    held: 100,
    largestHolder: undefined,
  };
  expect(sumOf([...LIMIT, held], 200, 200)).toEqual([[100], 300, undefined]);
});

test('consumption that no visible job explains gets a row', () => {
  expect(sumOf(LIMIT, 100, 300)).toEqual([[200], 300, undefined]);
  expect(sumOf(LIMIT, 300, 300)).toEqual([[], 300, undefined]);
});

test('a text that is older than the table is marked', () => {
  expect(sumOf(LIMIT, 200, 200)).toEqual([[], 200, expect.stringContaining('counted 0.3')]);
});
