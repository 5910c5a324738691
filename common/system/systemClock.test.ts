import { describe, expect, test } from '@jest/globals';
import { createSystemClock, type TimerFunctions } from './systemClock.ts';

/** Fake timers that fire only on `fireNext`, and reject delays that Node would truncate to 1 ms. */
class HandTimers implements TimerFunctions {
  readonly pending: { fire: () => void; delayMs: number }[] = [];
  atMs = 0.7;
  readonly nowMs = (): number => this.atMs;
  readonly set = (fire: () => void, delayMs: number): unknown => {
    const timer = { fire, delayMs };
    this.pending.push(timer);
    return timer;
  };
  readonly clear = (handle: unknown): void => {
    const index = this.pending.findIndex((timer) => timer === handle);
    if (index >= 0) this.pending.splice(index, 1);
  };
  fireNext(earlyMs = 0): number {
    const timer = this.pending.shift();
    this.atMs += (timer?.delayMs ?? 0) - earlyMs;
    timer?.fire();
    return timer?.delayMs ?? -1;
  }
}

const YEAR_MS = 365 * 86_400_000;

describe('createSystemClock', () => {
  test('splits a one-year delay into timers that Node supports, and fires once', () => {
    const timers = new HandTimers();
    let fired = 0;
    createSystemClock(timers).setTimer(YEAR_MS, () => {
      fired += 1;
    });
    let waitedMs = 0;
    while (timers.pending.length > 0) {
      expect(fired).toBe(0);
      const delayMs = timers.fireNext();
      expect(delayMs).toBeLessThanOrEqual(2 ** 31 - 1);
      waitedMs += delayMs;
    }
    expect(fired).toBe(1);
    expect(waitedMs).toBe(YEAR_MS);
  });

  test('a long delay that is split into several timers does not fire if cancelled partway through', () => {
    const timers = new HandTimers();
    let fired = 0;
    const cancel = createSystemClock(timers).setTimer(YEAR_MS, () => {
      fired += 1;
    });
    timers.fireNext();
    cancel();
    expect(timers.pending).toHaveLength(0);
    expect(fired).toBe(0);
  });

  test('waits for the remaining time when Node fires a timer early', () => {
    const timers = new HandTimers();
    let firedAtMs = 0;
    const clock = createSystemClock(timers);
    const dueMs = clock.monotonicMs() + 6_000;
    clock.setTimer(6_000, () => {
      firedAtMs = clock.monotonicMs();
    });
    timers.fireNext(0.6);
    expect(firedAtMs).toBe(0);
    timers.fireNext();
    expect(firedAtMs).toBeGreaterThanOrEqual(dueMs);
    expect(timers.pending).toEqual([]);
  });

  test('real timers fire, and never early according to the monotonic clock', async () => {
    const clock = createSystemClock();
    const startMs = clock.monotonicMs();
    await new Promise<void>((resolve) => clock.setTimer(20, resolve));
    expect(clock.monotonicMs() - startMs).toBeGreaterThanOrEqual(20);
    expect(Math.abs(clock.nowMs() - Date.now())).toBeLessThan(1_000);
  });
});
