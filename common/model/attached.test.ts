import { expect, test } from '@jest/globals';
import { attached } from './attached.ts';

test.each([
  ['an extensible', { name: 'a' }],
  ['a frozen', Object.freeze({ name: 'a' })],
])('%s key keeps its value in one map, and no copy has it', (_, key) => {
  const [map, other] = [attached<object, number | undefined>(), attached<object, number>()];
  map.set(key, undefined);
  expect([map.has(key), other.has(key)]).toEqual([true, false]);
  map.set(key, 2);
  expect([map.get(key), other.get(key), map.get({ ...key })]).toEqual([2, undefined, undefined]);
  expect(Reflect.ownKeys(key)).toEqual(['name']);
});
