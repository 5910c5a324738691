import { expect, test } from '@jest/globals';
import type { Burst } from '../../../common/schema/crd/accumulation.ts';
import { type BookSetting, bookOf, cpus, FAIR } from '../../../test/support/handBooks.ts';
import { roleWith } from '../../../test/support/preemptionState.ts';
import { reclaiming, tasksOf } from '../../../test/support/shareBooks.ts';
import {
  type BurstFacts,
  decideBurst,
  excessesOf,
  holdsAgainst,
  rolesAhead,
} from './decideBurst.ts';

interface Scene extends BookSetting, Partial<BurstFacts> {
  readonly when: string;
  /** The average CPUs of each path. */
  readonly past?: Readonly<Record<string, number>>;
}

const [ALL_A, ALL_C] = [tasksOf('a', 12), tasksOf('c', 12)];
const ROLES = [FAIR, ...['a', 'b', 'c'].map((path) => roleWith(path))];
const large = (role: string) => tasksOf(role, 1, { resources: cpus(9) });

/** Of 12 CPUs, role b asks for a task of 9. By default the roles a and c want all. */
function factsOf({
  roles = ROLES,
  running = [],
  waiting = [ALL_A, ALL_C],
  capacity = cpus(12),
  past = {},
  role = 'b',
  size = cpus(9),
  ...more
}: Scene): BurstFacts {
  const book = bookOf({
    roles,
    running,
    capacity,
    waiting: [...waiting, tasksOf(role, 1, { resources: size })],
  });
  const usageHistoryOf = (path: string) => cpus(past[path] ?? 0);
  return {
    book,
    role,
    size,
    beside: {},
    usageHistoryOf,
    idleOf: () => ({}),
    hasBurst: () => false,
    halfLifeMsOf: () => 1,
    ...more,
  };
}

const GPUS = { capacity: { cpus: 12_000, gpus: 8000 }, size: { cpus: 6000, gpus: 5000 } };

// biome-ignore format: a table
test.each<Scene & { excesses: string[] }>([
  { when: 'two others want all', excesses: ['b cpus 4000'] },
  { when: 'fair shares are not reclaimed', roles: [reclaiming('Guarantee')], excesses: [] },
  { when: 'production leaves it nothing', running: [tasksOf('a', 12, { tier: 'production' })], excesses: [] },
  { when: 'only its own limit is in the way', roles: [FAIR, roleWith('b', { limits: cpus(9) })], waiting: [], beside: cpus(1), excesses: [] },
  { when: 'it needs devices, which count first', ...GPUS, waiting: [tasksOf('a', 8, { resources: { gpus: 1000 } })], excesses: ['b gpus 4000'] },
  { when: 'nobody else wants them', ...GPUS, beside: { gpus: 1000 }, excesses: [] },
  { when: 'it is too large at two levels', roles: [FAIR, reclaiming('FairShare', 'p')], role: 'p/b', waiting: [ALL_A, tasksOf('p/a', 12)], excesses: ['p/b cpus 3000', 'p cpus 6000'] },
])('the levels at which work is larger than its share if $when', ({ excesses, ...scene }) => {
  expect(excessesOf(factsOf(scene)).map(({ path, resource, entitled }) => `${path} ${resource} ${entitled}`)).toEqual(excesses);
});

const HAD_PART = 'it gets no burst yet, because role b has lately had its part';

// Each role is entitled to 4 CPUs.
// biome-ignore format: a table
test.each<Scene & { obstacle?: string }>([
  { when: 'the siblings together have had enough more', past: { a: 5, b: 2 } },
  { when: 'they have not', past: { a: 4, b: 2 }, obstacle: HAD_PART },
  { when: 'the sibling that had nothing has only large work', past: { a: 4, b: 2 }, waiting: [ALL_A, large('c/x')] },
  { when: 'it has small work too', past: { a: 4, b: 2 }, waiting: [ALL_A, large('c/x'), tasksOf('c/y', 1, { resources: cpus(4) })], obstacle: HAD_PART },
  { when: 'the sibling that had most has a burst', past: { a: 9, b: 2 }, hasBurst: (path) => path === 'a', obstacle: HAD_PART },
  { when: 'all siblings have only large work', past: { a: 4, b: 2 }, waiting: [large('a'), large('c')], obstacle: HAD_PART },
  { when: 'it has had just its share, and the others far more', past: { a: 12, b: 4 } },
  { when: 'its role holds most of its share', running: [tasksOf('b', 4)], obstacle: 'it waits a day for a burst while other work of role b holds most of that share' },
  { when: 'a part of that is an unused reservation', running: [tasksOf('b', 4)], idleOf: () => cpus(0.8) },
])('the obstacle to a burst if $when', ({ obstacle, ...scene }) => {
  expect(decideBurst(factsOf(scene), 0)).toBe(obstacle);
});

// biome-ignore format: a table
test.each<Scene & { ahead: string[] }>([
  { when: 'one sibling has had all', past: { a: 12 }, ahead: ['a'] },
  { when: 'the other holds most of its share now', past: { a: 12 }, running: [tasksOf('c', 4)], ahead: ['a', 'c'] },
  { when: 'its weight makes that a small part', roles: [...ROLES.slice(0, 3), roleWith('c', { weightMilli: 4000 })], past: { a: 12 }, running: [tasksOf('c', 4)], ahead: ['a'] },
  { when: 'its own role has had all', past: { b: 12 }, ahead: [] },
  { when: "its parent's own tasks have", roles: [FAIR, roleWith('p'), roleWith('p/b')], role: 'p/b', waiting: [tasksOf('p', 12)], past: { 'p/.': 12 }, ahead: ['p'] },
])('the roles that must wait for a burst if $when', ({ ahead, ...scene }) => {
  expect(rolesAhead(factsOf(scene))).toEqual(ahead);
});

test('a burst holds against its own role and the named ones, with the sub-roles of all but its parents', () => {
  const held = (against?: string[]) =>
    ['p', 'p/a', 'p/b', 'q', 'q/x', 'r'].filter((role) =>
      holdsAgainst({ role: 'p/b', against } as Burst, role),
    );
  expect(held(['p', 'q'])).toEqual(['p', 'p/b', 'q', 'q/x']);
  expect(held()).toHaveLength(6);
});
