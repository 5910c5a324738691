import type { Clock } from '../../common/ports/clock.ts';
import { createSystemClock } from '../../common/system/systemClock.ts';

/** The machine's clock. Its timers let the process end: an operator that shares it with tests has loops without an end. */
export const createLooseClock = (): Clock =>
  createSystemClock({
    set: (fire, delayMs) => setTimeout(fire, delayMs).unref(),
    clear: (handle) => clearTimeout(handle as NodeJS.Timeout),
    nowMs: () => performance.now(),
  });
