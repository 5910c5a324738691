import { expect, test } from '@jest/globals';
import { decideSharing } from './decideSharing.ts';
import { NO_SHARING, type NodeReading } from './types.ts';

const BORROWERS = new Map(
  [200, 600].map((cpuMillis, at) => [`b${at}`, { cpuMillis, terminating: false }]),
);

/** A machine of two CPUs on which the borrowers have used so much since 10 s. */
const readingAt = (seconds: number, uses: readonly number[], idleMillis?: number): NodeReading => ({
  monotonicMs: 10_000 + seconds * 1000,
  capacityMillis: 2000,
  idle: idleMillis === undefined ? undefined : { cpus: [0, 1], usec: idleMillis * seconds * 1000 },
  reportsWaiting: true,
  memoryBytes: undefined,
  availableBytes: undefined,
  pods: uses.map((millis, at) => ({
    uid: `b${at}`,
    isBorrower: true,
    requestMillis: 0,
    cpuUsec: millis * seconds * 1000,
    waitUsec: 0,
    timesThrottled: 0,
  })),
});
const START = readingAt(0, [0, 0], 0);

// biome-ignore format: a table
test.each<{ when: string; factor?: number; uses: number[]; idle?: number; next?: number }>([
  { when: 'they get the same on a full machine: a quarter less', uses: [800, 800], idle: 49, next: 3 },
  { when: 'half of the margin is idle', uses: [800, 800], idle: 50 },
  { when: 'they are served evenly', uses: [500, 1200], idle: 0 },
  { when: 'limits serve them evenly on a full machine', factor: 2.125, uses: [425, 1275], idle: 0, next: 2 },
  { when: 'the margin is idle', factor: 2, uses: [400, 1200], idle: 150, next: 2 },
  { when: 'more is idle', factor: 2, uses: [400, 1200], idle: 500, next: 2.5 },
  { when: 'only the small one wants more', factor: 2, uses: [320, 100], idle: 500, next: 4 },
  { when: 'neither reaches its limit', factor: 2, uses: [319, 100], idle: 500 },
  { when: 'only one runs', factor: 2, uses: [800], idle: 0 },
  { when: 'the idle time is unknown', factor: 2, uses: [800, 800], next: 2 },
])('borrowers of 200m and 600m get $next times their size if $when', ({ factor, uses, idle, next }) => {
  const reading = readingAt(2, uses, idle);
  expect(decideSharing({ since: START, factor }, reading, BORROWERS, 2000)).toEqual({ since: reading, factor: next });
});

test('a step needs two borrowers, and a measurement of its whole length', () => {
  const [sharing, early] = [{ since: START, factor: 2 }, readingAt(1, [800, 800], 0)];
  expect(decideSharing(sharing, early, BORROWERS, 2000)).toBe(sharing);
  expect(decideSharing(NO_SHARING, early, BORROWERS, 2000)).toEqual({ since: early });
  expect(decideSharing(sharing, early, new Map([...BORROWERS].slice(1)), 2000)).toEqual(NO_SHARING);
});
