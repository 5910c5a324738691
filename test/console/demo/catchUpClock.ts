import { setTimeout as pause } from 'node:timers/promises';
import { FakeClock } from '../../support/fakeClock.ts';

const TICK_MS = 10;

/**
 * A clock that starts in the past and runs at real speed. `catchUp` skips ahead, so that an hour of
 * history takes only seconds and ends at the browser's current time.
 */
export class CatchUpClock extends FakeClock {
  #lagMs: number;
  #isStopped = false;

  constructor(lagMs: number) {
    super({ startMs: Date.now() - lagMs });
    this.#lagMs = lagMs;
    void this.#follow();
  }

  /** Fires all timers until the clock is only `lagMs` behind. */
  catchUp(lagMs: number): Promise<void> {
    const skippedMs = this.#lagMs - lagMs;
    this.#lagMs = lagMs;
    return new Promise((resolve) => this.setTimer(skippedMs, resolve));
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #follow(): Promise<void> {
    while (!this.#isStopped) {
      await this.advance(Math.max(0, Date.now() - this.#lagMs - this.nowMs()));
      await pause(TICK_MS);
    }
  }
}
