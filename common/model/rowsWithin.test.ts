import { expect, test } from '@jest/globals';
import { isWithin } from './rolePaths.ts';
import { sortedWithin } from './rowsWithin.ts';

const ROWS = ['*', 'a', 'a-b', 'a.b/c', 'a/b', 'a/b/c', 'a/z', 'a0', 'ab', 'b/c', 'z']
  .toSorted()
  .map((path) => ({ path }));

test.each([...ROWS.map(({ path }) => path), 'b', 'a/c', 'zz'])(
  'the search for %s finds the rows that a filter finds',
  (root) => {
    expect(sortedWithin(ROWS, root)).toEqual(ROWS.filter(({ path }) => isWithin(path, root)));
  },
);
