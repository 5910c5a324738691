import { type Clock, sleep } from '../../../common/ports/clock.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { ActuatorTick } from './actuator.ts';

/** Four readings a second, so that owners get their CPU back within two seconds. */
const TICK_MS = 250;

export interface ActuatorLoop {
  readonly clock: Clock;
  readonly log: Logger;
  readonly tick: () => ActuatorTick;
  /** Receives every result; must not wait for the network. */
  readonly onTick: (result: ActuatorTick) => void;
  /** Called once at the end, also after an error. */
  readonly lift: () => void;
}

/** Runs until the signal aborts. A failed tick changes nothing, and the next one runs as usual. */
export async function runActuator(loop: ActuatorLoop, signal: AbortSignal): Promise<void> {
  let isFailing = false;
  try {
    while (!signal.aborted) {
      try {
        loop.onTick(loop.tick());
        isFailing = false;
      } catch (error) {
        // Logged once, not four times a second.
        if (!isFailing) loop.log.error('CPU limits not checked', { error });
        isFailing = true;
      }
      await sleep(loop.clock, TICK_MS, signal).catch(() => undefined);
    }
  } finally {
    loop.lift();
  }
}
