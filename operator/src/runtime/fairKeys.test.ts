import { expect, test } from '@jest/globals';
import { FairKeys } from './fairKeys.ts';

test('a key whose group has changed moves there, and is taken once', () => {
  const groups = new Map<string, string>();
  const keys = new FairKeys((key) => groups.get(key) ?? 'usual');
  for (const key of ['a', 'b', 'c', 'd']) keys.push(key, 0);
  for (const group of ['edited', 'starting']) {
    groups.set('d', group);
    expect(keys.has('d')).toBe(true);
    keys.push('d', 1);
  }
  expect(keys.size).toBe(4);
  expect(Array.from({ length: 5 }, () => keys.shift())).toEqual(['a', 'd', 'b', 'c', undefined]);
});
