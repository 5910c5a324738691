import { expect, test } from '@jest/globals';
import { GRADE, GRADES } from '../../../common/model/grade.ts';
import {
  type BookSetting,
  bookOf,
  booksOfPools,
  cpus,
  divided,
  FAIR,
  graded,
  guaranteed,
} from '../../../test/support/handBooks.ts';
import { roleWith, waitingGroup } from '../../../test/support/preemptionState.ts';
import { tasksOf } from '../../../test/support/shareBooks.ts';
import type { Cover } from './decideEntitlements.ts';
import { ShareBook } from './shareBook.ts';
import { ShareBooks } from './shareBooks.ts';
import { type CountedClass, inGrade, type TaskClass } from './taskClasses.ts';

const [A, ALL_B] = [tasksOf('a', 1), tasksOf('b', 12)];
const PRODUCTION = { tier: 'production' } as const;
const gangOf = (count: number, minCount: number) => tasksOf('a', count, { gang: { minCount } });

test('the sums follow each change, and a supposed change leaves no trace', () => {
  const inX = tasksOf('a/x', 7);
  const book = bookOf({ running: [inX, A, tasksOf('b', 4)], waiting: [ALL_B] });
  const sums = () => [book.heldByAll(), ...['a', 'a/.', 'a/x'].map((path) => book.heldBy(path))];
  expect(sums()).toEqual([12, 8, 1, 7].map(cpus));
  expect(['a', 'b', 'idle'].map((path) => book.borrowedBy(path))).toEqual([cpus(2), {}, {}]);
  expect(book.supposing(inX, 2, sums)).toEqual([14, 10, 1, 9].map(cpus));
  book.change(inX, -3);
  expect(sums()).toEqual([9, 5, 1, 4].map(cpus));
  book.change(inX, -4);
  expect([...book.classes()].map(({ role }) => role)).toEqual(['a', 'b']);
});

test('a count from a grade includes the higher grades', () => {
  const book = bookOf({ running: [graded(graded(tasksOf('a', 6), 'essential', 2), 'exempt', 1)] });
  const counts = () => GRADES.map((grade) => book.countOf(A, grade));
  expect(counts()).toEqual([6, 3, 3, 1]);
  book.change(inGrade(A, GRADE.essential), -1);
  expect(counts()).toEqual([5, 2, 2, 1]);
  book.change(A, -1);
  expect(counts()).toEqual([4, 2, 2, 1]);
  expect([book.countOf(ALL_B), book.countOf(gangOf(1, 2))]).toEqual([0, 0]);
});

test('a judgement is cached by level, until a task under the same top-level role changes', () => {
  const book = bookOf({ running: [A, ALL_B] });
  book.excessesOf(A, undefined).base = true;
  book.change(ALL_B, -1);
  expect([undefined, 'a'].map((parent) => book.excessesOf(A, parent).base)).toEqual([
    true,
    undefined,
  ]);
  book.change(tasksOf('a/x', 1), 1);
  expect(book.excessesOf(A, undefined).base).toBeUndefined();
});

const THIRDS = [ALL_B, tasksOf('c', 2)];

// biome-ignore format: a table
test.each<BookSetting & { when: string; asked?: TaskClass; beyond: Cover[] }>([
  { when: 'it has its half', running: [tasksOf('a', 6)], beyond: ['guaranteed'] },
  { when: 'it has one more', running: [tasksOf('a', 7)], beyond: ['guaranteed', 'base', 'entitled'] },
  { when: 'it has no task', running: [], beyond: [] },
  { when: 'its guarantee covers all', roles: [guaranteed('a', 7)], running: [tasksOf('a', 7)], beyond: [] },
  { when: 'it has what a third role leaves', running: [tasksOf('a', 5)], waiting: THIRDS, beyond: ['guaranteed', 'base'] },
  { when: 'its essential tasks fit', running: [graded(tasksOf('a', 8), 'essential', 2)], asked: inGrade(A, GRADE.essential), beyond: ['guaranteed'] },
  { when: 'its grade is booked in another class', running: [A, tasksOf('a', 6, { priority: 1 })], asked: inGrade(A, GRADE.essential), beyond: ['guaranteed', 'base', 'entitled'] },
  { when: 'an exempt task uses up the shares only', roles: [guaranteed('a', 1)], running: [tasksOf('a', 2), graded(tasksOf('a', 1, { resources: cpus(7) }), 'exempt')], beyond: ['guaranteed', 'base', 'entitled'] },
  { when: 'the guarantee covers it before that exempt task', roles: [guaranteed('a', 1)], running: [A, graded(tasksOf('a', 1, { resources: cpus(7) }), 'exempt')], beyond: [] },
])('a class is beyond $beyond if $when', ({ asked = A, beyond, ...setting }) => {
  const book = bookOf({ waiting: [ALL_B], ...setting });
  expect((['guaranteed', 'base', 'entitled'] as const).filter((cover) => book.exceeds(asked, cover))).toEqual(beyond);
});

const essential = (count: number, more = {}) => graded(tasksOf('a', count, more), 'essential');

// Of 12 CPUs, role p runs 8 as production. Role a is entitled to 2, and to 4 if tiers did not count.
// biome-ignore format: a table
test.each<{ when: string; own: CountedClass[]; hasProduction?: boolean; exceeds: boolean; isCrowdedOut: boolean }>([
  { when: 'it is within its entitlement', own: [essential(2)], exceeds: false, isCrowdedOut: false },
  { when: 'it is within the share without tiers', own: [essential(4)], exceeds: false, isCrowdedOut: true },
  { when: 'it is beyond both', own: [essential(5)], exceeds: true, isCrowdedOut: false },
  { when: 'it is beyond them in one resource', own: [essential(5, { resources: { cpus: 1000, mem: 1 } })], exceeds: true, isCrowdedOut: false },
  { when: 'the cluster does not divide its other resource', own: [essential(4, { resources: { cpus: 1000, disk: 1 } })], exceeds: false, isCrowdedOut: true },
  { when: 'only spare tasks are beyond them', own: [graded(tasksOf('a', 5), 'essential', 4)], exceeds: false, isCrowdedOut: true },
  { when: 'a higher priority takes it beyond them', own: [essential(3), tasksOf('a', 2, { priority: 1 })], exceeds: true, isCrowdedOut: false },
  { when: 'a lower priority would', own: [essential(3, { priority: 1 }), tasksOf('a', 2)], exceeds: false, isCrowdedOut: true },
  { when: 'its own production does', own: [essential(3), tasksOf('a', 2, PRODUCTION)], exceeds: true, isCrowdedOut: false },
  { when: 'the lost member of its gang does', own: [essential(4, { gang: { minCount: 5 } })], exceeds: true, isCrowdedOut: false },
  { when: 'its whole gang fits', own: [essential(3, { gang: { minCount: 4 } })], exceeds: false, isCrowdedOut: true },
  { when: 'nobody runs production', own: [tasksOf('a', 5)], hasProduction: false, exceeds: false, isCrowdedOut: false },
])('if $when, a class exceeds its share despite tiers: $exceeds', ({ own, hasProduction = true, exceeds, isCrowdedOut }) => {
  const running = [...own, tasksOf('p', 8, { tier: hasProduction ? 'production' : 'preemptible' })];
  const book = bookOf({ capacity: { cpus: 12_000, mem: 100 }, running, waiting: [ALL_B, tasksOf('a', 12, { priority: -1 })] });
  const asked = own[0] as CountedClass;
  expect([book.exceedsDespiteTiers(asked), book.isCrowdedOut(asked)]).toEqual([exceeds, isCrowdedOut]);
});

test('a gang starts the members that it lacks, less those that count in other pools', () => {
  const gang = gangOf(1, 4);
  expect([gang, A].map((tasks) => bookOf({ running: [gang, A] }).nextCountOf(tasks))).toEqual([
    3, 1,
  ]);
  const entitlements = divided({ waiting: [A, gangOf(3, 3)], capacity: cpus(4) });
  const cluster = booksOfPools([], {});
  const inPool = new ShareBook([], entitlements, [gang], { written: [], cluster });
  expect(inPool.nextCountOf(gang)).toBe(2);
  expect(inPool.covered('a', 'entitled').get(gang.key)).toBe(3);
  expect(inPool.nextCountOf(tasksOf('b', 0, { gang: { minCount: 4 } }))).toBe(4);
  expect(new ShareBook([], entitlements, [gang]).nextCountOf(gang)).toBe(3);
});

const WAITING = tasksOf('a/x', 5);

// Role b wants all of two pools of 12 CPUs. The waiting tasks of a/x count in both.
// biome-ignore format: a table
test.each<{ when: string; limit?: number; running?: CountedClass[]; waiting?: CountedClass[]; entitled: number; borrowed?: number }>([
  { when: 'it wants more than its halves', waiting: [tasksOf('a/x', 20)], entitled: 12 },
  { when: 'it wants less', entitled: 5 },
  { when: 'its parent has a limit', limit: 3, entitled: 3 },
  { when: 'it runs production beyond that limit', limit: 3, running: [tasksOf('a/x', 4, PRODUCTION)], entitled: 4 },
  { when: 'it runs in one pool', running: [tasksOf('a/x', 8)], waiting: [], entitled: 6, borrowed: 2 },
])('in all pools, a role is entitled to $entitled CPUs if $when', ({ limit, running = [], waiting = [WAITING], entitled, borrowed }) => {
  const roles = [roleWith('a', { limits: limit ? cpus(limit) : {} })];
  const all = [...waiting, ALL_B];
  const books = booksOfPools(roles, { x: { running, waiting: all }, y: { waiting: all } });
  expect([books.entitlementOf('a/x'), books.borrowedBy('a/x')]).toEqual([cpus(entitled), borrowed ? cpus(borrowed) : {}]);
});

test('each pool has a book with its own tasks and quotas, and they add up to one cluster', () => {
  const limited = roleWith('a', { guarantees: cpus(1), limits: cpus(9) });
  const books = booksOfPools([guaranteed('a', 5), guaranteed('b', 2)], {
    x: { roles: [limited], running: [tasksOf('a', 9)] },
    y: { running: [tasksOf('a', 5)], waiting: [tasksOf('b', 30)] },
  });
  expect(['x', 'y', 'empty'].map((pool) => books.in(pool).heldBy('a'))).toEqual([
    cpus(9),
    cpus(5),
    {},
  ]);
  expect(books.in('x').roles).toEqual([limited, roleWith('b')]);
  expect(books.in('empty').entitlementOf('a')).toEqual({});
  expect([books.heldBy('a'), books.asOneCluster().borrowedBy('a')]).toEqual([14, 2].map(cpus));
  expect(books.withTasks([{ ...A, pool: 'y' }]).heldBy('a')).toEqual(cpus(1));
});

test('an unused reservation counts as held, in its pool', () => {
  const idle = [
    { ...A, pool: 'x' },
    { ...tasksOf('a/x', 1, { resources: cpus(2) }), pool: 'y' },
  ];
  const books = booksOfPools([], { x: {}, y: {} }, idle);
  expect(books.heldBy('a')).toEqual(cpus(3));
  const asked = [
    ['a', 'xy'],
    ['a', 'y'],
    ['a/.', 'xy'],
    ['b', 'xy'],
  ] as const;
  expect(asked.map(([path, pools]) => books.idleOf(path, pools.split('')))).toEqual([
    cpus(3),
    cpus(2),
    cpus(1),
    {},
  ]);
});

test('a cluster without Pools has one book', () => {
  const entitlements = new Map([['default', divided({ waiting: [tasksOf('a', 9), ALL_B] })]]);
  const books = new ShareBooks({
    roles: [FAIR],
    entitlements,
    running: [],
    idle: [A],
    waitingIn: () => [],
  });
  expect(books.asOneCluster()).toBe(books.in());
  expect(books.poolsOf(waitingGroup({}))).toEqual(['default']);
  expect([books.entitlementOf('a'), books.idleOf('a', [])]).toEqual([6, 1].map(cpus));
});
