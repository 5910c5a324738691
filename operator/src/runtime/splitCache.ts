import type { KubeObject, WatchEvent } from '../../../common/ports/kubeApi.ts';
import { Cache, type CacheOptions, type HistoryStep, type RelistStart } from './cache.ts';

/** A second cache, and the objects that belong in it. */
export interface Aside<T extends KubeObject> {
  readonly cache: Cache<T>;
  readonly takes: (raw: KubeObject) => boolean;
}

/**
 * A cache that passes some objects of its watch to a second cache. An object that moves is deleted
 * in one and added in the other. The reply to a write moves nothing aside, because a late event
 * would bring the object back.
 */
export class SplitCache<T extends KubeObject> extends Cache<T> {
  readonly #aside: Aside<T>;

  constructor(options: Omit<CacheOptions<T>, 'accepts'>, aside: Aside<T>) {
    super({ ...options, accepts: (raw) => !aside.takes(raw) });
    this.#aside = aside;
  }

  override applyWatch(event: WatchEvent<KubeObject>): void {
    if (event.kind === 'bookmark') return super.applyWatch(event);
    const { cache, takes } = this.#aside;
    const left = { kind: 'deleted', object: event.object } as const;
    const isAside = takes(event.object);
    cache.applyWatch(isAside ? event : left);
    super.applyWatch(isAside ? left : event);
  }

  override finishRelist(
    start: RelistStart,
    items: readonly KubeObject[],
    listedVersion: string,
  ): HistoryStep {
    const { cache, takes } = this.#aside;
    const own = items.filter((item) => !takes(item));
    cache.finishRelist(cache.beginRelist(), items.filter(takes), listedVersion);
    return super.finishRelist(start, own, listedVersion);
  }
}
