import { expect, test } from '@jest/globals';
import { GRADE, withGraded } from '../../../common/model/grade.ts';
import { roleWith } from '../../../test/support/preemptionState.ts';
import { entitlementsOf, reclaiming, tasksOf } from '../../../test/support/shareBooks.ts';
import { wordsOf } from '../../../test/support/waits.ts';
import type { RoleSpec } from '../allocator/types.ts';
import { ShareBook } from './shareBook.ts';
import type { ShareBooks } from './shareBooks.ts';
import { belowShare, usageHistoryCause } from './shareCauses.ts';
import type { CountedClass } from './taskClasses.ts';

const FAIR = reclaiming('FairShare');
const guaranteed = (role: string) => roleWith(role, { guarantees: { cpus: 1000 } });
const exempt = (tasks: CountedClass) => ({
  ...tasks,
  graded: withGraded(undefined, GRADE.exempt, tasks.count),
});
const PRODUCTION = { tier: 'production' } as const;

// biome-ignore format: a table
test.each<{ when: string; roles?: RoleSpec[]; running?: CountedClass[]; role?: string; options?: Parameters<typeof belowShare>[3]; useless?: string; text?: RegExp }>([
  { when: 'a role borrows', text: /^role w is below its fair share while role a borrows capacity, which may be reclaimed after a wait of 30 s from tasks that have run 300 s \(eviction rule "fair share"\)$/ },
  { when: 'many do', running: ['d', 'c', 'b', 'a'].map((role) => tasksOf(role, 3)), text: /while roles a, b, c and 1 more borrow capacity/ },
  { when: 'the capacity of one is useless', running: [tasksOf('a', 6), tasksOf('b', 6)], useless: 'a', text: /while role b borrows/ },
  { when: 'all borrowed capacity is useless', useless: 'a' },
  { when: 'the role has its share', running: [tasksOf('a', 6), tasksOf('w', 6)] },
  { when: 'evictions are blocked in a pool', options: { isBlocked: true, pool: 'p' }, text: /^role w is below its fair share in pool p while role a borrows capacity$/ },
  { when: 'it has a guarantee', roles: [FAIR, guaranteed('w')], running: [exempt(tasksOf('a', 12))], text: /below its guarantee .* may be reclaimed .*"guarantee"/ },
  { when: 'reclaim is off', roles: [], text: /the operator's --reclaim \(chart value operator.sharing.reclaim\) is FairShare/ },
  { when: 'it is off below a parent', roles: [reclaiming('Never', 'org'), guaranteed('org/w')], role: 'org/w', running: [tasksOf('org/a', 12)], text: /spec.sharing.reclaim of the Role with path org is Guarantee or FairShare/ },
  { when: 'the borrowed Pods are exempt', running: [exempt(tasksOf('a', 12))], text: /a fair share takes them only if their namespace has the label/ },
  { when: 'only some are', running: [tasksOf('a', 1, { resources: { cpus: 2000 } }), exempt(tasksOf('a', 10))], text: /may be reclaimed/ },
  { when: 'production has shrunk their share', running: [exempt(tasksOf('a', 4)), tasksOf('p', 8, PRODUCTION)], text: /^role w is below its fair share, because production Pods hold more .*; limit the tier production/ },
  { when: 'another role is beyond its base share only', running: [tasksOf('a', 5), tasksOf('c', 1)] },
  { when: 'a role borrows only from its sibling', running: [tasksOf('p/a', 3), tasksOf('p/b', 1, { resources: { cpus: 500 } }), tasksOf('c', 8)], text: /while role c borrows/ },
  { when: 'the other role is within its guarantee', roles: [FAIR, roleWith('a', { guarantees: { cpus: 12_000 } }), roleWith('w', { guarantees: { cpus: 12_000 } })] },
  { when: 'the other tasks are revocable', running: [tasksOf('a', 12, { tier: 'revocable' })] },
  { when: 'a sibling and an outsider borrow', roles: [FAIR, reclaiming('FairShare', 'org')], role: 'org/w', running: [tasksOf('org/a', 4), tasksOf('c', 8)], text: /while role org\/a borrows/ },
])('the sentence about the share of a waiting role if $when', ({ roles = [FAIR], running = [tasksOf('a', 12)], role = 'w', options, useless, text }) => {
  const waiting = tasksOf(role, 12);
  const production = new Map(running.filter(({ tier }) => tier === 'production').map((tasks) => [tasks.role, { cpus: tasks.count * 1000 }]));
  const book = new ShareBook(roles, entitlementsOf({ roles, production, demand: [...running, waiting] }), running);
  expect(wordsOf(belowShare(book, waiting, (other) => other !== useless, options))).toEqual(text && expect.stringMatching(text));
});

// biome-ignore format: a table
test.each<{ when: string; factors: Record<string, Record<string, number>>; text?: string }>([
  { when: 'the factor is close to 1', factors: { default: { a: 0.96 } } },
  { when: 'it is lower', factors: { default: { a: 0.95, b: 0.5 } }, text: 'role a by 0.95' },
  { when: "a sub-role's is the lowest", factors: { default: { a: 0.9, 'a/x': 0.5, 'a/x/.': 0.7 } }, text: 'role a/x by 0.50' },
  { when: "that of the role's own work is", factors: { default: { a: 0.9, 'a/x/.': 0.7 } }, text: "role a/x's own work by 0.70" },
  { when: 'there are pools', factors: { x: { a: 0.9 }, y: { a: 0.8 } }, text: 'role a in pool y by 0.80' },
])('the sentence about the past use of a role if $when', ({ factors, text }) => {
  const sharesOf = (byPath: Record<string, number>) => new Map(Object.entries(byPath).map(([path, factor]) => [path, { used: 0.756, due: 0.5, factor }]));
  const byPool = new Map(Object.entries(factors).map(([pool, byPath]) => [pool, sharesOf(byPath)]));
  const books = { roles: [roleWith('*', { past: { byPool } })], hasPools: byPool.size > 1 } as unknown as ShareBooks;
  expect(wordsOf(usageHistoryCause(books, 'a/x', [...byPool.keys()]))).toBe(text && `usage history multiplies the weight of ${text} (76% used, 50% due)`);
});
