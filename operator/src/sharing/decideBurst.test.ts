import { expect, test } from '@jest/globals';
import { rolePath } from '../../../common/model/ids.ts';
import { DEFAULT_SHARING } from '../../../common/model/sharing.ts';
import type { Burst } from '../../../common/schema/crd/accumulation.ts';
import { burstLengthMs, decideBurst, excessesOf, holdsAgainst, rolesAhead } from './decideBurst.ts';
import { decideEntitlements } from './decideEntitlements.ts';
import { ShareBook } from './shareBook.ts';
import type { CountedClass } from './taskClasses.ts';

const HOUR_MS = 3_600_000;

const tasks = (role: string, count: number, minCount = 1): CountedClass => ({
  key: `${role} ${minCount}`,
  role: rolePath(`org/${role}`),
  tier: 'preemptible',
  priority: 0,
  resources: { gpus: 1 },
  minCount,
  count,
});

interface Scene {
  readonly size?: number;
  readonly held?: number;
  /** The part of `held` that is an unused reservation. */
  readonly idle?: number;
  readonly used?: Readonly<Record<string, number>>;
  readonly more?: readonly CountedClass[];
  readonly waitedMs?: number;
}

/** Of 60 GPUs, role a wants all, and b has a gang. */
function factsOf({ size = 48, held = 0, idle = 0, used = { a: 60 }, more = [] }: Scene) {
  const sharing = { ...DEFAULT_SHARING, reclaim: 'FairShare' } as const;
  const plain = { weightMilli: 1000, guarantees: {}, limits: {} };
  const roles = [
    { path: rolePath('org'), ...plain, sharing },
    ...['a', 'b', 'c'].map((name) => ({ path: rolePath(`org/${name}`), ...plain })),
  ];
  const running = held === 0 ? [] : [tasks('b', held)];
  const entitlements = decideEntitlements({
    roles,
    capacity: { gpus: 60 },
    demand: [tasks('a', 60), tasks('b', size, size), ...running, ...more],
    production: new Map(),
    reserved: new Map(),
    fairnessExclude: [],
  });
  return {
    book: new ShareBook(roles, entitlements, running),
    role: 'org/b',
    size: { gpus: size },
    beside: { gpus: held },
    idleOf: (path: string) => ({ gpus: path.startsWith('org/b') ? idle : 0 }),
    hasBurst: () => false,
    halfLifeMsOf: () => HOUR_MS,
    usageHistoryOf: (path: string) => ({ gpus: used[path.slice('org/'.length)] ?? 0 }),
  };
}

test.each<[string, Scene, string]>([
  ['fits its share', { size: 30 }, 'needless'],
  ['is no larger than what its role holds', { size: 16, held: 16 }, 'needless'],
  ['fits its share only without a notebook', { size: 30, held: 1 }, 'due'],
  ['has had 4/5 as much as the others', { used: { a: 30, b: 24 } }, 'due'],
  ['has had more than that', { used: { a: 30, b: 25 } }, 'has lately had its part'],
  ['has a sibling that has just arrived', { used: { a: 58, b: 2 }, more: [tasks('c', 1)] }, 'due'],
  [
    'is behind only another wide gang',
    { used: { a: 10, b: 10, c: 40 }, more: [tasks('c', 48, 48)] },
    'has lately had its part',
  ],
  [
    'waits behind its own small tasks',
    { held: 30, used: { a: 30, b: 30 } },
    'holds most of that share',
  ],
  ['needs more than its unused reservation', { held: 30, idle: 30 }, 'due'],
  [
    'finds its reservation full of its own tasks',
    { held: 30, idle: 5 },
    'holds most of that share',
  ],
  ['has done so for a day', { held: 30, used: { a: 30, b: 30 }, waitedMs: 24 * HOUR_MS }, 'due'],
  [
    'has waited a day while its role was ahead',
    { used: { a: 24, b: 36 }, waitedMs: 24 * HOUR_MS },
    'has lately had its part',
  ],
])('the burst of a gang that %s', (_name, scene, expected) => {
  const facts = factsOf(scene);
  const excesses = excessesOf(facts);
  const refusal = decideBurst(facts, scene.waitedMs ?? 0);
  expect(excesses.length === 0 ? 'needless' : (refusal ?? 'due')).toContain(expected);
});

test.each([
  { name: 'until the average is 6/5 of the share', scene: {}, hours: 2 },
  { name: 'longer with a longer half-life', scene: {}, halfLife: 6, hours: 12 },
  { name: 'at least an hour', scene: { used: { b: 35 } }, hours: 1 },
  { name: 'at least twice its gathering', scene: {}, accumulated: 3, hours: 6 },
  { name: 'at most a day', scene: { size: 32 }, hours: 24 },
])('a burst lasts $name', ({ scene, halfLife = 1, accumulated = 0, hours }) => {
  const facts = { ...factsOf(scene), halfLifeMsOf: () => halfLife * HOUR_MS };
  expect(burstLengthMs(facts, accumulated * HOUR_MS)).toBe(hours * HOUR_MS);
});

test.each<[string, Scene, readonly string[]]>([
  ['has had nothing', {}, ['a']],
  [
    'has had all that it wanted, which was little',
    { used: { a: 59, c: 1 }, more: [tasks('c', 1)] },
    ['a'],
  ],
  ['has had as much as the others', { used: { a: 30, c: 30 }, more: [tasks('c', 60)] }, ['a', 'c']],
  ['has had much, and wants nothing now', { used: { a: 25, c: 35 } }, ['a', 'c']],
])('the roles that are ahead if c %s', (_name, scene, expected) => {
  expect(rolesAhead(factsOf(scene))).toEqual(expected.map((name) => `org/${name}`));
});

test('a parent whose own tasks are ahead is named by its path', () => {
  expect(rolesAhead(factsOf({ used: { a: 25, '.': 35 } }))).toEqual(['org', 'org/a']);
});

test.each([
  { named: 'org/a', role: 'org/a', holds: true },
  { named: 'org/a', role: 'org/a/x', holds: true },
  { named: 'org/a', role: 'org/c', holds: false },
  { named: 'org', role: 'org', holds: true },
  { named: 'org', role: 'org/c', holds: false },
])('a burst of org/b that names $named holds against $role: $holds', ({ named, role, holds }) => {
  expect(holdsAgainst({ role: 'org/b', against: [named] } as Burst, role)).toBe(holds);
});

test('the past use of the siblings is read once for all waiting work', () => {
  const scene = factsOf({ more: ['c', 'd', 'e'].map((role) => tasks(role, 1)) });
  const reads: string[] = [];
  const facts = { ...scene, usageHistoryOf: (path: string) => ({ gpus: reads.push(path) }) };
  for (let asked = 0; asked < 3; asked++) decideBurst({ ...facts }, 0);
  expect(reads.filter((path) => path !== 'org/b')).toHaveLength(4);
});
