import { expect, test } from '@jest/globals';
import { FairKeys } from './fairKeys.ts';

const drain = (keys: FairKeys) => Array.from({ length: keys.size }, () => keys.shift());

test('a key that has become urgent moves ahead, and is taken once', () => {
  const urgent = new Set<string>();
  const keys = new FairKeys((key) => urgent.has(key));
  for (const key of ['a', 'b', 'c']) keys.push(key, 0);
  urgent.add('c');
  keys.push('c', 1);
  urgent.clear();
  keys.push('c', 2);
  expect(drain(keys)).toEqual(['c', 'a', 'b']);
});

test('urgent keys pass those of any namespace, unless these have waited 30 seconds longer', () => {
  const keys = new FairKeys((key) => key.startsWith('web/'));
  const added = { 'ml/a': 0, 'ci/b': 2, 'web/c': 30_000, 'web/d': 30_001, 'web/e': 30_003 };
  for (const [key, atMs] of Object.entries(added)) keys.push(key, atMs);
  expect(drain(keys)).toEqual(['web/c', 'ml/a', 'web/d', 'ci/b', 'web/e']);
});
