import { expect, test } from '@jest/globals';
import { BoundedMap } from './boundedMap.ts';

test('a full map evicts the least recently set entry', () => {
  const map = new BoundedMap<string, number>(2).set('a', 1).set('b', 2).set('a', 3).set('c', 4);
  expect([...map]).toEqual([
    ['a', 3],
    ['c', 4],
  ]);
});
