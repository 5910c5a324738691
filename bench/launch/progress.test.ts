import { expect, test } from '@jest/globals';
import { Progress } from './progress.ts';

test('a long wait is reported every ten seconds', () => {
  const progress = new Progress('start', 1_000);
  const lines = [2, 9, 11, 12, 20, 21].map((second) =>
    progress.note(`${second} of 30`, second * 1_000),
  );
  expect(lines.filter((line) => line !== undefined)).toEqual([
    'start: 11 of 30 after 10 s',
    'start: 21 of 30 after 20 s',
  ]);
});

test('a wait fails after five minutes without progress, regardless of earlier progress', () => {
  const progress = new Progress('update', 0);
  for (let minute = 1; minute < 100; minute++) progress.note(`${minute} of 100`, minute * 60_000);
  progress.note('99 of 100', 104 * 60_000);
  expect(() => progress.note('99 of 100', 105 * 60_000)).toThrow(
    'update: still 99 of 100 after another 300 s',
  );
});
