import { expect, test } from '@jest/globals';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { silentLog } from '../../../test/support/frameworkHarness.ts';
import { startJournalRetention } from './journalRetention.ts';

test('removes old entries in batches, and continues after a failure', async () => {
  const clock = new FakeClock();
  const startMs = clock.nowMs();
  const answers = [5_000, 12, 'away', 0];
  const calls: { afterMs: number; limitMs: number }[] = [];
  const stop = startJournalRetention({
    clock,
    log: silentLog,
    keepMs: 1_000,
    journal: {
      sumOldDay: () => Promise.resolve(false),
      prune: (beforeMs) => {
        calls.push({ afterMs: clock.nowMs() - startMs, limitMs: beforeMs - startMs });
        const answer = answers.shift() ?? 0;
        return typeof answer === 'number'
          ? Promise.resolve(answer)
          : Promise.reject(new Error(answer));
      },
    },
  });
  await clock.advance(30 * 60_000 + 1_000);
  expect(calls).toEqual([
    { afterMs: 600_000, limitMs: 599_000 },
    { afterMs: 600_200, limitMs: 599_200 },
    { afterMs: 1_200_200, limitMs: 1_199_200 },
    { afterMs: 1_800_200, limitMs: 1_799_200 },
  ]);
  stop();
  await clock.advance(3_600_000);
  expect(calls).toHaveLength(4);
});

test('sums one old day after the other, and none of the last week', async () => {
  const clock = new FakeClock();
  const agesInDays: number[] = [];
  const sumOldDay = (beforeMs: number) =>
    Promise.resolve(agesInDays.push((clock.nowMs() - beforeMs) / 86_400_000) < 3);
  const journal = { prune: () => Promise.resolve(0), sumOldDay };
  const stop = startJournalRetention({ clock, log: silentLog, keepMs: 1_000, journal });
  await clock.advance(11 * 60_000);
  stop();
  expect(agesInDays).toEqual([7, 7, 7]);
});
