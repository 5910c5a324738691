/**
 * A list in a message that grows with the cluster. Its elements are rendered only while they are
 * encoded, so an encoder can pause between them, and the whole message never exists as objects.
 */
export class LongList implements Iterable<object> {
  readonly #count: number;
  readonly #render: (at: number) => readonly object[];

  private constructor(count: number, render: (at: number) => readonly object[]) {
    this.#count = count;
    this.#render = render;
  }

  static map<T>(items: readonly T[], render: (item: T) => object): LongList {
    return LongList.flatMap(items, (item) => [render(item)]);
  }

  static flatMap<T>(items: readonly T[], render: (item: T) => readonly object[]): LongList {
    return new LongList(items.length, (at) => render(items[at] as T));
  }

  *[Symbol.iterator](): Generator<object> {
    for (let at = 0; at < this.#count; at += 1) yield* this.#render(at);
  }

  toJSON(): readonly object[] {
    return [...this];
  }
}

/** True if a field of the object is a `LongList`. Encoders write other elements in one step. */
export const hasLongList = (element: object): boolean =>
  Object.values(element).some((value) => value instanceof LongList);
