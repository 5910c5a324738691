import type { Clock } from '../../common/ports/clock.ts';
import { createSystemClock } from '../../common/system/systemClock.ts';

/**
 * The system clock, with timers that do not keep the process alive. Otherwise an operator's endless
 * loops would stop the test process from exiting.
 */
export const createLooseClock = (): Clock =>
  createSystemClock({
    set: (fire, delayMs) => setTimeout(fire, delayMs).unref(),
    clear: (handle) => clearTimeout(handle as NodeJS.Timeout),
    nowMs: () => performance.now(),
  });
