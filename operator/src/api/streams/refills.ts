import { setImmediate as turn } from 'node:timers/promises';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { SharedOutlet } from './sharedOutlet.ts';
import { readSocketQueues } from './socketQueues.ts';

const EVERY_MS = 50;
const MAX_INTERVAL_MS = 250;
/** Maximum time that refills may block the event loop. */
const SLICE_MS = 8;
/**
 * Limits the time spent polling socket send queues to 1/`POLL_INTERVAL_FACTOR` of the elapsed time.
 * With thousands of connections, a poll takes milliseconds.
 */
const POLL_INTERVAL_FACTOR = 20;

/** Sends more data to slow readers, at the speed at which they read. */
export class Refills {
  readonly #clock: Clock;
  readonly #due = new Set<SharedOutlet>();
  #restMs = EVERY_MS;
  #isPlanned = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(outlet: SharedOutlet): void {
    this.#due.add(outlet);
    if (this.#isPlanned) return;
    this.#isPlanned = true;
    this.#clock.setTimer(this.#restMs, () => void this.#refill());
  }

  async #refill(): Promise<void> {
    for (const outlet of this.#due) if (outlet.unread === 0) this.#due.delete(outlet);
    this.#isPlanned = this.#due.size > 0;
    if (!this.#isPlanned) return;
    const startedMs = this.#clock.monotonicMs();
    const queueOf = await readSocketQueues();
    const tookMs = this.#clock.monotonicMs() - startedMs;
    this.#restMs = Math.min(Math.max(EVERY_MS, tookMs * POLL_INTERVAL_FACTOR), MAX_INTERVAL_MS);
    const due = [...this.#due];
    this.#due.clear();
    this.#isPlanned = false;
    let fromMs = this.#clock.monotonicMs();
    for (const outlet of due) {
      outlet.refill(queueOf);
      if (this.#clock.monotonicMs() - fromMs < SLICE_MS) continue;
      await turn();
      fromMs = this.#clock.monotonicMs();
    }
  }
}
