import type { CancelTimer, Clock } from '../../../../../common/ports/clock.ts';

export interface SpacedSavesOptions<Id> {
  readonly clock: Clock;
  /**
   * Delay from the first change until the round that saves it. Also the minimum interval between
   * two saves of one id.
   */
  readonly intervalMs: number;
  readonly save: (id: Id) => void;
}

/** Pause between the slices (batches) of a round, and maximum number of slices per round. */
const SLICE_MS = 20;
const MAX_SLICES = 50;
const MIN_SLICE_SIZE = 8;

/**
 * Saves changed ids in rounds. Each round is split into slices, because hundreds of simultaneous
 * saves would delay all calls.
 */
export class SpacedSaves<Id> {
  readonly #options: SpacedSavesOptions<Id>;
  readonly #changed = new Set<Id>();
  #cancel: CancelTimer | undefined;

  constructor(options: SpacedSavesOptions<Id>) {
    this.#options = options;
  }

  /** Marks an id to be saved in the next round. */
  touch(id: Id): void {
    this.#changed.add(id);
    this.#cancel ??= this.#after(this.#options.intervalMs, () => this.#startRound());
  }

  stop(): void {
    this.#cancel?.();
    this.#changed.clear();
  }

  #startRound(): void {
    const due = [...this.#changed];
    this.#changed.clear();
    this.#saveSlice(due, 0, Math.max(MIN_SLICE_SIZE, Math.ceil(due.length / MAX_SLICES)));
  }

  #saveSlice(due: readonly Id[], from: number, count: number): void {
    const next = from + count;
    this.#cancel = undefined;
    if (next < due.length)
      this.#cancel = this.#after(SLICE_MS, () => this.#saveSlice(due, next, count));
    else if (this.#changed.size > 0)
      this.#cancel = this.#after(this.#options.intervalMs, () => this.#startRound());
    for (const id of due.slice(from, next)) this.#options.save(id);
  }

  #after(delayMs: number, then: () => void): CancelTimer {
    return this.#options.clock.setTimer(delayMs, then);
  }
}
