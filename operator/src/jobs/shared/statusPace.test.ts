import { expect, test } from '@jest/globals';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { isFiguresOnly, StatusPace } from './statusPace.ts';

const UPDATE = { updatedInstances: 1, replaced: '1' };
const WAITS = { since: '2026-01-01T00:00:00Z' };
const COUNTS = { desired: 2, running: 2 };

test.each<[string, boolean, object]>([
  ['the running count', true, { replicas: 1, counts: { ...COUNTS, running: 1 } }],
  ['the desired count', false, { counts: { ...COUNTS, desired: 3 } }],
  ['the reason of a condition', true, { conditions: [{ type: 'Ready', reason: 'Updating' }] }],
  [
    'a new Discoverable condition',
    false,
    { conditions: [{ type: 'Ready' }, { type: 'Discoverable' }] },
  ],
  [
    'a new Reconciling condition',
    true,
    { conditions: [{ type: 'Ready' }, { type: 'Reconciling' }] },
  ],
  ['a new Stalled condition', false, { conditions: [{ type: 'Ready' }, { type: 'Stalled' }] }],
  ['the updated count', true, { update: { ...UPDATE, updatedInstances: 2 } }],
  ['instances newly stopped by an update', false, { update: { ...UPDATE, replaced: '1-2' } }],
  ['a stopped instance getting its successor', true, { update: { updatedInstances: 2 } }],
  ['newly pending instances', true, { pending: WAITS }],
  ['observedGeneration', false, { observedGeneration: 4 }],
])(
  'checks whether a status write for %s may be delayed (expected: %s)',
  (_what, isFigure, change) => {
    const conditions = [{ type: 'Ready', reason: 'AllInstancesRunning' }];
    const before = { counts: COUNTS, observedGeneration: 3, update: UPDATE, conditions };
    expect(isFiguresOnly(before, { ...before, ...change })).toBe(isFigure);
  },
);

test('writes the status immediately when a job stops being pending, so that its next pending time starts from zero', () => {
  expect(paceOf(1).waitMs('job-0', { pending: WAITS }, {})).toBe(0);
  expect(paceOf(1).waitMs('job-0', { pending: WAITS }, { pending: WAITS, replicas: 1 })).toBe(
    1_000,
  );
});

const QUEUED = { ...WAITS, summary: '3 of 3 agents have room; waiting for an offer' };

test('delays the status write when a job stops waiting for an offer, and tracks the end of the wait in memory until then', () => {
  const pace = paceOf(1);
  pace.setQueued('job-0', true);
  pace.waitMs('job-0', { pending: QUEUED }, { pending: QUEUED, replicas: 1 }, true);
  expect(pace.isWaitOver('job-0')).toBe(false);
  expect(pace.waitMs('job-0', { pending: QUEUED }, {})).toBe(1_000);
  expect(pace.isWaitOver('job-0')).toBe(true);
  pace.written('job-0');
  expect(pace.isWaitOver('job-0')).toBe(false);
});

function paceOf(jobs: number): StatusPace {
  const pace = new StatusPace(new FakeClock());
  for (let job = 0; job < jobs; job++) pace.written(`job-${job}`);
  return pace;
}

const having = (reason: string, running: number, pending?: object) => ({
  conditions: [{ type: 'Ready', reason }],
  counts: { ...COUNTS, running },
  ...(pending && { pending }),
});
const STATUSES = {
  queued: having('InstancesPending', 0, QUEUED),
  'without room': having('InstancesPending', 0, { ...WAITS, summary: 'none of 3 agents fits' }),
  starting: having('InstancesStarting', 1),
  ready: having('AllInstancesRunning', 2),
};

test.each([
  ['queued', 'starting', 1, 1_000],
  ['queued', 'starting', 200, 9_000],
  ['queued', 'without room', 200, 8_000],
  ['starting', 'ready', 200, 0],
  ['ready', 'starting', 200, 8_000],
] as const)(
  'a status change from %s to %s while %i jobs are changing is delayed by %i ms',
  (from, to, jobs, waitMs) => {
    const pace = paceOf(jobs);
    pace.setQueued('job-0', from === 'queued');
    expect(pace.waitMs('job-0', STATUSES[from], STATUSES[to])).toBe(waitMs);
  },
);

test.each([
  [25, 0],
  [75, 500],
  [1_000, 1_000],
])('while %i jobs are changing, each job pauses %i ms between reconciles', (jobs, restMs) => {
  expect(paceOf(jobs).restMs()).toBe(restMs);
});

test.each([
  [20, 1_000],
  [100, 4_000],
  [1_000, 10_000],
])(
  'while %i jobs are changing, counter updates of each job are delayed by %i ms',
  async (jobs, waitMs) => {
    const clock = new FakeClock();
    const pace = new StatusPace(clock);
    const keys = Array.from({ length: jobs }, (_, job) => `ServiceJob/apps/job-${job}`);
    const waits = (): number =>
      pace.waitMs(keys[0] ?? '', { counts: COUNTS }, { counts: { ...COUNTS, running: 1 } });
    for (const key of keys) pace.written(key);
    expect(waits()).toBe(waitMs);
    await clock.advance(30_000);
    pace.written(keys[0] ?? '');
    expect(waits()).toBe(1_000);
  },
);

test('delays counter updates for a second after a write, and schedules no reconcile for an unchanged status', () => {
  const job = 'ServiceJob/apps/shop';
  const pace = new StatusPace(new FakeClock());
  pace.written(job);
  expect(pace.waitMs(job, { counts: COUNTS }, { counts: { ...COUNTS, running: 1 } })).toBe(1_000);
  expect(pace.waitMs(job, { counts: COUNTS }, { counts: { ...COUNTS } })).toBe(0);
});

test.each([
  ['other agents have room', '2 of 3 agents have room; waiting for an offer', true, 2, 6_000],
  ['an instance has started', '2 of 3 agents have room; waiting for an offer', true, 3, 1_000],
  ['no room is left', 'none of 3 agents fits', false, 2, 1_000],
])(
  'delays the status write of a job that waits for an offer by the expected time when %s',
  (_what, summary, isQueued, running, waitMs) => {
    const job = 'ServiceJob/apps/shop';
    const pace = new StatusPace(new FakeClock());
    pace.written(job);
    pace.setQueued(job, true);
    const next = { counts: { ...COUNTS, running }, pending: { ...WAITS, summary } };
    expect(pace.waitMs(job, { counts: COUNTS, pending: QUEUED }, next, isQueued)).toBe(waitMs);
  },
);

test('the counts of a job that starts after a long wait in the queue are delayed, by less than 10 s', async () => {
  const clock = new FakeClock();
  const pace = new StatusPace(clock);
  pace.written('late');
  pace.setQueued('late', true);
  await clock.advance(60_000);
  for (let job = 0; job < 500; job++) pace.written(`job-${job}`);
  expect(pace.waitMs('late', STATUSES.queued, STATUSES.starting)).toBe(9_000);
  await clock.advance(9_000);
  expect(pace.waitMs('late', STATUSES.queued, having('InstancesStarting', 2))).toBe(0);
});
