import type { CancelTimer, Clock } from '../ports/clock.ts';

/**
 * Maximum delay that Node's timers support. A longer delay fires after 1 ms.
 * Source: Node.js `timers` documentation.
 */
const MAX_DELAY_MS = 2 ** 31 - 1;

/** The part of Node's timers that the clock uses; tests pass their own. */
export interface TimerFunctions {
  readonly set: (fire: () => void, delayMs: number) => unknown;
  readonly clear: (handle: unknown) => void;
  /** Monotonic, with the highest available resolution. */
  readonly nowMs: () => number;
}

const nodeTimers: TimerFunctions = {
  set: (fire, delayMs) => setTimeout(fire, delayMs),
  clear: (handle) => clearTimeout(handle as NodeJS.Timeout),
  nowMs: () => performance.now(),
};

/**
 * Creates a clock from the system time and Node's timers. It splits delays that are too long for
 * Node. It also waits for the remaining time if a timer fires early, which happens because Node
 * counts from the last whole millisecond.
 */
export function createSystemClock(timers: TimerFunctions = nodeTimers): Clock {
  const setTimer = (delayMs: number, fire: () => void): CancelTimer => {
    const dueMs = timers.nowMs() + delayMs;
    let handle: unknown;
    let cancelled = false;
    const wait = (remainingMs: number): void => {
      handle = timers.set(
        () => {
          if (cancelled) return;
          const leftMs = dueMs - timers.nowMs();
          if (leftMs > 0) wait(leftMs);
          else fire();
        },
        Math.min(Math.ceil(remainingMs), MAX_DELAY_MS),
      );
    };
    wait(Math.max(0, delayMs));
    return () => {
      cancelled = true;
      timers.clear(handle);
    };
  };
  return { nowMs: () => Date.now(), monotonicMs: timers.nowMs, setTimer };
}
