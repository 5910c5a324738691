/** A key that is a whole spec as JSON can be a megabyte long, and stays after its object is gone. */
const LONG_KEY = 4_096;
const MAX_LENGTH_OF_LONG_KEYS = 2 ** 24;

/**
 * A map with a maximum size. When it is full, it evicts the entry that was set longest ago. Its long
 * keys have a maximum length together, and are evicted in the same order.
 */
export class BoundedMap<Key, Value> extends Map<Key, Value> {
  readonly #maxSize: number;
  /** The long keys that were set last. Some may have been deleted since. */
  readonly #longKeys = new Set<Key & string>();
  #longLength = 0;

  constructor(maxSize: number) {
    super();
    this.#maxSize = maxSize;
  }

  override set(key: Key, value: Value): this {
    this.delete(key);
    super.set(key, value);
    if (this.size > this.#maxSize) this.delete(this.keys().next().value as Key);
    if (typeof key === 'string' && key.length > LONG_KEY) this.#addLongKey(key);
    return this;
  }

  #addLongKey(key: Key & string): void {
    if (!this.#longKeys.delete(key)) this.#longLength += key.length;
    this.#longKeys.add(key);
    for (const oldest of this.#longKeys) {
      if (this.#longLength <= MAX_LENGTH_OF_LONG_KEYS) return;
      this.#longKeys.delete(oldest);
      this.#longLength -= oldest.length;
      this.delete(oldest);
    }
  }
}
