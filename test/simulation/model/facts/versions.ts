/** The versions of one object over time. The version `undefined` means that it does not exist. */
export class Versions<T> {
  readonly #entries: { readonly fromMs: number; readonly value: T | undefined }[] = [];

  add(fromMs: number, value: T | undefined): void {
    this.#entries.push({ fromMs, value });
  }

  get latest(): T | undefined {
    return this.#entries.at(-1)?.value;
  }

  at(timeMs: number): T | undefined {
    return this.#entries.findLast(({ fromMs }) => fromMs <= timeMs)?.value;
  }

  /** Returns the versions that were stored at some time since `sinceMs`, the oldest first. */
  since(sinceMs: number): readonly T[] {
    return this.#entries
      .filter((_, index) => (this.#entries[index + 1]?.fromMs ?? Infinity) >= sinceMs)
      .flatMap(({ value }) => (value === undefined ? [] : [value]));
  }
}
