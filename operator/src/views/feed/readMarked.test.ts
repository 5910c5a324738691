import { expect, test } from '@jest/globals';
import { readMarked } from './readMarked.ts';

test('a pass ends although a row is marked after each step, and loses no mark', () => {
  const marked = new Set(['a', 'b']);
  const later = ['a', 'c', 'd', 'e'];
  const read: string[] = [];
  for (const _ of readMarked(marked, (key) => read.push(key)))
    for (const key of later.splice(0, 1)) marked.add(key);
  expect({ read, marked: [...marked] }).toEqual({ read: ['a', 'b'], marked: ['a', 'c'] });
});
