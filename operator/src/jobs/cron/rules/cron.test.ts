import { describe, expect, test } from '@jest/globals';
import * as fc from '../../../../../test/support/fastCheck.ts';
import { type CronInput, type CronRun, decideCronRuns, MAX_TARGETS, ON_TIME_MS } from './cron.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const every = (periodMs: number) => (afterMs: number) =>
  (Math.floor(afterMs / periodMs) + 1) * periodMs;

function decide(more: Partial<CronInput>) {
  return decideCronRuns({
    nextAfter: every(HOUR),
    lastScheduleMs: 10 * HOUR,
    nowMs: 10 * HOUR,
    collision: 'CANCEL_NEW',
    catchUp: { kind: 'skip' },
    waiting: [],
    runs: [],
    suspended: false,
    blocked: false,
    ...more,
  });
}
const run = (scheduledMs: number, state: CronRun['state'] = 'active'): CronRun => ({
  id: `r${scheduledMs / HOUR}`,
  scheduledMs,
  state,
});

describe('decideCronRuns', () => {
  test('starts nothing before the scheduled time, and reports the next scheduled time', () => {
    expect(decide({ nowMs: 11 * HOUR - 1 })).toEqual({
      start: [],
      kill: [],
      missed: 0,
      cancelled: 0,
      waiting: [],
      lastScheduleMs: 10 * HOUR,
      nextMs: 11 * HOUR,
    });
  });

  test('does not start a scheduled run again after the decision is recorded', () => {
    const first = decide({ nowMs: 11 * HOUR + 5 });
    expect(first).toMatchObject({ start: [11 * HOUR], missed: 0, lastScheduleMs: 11 * HOUR });
    const again = decide({ nowMs: 11 * HOUR + 6, lastScheduleMs: first.lastScheduleMs });
    expect(again.start).toEqual([]);
  });

  test('does not start an active run again even if the decision was not recorded', () => {
    const repeated = decide({
      nowMs: 11 * HOUR + 5,
      collision: 'ALLOW',
      runs: [run(11 * HOUR)],
    });
    expect(repeated).toMatchObject({ start: [], missed: 0 });
  });

  test.each([
    {
      name: 'catchUp skip starts no missed run',
      catchUp: { kind: 'skip' as const },
      start: [],
      missed: 4,
    },
    {
      name: 'catchUp latest starts the newest missed run',
      catchUp: { kind: 'latest' as const },
      start: [14],
      missed: 3,
    },
    {
      name: 'catchUp all starts missed runs up to its limit',
      catchUp: { kind: 'all' as const, most: 2 },
      start: [13, 14],
      missed: 2,
    },
  ])('after an outage of several hours, $name', ({ catchUp, start, missed }) => {
    const decision = decide({ nowMs: 14 * HOUR + 5 * MINUTE, catchUp, collision: 'ALLOW' });
    expect(decision.start).toEqual(start.map((hour) => hour * HOUR));
    expect(decision).toMatchObject({ missed, lastScheduleMs: 14 * HOUR });
  });

  test('a run that is up to one minute late does not count as missed', () => {
    expect(decide({ nowMs: 11 * HOUR + ON_TIME_MS }).start).toEqual([11 * HOUR]);
    expect(decide({ nowMs: 11 * HOUR + ON_TIME_MS + 1 })).toMatchObject({ start: [], missed: 1 });
  });

  test('no run starts after its deadline', () => {
    const late = { nowMs: 11 * HOUR + 10_001, catchUp: { kind: 'latest' as const } };
    expect(decide({ ...late, startingDeadlineMs: 10_000 })).toMatchObject({ start: [], missed: 1 });
    expect(decide({ ...late, startingDeadlineMs: 10_001 }).start).toEqual([11 * HOUR]);
  });

  test('CANCEL_NEW drops the new run while another is active', () => {
    const decision = decide({ nowMs: 11 * HOUR, runs: [run(10 * HOUR)] });
    expect(decision).toMatchObject({ start: [], kill: [], cancelled: 1, missed: 0 });
  });

  test('KILL_EXISTING stops the old run and starts the new run after it ends, however long that takes', () => {
    const killing = decide({
      nowMs: 11 * HOUR,
      collision: 'KILL_EXISTING',
      runs: [run(10 * HOUR)],
    });
    expect(killing).toMatchObject({ start: [], kill: ['r10'], waiting: [11 * HOUR], missed: 0 });
    const later = {
      nowMs: 11 * HOUR + 10 * MINUTE,
      lastScheduleMs: killing.lastScheduleMs,
      waiting: [11 * HOUR],
      collision: 'KILL_EXISTING' as const,
    };
    const waiting = decide({ ...later, runs: [run(10 * HOUR, 'ending')] });
    expect(waiting).toMatchObject({ start: [], kill: [], waiting: [11 * HOUR], missed: 0 });
    const started = decide(later);
    expect(started).toMatchObject({ start: [11 * HOUR], missed: 0 });
    expect(started.waiting).toEqual([]);
  });

  test('KILL_EXISTING: a newer scheduled run replaces the waiting run', () => {
    const decision = decide({
      nowMs: 12 * HOUR,
      lastScheduleMs: 11 * HOUR,
      waiting: [11 * HOUR],
      collision: 'KILL_EXISTING',
      runs: [run(10 * HOUR, 'ending')],
    });
    expect(decision).toMatchObject({ start: [], waiting: [12 * HOUR], missed: 1 });
  });

  test('while the template is invalid, the latest scheduled run waits and no active run is stopped', () => {
    const blocked = decide({
      nowMs: 12 * HOUR,
      catchUp: { kind: 'latest' },
      collision: 'KILL_EXISTING',
      runs: [run(10 * HOUR)],
      blocked: true,
    });
    expect(blocked).toMatchObject({ start: [], kill: [], waiting: [12 * HOUR], missed: 1 });
    const { waiting, lastScheduleMs } = blocked;
    expect(decide({ nowMs: 12 * HOUR + 9, waiting, lastScheduleMs }).start).toEqual([12 * HOUR]);
  });

  test.each(['CANCEL_NEW', 'KILL_EXISTING'] as const)(
    '%s: a stuck run is stopped when the next run is due, and the next run starts after it ends',
    (collision) => {
      const stopping = decide({ nowMs: 11 * HOUR, collision, runs: [run(10 * HOUR, 'stuck')] });
      expect(stopping).toMatchObject({ start: [], kill: ['r10'], waiting: [11 * HOUR] });
      const later = { nowMs: 11 * HOUR + 2_000, lastScheduleMs: 11 * HOUR, waiting: [11 * HOUR] };
      const ending = decide({ ...later, collision, runs: [run(10 * HOUR, 'ending')] });
      expect(ending).toMatchObject({ start: [], kill: [], waiting: [11 * HOUR], cancelled: 0 });
      const started = decide({ ...later, collision, runs: [run(10 * HOUR, 'ended')] });
      expect(started).toMatchObject({ start: [11 * HOUR], waiting: [], missed: 0, cancelled: 0 });
    },
  );

  test('ALLOW: stuck runs are stopped so that they do not accumulate', () => {
    const decision = decide({
      nowMs: 11 * HOUR,
      collision: 'ALLOW',
      runs: [run(9 * HOUR), run(10 * HOUR, 'stuck')],
    });
    expect(decision).toMatchObject({ start: [11 * HOUR], kill: ['r10'] });
  });

  test('a stuck run is not stopped until the next run is due', () => {
    const decision = decide({ nowMs: 11 * HOUR - 1, runs: [run(10 * HOUR, 'stuck')] });
    expect(decision).toMatchObject({ start: [], kill: [] });
  });

  test('CANCEL_NEW catches up on all missed runs sequentially', () => {
    const all = { catchUp: { kind: 'all' as const, most: 3 } };
    const first = decide({ ...all, nowMs: 14 * HOUR + 5 * MINUTE });
    expect(first).toMatchObject({ start: [12 * HOUR], waiting: [13 * HOUR, 14 * HOUR], missed: 1 });
    // Runs that become due during the catch-up are queued, so that the outage does not cause more
    // lost runs.
    const behind = decide({ ...all, ...first, nowMs: 15 * HOUR, runs: [run(13 * HOUR)] });
    expect(behind).toMatchObject({ start: [], waiting: [14 * HOUR, 15 * HOUR], cancelled: 0 });
    const next = decide({
      ...all,
      ...behind,
      nowMs: 15 * HOUR + 1,
      runs: [run(13 * HOUR, 'ended')],
    });
    expect(next).toMatchObject({ start: [14 * HOUR], waiting: [15 * HOUR], missed: 0 });
    // After all missed runs are done, colliding runs are dropped as usual.
    const last = { ...all, ...next, lastScheduleMs: 15 * HOUR, waiting: [] };
    const usual = decide({ ...last, nowMs: 16 * HOUR, runs: [run(15 * HOUR)] });
    expect(usual).toMatchObject({ start: [], waiting: [], cancelled: 1 });
  });

  test('CANCEL_NEW: missed runs wait for a run that stayed active throughout the outage', () => {
    const decision = decide({
      nowMs: 12 * HOUR + 5 * MINUTE,
      catchUp: { kind: 'all', most: 3 },
      runs: [run(10 * HOUR)],
    });
    expect(decision).toMatchObject({ waiting: [11 * HOUR, 12 * HOUR], cancelled: 0, missed: 0 });
  });

  test('skips scheduled runs while suspended, and does not catch up on them after resuming', () => {
    const paused = decide({ nowMs: 12 * HOUR, suspended: true });
    expect(paused).toMatchObject({ start: [], missed: 2, lastScheduleMs: 12 * HOUR });
    const resumed = decide({
      nowMs: 12 * HOUR + 1,
      lastScheduleMs: paused.lastScheduleMs,
      catchUp: { kind: 'all', most: 9 },
    });
    expect(resumed.start).toEqual([]);
  });

  test('finds the newest scheduled time with bounded work after a year of missed per-minute runs', () => {
    let calls = 0;
    const nextAfter = (afterMs: number) => {
      calls++;
      return every(MINUTE)(afterMs);
    };
    const nowMs = 10 * HOUR + 365 * 24 * HOUR;
    const decision = decide({ nextAfter, nowMs, catchUp: { kind: 'latest' } });
    expect(decision).toMatchObject({ start: [nowMs], lastScheduleMs: nowMs });
    expect(decision.missed).toBeGreaterThan(0);
    expect(calls).toBeLessThan(3 * MAX_TARGETS);
  });

  test('terminates for a schedule that never advances or never fires', () => {
    expect(decide({ nextAfter: (afterMs) => afterMs, nowMs: 20 * HOUR }).start).toEqual([]);
    expect(decide({ nextAfter: () => undefined, nowMs: 20 * HOUR }).nextMs).toBeUndefined();
  });

  test('starts each scheduled run at most once and never early, and accounts for every scheduled time', () => {
    const steps = fc.array(
      fc.record({
        passMs: fc.nat(4 * HOUR).map((ms) => ms - HOUR),
        ends: fc.boolean(),
        suspended: fc.nat(5).map((sixth) => sixth === 0),
      }),
      { maxLength: 15 },
    );
    const policies = fc.record({
      periodMs: fc.constantFrom(HOUR, 20 * MINUTE),
      collision: fc.constantFrom('ALLOW' as const, 'CANCEL_NEW' as const, 'KILL_EXISTING' as const),
      catchUp: fc.oneof(
        fc.constant({ kind: 'skip' as const }),
        fc.constant({ kind: 'latest' as const }),
        fc.record({ kind: fc.constant('all' as const), most: fc.integer({ min: 1, max: 5 }) }),
      ),
    });
    fc.assert(
      fc.property(policies, steps, ({ periodMs, ...policy }, history) => {
        let nowMs = 10 * HOUR;
        let latestMs = nowMs;
        let state: Pick<CronInput, 'lastScheduleMs' | 'waiting' | 'madeUpUntilMs'> = {
          lastScheduleMs: nowMs,
          waiting: [],
        };
        let runs: readonly CronRun[] = [];
        const started: number[] = [];
        let accounted = 0;
        for (const { passMs, ends, suspended } of history) {
          nowMs = Math.max(0, nowMs + passMs);
          // A scheduled run that was due before the clock jumped back may still start.
          latestMs = Math.max(latestMs, nowMs);
          if (ends) runs = [];
          const decision = decide({
            ...policy,
            ...state,
            nextAfter: every(periodMs),
            nowMs,
            runs,
            suspended,
          });
          for (const target of decision.start) expect(target).toBeLessThanOrEqual(latestMs);
          started.push(...decision.start);
          accounted += decision.start.length + decision.missed + decision.cancelled;
          runs = [...runs, ...decision.start.map((target) => run(target))].map((cronRun) =>
            decision.kill.includes(cronRun.id) ? { ...cronRun, state: 'ending' as const } : cronRun,
          );
          const { lastScheduleMs, waiting, madeUpUntilMs } = decision;
          state = {
            lastScheduleMs,
            waiting,
            ...(madeUpUntilMs === undefined ? {} : { madeUpUntilMs }),
          };
        }
        expect(new Set(started).size).toBe(started.length);
        const targets = Math.floor(state.lastScheduleMs / periodMs) - (10 * HOUR) / periodMs;
        expect(accounted + state.waiting.length).toBe(targets);
      }),
      { numRuns: 1000 },
    );
  });
});
