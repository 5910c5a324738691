import { describe, expect, test } from '@jest/globals';
import { FakeClock } from '../../../../../test/support/fakeClock.ts';
import type { EventSink } from '../types.ts';
import { Heartbeats } from './heartbeats.ts';

const INTERVAL_MS = 5_000;

function stream(clock: FakeClock): { readonly sink: EventSink; readonly beatsAtMs: number[] } {
  const beatsAtMs: number[] = [];
  const send = (): number => beatsAtMs.push(clock.monotonicMs());
  return { sink: { send, end: () => undefined, cut: () => undefined }, beatsAtMs };
}

describe('Heartbeats', () => {
  test('a stream never waits longer than the interval for a heartbeat, regardless of when the stream was opened', async () => {
    const clock = new FakeClock();
    const heartbeats = new Heartbeats(clock, INTERVAL_MS);
    const opened = [];
    for (let index = 0; index < 300; index += 1) {
      const subscriber = stream(clock);
      opened.push({ ...subscriber, sinceMs: clock.monotonicMs() });
      heartbeats.add(subscriber.sink);
      await clock.advance(37);
    }
    await clock.advance(3 * INTERVAL_MS);
    for (const { sinceMs, beatsAtMs } of opened) {
      const times = [sinceMs, ...beatsAtMs];
      const gaps = times.slice(1).map((at, index) => at - (times[index] ?? 0));
      expect(gaps.length).toBeGreaterThanOrEqual(3);
      expect(Math.max(...gaps)).toBeLessThanOrEqual(INTERVAL_MS);
    }
  });

  test('a thousand streams opened at the same time wake the process once per interval', async () => {
    const clock = new FakeClock();
    const heartbeats = new Heartbeats(clock, INTERVAL_MS);
    const ends = Array.from({ length: 1_000 }, () => heartbeats.add(stream(clock).sink));
    await clock.advance(2 * INTERVAL_MS);
    expect(clock.firedCount).toBe(2);
    for (const end of ends) end();
    await clock.advance(2 * INTERVAL_MS);
    expect(clock.firedCount).toBe(2);
  });

  test('stops heartbeats to an ended stream and continues them for the other streams', async () => {
    const clock = new FakeClock();
    const heartbeats = new Heartbeats(clock, INTERVAL_MS);
    const [first, second] = [stream(clock), stream(clock)];
    const end = heartbeats.add(first.sink);
    heartbeats.add(second.sink);
    await clock.advance(INTERVAL_MS);
    end();
    end();
    await clock.advance(INTERVAL_MS);
    expect([first.beatsAtMs.length, second.beatsAtMs.length]).toEqual([1, 2]);
  });
});
