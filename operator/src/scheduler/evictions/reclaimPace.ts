import type { Clock } from '../../../../common/ports/clock.ts';

const WINDOW_MS = 60_000;
const MIN_TASKS = 10;
const PART_OF_ALL_TASKS = 1 / 20;

type Victims = readonly { readonly uid?: string | undefined }[];

/**
 * Limits how many tasks per minute are reclaimed to restore fair shares, so that a wrong role
 * weight cannot empty a cluster. A new leader counts only the plans that it continues.
 */
export class ReclaimPace {
  /** True while a new leader does not know yet what a framework wants. The shares may be wrong, so `left` is 0. */
  readonly awaitsDemand: () => boolean;
  readonly #clock: Clock;
  #recent: { readonly atMs: number; readonly victims: Victims }[] = [];

  constructor(clock: Clock, awaitsDemand: () => boolean) {
    this.awaitsDemand = awaitsDemand;
    this.#clock = clock;
  }

  /** Returns how many more tasks may be reclaimed now. `tasks` counts all in the cluster. */
  left(tasks: number): number {
    if (this.awaitsDemand()) return 0;
    this.#recent = this.#recent.filter(({ atMs }) => this.#clock.monotonicMs() - atMs < WINDOW_MS);
    const most = Math.max(MIN_TASKS, Math.floor(tasks * PART_OF_ALL_TASKS));
    const all = this.#recent.flatMap(({ victims }) => victims);
    return most - new Set(all.map((victim) => victim.uid ?? victim)).size;
  }

  /** A victim counts once, however often it is noted. Returns a function that takes the note back. */
  note(victims: Victims, ageMs = 0): () => void {
    const entry = { atMs: this.#clock.monotonicMs() - ageMs, victims };
    if (victims.length > 0) this.#recent.push(entry);
    return () => void (this.#recent = this.#recent.filter((each) => each !== entry));
  }
}
