import type { Clock } from '../../../common/ports/clock.ts';

/**
 * The system clock and Node's timers. Node limits a timer to about 24 days, which is enough: the
 * agent only waits for seconds.
 */
export const systemClock: Clock = {
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  setTimer: (delayMs, fire) => {
    const timer = setTimeout(fire, Math.max(0, Math.ceil(delayMs)));
    return () => clearTimeout(timer);
  },
};
