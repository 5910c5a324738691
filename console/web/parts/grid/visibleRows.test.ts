import { expect, test } from '@jest/globals';
import { visibleRows } from './visibleRows.ts';

test.each([
  ['at the top', { top: -100, height: 800 }, { from: 0, to: 37 }],
  ['in the middle', { top: 28_000, height: 280 }, { from: 988, to: 1_022 }],
  ['at the end', { top: 1_399_900, height: 280 }, { from: 49_984, to: 50_000 }],
  [
    'beyond the end, after many rows have gone',
    { top: 9e9, height: 280 },
    { from: 49_999, to: 50_000 },
  ],
])('%s', (_, view, expected) => {
  expect(visibleRows(50_000, 28, view)).toEqual(expected);
});

test('returns an empty range when there are no rows', () => {
  expect(visibleRows(0, 28, { top: 0, height: 100 })).toEqual({ from: 0, to: 0 });
});
