import { expect, test } from '@jest/globals';
import * as fc from '../../../test/support/fastCheck.ts';
import {
  EMPTY_MEMORY_STATE,
  estimateMemory,
  type MemoryConfig,
  type MemoryInput,
} from './estimateMemory.ts';

/**
 * Generates arbitrary settings and node histories. In a history, Pods start, stop, grow and borrow
 * memory. Readings may fail, and the operator may be unavailable.
 */

const MIB = 2 ** 20;
const TOTAL_BYTES = 65_536 * MIB;
const bytes = fc.integer({ min: 0, max: 80_000 }).map((mib) => mib * MIB);

const pod = fc.record({
  uid: fc.constantFrom('a', 'b', 'c', 'd', 'e'),
  isBorrower: fc.boolean(),
  amount: bytes,
  keeps: fc.option(bytes, { nil: 0 }),
  held: bytes,
  peak: fc.option(bytes, { nil: undefined, freq: 8 }),
});

const moment = fc.record({
  afterMs: fc.integer({ min: 200, max: 200_000 }),
  pods: fc.uniqueArray(pod, { selector: ({ uid }) => uid, maxLength: 5 }),
  free: bytes,
  available: fc.integer({ min: 0, max: 65_536 }).map((mib) => mib * MIB),
  isKnown: fc.integer({ min: 0, max: 9 }).map((roll) => roll > 0),
  isRead: fc.integer({ min: 0, max: 9 }).map((roll) => roll > 0),
  refusal: fc.option(fc.constantFrom('actuator' as const, 'pressure' as const), {
    nil: undefined,
    freq: 2,
  }),
});
type Moment = typeof moment extends fc.Arbitrary<infer Value> ? Value : never;

const config: fc.Arbitrary<MemoryConfig> = fc.record({
  marginPercent: fc.integer({ min: 0, max: 100 }),
  reservePercent: fc.integer({ min: 0, max: 100 }),
  roomPercent: fc.integer({ min: 0, max: 100 }),
  halfLifeMs: fc.constantFrom(60_000, 86_400_000),
  risePermille: fc.constantFrom(0, 500, 999.9, 1000),
  growPercent: fc.integer({ min: 1, max: 100 }),
  calmSamples: fc.integer({ min: 1, max: 4 }),
  pressurePermille: fc.constant(50),
  staleAfterMs: fc.constant(30_000),
});

const inputOf = (snapshot: Moment, nowMs: number): MemoryInput => ({
  atMs: nowMs,
  monotonicMs: nowMs,
  refusal: snapshot.refusal,
  reading: snapshot.isRead
    ? {
        totalBytes: TOTAL_BYTES,
        availableBytes: snapshot.available,
        pods: new Map(
          snapshot.pods.map(({ uid, held, peak }) => [uid, { heldBytes: held, peakBytes: peak }]),
        ),
      }
    : undefined,
  shares: snapshot.isKnown
    ? {
        freeBytes: snapshot.free,
        owners: snapshot.pods
          .filter(({ isBorrower }) => !isBorrower)
          .map(({ uid, amount, keeps }) => ({ uid, ownsBytes: amount, keepsBytes: keeps })),
        borrowers: snapshot.pods
          .filter(({ isBorrower }) => isBorrower)
          .map(({ uid, amount }) => ({ uid, borrowsBytes: amount })),
      }
    : undefined,
});

/**
 * Upper bound of the loan: the memory that owners requested but never used. It is capped by the
 * memory available to borrowers, excluding the reserve that must stay free.
 */
function mostOf({ pods, available, free }: Moment): number {
  let slack = 0;
  let left = available - free;
  for (const { isBorrower, amount, held, peak } of pods)
    if (isBorrower) left += Math.min(amount, held);
    else slack += Math.max(0, amount - (peak ?? amount));
  return Math.max(0, Math.min(slack, left));
}

test('never lends more memory than owners leave unused, and lends none while data is missing or memory is low', () => {
  fc.assert(
    fc.property(config, fc.array(moment, { minLength: 1, maxLength: 40 }), (settings, moments) => {
      let state = EMPTY_MEMORY_STATE;
      let nowMs = 0;
      for (const snapshot of moments) {
        nowMs += snapshot.afterMs;
        const step = estimateMemory(state, inputOf(snapshot, nowMs), settings);
        state = step.state;
        const lent = step.estimate.bytes;
        expect(Number.isSafeInteger(lent) && lent >= 0).toBe(true);
        expect(lent).toBeLessThanOrEqual(mostOf(snapshot));
        if (!snapshot.isKnown || !snapshot.isRead || snapshot.refusal !== undefined)
          expect(lent).toBe(0);
      }
    }),
  );
});
