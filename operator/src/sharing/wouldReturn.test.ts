import { expect, test } from '@jest/globals';
import { booksOfPools, cpus, divided, FAIR, guaranteed } from '../../../test/support/handBooks.ts';
import { roleWith } from '../../../test/support/preemptionState.ts';
import { tasksOf } from '../../../test/support/shareBooks.ts';
import type { RoleSpec } from '../allocator/types.ts';
import { EVICTION_RULES } from './rank.ts';
import { ShareBook } from './shareBook.ts';
import { Taker } from './taker.ts';
import type { CountedClass } from './taskClasses.ts';
import { wouldReturn } from './wouldReturn.ts';

type Rule = keyof typeof EVICTION_RULES;
const [ALL_B, ALL_C] = [tasksOf('b', 12), tasksOf('c', 12)];
const production = (role: string, size: number) =>
  tasksOf(role, 1, { tier: 'production', resources: cpus(size) });

// Role b reclaims from role a. Between the two alone, each has a share of 6 CPUs.
// biome-ignore format: a table
test.each<{ when: string; holds?: number; wanted?: number; ended?: CountedClass[]; staying?: CountedClass[]; rule?: Rule; returns: boolean }>([
  { when: 'the demand of a third role ends with it', ended: [ALL_C], returns: true },
  { when: 'its role borrows even then', holds: 7, ended: [ALL_C], returns: false },
  { when: 'that demand stays', staying: [ALL_C], returns: false },
  { when: 'it goes for a guarantee', ended: [ALL_C], rule: 'guarantee', returns: false },
  { when: 'only tasks within the share of its role end', ended: [tasksOf('a', 6, { priority: 1 })], returns: false },
  { when: 'production of its role ends', ended: [production('a', 8)], returns: true },
  { when: 'production of a third role ends', ended: [production('c', 8)], returns: true },
  { when: 'production of another role stays', holds: 5, ended: [production('c', 4)], staying: [production('d', 4)], returns: false },
  { when: 'a quota has cut it from the demand', wanted: 2, returns: true },
  { when: 'its role wants another class too, and nothing ends', staying: [tasksOf('a', 1, { priority: -1 })], holds: 4, returns: false },
])('a victim would return if $when: $returns', ({ holds = 6, wanted = holds, ended = [], staying = [], rule = 'fairShare', returns }) => {
  const victim = tasksOf('a', holds);
  const entitlements = divided({ roles: [FAIR], running: [tasksOf('a', wanted), ...ended, ...staying], waiting: [ALL_B] });
  const book = new ShareBook([FAIR], entitlements, [victim, ...staying]);
  expect(wouldReturn(book, new Taker(book, ALL_B), { victim, ended, rule: EVICTION_RULES[rule] })).toBe(returns);
});

const IN_POOL = roleWith('b', { pools: [{ name: 'x', guarantees: cpus(1), limits: {} }] });

// The parent of the victim's role is guaranteed 9 CPUs in the cluster, and holds 8 in this pool.
// biome-ignore format: a table
test.each<{ when: string; elsewhere: number; taker?: RoleSpec; rule: Rule; returns: boolean }>([
  { when: 'that guarantee covers it', elsewhere: 1, rule: 'fairShare', returns: true },
  { when: 'another pool uses that guarantee up', elsewhere: 2, rule: 'fairShare', returns: false },
  { when: 'it goes for a guarantee of the cluster', elsewhere: 1, rule: 'guarantee', returns: true },
  { when: 'it goes for a guarantee of the pool', elsewhere: 1, taker: IN_POOL, rule: 'guarantee', returns: false },
])('with pools, a victim would return if $when: $returns', ({ elsewhere, taker = guaranteed('b', 1), rule, returns }) => {
  const victim = tasksOf('p/a', 8);
  const book = booksOfPools([FAIR, guaranteed('p', 9), taker], {
    x: { roles: [guaranteed('b', 1)], running: [victim], waiting: [ALL_B] },
    y: { running: [tasksOf('p/a', elsewhere)] },
  }).in('x');
  expect(wouldReturn(book, new Taker(book, ALL_B), { victim, ended: [], rule: EVICTION_RULES[rule] })).toBe(returns);
});
