import type { Clock } from '../../../common/ports/clock.ts';
import { isLendingLimit, type LendingLimit } from '../../../common/schema/lendingLimit.ts';
import { type ActuatorFigures, figuresOf } from '../actuator/figures.ts';
import type { HostFiles } from '../ports/hostFiles.ts';

/** Whether lending is safe on this node. */
export interface LendingStatus {
  /** Why nothing may be lent now; undefined when it may. */
  refusal(): LendingLimit | undefined;
  /** Of the actuator; undefined without one, or if its version writes none. */
  figures(): ActuatorFigures | undefined;
}

/** If the file has not changed for this long, the actuator counts as absent. */
const STALE_MS = 15_000;

/**
 * Reads from the actuator's file whether lending is safe. The file has a status, a count that grows while the actuator
 * runs, and figures for the metrics.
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

  /** Empty if the file is missing or stale. */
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
