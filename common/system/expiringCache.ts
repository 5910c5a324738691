import type { Clock } from '../ports/clock.ts';

interface Entry<Value> {
  readonly value: Value;
  readonly untilMs: number;
}

/** Caches values for a short time, at most `maxEntries` of them. */
export class ExpiringCache<Value> {
  readonly #clock: Clock;
  readonly #maxEntries: number;
  readonly #entries = new Map<string, Entry<Value>>();

  constructor(clock: Clock, maxEntries: number) {
    this.#clock = clock;
    this.#maxEntries = maxEntries;
  }

  get(key: string): Value | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined) return undefined;
    if (entry.untilMs > this.#clock.monotonicMs()) return entry.value;
    this.#entries.delete(key);
    return undefined;
  }

  /** Returns the time until a value expires, or 0 if there is none. */
  leftMs(key: string): number {
    return Math.max(0, (this.#entries.get(key)?.untilMs ?? 0) - this.#clock.monotonicMs());
  }

  /** Returns the values that have not expired. */
  values(): Value[] {
    return [...this.#entries.keys()]
      .map((key) => this.get(key))
      .filter((value) => value !== undefined);
  }

  delete(key: string): void {
    this.#entries.delete(key);
  }

  /** Number of cached values, some of which may have expired. */
  get size(): number {
    return this.#entries.size;
  }

  /**
   * Stores a value and evicts the oldest expired values. Evicting them here matters, because
   * expired keys may never be read again and some values take megabytes.
   */
  set(key: string, value: Value, ttlMs: number): void {
    const nowMs = this.#clock.monotonicMs();
    this.#entries.delete(key);
    this.#entries.set(key, { value, untilMs: nowMs + ttlMs });
    for (const [oldest, { untilMs }] of this.#entries) {
      if (untilMs > nowMs && this.#entries.size <= this.#maxEntries) return;
      this.#entries.delete(oldest);
    }
  }
}
