import { expect, test } from '@jest/globals';
import { figuresOf } from './figuresOf.ts';

test('summarizes a history as a few averages, and does not count gaps as zero', () => {
  const series = { 'used.cpus': [1, 3, null, null, 5], 'allocated.cpus': [4, 4, 4, null, 8] };
  const history = { from: 1_000, stepMs: 10, knownSince: 0, series };
  expect(figuresOf(history, 'cpus', 3)).toEqual([
    { fromMs: 1_000, used: 2, allocated: 4 },
    { fromMs: 1_020, used: undefined, allocated: 4 },
    { fromMs: 1_040, used: 5, allocated: 8 },
  ]);
  expect(figuresOf(history, 'gpus')).toEqual([]);
});
