import { expect, test } from '@jest/globals';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { decideStatusDelay } from './decideStatusDelay.ts';
import { StatusPace } from './statusPace.ts';

const UPDATE = { state: 'ROLLING_FORWARD', updatedInstances: 1, replaced: '1' };
const WAITS = { pending: { since: '2026-01-01T00:00:00Z' } };
const running = (count: number, desired = 2) => ({ counts: { desired, running: count } });
const updating = (change = {}) => ({ update: { ...UPDATE, ...change } });
const READY = { conditions: [{ type: 'Ready', status: 'True', reason: 'AllInstancesRunning' }] };
const unready = (reason: string, type = 'Reconciling') => ({
  conditions: [
    { type: 'Ready', status: 'False', reason },
    { type, status: 'True', reason },
  ],
});

test.each<[string, string, object, object]>([
  ['a new generation', 'record', {}, { observedGeneration: 4 }],
  ['the desired count', 'record', running(2), running(2, 3)],
  ['becoming ready', 'record', unready('InstancesFailing'), READY],
  ['becoming stalled', 'record', unready('Updating'), unready('Updating', 'Stalled')],
  ['a rollback', 'record', updating(), updating({ state: 'ROLLING_BACK' })],
  ['a failed instance of an update', 'record', updating(), updating({ failed: '1' })],
  ['a finished instance', 'state', {}, { finished: '0' }],
  ['a failed instance', 'record', {}, { failed: '0' }],
  ['the end of a wait for room', 'record', WAITS, {}],
  ['the start of a wait for room', 'state', {}, WAITS],
  ['ceasing to be ready', 'state', READY, unready('InstancesStarting')],
  ['the last task of a failed job', 'state', { result: 'Failed', ...running(1) }, running(0)],
  ['a start after a stop', 'counts', unready('InstancesStopping'), unready('InstancesStarting')],
  ['the running count', 'counts', running(0), running(1)],
  ['the next stop of an update', 'progress', updating(), updating({ replaced: '2' })],
  ['a failure whose successor runs', 'progress', READY, { recentFailures: [{ pod: 'a' }] }],
])('%s is a change of the kind "%s"', (_what, kind, before, change) => {
  const status: object = { ...before, pending: undefined, ...change };
  const isQueued = false;
  expect(decideStatusDelay({ status: before, isQueued }, { status, isQueued })).toBe(kind);
});

function paceAmong(jobs: number) {
  const clock = new FakeClock();
  const pace = new StatusPace(clock);
  for (let job = 0; job < jobs; job += 1) pace.waitMs(`job-${job}`, 0);
  return { clock, pace };
}

test.each([
  [21, 30_000, 1_000],
  [25, 30_000, 5_000],
  [500, 30_000, 30_000],
  [500, 1_000, 1_000],
  [500, 0, 0],
])('beside %i changing jobs, a change that may wait %i ms waits %i', async (jobs, maxMs, ms) => {
  const { clock, pace } = paceAmong(jobs);
  expect(pace.waitMs('shop', maxMs)).toBe(ms);
  await clock.advance(ms);
  expect(pace.waitMs('shop', maxMs)).toBe(0);
});

test('once the other jobs are quiet, the writes of a job are one second apart', async () => {
  const { clock, pace } = paceAmong(500);
  await clock.advance(30_001);
  expect([pace.waitMs('shop', 30_000), pace.waitMs('shop', 30_000)]).toEqual([0, 1_000]);
});

test.each([
  ['does not extend the wait of counts that still differ', 10_000, 1_500],
  ['does not shorten the wait of less urgent changes', 30_000, 21_500],
])('a change of state that passes %s', async (_what, maxMs, leftMs) => {
  const { clock, pace } = paceAmong(500);
  pace.waitMs('shop', maxMs);
  await clock.advance(8_000);
  expect(pace.waitMs('shop', 1_000)).toBe(1_000);
  await clock.advance(500);
  expect(pace.waitMs('shop', maxMs)).toBe(leftMs);
});
