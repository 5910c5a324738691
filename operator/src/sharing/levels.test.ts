import { expect, test } from '@jest/globals';
import {
  type BookSetting,
  bookOf,
  booksOfPools,
  cpus,
  FAIR,
  guaranteed,
} from '../../../test/support/handBooks.ts';
import { roleWith } from '../../../test/support/preemptionState.ts';
import { tasksOf } from '../../../test/support/shareBooks.ts';
import { type Level, readLevels } from './levels.ts';
import type { CountedClass } from './taskClasses.ts';

const LETTERS = {
  G: 'isGuaranteed',
  A: 'isGuaranteedAnywhere',
  E: 'isEntitled',
  B: 'isBase',
  C: 'isBeyondCut',
} as const;

/** One word for each level, the lowest first, with the letters of what is true there. */
const wordsOf = (levels: readonly Level[]): string =>
  levels
    .map(
      (level) =>
        Object.entries(LETTERS)
          .flatMap(([letter, field]) => (level[field] ? letter : []))
          .join('') || '-',
    )
    .join(' ');

const [ALL_A, ALL_B, IN_P] = [tasksOf('a', 12), tasksOf('b', 12), tasksOf('p/b', 12)];
const ON_GPU = {
  capacity: { cpus: 12_000, gpus: 2000 },
  waiting: [tasksOf('b', 1, { resources: { cpus: 1000, gpus: 1000 } }), ALL_A],
};
const high = (role: string) => tasksOf(role, 1, { priority: 1, resources: cpus(5) });

// biome-ignore format: a table
test.each<BookSetting & { when: string; owed: string }>([
  { when: 'its role is one task below its half', running: [tasksOf('b', 5)], owed: 'EB EB' },
  { when: 'its role has its half', running: [tasksOf('b', 6)], owed: '- -' },
  { when: 'its role has its third, and a sibling wants little', running: [tasksOf('b', 4), tasksOf('c', 2)], owed: 'E E' },
  { when: 'its role has a guarantee', roles: [guaranteed('b', 2)], running: [tasksOf('b', 1)], owed: 'EB GEB' },
  { when: 'that is used up', roles: [guaranteed('b', 2)], running: [tasksOf('b', 2)], owed: 'EB EB' },
  { when: 'a sibling uses the share of its parent', running: [tasksOf('p/a', 6)], waiting: [IN_P, ALL_A], owed: 'EB EB -' },
  { when: 'its parent has a guarantee', roles: [guaranteed('p', 4)], waiting: [IN_P], owed: 'EB EB GEB' },
  { when: 'it has its part of that', roles: [guaranteed('p', 4)], running: [tasksOf('p/b', 2)], waiting: [IN_P, tasksOf('p/a', 9)], owed: 'EB EB EB' },
  { when: 'only its sub-role has one', roles: [guaranteed('p/b', 2)], waiting: [IN_P], owed: 'EB GEB GEB' },
  { when: 'its whole gang fits the share', waiting: [tasksOf('b', 6, { gang: { minCount: 6 } }), ALL_A], owed: 'EB EB' },
  { when: 'its gang is too large', waiting: [tasksOf('b', 7, { gang: { minCount: 7 } }), ALL_A], owed: '- -' },
  { when: 'it needs a device, and its role has too many CPUs', ...ON_GPU, running: [ALL_B], owed: 'EB EB' },
  { when: 'those CPUs have a higher priority', ...ON_GPU, running: [tasksOf('b', 12, { priority: 1 })], owed: '- -' },
  { when: 'its base share is cut for a higher priority', running: [tasksOf('c', 1)], waiting: [tasksOf('b', 4), high('b'), ALL_A], owed: 'EBC EBC' },
  { when: 'it is beyond the uncut base share too', running: [tasksOf('b', 4), tasksOf('c', 1)], waiting: [tasksOf('b', 1), high('b'), ALL_A], owed: 'E E' },
])('a waiting task stands at "$owed" if $when', ({ waiting = [ALL_B, ALL_A], owed, ...setting }) => {
  expect(wordsOf(readLevels(bookOf({ ...setting, waiting }), waiting[0] as CountedClass))).toBe(owed);
});

const IN_POOL = roleWith('b', { pools: [{ name: 'x', guarantees: cpus(2), limits: {} }] });

// biome-ignore format: a table
test.each([
  { when: 'is a part of one for the cluster', role: guaranteed('b', 4), elsewhere: 3, owed: 'EB GAEB' },
  { when: 'is a part of one that another pool uses up', role: guaranteed('b', 4), elsewhere: 4, owed: 'EB EB' },
  { when: 'is written for the pool', role: IN_POOL, elsewhere: 4, owed: 'EB GEB' },
])('a waiting task stands at "$owed" if its guarantee in a pool $when', ({ role, elsewhere, owed }) => {
  const books = booksOfPools([FAIR, role], { x: { roles: [guaranteed('b', 2)], waiting: [ALL_B] }, y: { running: [tasksOf('b', elsewhere)] } });
  expect(wordsOf(readLevels(books.in('x'), ALL_B))).toBe(owed);
});
