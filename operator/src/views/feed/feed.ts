import type { CancelTimer } from '../../../../common/ports/clock.ts';
import type { FeedChanges } from './feedChanges.ts';
import { type FeedOptions, FeedRun } from './feedRun.ts';

export type FeedListener = (changes: FeedChanges) => void;

/** How long the rows are retained without a reader, so that a reconnecting reader can resume. */
const IDLE_TIMEOUT_MS = 120_000;

/**
 * Maintains the console's rows and publishes their changes. The feed is idle while there is no
 * reader.
 */
export class Feed {
  readonly #options: FeedOptions;
  readonly #listeners = new Set<FeedListener>();
  #run: FeedRun | undefined;
  #cancelEnd: CancelTimer = () => undefined;

  constructor(options: FeedOptions) {
    this.#options = options;
  }

  /** Calls the listener with all later changes, until `stop`. */
  follow(listener: FeedListener): { readonly run: FeedRun; readonly stop: () => void } {
    this.#cancelEnd();
    this.#listeners.add(listener);
    this.#run ??= new FeedRun(this.#options, (changes) => {
      for (const notify of this.#listeners) notify(changes);
    });
    return {
      run: this.#run,
      stop: () => {
        if (this.#listeners.delete(listener) && this.#listeners.size === 0) this.#planEnd();
      },
    };
  }

  #planEnd(): void {
    this.#cancelEnd = this.#options.clock.setTimer(IDLE_TIMEOUT_MS, () => {
      this.#run?.stop();
      this.#run = undefined;
    });
  }
}
