import { expect, test } from '@jest/globals';
import { type ActuatorStep, decideLimits } from './decideLimits.ts';
import {
  type Borrowers,
  DEFAULT_ACTUATOR_CONFIG,
  INITIAL_ACTUATOR_STATE,
  type PodReading,
} from './types.ts';

const SECOND_MS = 1000;

interface Spinning {
  readonly pod: Partial<PodReading> & Pick<PodReading, 'uid' | 'qos'>;
  readonly usesMillis: number;
  readonly waitsPermille: number;
  /** It uses nothing after this second, and waits only after that one. */
  readonly usesUntil?: number;
  readonly waitsFrom?: number;
}

const owner: Spinning = {
  pod: { uid: 'owner', qos: 'burstable', requestMillis: 2000 },
  usesMillis: 500,
  waitsPermille: 900,
};
const borrower: Spinning = {
  pod: { uid: 'borrower', qos: 'besteffort', limit: { kind: 'none' } },
  usesMillis: 3000,
  waitsPermille: 0,
};

/** Reads the same use once a second; returns every step. */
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
        limit: undefined,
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

const BORROWS: Borrowers = new Map([['borrower', { terminating: false }]]);

test('asks for an eviction when throttling does not give an owner what it requested', () => {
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

test('limits a borrower that the kernel has just starved for an owner, but not one that had stopped before', () => {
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

test('an owner that idles lacks nothing, though its few tasks wait', () => {
  const idle = { ...owner, usesMillis: 15, waitsPermille: 300 };
  const asked = follow([idle, borrower], BORROWS, { seconds: 590 }).map(({ eviction }) => eviction);
  expect(asked.every((eviction) => eviction === undefined)).toBe(true);
});

test('the owner that misses most is named, not a small one that lacks a little', () => {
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

test('names no Pod that is not BestEffort, whatever the operator says', () => {
  const all = new Map([...BORROWS, ['owner', { terminating: false }]]);
  for (const { limits } of follow([owner, borrower], all)) {
    expect([...limits.keys()]).toEqual(['borrower']);
  }
});

test('names no Pod that the operator did not call revocable', () => {
  const steps = follow([owner, borrower], new Map(), { seconds: 700 });
  expect(steps.every(({ limits, eviction }) => limits.size === 0 && eviction === undefined)).toBe(
    true,
  );
});

test('leaves a limit alone that somebody else has set', () => {
  const foreign: Spinning = { ...borrower, pod: { ...borrower.pod, limit: { kind: 'foreign' } } };
  expect(follow([owner, foreign], BORROWS).at(-1)?.limits.size).toBe(0);
});

test('gives a Pod that is being stopped enough CPU to end', () => {
  const limitOf = (terminating: boolean): number | undefined =>
    follow([owner, borrower], new Map([['borrower', { terminating }]]), { seconds: 20 })
      .at(-1)
      ?.limits.get('borrower');
  expect([limitOf(false), limitOf(true)]).toEqual([80, 160]);
});

test('leaves the machine to owners while many are being stopped', () => {
  const uids = Array.from({ length: 30 }, (_, index) => `borrower-${index}`);
  const many = uids.map((uid) => ({ ...borrower, pod: { ...borrower.pod, uid }, usesMillis: 100 }));
  const ending: Borrowers = new Map(uids.map((uid) => [uid, { terminating: true }]));
  const { limits } = follow([owner, ...many], ending, { seconds: 20 }).at(-1) ?? {};
  const together = [...(limits?.values() ?? [])].reduce<number>((sum, one) => sum + (one ?? 0), 0);
  expect(limits?.size).toBe(30);
  expect(together).toBeLessThanOrEqual(480);
});

test('reaches the floor of a large machine within six readings', () => {
  const many = { ...borrower, usesMillis: 90_000 };
  const last = follow([owner, many], BORROWS, { seconds: 6, cpus: 96 }).at(-1);
  expect(last?.limits.get('borrower')).toBe(100);
});
