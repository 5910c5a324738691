/** Distinct keys in groups. Groups take turns; within a group, keys are first in, first out. */
export class FairKeys {
  readonly #groupOf: (key: string) => string;
  /** Groups in the order of their turns: after its turn, a group moves to the end. */
  readonly #groups = new Map<string, Map<string, number>>();
  readonly #groupByKey = new Map<string, string>();

  constructor(groupOf: (key: string) => string) {
    this.#groupOf = groupOf;
  }

  get size(): number {
    return this.#groupByKey.size;
  }

  has(key: string): boolean {
    return this.#groupByKey.has(key);
  }

  /** A key that is already queued keeps its place, unless its group has changed. */
  push(key: string, addedMs: number): void {
    const name = this.#groupOf(key);
    const group = this.#groups.get(name);
    if (group?.has(key)) return;
    this.#remove(key);
    if (group === undefined) this.#groups.set(name, new Map([[key, addedMs]]));
    else group.set(key, addedMs);
    this.#groupByKey.set(key, name);
  }

  #remove(key: string): void {
    const name = this.#groupByKey.get(key);
    if (name === undefined) return;
    this.#groups.get(name)?.delete(key);
    if (this.#groups.get(name)?.size === 0) this.#groups.delete(name);
  }

  shift(): string | undefined {
    const first = this.#groups.entries().next();
    if (first.done === true) return undefined;
    const [name, group] = first.value;
    const next = group.keys().next();
    this.#groups.delete(name);
    if (next.done === true) return undefined;
    group.delete(next.value);
    if (group.size > 0) this.#groups.set(name, group);
    this.#groupByKey.delete(next.value);
    return next.value;
  }

  oldestAddedMs(): number | undefined {
    let oldest: number | undefined;
    for (const group of this.#groups.values()) {
      const head = group.values().next();
      if (head.done !== true && (oldest === undefined || head.value < oldest)) oldest = head.value;
    }
    return oldest;
  }

  clear(): void {
    this.#groups.clear();
    this.#groupByKey.clear();
  }
}
