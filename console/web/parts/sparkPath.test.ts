import { expect, test } from '@jest/globals';
import { sparkPath } from './sparkPath.ts';

test('draws the area from zero and leaves gaps for missing values', () => {
  expect(sparkPath([0, 5, null, 10, 10], 10, 40, 20)).toBe('M0 20V20L10 10V20ZM30 20V0L40 0V20Z');
});

test('draws nothing for a single value', () => {
  expect(sparkPath([3], 10, 40, 20)).toBe('');
});
