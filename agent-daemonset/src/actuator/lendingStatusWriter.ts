import type { Clock } from '../../../common/ports/clock.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { LendingLimit } from '../../../common/schema/lendingLimit.ts';
import { type ActuatorFigures, textOfFigures } from './figures.ts';

/**
 * Heartbeat interval. The node agent ignores an old status, so this interval is well below that age
 * limit.
 */
const REPEAT_MS = 2000;

export interface LendingStatusWriterOptions {
  readonly clock: Clock;
  readonly log: Logger;
  /** Writes the status. Returns the error code, or undefined on success. */
  readonly write: (text: string) => string | undefined;
  /** Provides the statistics that are written with each status. If omitted, none are written. */
  readonly figures?: () => ActuatorFigures;
}

/**
 * Reports to the node agent whether lending is safe: immediately on a change, and periodically as a
 * heartbeat.
 */
export class LendingStatusWriter {
  readonly #options: LendingStatusWriterOptions;
  #status: string | undefined;
  #writtenMs = 0;
  #count = 0;
  #isWritten = true;

  constructor(options: LendingStatusWriterOptions) {
    this.#options = options;
  }

  /** `status` is `ok`, or the reason why nothing may be lent. */
  report(status: LendingLimit | 'ok'): void {
    const { clock, log, write, figures } = this.#options;
    const nowMs = clock.monotonicMs();
    if (status === this.#status && nowMs - this.#writtenMs < REPEAT_MS) return;
    if (status !== this.#status) log.info('lending', { status });
    this.#status = status;
    this.#writtenMs = nowMs;
    this.#count += 1;
    const more = figures === undefined ? '' : ` ${textOfFigures(figures())}`;
    const code = write(`${status} ${this.#count}${more}\n`);
    // Logged once, not every two seconds while the disk is full.
    if (code !== undefined && this.#isWritten)
      log.warn('status of the actuator not written, so the node agent offers no idle CPU', {
        code,
      });
    this.#isWritten = code === undefined;
  }
}
