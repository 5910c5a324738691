import { expect, test } from '@jest/globals';
import { DEFAULT_SHARING } from '../../../common/model/sharing.ts';
import { roleWith } from '../../../test/support/preemptionState.ts';
import { entitlementsOf, tasksOf } from '../../../test/support/shareBooks.ts';
import {
  type BurstFacts,
  burstLengthMs,
  coversRunTime,
  decideBurst,
  decideNextBurst,
  excessesOf,
  outgrowsShare,
} from './decideBurst.ts';
import { ShareBook } from './shareBook.ts';

const HOUR_MS = 3_600_000;

interface Scene {
  /** The usage history of a and b, in CPUs. */
  readonly past?: readonly [number, number];
  readonly guarantee?: number;
  readonly wants?: number;
  readonly halfLifeMs?: number;
  readonly more?: Partial<BurstFacts>;
}

/** Of 12 CPUs, role a wants all, and b has a task of 9. */
function factsOf({ past = [12, 0], guarantee, wants = 12, halfLifeMs, more }: Scene): BurstFacts {
  const topLevelSharing = {
    ...DEFAULT_SHARING,
    reclaim: 'FairShare',
    ...(halfLifeMs && { halfLifeMs }),
  } as const;
  const roles = [
    roleWith('*', { topLevelSharing }),
    roleWith('a', guarantee ? { guarantees: { cpus: guarantee * 1000 } } : {}),
    roleWith('b'),
  ];
  const size = { cpus: 9000 };
  const book = new ShareBook(
    roles,
    entitlementsOf({ roles, demand: [tasksOf('a', wants), tasksOf('b', 1, { resources: size })] }),
    [],
  );
  const usageHistoryOf = (path: string) => ({ cpus: 1000 * past[path.startsWith('a') ? 0 : 1] });
  return {
    book,
    role: 'b',
    size,
    beside: {},
    usageHistoryOf,
    idleOf: () => ({}),
    hasBurst: () => false,
    halfLifeMsOf: () => 10 * HOUR_MS,
    ...more,
  };
}

const HAD_PART = 'role b has lately had its part';
const KEPT = 'the guarantee of role a leaves too little';

// biome-ignore format: a table
test.each<Scene & { when: string; first?: string; next?: string }>([
  { when: 'it has had nothing' },
  { when: 'it has had four fifths of what a had', past: [5, 4] },
  { when: 'it has had more', past: [5, 4.1], first: HAD_PART },
  { when: 'it has had more than its share', past: [12, 7.1], first: HAD_PART },
  { when: 'it has had six fifths of its share', past: [12, 7.2], first: HAD_PART, next: HAD_PART },
  { when: 'a guarantee leaves just enough', guarantee: 3 },
  { when: 'a guarantee leaves less', guarantee: 4, first: KEPT, next: KEPT },
  { when: 'that guarantee is partly unused', guarantee: 4, wants: 3 },
])('the obstacle to a first and a following burst of b if $when', ({ first, next, ...scene }) => {
  const facts = factsOf(scene);
  expect(decideBurst(facts, 24 * HOUR_MS - 1)).toEqual(first && expect.stringContaining(first));
  expect([decideNextBurst(facts), decideBurst(facts, 24 * HOUR_MS)]).toEqual([next, next].map((text) => text && expect.stringContaining(text)));
});

test.each<[Scene, boolean]>([
  [{}, false],
  [{ halfLifeMs: HOUR_MS }, true],
  [{ halfLifeMs: HOUR_MS, past: [5, 5] }, false],
  [{ halfLifeMs: HOUR_MS, guarantee: 4 }, false],
])('running work gets a burst with %j: %s', (scene, does) => {
  expect(outgrowsShare(factsOf(scene))).toBe(does);
});

test('work is judged by its scarcest resource, and only if it is larger than the rest of its role', () => {
  expect(excessesOf(factsOf({ more: { size: { disk: 0.5, cpus: 9000 } } }))).toMatchObject([
    { path: 'b', resource: 'cpus', entitled: 6000, wanted: 9000 },
  ]);
  expect(excessesOf(factsOf({ more: { beside: { cpus: 9000 } } }))).toEqual([]);
  expect(excessesOf(factsOf({ more: { size: { cpus: 6000 } } }))).toEqual([]);
});

test.each<[Scene, number, number]>([
  [{ past: [12, 5.4] }, 0, 10],
  [{ past: [12, 5.4] }, 6, 12],
  [{ past: [12, 7.2] }, 0, 1],
  [{ halfLifeMs: HOUR_MS }, 0, 20],
  [{}, 20, 24],
])('with %j, a burst that has gathered for %d hours lasts for %d', (scene, accumulated, hours) => {
  expect(burstLengthMs(factsOf(scene), accumulated * HOUR_MS)).toBeCloseTo(hours * HOUR_MS);
});

test('a burst covers a run time that rounds to a day', () => {
  expect([24.4, 24.5].map((hours) => coversRunTime(hours * HOUR_MS))).toEqual([true, false]);
});
