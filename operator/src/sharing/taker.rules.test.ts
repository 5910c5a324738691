import { expect, test } from '@jest/globals';
import { GRADE, GRADES } from '../../../common/model/grade.ts';
import { DEFAULT_SHARING } from '../../../common/model/sharing.ts';
import {
  type BookSetting,
  bookOf,
  booksOfPools,
  cpus,
  FAIR,
  graded,
  guaranteed,
} from '../../../test/support/handBooks.ts';
import { roleWith } from '../../../test/support/preemptionState.ts';
import { reclaiming, tasksOf } from '../../../test/support/shareBooks.ts';
import { ruleOnceStarted, Taker } from './taker.ts';
import { type CountedClass, inGrade, type TaskClass } from './taskClasses.ts';

const [ALL_A, ALL_B, LITTLE] = [tasksOf('a', 12), tasksOf('b', 12), tasksOf('c', 1)];
const REVOCABLE = { tier: 'revocable' } as const;
const OWED = [FAIR, guaranteed('b', 1)];
const first = (classes: readonly CountedClass[]) => classes[0] as CountedClass;

// A task of the first waiting class asks for one of the first running class.
// biome-ignore format: a table
test.each<BookSetting & { when: string; rule?: string; isBorrowed: boolean }>([
  { when: 'it is beyond its share', running: [tasksOf('a', 7)], rule: 'FairShare', isBorrowed: true },
  { when: 'it has just its share', running: [tasksOf('a', 6)], isBorrowed: false },
  { when: 'it is revocable, even within a guarantee', roles: [FAIR, guaranteed('a', 4)], running: [tasksOf('a', 1, REVOCABLE)], rule: 'FairShare', isBorrowed: true },
  { when: 'production asks', waiting: [tasksOf('b', 1, { tier: 'production' })], rule: 'FairShare', isBorrowed: true },
  { when: 'it is production', roles: OWED, running: [tasksOf('a', 12, { tier: 'production' })], isBorrowed: false },
  { when: 'it is only beyond its base share', running: [tasksOf('a', 5), LITTLE], rule: 'BaseShare', isBorrowed: false },
  { when: 'it has just its base share', running: [tasksOf('a', 4), LITTLE], isBorrowed: false },
  { when: 'the taker has its base share too', running: [tasksOf('a', 5), tasksOf('b', 4), LITTLE], isBorrowed: false },
  { when: 'a guarantee asks for a task within its share', roles: OWED, running: [tasksOf('a', 1)], rule: 'Guarantee', isBorrowed: false },
  { when: 'it is within its own guarantee', roles: [...OWED, guaranteed('a', 2)], running: [tasksOf('a', 2)], isBorrowed: false },
  { when: 'only other tasks of its role are not', roles: [...OWED, guaranteed('a', 2)], running: [tasksOf('a', 2, { priority: 1 }), tasksOf('a', 2)], isBorrowed: false },
  { when: 'its guarantee names none of its resources', roles: [...OWED, roleWith('a', { guarantees: { mem: 9 } })], running: [tasksOf('a', 1)], rule: 'Guarantee', isBorrowed: false },
  { when: 'its guarantee lacks its device, which is short', roles: [...OWED, guaranteed('a', 4)], capacity: { cpus: 12_000, gpus: 1000 }, running: [tasksOf('a', 1, { resources: { cpus: 1000, gpus: 1000 } })], waiting: [ALL_B, tasksOf('c', 1, { resources: { cpus: 1000, gpus: 1000 } })], rule: 'Guarantee', isBorrowed: true },
  { when: 'nobody else wants that device', roles: [...OWED, guaranteed('a', 4)], capacity: { cpus: 12_000, gpus: 1000 }, running: [tasksOf('a', 1, { resources: { cpus: 1000, gpus: 1000 } })], isBorrowed: false },
  { when: 'its guarantee is exceeded in one resource', roles: [...OWED, roleWith('a', { guarantees: { cpus: 1000, mem: 9 } })], running: [tasksOf('a', 2, { resources: { cpus: 1000, mem: 1 } })], rule: 'Guarantee', isBorrowed: false },
  { when: 'its parent is within a guarantee', roles: [...OWED, guaranteed('p', 4)], running: [tasksOf('p/a', 4, { resources: { cpus: 1000, mem: 1 } })], waiting: [ALL_B, tasksOf('p/b', 9)], isBorrowed: false },
  { when: 'that parent is not, with the lost member of a gang', roles: [...OWED, guaranteed('p', 4)], running: [tasksOf('p/a', 4, { gang: { minCount: 5 } })], waiting: [ALL_B, tasksOf('p/a', 1, { gang: { minCount: 5 } })], rule: 'Guarantee', isBorrowed: false },
  { when: 'that parent is also above the taker', roles: [{ ...reclaiming('Guarantee', 'p'), guarantees: cpus(12) }, guaranteed('p/b', 2)], running: [tasksOf('p/a', 12)], waiting: [tasksOf('p/b', 2)], rule: 'Guarantee', isBorrowed: true },
])('the rule for a running task if $when: $rule', ({ running = [ALL_A], waiting = [ALL_B], rule, isBorrowed, ...rest }) => {
  const taker = new Taker(bookOf({ ...rest, running, waiting }), first(waiting));
  expect([taker.ruleFor(first(running))?.name, taker.isBorrowed(first(running))]).toEqual([rule, isBorrowed]);
});

test('a victim is judged in its own pool, with the guarantees that are written for that pool', () => {
  const inY = roleWith('p', { pools: [{ name: 'y', guarantees: cpus(4), limits: {} }] });
  const ruleFor = (count: number) => {
    const victim = { ...tasksOf('p/a', count), pool: 'y' };
    const books = booksOfPools([...OWED, inY], {
      x: { roles: OWED, waiting: [ALL_B] },
      y: { roles: [], running: [victim] },
    });
    return new Taker(books.in('x'), ALL_B).ruleFor(victim)?.name;
  };
  expect([4, 5].map(ruleFor)).toEqual([undefined, 'Guarantee']);
});

// biome-ignore format: a table
test.each<BookSetting & { when: string; victim?: TaskClass; rule?: string }>([
  { when: 'it is below its share', rule: 'FairShare' },
  { when: 'it is below its guarantee', roles: OWED, rule: 'Guarantee' },
  { when: 'it has its share', running: [tasksOf('b', 6)] },
  { when: 'reclaim is off', roles: [guaranteed('b', 1)] },
  { when: 'the task is preemptible instead', victim: ALL_B },
])('a role reclaims its own revocable task if $when: $rule', ({ victim = tasksOf('b', 1, REVOCABLE), rule, ...setting }) => {
  expect(new Taker(bookOf({ ...setting, waiting: [ALL_A, ALL_B] }), ALL_B).ruleInOwnRole(victim)?.name).toBe(rule);
});

// biome-ignore format: a table
test.each([
  { of: 'a sibling', role: 'p/a', reclaim: 'FairShare', afterMs: 2 },
  { of: 'an outsider', role: 'q', reclaim: 'FairShare', afterMs: 1 },
  { of: 'its own role', role: 'p/b', reclaim: 'FairShare', afterMs: 1 },
  { of: 'its own role, if no level owes it capacity', role: 'p/b', reclaim: 'Guarantee', afterMs: 3 },
] as const)('the level that times the reclaim from $of', ({ role, reclaim, afterMs }) => {
  const timed = (path: string, ms: number) => roleWith(path, { sharing: { ...DEFAULT_SHARING, reclaim: 'Guarantee', afterMs: ms } });
  const roles = [roleWith('*', { topLevelSharing: { ...DEFAULT_SHARING, reclaim, afterMs: 1 } }), timed('p', 2), timed('p/b', 3)];
  const waiting = tasksOf('p/b', 1);
  expect(new Taker(bookOf({ roles, waiting: [waiting] }), waiting).sharingWith(role).afterMs).toBe(afterMs);
});

const high = (size: number) => tasksOf('a', 1, { priority: 1, resources: cpus(size) });
const GUARANTEE = [reclaiming('Guarantee'), guaranteed('a', 4)];
const SMALL = tasksOf('a', 1, { resources: { cpus: 500 } });
const essential = (more = {}) => [graded(tasksOf('a', 6, more), 'essential')];
const ESSENTIAL = { taker: SMALL, takerIs: 'essential', running: essential() } as const;

// The share of role a is 6 CPUs.
// biome-ignore format: a table
test.each<BookSetting & { when: string; taker: CountedClass; takerIs?: keyof typeof GRADE; victimIs?: keyof typeof GRADE; outranks: boolean }>([
  { when: 'both fit the guarantee', roles: GUARANTEE, taker: high(4), running: [tasksOf('a', 4)], outranks: true },
  { when: 'only the victim does', roles: GUARANTEE, taker: high(5), running: [tasksOf('a', 4)], outranks: false },
  { when: 'neither does, and shares are not reclaimed', roles: GUARANTEE, taker: high(7), running: [tasksOf('a', 5)], outranks: true },
  { when: 'guarantees are not reclaimed', roles: [guaranteed('a', 4)], taker: high(5), running: [tasksOf('a', 4)], outranks: true },
  { when: 'both are beyond the share', taker: high(7), running: [tasksOf('a', 7)], outranks: true },
  { when: 'that victim is exempt', taker: high(7), running: [graded(tasksOf('a', 7), 'exempt')], victimIs: 'exempt', outranks: false },
  { when: 'the taker is exempt, and the victim within the share', taker: high(7), takerIs: 'exempt', running: [tasksOf('a', 6)], outranks: true },
  { when: 'the taker is exempt, and the victim within the guarantee', roles: [FAIR, guaranteed('a', 4)], taker: high(7), takerIs: 'exempt', running: [tasksOf('a', 4)], outranks: false },
  { when: 'a spare peer is booked as essential', ...ESSENTIAL, outranks: true },
  { when: 'that peer is essential indeed', ...ESSENTIAL, victimIs: 'essential', outranks: false },
  { when: 'that peer is in a gang', ...ESSENTIAL, running: essential({ gang: { minCount: 2 } }), outranks: false },
  { when: 'the taker is spare too', ...ESSENTIAL, takerIs: 'spare', outranks: false },
  { when: 'the spare peer is booked as spare, and comes first', ...ESSENTIAL, takerIs: 'spare', running: [tasksOf('a', 6)], outranks: false },
])('within a role, a task outranks another if $when: $outranks', ({ taker, takerIs = 'spare', victimIs = 'spare', running = [], outranks, ...setting }) => {
  const book = bookOf({ ...setting, running, waiting: [taker, ALL_B] });
  const victim = inGrade(first(running), GRADE[victimIs]);
  const counts = () => GRADES.map((grade) => book.countOf(victim, grade));
  const before = counts();
  expect(new Taker(book, inGrade(taker, GRADE[takerIs])).outranks(victim)).toBe(outranks);
  expect(counts()).toEqual(before);
});

// biome-ignore format: a table
test.each<BookSetting & { when: string; asks?: CountedClass; starts?: CountedClass; rule?: string }>([
  { when: 'it would be beyond its share', rule: 'FairShare' },
  { when: 'it would be within', running: [tasksOf('a', 5)] },
  { when: 'its whole gang would be beyond', running: [], starts: tasksOf('a', 7, { gang: { minCount: 7 } }), rule: 'FairShare' },
  { when: 'a guarantee asks', roles: OWED, running: [], rule: 'Guarantee' },
  { when: 'the waiting role has its share', running: [tasksOf('a', 6), tasksOf('b', 6)] },
  { when: 'the waiting task is revocable', asks: tasksOf('b', 1, REVOCABLE) },
  { when: 'both are in one role', running: [tasksOf('a', 5)], asks: ALL_A, starts: tasksOf('a', 1, { resources: cpus(7) }), waiting: [ALL_B] },
])('the rule for a task that is about to start if $when: $rule', ({ asks = ALL_B, starts = ALL_A, running = [tasksOf('a', 6)], waiting = [], rule, ...setting }) => {
  const book = bookOf({ ...setting, running, waiting: [asks, starts, ...waiting] });
  expect(ruleOnceStarted(book, asks, starts)?.name).toBe(rule);
});
