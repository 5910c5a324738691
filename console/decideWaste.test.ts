import { expect, test } from '@jest/globals';
import { decideWaste } from './decideWaste.ts';

test('sorts rows by unused amount, largest first, and omits rows that have nothing unused', () => {
  const rows = [
    { name: 'b', allocated: 10, used: 8 },
    { name: 'borrows', allocated: 10, used: 30 },
    { name: 'a', allocated: 10, used: 1 },
  ];
  const { rows: shown, unused } = decideWaste(rows);
  expect([shown.map(({ name }) => name), unused]).toEqual([['a', 'b'], 11]);
});
