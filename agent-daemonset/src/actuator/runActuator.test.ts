import { expect, test } from '@jest/globals';
import { RecordingLogger } from '../../../test/support/agent/recordingLogger.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { runActuator } from './runActuator.ts';

test('continues after a failed tick, and lifts the limits once at the end', async () => {
  const clock = new FakeClock();
  const log = new RecordingLogger();
  const stop = new AbortController();
  const seen = { ticks: 0, results: 0, lifted: 0 };
  const running = runActuator(
    {
      clock,
      log,
      tick: () => {
        seen.ticks += 1;
        if (seen.ticks <= 4) throw new Error('unreadable');
        return { others: [], eviction: undefined, isLimiting: false, notLending: undefined };
      },
      onTick: () => {
        seen.results += 1;
      },
      lift: () => {
        seen.lifted += 1;
      },
    },
    stop.signal,
  );
  await clock.advance(1999);
  expect(seen).toEqual({ ticks: 8, results: 4, lifted: 0 });
  expect(log.messages('error')).toHaveLength(1);
  stop.abort();
  await running;
  expect(seen.lifted).toBe(1);
});
