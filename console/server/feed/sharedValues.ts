/**
 * Size at which the cache is cleared. It exceeds the number of agents, jobs and task sizes in the
 * largest cluster.
 */
const MAX_VALUES = 50_000;

/**
 * Interns equal values. A cluster's tasks repeat the same few names and amounts, and `JSON.parse`
 * allocates a new copy of each.
 */
export class SharedValues {
  readonly #texts = new Map<string, unknown>();
  readonly #objects = new Map<string, unknown>();

  /** Returns a shared value equal to `value`. Callers must not mutate it. */
  of(value: unknown): unknown {
    if (typeof value === 'string') return shared(this.#texts, value, value);
    if (typeof value === 'object') return shared(this.#objects, JSON.stringify(value), value);
    return value;
  }
}

function shared(known: Map<string, unknown>, key: string, value: unknown): unknown {
  if (known.has(key)) return known.get(key);
  if (known.size >= MAX_VALUES) known.clear();
  known.set(key, value);
  return value;
}
