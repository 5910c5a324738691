import { removeFrom } from '../../../common/model/memo.ts';
import type { KubeObject, ObjectKey } from '../../../common/ports/kubeApi.ts';

/**
 * Returns the values under which an index lists an object. An empty list leaves the object out of
 * the index.
 */
export type Indexer<T> = (object: T) => readonly string[];

export const cacheKey = (key: ObjectKey): string =>
  key.namespace === undefined ? key.name : `${key.namespace}/${key.name}`;

export const objectName = ({ metadata }: KubeObject): string => metadata.name;

/** Objects by key and by any number of named indexes. */
export class ObjectIndex<T extends KubeObject> {
  readonly #objects = new Map<string, T>();
  readonly #indexers: { readonly [name: string]: Indexer<T> };
  readonly #indexes = new Map<string, Map<string, Map<string, T>>>();

  constructor(indexers: { readonly [name: string]: Indexer<T> }) {
    this.#indexers = indexers;
    for (const name of Object.keys(indexers)) this.#indexes.set(name, new Map());
  }

  get size(): number {
    return this.#objects.size;
  }

  get(key: string): T | undefined {
    return this.#objects.get(key);
  }

  entries(): IterableIterator<[string, T]> {
    return this.#objects.entries();
  }

  values(): IterableIterator<T> {
    return this.#objects.values();
  }

  set(key: string, object: T): void {
    const former = this.#objects.get(key);
    this.#objects.set(key, object);
    for (const name in this.#indexers) {
      const index = this.#indexes.get(name);
      const indexer = this.#indexers[name];
      if (index === undefined || indexer === undefined) continue;
      const values = indexer(object);
      // Most changes do not affect the index values.
      if (former !== undefined) {
        const formerValues = indexer(former);
        let kept: ReadonlySet<string> | undefined;
        for (let at = 0; at < formerValues.length; at += 1) {
          const value = formerValues[at] as string;
          if (value === values[at]) continue;
          if (!(kept ??= new Set(values)).has(value)) removeFrom(index, value, key);
        }
      }
      for (const value of values) {
        const bucket = index.get(value);
        if (bucket === undefined) index.set(value, new Map([[key, object]]));
        else bucket.set(key, object);
      }
    }
  }

  delete(key: string): void {
    const former = this.#objects.get(key);
    if (former === undefined) return;
    this.#objects.delete(key);
    for (const [name, indexer] of Object.entries(this.#indexers)) {
      const index = this.#indexes.get(name);
      if (index !== undefined) for (const value of indexer(former)) removeFrom(index, value, key);
    }
  }

  /** Errors: throws for an index that was not declared. */
  byIndex(name: string, value: string): readonly T[] {
    const index = this.#indexes.get(name);
    if (index === undefined) throw new Error(`the cache has no index "${name}"`);
    return [...(index.get(value)?.values() ?? [])];
  }
}
