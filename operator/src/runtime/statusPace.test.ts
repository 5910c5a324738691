import { expect, test } from '@jest/globals';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import type { StatusChange } from './rules/decideStatusDelay.ts';
import { StatusPace } from './statusPace.ts';

type Kind = StatusChange['kind'];

function paceAmong(jobs: number, kind: Kind = 'record') {
  const clock = new FakeClock();
  const pace = new StatusPace(clock);
  for (let job = 0; job < jobs; job += 1) pace.waitMs(`job-${job}`, { kind });
  const waitMs = (own: Kind, state = '') => pace.waitMs('shop', { kind: own, state });
  return { clock, pace, waitMs };
}

test.each<[number, Kind, number]>([
  [21, 'progress', 1_000],
  [25, 'progress', 5_000],
  [500, 'usage', 60_000],
  [500, 'progress', 30_000],
  [500, 'state', 10_000],
  [500, 'news', 1_000],
  [500, 'record', 0],
])('beside %i changing jobs, a change of the kind "%s" waits %i ms', async (jobs, kind, ms) => {
  const { clock, waitMs } = paceAmong(jobs);
  expect(waitMs(kind)).toBe(ms);
  await clock.advance(ms);
  expect(waitMs(kind)).toBe(0);
});

test('a cluster is busy from 21 other changing jobs on', () => {
  expect([20, 21].map((jobs) => paceAmong(jobs).pace.mergeMs('shop'))).toEqual([0, 1_000]);
});

test('once the other jobs are quiet, the writes of a job are one second apart', async () => {
  const { clock, pace, waitMs } = paceAmong(500);
  expect(pace.mergeMs('shop')).toBe(10_000);
  await clock.advance(30_001);
  expect([pace.mergeMs('shop'), waitMs('progress'), waitMs('progress')]).toEqual([0, 0, 1_000]);
});

test('changing figures slow other figures, and do not make the cluster busy', () => {
  const { pace, waitMs } = paceAmong(500, 'figures');
  expect([waitMs('figures'), pace.mergeMs('shop'), waitMs('state')]).toEqual([60_000, 0, 0]);
});

test.each<[Kind, number]>([
  ['remarks', 60_000],
  ['usage', 0],
])('changes of the kind "%s" leave the cluster quiet, and slow figures by %i ms', (kind, ms) => {
  const { pace, waitMs } = paceAmong(500, kind);
  expect([waitMs('figures'), pace.mergeMs('shop')]).toEqual([ms, 0]);
});

test('remarks do not wait behind the figures of a backlog', () => {
  expect(paceAmong(500, 'figures').waitMs('remarks')).toBe(0);
});

test.each<Kind>(['remarks', 'figures'])(
  '%s wait five minutes, and ask each minute',
  async (kind) => {
    const { clock, pace, waitMs } = paceAmong(0);
    const waits = [];
    for (let minute = 0; minute <= 5; minute += 1) {
      for (let job = 0; job < 500; job += 1) pace.noteChange(`job-${job}`);
      for (let job = 0; job < 500; job += 1) pace.waitMs(`job-${job}`, { kind });
      waits.push(waitMs(kind) / 1_000);
      await clock.advance(60_000);
    }
    expect(waits).toEqual([60, 60, 60, 60, 60, 0]);
  },
);

test.each<[string, Kind, number]>([
  ['does not extend the wait of counts that still differ', 'state', 1_500],
  ['does not shorten the wait of less urgent changes', 'progress', 21_500],
])('news that passes %s', async (_what, kind, leftMs) => {
  const { clock, waitMs } = paceAmong(500);
  waitMs(kind);
  await clock.advance(8_000);
  expect(waitMs('news')).toBe(1_000);
  await clock.advance(500);
  expect(waitMs(kind)).toBe(leftMs);
});

test('each new state waits ten seconds, and all together wait thirty', async () => {
  const { clock, waitMs } = paceAmong(500);
  const waits = [];
  for (const state of ['pending', 'running', 'pending', 'running']) {
    waits.push(waitMs('state', state));
    await clock.advance(9_000);
  }
  expect(waits).toEqual([10_000, 10_000, 10_000, 3_000]);
});
