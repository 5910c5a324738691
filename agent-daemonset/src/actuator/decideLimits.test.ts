import { expect, test } from '@jest/globals';
import * as fc from '../../../test/support/fastCheck.ts';
import { type ActuatorStep, decideLimits } from './decideLimits.ts';
import {
  type Borrowers,
  DEFAULT_ACTUATOR_CONFIG,
  INITIAL_ACTUATOR_STATE,
  type PodReading,
} from './types.ts';

const SECOND_MS = 1000;

interface Spinning {
  readonly pod: Partial<PodReading> & Pick<PodReading, 'uid'>;
  readonly usesMillis: number;
  readonly waitsPermille: number;
  /**
   * The Pod uses no CPU after second `usesUntil`, and waits for CPU only after second `waitsFrom`.
   */
  readonly usesUntil?: number;
  readonly waitsFrom?: number;
}

const owner: Spinning = {
  pod: { uid: 'owner', requestMillis: 2000 },
  usesMillis: 500,
  waitsPermille: 900,
};
const borrower: Spinning = {
  pod: { uid: 'borrower' },
  usesMillis: 3000,
  waitsPermille: 0,
};

/** Feeds the same usage to `decideLimits` once a second, and returns every step. */
function follow(
  pods: readonly Spinning[],
  borrowers: Borrowers,
  { seconds = 3, cpus = 4 } = {},
): readonly ActuatorStep[] {
  const steps: ActuatorStep[] = [];
  for (let second = 0; second <= seconds; second += 1) {
    const reading = {
      monotonicMs: second * SECOND_MS,
      capacityMillis: cpus * 1000,
      reportsWaiting: true,
      memoryBytes: undefined,
      availableBytes: undefined,
      pods: pods.map(({ pod, usesMillis, waitsPermille, usesUntil = Infinity, waitsFrom = 0 }) => ({
        requestMillis: 0,
        timesThrottled: 0,
        isBorrower: borrowers.has(pod.uid),
        ...pod,
        cpuUsec: usesMillis * Math.min(second, usesUntil) * SECOND_MS,
        waitUsec: waitsPermille * Math.max(0, second - waitsFrom) * SECOND_MS,
      })),
    };
    const state = steps.at(-1)?.state ?? INITIAL_ACTUATOR_STATE;
    steps.push(decideLimits(state, reading, borrowers, DEFAULT_ACTUATOR_CONFIG));
  }
  return steps;
}

const BORROWS: Borrowers = new Map([['borrower', { terminating: false, cpuMillis: 100 }]]);

test('requests an eviction when an owner gets less CPU than it requested although borrowers are throttled', () => {
  const evictions = follow([owner, borrower], BORROWS, { seconds: 40 }).map(
    (step) => step.eviction,
  );
  expect(evictions.slice(0, 30).every((eviction) => eviction === undefined)).toBe(true);
  expect(evictions.find((eviction) => eviction !== undefined)).toEqual({
    kind: 'cpu',
    ownerUid: 'owner',
    wantedMillis: 1500,
  });
});

test('when an owner starts waiting, limits a recently active borrower but not an idle borrower', () => {
  const limitOf = (usesUntil: number): number | undefined =>
    follow(
      [
        { ...owner, waitsFrom: 4 },
        { ...borrower, usesUntil },
      ],
      BORROWS,
      { seconds: 5 },
    )
      .at(-1)
      ?.limits.get('borrower');
  expect([limitOf(4), limitOf(2)]).toEqual([80, undefined]);
});

test('requests no eviction for a nearly idle owner, even if its few tasks wait for CPU', () => {
  const idle = { ...owner, usesMillis: 15, waitsPermille: 300 };
  const asked = follow([idle, borrower], BORROWS, { seconds: 590 }).map(({ eviction }) => eviction);
  expect(asked.every((eviction) => eviction === undefined)).toBe(true);
});

test('the eviction request names the owner that loses the most CPU, not a small owner with a minor shortfall', () => {
  const pod = { ...owner.pod, uid: 'a', requestMillis: 120 };
  const small = { pod, usesMillis: 90, waitsPermille: 300 };
  const busy = { ...owner, pod: { ...owner.pod, requestMillis: 400 }, waitsPermille: 200 };
  const steps = follow([small, busy, borrower], BORROWS, { seconds: 610 });
  expect(steps.find(({ eviction }) => eviction !== undefined)?.eviction).toEqual({
    kind: 'cpu',
    ownerUid: 'owner',
    wantedMillis: 0,
  });
});

test('neither limits nor evicts a Pod that the operator does not list as revocable', () => {
  const steps = follow([owner, borrower], new Map(), { seconds: 700 });
  expect(steps.every(({ limits, eviction }) => limits.size === 0 && eviction === undefined)).toBe(
    true,
  );
});

test('gives a terminating Pod extra CPU to shut down', () => {
  const limitOf = (terminating: boolean): number | undefined =>
    follow([owner, borrower], new Map([['borrower', { terminating, cpuMillis: 100 }]]), {
      seconds: 20,
    })
      .at(-1)
      ?.limits.get('borrower');
  expect([limitOf(false), limitOf(true)]).toEqual([80, 160]);
});

test('caps the total CPU of terminating Pods when there are many of them', () => {
  const uids = Array.from({ length: 30 }, (_, index) => `borrower-${index}`);
  const many = uids.map((uid) => ({ ...borrower, pod: { ...borrower.pod, uid }, usesMillis: 100 }));
  const ending: Borrowers = new Map(
    uids.map((uid) => [uid, { terminating: true, cpuMillis: 100 }]),
  );
  const { limits } = follow([owner, ...many], ending, { seconds: 20 }).at(-1) ?? {};
  const together = [...(limits?.values() ?? [])].reduce<number>(
    (sum, millis) => sum + (millis ?? 0),
    0,
  );
  expect(limits?.size).toBe(30);
  expect(together).toBeLessThanOrEqual(480);
});

test('lowers the CPU limit of borrowers to the minimum within six readings on a large machine', () => {
  const many = { ...borrower, usesMillis: 90_000 };
  const last = follow([owner, many], BORROWS, { seconds: 6, cpus: 96 }).at(-1);
  expect(last?.limits.get('borrower')).toBe(100);
});

interface Shortage {
  /** CPU that an owner lacks of its request of 1000m. */
  readonly lackMillis: number;
  /** CPU that each borrower uses. */
  readonly uses: readonly number[];
  readonly cpus: number;
  /** Share of the time that each borrower waits for a CPU. */
  readonly waitsPermille?: number;
}

function followShortage({ lackMillis, uses, cpus, waitsPermille = 0 }: Shortage, seconds: number) {
  const pod = { ...owner.pod, requestMillis: 1000 };
  const pods = uses.map((usesMillis, index) => ({
    pod: { ...borrower.pod, uid: `borrower-${index}` },
    usesMillis,
    waitsPermille,
  }));
  const listed = new Map(
    pods.map(({ pod: { uid } }) => [uid, { terminating: false, cpuMillis: 100 }]),
  );
  const lacking = { ...owner, pod, usesMillis: 1000 - lackMillis };
  return follow([lacking, ...pods], listed, { seconds, cpus });
}

const firstEviction = (shortage: Shortage, seconds: number) =>
  followShortage(shortage, seconds).find(({ eviction }) => eviction)?.eviction;

const equalUses = (count: number, millis: number): number[] => Array<number>(count).fill(millis);

test.each<Shortage & { readonly name: string }>([
  { name: 'at their limit', lackMillis: 67, uses: [20, 20], cpus: 2 },
  { name: 'many and small', lackMillis: 300, uses: equalUses(60, 1), cpus: 4 },
  { name: 'starved below their limit', lackMillis: 300, uses: [15], cpus: 4, waitsPermille: 900 },
])(
  'borrowers that are $name are moved after ten minutes, and not blamed for the lack',
  (shortage) => {
    expect(firstEviction(shortage, 590)).toBeUndefined();
    expect(firstEviction(shortage, 610)).toMatchObject({ wantedMillis: 0 });
  },
);

test('never evicts a borrower that needs only 15m for a lack of 300m', () => {
  expect(firstEviction({ lackMillis: 300, uses: [15], cpus: 4 }, 1300)).toBeUndefined();
});

const SHORTAGES = fc.record({
  lackMillis: fc.integer({ min: 50, max: 800 }),
  uses: fc
    .constantFrom(3, 20, 45, 150)
    .chain((max) => fc.array(fc.integer({ min: 0, max }), { minLength: 1, maxLength: 12 })),
  cpus: fc.constantFrom(2, 4, 16, 96),
});
const sumOf = (figures: readonly (number | undefined)[]): number =>
  figures.reduce<number>((sum, figure) => sum + (figure ?? Infinity), 0);

test('no borrower is evicted for a lack that small borrowers within their 2 % cannot explain', () => {
  const unrelated = SHORTAGES.filter(
    ({ lackMillis, uses, cpus }) =>
      Math.max(...uses) < 50 && sumOf(uses) < Math.max(50, Math.min(lackMillis / 2, cpus * 20)),
  );
  fc.assert(fc.property(unrelated, (shortage) => firstEviction(shortage, 60) === undefined));
});

test('a borrower is evicted within 35 seconds whenever the owner would notice the gain', () => {
  const caused = SHORTAGES.filter(
    ({ lackMillis, uses, cpus }) =>
      Math.max(...uses) > 50 ||
      sumOf(uses) > 1 + Math.max(50, Math.min(lackMillis / 2, cpus * 25 + 50)),
  );
  fc.assert(
    fc.property(caused, (shortage) => {
      expect(firstEviction(shortage, 35)).toMatchObject({ wantedMillis: shortage.lackMillis });
    }),
  );
});

test("any number of borrowers is limited to 2 % of the node, or to the kernel's minimum of 1m each", () => {
  fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 250 }),
      fc.integer({ min: 1, max: 96 }),
      (count, cpus) => {
        const steps = followShortage({ lackMillis: 300, uses: equalUses(count, 100), cpus }, 6);
        const limits = [...(steps.at(-1)?.limits.values() ?? [])];
        expect(limits.filter((millis = 0) => millis >= 1)).toHaveLength(count);
        expect(sumOf(limits)).toBeLessThanOrEqual(Math.max(count, cpus * 20));
      },
    ),
  );
});
