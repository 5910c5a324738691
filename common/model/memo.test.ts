import { expect, test } from '@jest/globals';
import { withGetters } from './memo.ts';

test('each object calls its own reader, only when the field is read or copied', () => {
  const read: string[] = [];
  const [first, second] = ['first', 'second'].map((name) =>
    withGetters({ name }, { reads: () => read.push(name) }),
  );
  expect(second?.reads).toBe(1);
  expect({ ...first }).toEqual({ name: 'first', reads: 2 });
  expect(read).toEqual(['second', 'first']);
});
