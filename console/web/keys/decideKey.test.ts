import { expect, test } from '@jest/globals';
import { decideKey, GO, KEY_HELP } from './decideKey.ts';

test('pressing g then j opens the jobs page, and pressing j alone moves to the next row', () => {
  expect(decideKey('j', true)).toEqual({ kind: 'go', page: 'jobs' });
  expect(decideKey('j', false)).toEqual({ kind: 'row', by: 1 });
  expect(decideKey('x', true)).toBeUndefined();
});

test('the help lists every navigation shortcut that starts with the g key', () => {
  const listed = KEY_HELP.map(([keys]) => keys);
  for (const key of Object.keys(GO)) expect(listed).toContain(`g ${key}`);
});
