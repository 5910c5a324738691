import { expect, test } from '@jest/globals';
import * as fc from '../../test/support/fastCheck.ts';
import { backOffMs } from './backOff.ts';

const RULE = { firstMs: 5, longestMs: 300_000 };

test('doubles the delay up to the maximum, and returns zero without a failure', () => {
  const waits = [0, 1, 2, 3, 16, 17, 18, 1_000, 1e9].map((failures) => backOffMs(RULE, failures));
  expect(waits).toEqual([0, 5, 10, 20, 163_840, 300_000, 300_000, 300_000, 300_000]);
  expect(backOffMs({ firstMs: 0, longestMs: 10 }, 5_000)).toBe(0);
});

test('a jitter factor below 1 shortens the delay', () => {
  const rule = { ...RULE, jitter: [0.5, 1] } as const;
  expect([0, 0.5, 0.999].map((fraction) => backOffMs(rule, 3, fraction))).toEqual([10, 15, 20]);
  expect(backOffMs(rule, 1_000, 0)).toBe(150_000);
});

test('a jitter factor above 1 lengthens the delay, in whole milliseconds and up to the maximum', () => {
  const rule = { firstMs: 800, longestMs: 30_000, jitter: [1, 2] } as const;
  const draw = fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true });
  fc.assert(
    fc.property(fc.integer({ min: 1, max: 200 }), draw, (failures, fraction) => {
      const waitMs = backOffMs(rule, failures, fraction);
      expect(Number.isInteger(waitMs)).toBe(true);
      expect(waitMs).toBeGreaterThanOrEqual(Math.min(800 * 2 ** (failures - 1), 30_000));
      expect(waitMs).toBeLessThanOrEqual(30_000);
    }),
  );
});
