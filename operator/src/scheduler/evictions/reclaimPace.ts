import type { Clock } from '../../../../common/ports/clock.ts';

const WINDOW_MS = 60_000;
const MIN_TASKS = 10;
const PART_OF_ALL_TASKS = 1 / 20;

/**
 * Limits how many tasks per minute are reclaimed to restore fair shares, so that a wrong role
 * weight cannot empty a cluster. The count is kept in memory, so a new leader starts from zero.
 */
export class ReclaimPace {
  /** True while the shares lack the demand of a framework. Nothing is reclaimed for them then. */
  readonly awaitsDemand: () => boolean;
  readonly #clock: Clock;
  #recent: { readonly atMs: number; readonly victims: number }[] = [];

  constructor(clock: Clock, awaitsDemand: () => boolean) {
    this.awaitsDemand = awaitsDemand;
    this.#clock = clock;
  }

  /**
   * Returns how many more tasks may be reclaimed now. `tasks` is the number of tasks in the
   * cluster.
   */
  left(tasks: number): number {
    if (this.awaitsDemand()) return 0;
    this.#recent = this.#recent.filter(({ atMs }) => this.#clock.monotonicMs() - atMs < WINDOW_MS);
    const most = Math.max(MIN_TASKS, Math.floor(tasks * PART_OF_ALL_TASKS));
    return this.#recent.reduce((left, { victims }) => left - victims, most);
  }

  /** Returns a function that takes the note back. */
  note(victims: number): () => void {
    const entry = { atMs: this.#clock.monotonicMs(), victims };
    if (victims > 0) this.#recent.push(entry);
    return () => void (this.#recent = this.#recent.filter((each) => each !== entry));
  }
}
