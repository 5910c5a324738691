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
    sentence: 'completes when the instance was placed, even late and on another agent',
    facts: { placedOn: 'node-2', isNeeded: false, nowMs: HOLD_END_MS + 1_000 },
    next: { phase: 'Completed', message: 'instance 0 was placed on node-2' },
  },
];

test.each(ROWS)('a preemption in any open phase $sentence', ({ facts, next, evict = [] }) => {
  const usual = {
    nowMs: HOLD_END_MS,
    placedOn: undefined,
    isNeeded: true,
    victims: [RUNNING],
    isDue: () => true,
  };
  for (const phase of ['Intended', 'Evicting', 'Held'] as const)
    expect(decideStep({ ...RECORD, phase }, { ...usual, ...facts })).toMatchObject({ next, evict });
});
