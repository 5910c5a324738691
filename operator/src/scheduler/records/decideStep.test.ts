import { expect, test } from '@jest/globals';
import type { Preemption } from '../workload.ts';
import { decideStep, type StepFacts } from './decideStep.ts';

const RECORD: Preemption = {
  id: 'vip-0-0.1',
  phase: 'Intended',
  preemptor: 'Batch/apps/vip',
  instance: 0,
  rule: 'TierAboveVictims',
  agent: 'node-1',
  victims: [],
  resources: {},
  startedAt: '2026-01-01T00:00:00Z',
  graceDeadline: '2026-01-01T00:00:30Z',
};
const HOLD_END_MS = Date.parse('2026-01-01T00:03:30Z');
const RUNNING = { deleting: false };
const TERMINATING = { deleting: true };

interface Row {
  readonly sentence: string;
  readonly facts: Partial<StepFacts<typeof RUNNING>>;
  readonly next: Partial<Preemption>;
  readonly evict?: readonly (typeof RUNNING)[];
}

const ROWS: readonly Row[] = [
  {
    sentence: 'evicts victims only when they are due',
    facts: { victims: [RUNNING, { ...RUNNING }], isDue: (victim) => victim === RUNNING },
    next: { phase: 'Evicting' },
    evict: [RUNNING],
  },
  {
    sentence: 'evicts the victims that are not terminating yet',
    facts: { victims: [TERMINATING, RUNNING] },
    next: { phase: 'Evicting' },
    evict: [RUNNING],
  },
  {
    sentence: 'waits for a terminating victim',
    facts: { victims: [TERMINATING] },
    next: { phase: 'Evicting' },
  },
  {
    sentence: 'holds the capacity until three minutes after the grace period',
    facts: { victims: [] },
    next: { phase: 'Held' },
  },
  {
    sentence: 'is abandoned without further evictions when the hold has expired',
    facts: { nowMs: HOLD_END_MS + 1_000 },
    next: { phase: 'Abandoned', finishedAt: '2026-01-01T00:03:31Z' },
  },
  {
    sentence: 'is abandoned without evictions when the instance is no longer needed',
    facts: { isNeeded: false },
    next: { phase: 'Abandoned', message: 'instance 0 is no longer needed' },
  },
  {
    sentence: 'completes when the instance was placed, even late and on another node',
    facts: { placedOn: 'node-2', isNeeded: false, nowMs: HOLD_END_MS + 1_000 },
    next: { phase: 'Completed', message: 'instance 0 was placed on node-2' },
  },
];

test.each(ROWS)('a preemption in any open phase $sentence', ({ facts, next, evict = [] }) => {
  const usual = {
    nowMs: HOLD_END_MS,
    leadsSinceMs: 0,
    placedOn: undefined,
    isNeeded: true,
    victims: [RUNNING],
    isDue: () => true,
  };
  for (const phase of ['Intended', 'Evicting', 'Held'] as const)
    expect(decideStep({ ...RECORD, phase }, { ...usual, ...facts })).toMatchObject({ next, evict });
});

const START_MS = Date.parse(RECORD.startedAt);
const LATE = { nowMs: HOLD_END_MS + 1_000 };
const OFFERED_AGAIN = 'the capacity is offered to all roles again';

// biome-ignore format: a table
test.each<Partial<StepFacts<typeof RUNNING>> & { when: string; preemptor?: string; message?: string }>([
  { when: 'a framework leaves the offer unused', preemptor: 'Framework/apps/f', isUnused: true, message: `a task of the framework was not launched on the offer for node-1; ${OFFERED_AGAIN}` },
  { when: 'its hold has ended', preemptor: 'PodSet/apps/s', hasHoldEnded: true, message: 'a Pod has used or lost its reserved capacity' },
  { when: 'the cause of that is known', hasHoldEnded: true, whyHoldEnded: 'was too slow', message: 'instance 0 was too slow' },
  { when: 'its update has changed', isWithdrawn: true, message: 'instance 0 keeps running, because its update was stopped or changed' },
  { when: 'a new leader finds it after 3 s', isInherited: true, nowMs: START_MS + 3_000 },
  { when: 'it finds it later', isInherited: true, nowMs: START_MS + 3_001, message: 'instance 0 is considered again, because the leader changed before any eviction' },
  { when: 'its time is over', ...LATE, message: `instance 0 was not placed within 180 s after the victims' grace period; ${OFFERED_AGAIN}` },
  { when: 'one victim is still terminating then', ...LATE, victims: [RUNNING, TERMINATING] },
  { when: 'its old task is', ...LATE, isOldStopping: true },
  { when: 'it has waited for another preemption', ...LATE, othersFreeAtMs: START_MS + 31_000 },
  { when: 'this leader has had just its three minutes', ...LATE, leadsSinceMs: START_MS + 31_000 },
])('why a preemption is abandoned if $when: $message', ({ preemptor = RECORD.preemptor, message, ...facts }) => {
  const usual = { nowMs: HOLD_END_MS, leadsSinceMs: 0, placedOn: undefined, isNeeded: true, victims: [RUNNING], isDue: () => true };
  const { next } = decideStep({ ...RECORD, preemptor }, { ...usual, ...facts });
  expect([next.phase, next.message]).toEqual([message ? 'Abandoned' : 'Evicting', message]);
});
