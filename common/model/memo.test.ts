import { expect, test } from '@jest/globals';
import { memoizePair, withGetters } from './memo.ts';

test('each object calls its own reader, only when the field is read or copied', () => {
  const read: string[] = [];
  const [first, second] = ['first', 'second'].map((name) =>
    withGetters({ name }, { reads: () => read.push(name) }),
  );
  expect(second?.reads).toBe(1);
  expect({ ...first }).toEqual({ name: 'first', reads: 2 });
  expect(read).toEqual(['second', 'first']);
});

test('a function of two objects runs once for each pair', () => {
  const pairOf = memoizePair((first: object, second: object) => [first, second]);
  const [a, b] = [{ name: 'a' }, { name: 'b' }];
  expect(pairOf(a, b)).toBe(pairOf(a, b));
  expect([pairOf(a, b), pairOf(a, a), pairOf(b, b)].flat()).toEqual([a, b, a, a, b, b]);
});
