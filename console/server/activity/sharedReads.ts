import { type Clock, sleep } from '../../../common/ports/clock.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';

/** Pages read every few seconds; their data from the journal may be this old. */
const KEPT_MS = 10_000;
/** How long a page waits for the journal. */
const PATIENCE_MS = 1_000;
/** Longer than any read, as these have deadlines of their own. */
const MAX_MS = 120_000;

/** Shares reads of the journal among callers that ask for the same at about the same time. */
export class SharedReads<Value> {
  readonly #clock: Clock;
  readonly #reads: ExpiringCache<Promise<Value>>;

  constructor(clock: Clock, maxReads: number) {
    this.#clock = clock;
    this.#reads = new ExpiringCache<Promise<Value>>(clock, maxReads);
  }

  /** Waits until the read has ended. Throws as `ask`. */
  async read(key: string, ask: () => Promise<Value>): Promise<Value> {
    const known = this.#reads.get(key);
    if (known !== undefined) return await known;
    const reading = ask();
    this.#reads.set(key, reading, MAX_MS);
    try {
      return await reading;
    } finally {
      this.#reads.set(key, reading, KEPT_MS);
    }
  }

  /**
   * Waits only for a short time: the rest of the page does not need the journal. Undefined then; a later call gets the
   * result.
   */
  async readSoon(key: string, ask: () => Promise<Value>): Promise<Value | undefined> {
    const patience = sleep(this.#clock, PATIENCE_MS).then(() => undefined);
    return await Promise.race([this.read(key, ask), patience]);
  }
}
