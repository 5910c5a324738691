import type { Clock } from '../../common/ports/clock.ts';
import { createSystemClock } from '../../common/system/systemClock.ts';

/**
 * The system clock with timers that do not keep the process alive. An operator that runs inside a
 * test process has endless loops.
 */
export const createLooseClock = (): Clock =>
  createSystemClock({
    set: (fire, delayMs) => setTimeout(fire, delayMs).unref(),
    clear: (handle) => clearTimeout(handle as NodeJS.Timeout),
    nowMs: () => performance.now(),
  });
