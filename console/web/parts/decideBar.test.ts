import { expect, test } from '@jest/globals';
import { barText, decideBar } from './decideBar.ts';

test.each([
  [
    'use is a part of what is allocated',
    { total: 200, used: 50, allocated: 100, offered: 20 },
    { used: 25, held: 25, offered: 10 },
  ],
  [
    'what is borrowed does not reach beyond what is allocated',
    { total: 100, used: 90, allocated: 60 },
    { used: 60, held: 0, offered: 0 },
  ],
  [
    'more than there is fills the bar',
    { total: 100, allocated: 130, offered: 20 },
    { used: 0, held: 0, unmeasured: 100, offered: 0 },
  ],
  [
    'a limit beyond the bar is no mark',
    { total: 100, allocated: 10, guaranteed: 20, limit: 300 },
    { used: 0, held: 0, unmeasured: 10, offered: 0, guarantee: 20 },
  ],
  [
    'tasks that are not measured are not drawn as unused',
    { total: 100, used: 10, unmeasured: 30, allocated: 60 },
    { used: 10, held: 20, unmeasured: 30, offered: 0 },
  ],
  ['nothing at all', { total: 0, allocated: 0, limit: 0 }, { used: 0, held: 0, offered: 0 }],
])('%s', (_, amounts, expected) => {
  expect(decideBar(amounts)).toEqual({ unmeasured: 0, ...expected });
});

test('a node has segments for Pods outside roles and for unavailable capacity', () => {
  const amounts = { total: 8_000, allocated: 2_000, outside: 4_000, unavailable: 2_000 };
  expect(decideBar(amounts)).toMatchObject({ unmeasured: 25, outside: 50, unavailable: 25 });
  expect(barText('cpus', amounts)).toContain('4 requested outside roles, 2 unavailable');
});

test('the text description of a usage bar mentions when usage is not measured', () => {
  expect(barText('mem', { total: 4 * 2 ** 30, allocated: 2 ** 30, limit: 2 ** 31 })).toBe(
    'Memory: 1 GiB of 4 GiB allocated, use not measured, limit 2 GiB',
  );
});
