import { expect, test } from '@jest/globals';
import { decideEviction, needsBorrowerWaits, type Shortage } from './decideEviction.ts';
import type { Owner } from './measure.ts';
import {
  DEFAULT_ACTUATOR_CONFIG,
  type EvictionRequest,
  INITIAL_ACTUATOR_STATE,
  type NodeReading,
} from './types.ts';

const NOW_MS = 1_000_000;
const owner = (
  uid: string,
  requestMillis: number,
  usedMillis: number,
  waitPermille: number,
): Owner => ({ uid, requestMillis, usedMillis, waitPermille });
/** It would use 400m more, and has requested that. */
const OWED = owner('a', 2000, 400, 500);
const SERVED = owner('s', 400, 400, 500);
const cpu = (ownerUid: string, wantedMillis: number): EvictionRequest => ({
  kind: 'cpu',
  ownerUid,
  wantedMillis,
});
const MEMORY = { kind: 'memory', availableBytes: 7 } as const;

interface Row extends Partial<Shortage> {
  readonly when: string;
  /** For how many seconds the limits have been low; null if they are not. Default: 30. */
  readonly low?: number | null;
  readonly askedAgo?: number;
  /** The use of each borrower. Default: one with 100m. */
  readonly uses?: readonly number[];
  readonly borrowersWait?: number;
  readonly request?: EvictionRequest;
}

// biome-ignore format: a table
test.each<Row>([
  { when: 'memory is short', isMemoryShort: true, askedAgo: 4, request: MEMORY },
  { when: 'the last victim for memory may still be stopping', isMemoryShort: true, askedAgo: 3.9 },
  { when: 'an owner has lacked CPU for 30 s', askedAgo: 10, request: cpu('a', 400) },
  { when: 'it has lacked CPU for 29 s', low: 29 },
  { when: 'the last request is 9 s old', askedAgo: 9 },
  { when: 'the limits are not low', low: null },
  { when: 'no owner waits', waiting: [], low: 600 },
  { when: 'the request bounds what an owner lacks', waiting: [owner('a', 450, 400, 500)], request: cpu('a', 50) },
  { when: 'an owner lacks less than 50m', waiting: [owner('a', 449, 400, 500)] },
  { when: 'it lacks less than a twentieth of its request', waiting: [owner('a', 8020, 400, 500)], uses: [900] },
  { when: 'two owners lack CPU', waiting: [owner('a', 500, 400, 900), owner('b', 2000, 400, 500)], request: cpu('b', 400) },
  { when: 'they lack the same, and one waits more', waiting: [owner('a', 500, 400, 500), owner('b', 500, 400, 900)], request: cpu('b', 100) },
  { when: 'they are alike', waiting: [{ ...OWED, uid: 'b' }, OWED, { ...OWED, uid: 'c' }], request: cpu('a', 400) },
  { when: 'small borrowers use half of what it lacks', uses: [99, 99, 2], request: cpu('a', 400) },
  { when: 'other load is the cause', uses: [99, 99, 1] },
  { when: 'the borrowers use more than their limits allow', uses: [75, 75], keptMillis: 80, request: cpu('a', 400) },
  { when: 'that is within the precision of limits', uses: [75, 74], keptMillis: 80 },
  { when: 'a borrower has run at its limit for 10 minutes', waiting: [SERVED], low: 600, uses: [0, 80], request: cpu('s', 0) },
  { when: 'it has for less', waiting: [SERVED], low: 599, uses: [80] },
  { when: 'it has waited half of the time', waiting: [SERVED], low: 600, uses: [0], borrowersWait: 500, request: cpu('s', 0) },
  { when: 'it is idle', waiting: [SERVED], low: 600, uses: [79], borrowersWait: 499 },
])('if $when, the request is $request', ({ low = 30, askedAgo, uses = [100], borrowersWait = 0, request, ...shortage }) => {
  const state = {
    ...INITIAL_ACTUATOR_STATE,
    askedMs: askedAgo && NOW_MS - askedAgo * 1000,
    lowSinceMs: low === null ? undefined : NOW_MS - low * 1000,
    loads: new Map(uses.map((usedMillis, at) => [`b${at}`, { usedMillis, waitPermille: borrowersWait }])),
  };
  const reading = { monotonicMs: NOW_MS, availableBytes: 7 } as NodeReading;
  const facts = { isMemoryShort: false, waiting: [OWED], keptMillis: 1000, podFloorMillis: 100, ...shortage };
  expect(decideEviction(state, reading, DEFAULT_ACTUATOR_CONFIG, facts)).toEqual(request);
});

test('the waits of borrowers are read from 30 s before they can cause an eviction', () => {
  const needs = (lowSinceMs?: number) =>
    needsBorrowerWaits({ ...INITIAL_ACTUATOR_STATE, lowSinceMs }, 571_000, DEFAULT_ACTUATOR_CONFIG);
  expect([undefined, 1001, 1000].map(needs)).toEqual([false, false, true]);
});
