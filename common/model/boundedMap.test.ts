import { expect, test } from '@jest/globals';
import { BoundedMap } from './boundedMap.ts';

test('a full map evicts the least recently set entry', () => {
  const map = new BoundedMap<string, number>(2).set('a', 1).set('b', 2).set('a', 3).set('c', 4);
  expect([...map]).toEqual([
    ['a', 3],
    ['c', 4],
  ]);
});

test('long keys evict the oldest long keys, however many entries the map may have', () => {
  const map = new BoundedMap<string, string>(100).set('short', 'short');
  for (const letter of 'abacd') map.set(letter.repeat(5_000_000), letter);
  expect([...map.values()]).toEqual(['short', 'a', 'c', 'd']);
});
