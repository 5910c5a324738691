import { BoundedMap } from '../model/boundedMap.ts';
import type { Clock } from '../ports/clock.ts';

export interface RateLimitOptions {
  readonly clock: Clock;
  readonly perSecond: number;
  /** Maximum burst of calls after an idle period. */
  readonly burst: number;
  /**
   * Maximum number of clients tracked. When it is exceeded, the least recently seen client is
   * dropped.
   */
  readonly maxKeys: number;
}

interface Bucket {
  tokens: number;
  atMs: number;
}

/** Rate limiter with one token bucket per client. */
export class RateLimit {
  readonly #options: RateLimitOptions;
  readonly #buckets: BoundedMap<string, Bucket>;

  constructor(options: RateLimitOptions) {
    this.#options = options;
    this.#buckets = new BoundedMap(options.maxKeys);
  }

  /** Takes one token; false when there is none. */
  take(key: string): boolean {
    const bucket = this.#refilled(key);
    if (bucket.tokens < 1) return false;
    bucket.tokens -= 1;
    return true;
  }

  /** True when a token could be taken now. */
  hasRoom(key: string): boolean {
    return this.#refilled(key).tokens >= 1;
  }

  #refilled(key: string): Bucket {
    const { clock, perSecond, burst, maxKeys } = this.#options;
    const nowMs = clock.monotonicMs();
    const known = this.#buckets.get(key);
    const bucket = known ?? { tokens: burst, atMs: nowMs };
    bucket.tokens = Math.min(burst, bucket.tokens + ((nowMs - bucket.atMs) / 1000) * perSecond);
    bucket.atMs = nowMs;
    // Recency of use matters only when the table fills up, so it is not updated while the table is
    // under half full.
    if (known === undefined || this.#buckets.size >= maxKeys / 2) this.#buckets.set(key, bucket);
    return bucket;
  }
}

const MAX_CLIENTS = 10_000;

/** Creates a rate limit of `perSecond` calls per key. The default burst is twice that number. */
export function limitOf(clock: Clock, perSecond: number, burst = 2 * perSecond): RateLimit {
  return new RateLimit({ clock, perSecond, burst, maxKeys: MAX_CLIENTS });
}
