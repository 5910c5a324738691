import type { Clock } from '../../../common/ports/clock.ts';
import { isLendingLimit, type LendingLimit } from '../../../common/schema/lendingLimit.ts';
import { type ActuatorFigures, figuresOf } from '../actuator/figures.ts';
import type { HostFiles } from '../ports/hostFiles.ts';

/** Whether lending is safe on this node. */
export interface LendingStatus {
  /** Returns the reason why lending is forbidden, or undefined if it is allowed. */
  refusal(): LendingLimit | undefined;
  /**
   * Returns the actuator's statistics, or undefined if there is no actuator or its version does not
   * write them.
   */
  figures(): ActuatorFigures | undefined;
}

/** If the file has not changed for this long, the actuator counts as absent. */
const STALE_MS = 15_000;

/**
 * Reads the actuator's status file to find out whether lending is safe. The file contains a status,
 * a heartbeat counter, and statistics for the metrics.
 */
export class LendingStatusReader implements LendingStatus {
  readonly #files: HostFiles;
  readonly #clock: Clock;
  readonly #path: string;
  #last = '';
  #changedMs = 0;

  constructor(files: HostFiles, clock: Clock, path: string) {
    this.#files = files;
    this.#clock = clock;
    this.#path = path;
  }

  refusal(): LendingLimit | undefined {
    const [status = ''] = this.#read().split(' ');
    if (status === '') return 'noActuator';
    if (status === 'ok') return undefined;
    return isLendingLimit(status) ? status : 'actuator';
  }

  figures(): ActuatorFigures | undefined {
    return figuresOf(this.#read().split(' ').slice(2).join(' '));
  }

  /** Returns the file's content, or an empty string if the file is missing or stale. */
  #read(): string {
    const nowMs = this.#clock.monotonicMs();
    const text = this.#files.readText(this.#path)?.trim() ?? '';
    if (text !== this.#last) {
      this.#last = text;
      this.#changedMs = nowMs;
    }
    return nowMs - this.#changedMs > STALE_MS ? '' : text;
  }
}
