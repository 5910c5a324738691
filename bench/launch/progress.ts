/** Maximum time without progress. No single step takes longer, even on a slow machine. */
const STALLED_MS = 300_000;
const PRINT_MS = 10_000;

/** Tracks a long wait. Reports progress, and throws if progress stalls. */
export class Progress {
  readonly #what: string;
  readonly #startedMs: number;
  #printedMs: number;
  #changedMs: number;
  #last: string | undefined;

  constructor(what: string, nowMs: number) {
    this.#what = what;
    this.#startedMs = nowMs;
    this.#printedMs = nowMs;
    this.#changedMs = nowMs;
  }

  /**
   * Returns a line to print from time to time. Throws when `state` has been the same for too long.
   */
  note(state: string, nowMs: number): string | undefined {
    if (state !== this.#last) {
      this.#last = state;
      this.#changedMs = nowMs;
    } else if (nowMs - this.#changedMs > STALLED_MS)
      throw new Error(`${this.#what}: still ${state} after another ${STALLED_MS / 1_000} s`);
    if (nowMs - this.#printedMs < PRINT_MS) return undefined;
    this.#printedMs = nowMs;
    return `${this.#what}: ${state} after ${Math.round((nowMs - this.#startedMs) / 1_000)} s`;
  }
}
