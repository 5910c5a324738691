/** Above the agents, jobs and sizes of the largest cluster; then it starts again. */
const MAX_VALUES = 50_000;

/**
 * Keeps equal values once. The tasks of a cluster repeat the same few names and amounts, of which `JSON.parse` makes a copy each
 * time.
 */
export class SharedValues {
  readonly #texts = new Map<string, unknown>();
  readonly #objects = new Map<string, unknown>();

  /** An equal value, which nobody may change. */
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
