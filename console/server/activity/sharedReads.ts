import { type Clock, sleep } from '../../../common/ports/clock.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';

/**
 * How long a result is cached. Although pages poll every few seconds, their journal data may be
 * this old.
 */
const CACHE_TTL_MS = 10_000;
/** How long a page waits for the journal. */
const MAX_WAIT_MS = 1_000;
/**
 * Cache lifetime of a read that is still in progress. Reads have their own, shorter deadlines, so
 * none lasts this long.
 */
const MAX_MS = 120_000;

/** Shares one slow read, such as that of the journal, among callers that use the same key at about the same time. */
export class SharedReads<Value> {
  readonly #clock: Clock;
  readonly #reads: ExpiringCache<Promise<Value>>;

  constructor(clock: Clock, maxReads: number) {
    this.#clock = clock;
    this.#reads = new ExpiringCache<Promise<Value>>(clock, maxReads);
  }

  /** Waits for the read to finish. Throws any error from `ask`. */
  async read(key: string, ask: () => Promise<Value>): Promise<Value> {
    const known = this.#reads.get(key);
    if (known !== undefined) return await known;
    const reading = ask();
    this.#reads.set(key, reading, MAX_MS);
    try {
      return await reading;
    } finally {
      this.#reads.set(key, reading, CACHE_TTL_MS);
    }
  }

  /**
   * Waits only briefly, because the rest of the page does not need the journal. Returns undefined
   * on timeout; a later call gets the result.
   */
  async readSoon(key: string, ask: () => Promise<Value>): Promise<Value | undefined> {
    return await this.soon(this.read(key, ask));
  }

  /** Waits as briefly for an answer that is not shared. */
  async soon<Answer>(answer: Promise<Answer>): Promise<Answer | undefined> {
    const patience = sleep(this.#clock, MAX_WAIT_MS).then(() => undefined);
    return await Promise.race([answer, patience]);
  }
}
