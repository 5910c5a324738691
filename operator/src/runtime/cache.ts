import { BoundedMap } from '../../../common/model/boundedMap.ts';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { KubeObject, ObjectKey, WatchEvent } from '../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import { errorFields } from '../../../common/system/errors.ts';
import { cacheKey, type Indexer, ObjectIndex } from './objectIndex.ts';
import { UnreadableObject } from './readObject.ts';
import { compareVersions, newestVersion } from './resourceVersion.ts';

/**
 * A change of the cache. A recreated object (same key, new uid) is reported as `deleted`, then
 * `added`.
 */
export type CacheEvent<T> =
  | { readonly kind: 'added'; readonly object: T }
  | { readonly kind: 'modified'; readonly object: T; readonly previous: T }
  | {
      readonly kind: 'deleted';
      readonly object: T;
      readonly learntFrom: 'watch' | 'list' | 'write';
    };

export type CacheHandler<T> = (event: CacheEvent<T>) => void;

/** Receives the two versions of a change. An added object has no `before`, a deleted one no `after`. */
export type Tracker<T> = (before: T | undefined, after: T | undefined) => void;

export interface CacheOptions<T extends KubeObject> {
  readonly log: Logger;
  /**
   * Validates and trims an object before it is stored. If this function throws, the object is
   * skipped, counted and logged.
   * Must keep name, namespace, uid and resourceVersion. `former` is the currently stored version.
   */
  readonly decode?: (raw: KubeObject, former: T | undefined) => T;
  /**
   * Returns a substitute for an object that cannot be decoded, used while no good version is
   * stored. If it returns undefined, the object is left out.
   */
  readonly substitute?: (raw: KubeObject, error: unknown) => T | undefined;
  /**
   * Returns the usable part of an object that cannot be decoded. Unlike a substitute, it also
   * replaces a good version. The object still counts as unreadable.
   */
  readonly knownPart?: (raw: KubeObject, error: unknown) => T | undefined;
  /** Reduces the memory of an object in place, before it is decoded. */
  readonly compact?: (raw: KubeObject) => void;
  /** Called once for each version of an object that cannot be decoded. */
  readonly onUnreadable?: (unreadable: Unreadable) => void;
  readonly indexers?: { readonly [name: string]: Indexer<T> };
  /**
   * Selects which of our own writes belong in this cache. Needed if a selector limits the watch. By
   * default, all writes are accepted.
   */
  readonly accepts?: (raw: KubeObject) => boolean;
}

/** An object that cannot be decoded, and why. */
export interface Unreadable {
  readonly raw: KubeObject;
  readonly message: string;
}

export interface CacheStats {
  readonly objects: number;
  /**
   * Number of objects whose newest version could not be decoded. An older good version stays in the
   * cache.
   */
  readonly poisoned: number;
  readonly poisonSkips: number;
  readonly handlerErrors: number;
  /** Events older than the stored version. */
  readonly staleEvents: number;
}

/**
 * The cache's state when a relist began. Writes made after that point take precedence over the
 * list.
 */
export interface RelistStart {
  readonly sequence: number;
  readonly highestVersion: string;
}

export type HistoryStep =
  | { readonly kind: 'forward' }
  | { readonly kind: 'backward'; readonly highestVersion: string; readonly listedVersion: string };

/** The read methods of a cache. */
export interface CacheReader<T> {
  readonly size: number;
  get(key: ObjectKey): T | undefined;
  /**
   * Returns all objects, in any order. The same array is returned until something changes, so
   * callers can use it as a cache key.
   */
  list(): readonly T[];
  byIndex(name: string, value: string): readonly T[];
  /**
   * True while the newest version of an object cannot be decoded. During that time `get` returns an
   * older version, the known part, a substitute, or undefined even though the object may exist.
   */
  isUnreadable(key: ObjectKey): boolean;
  unreadable(): readonly Unreadable[];
  /**
   * Calls `handler` for each stored object and each later change; returns a function that
   * unsubscribes.
   */
  subscribe(handler: CacheHandler<T>): () => void;
  /**
   * Calls `handler` only for later changes, for subscribers that read the stored objects at their
   * own pace.
   */
  subscribeToChanges(handler: CacheHandler<T>): () => void;
  /**
   * Calls `tracker` for each stored object, and then as a part of each change, before any handler.
   * A sum that it keeps therefore always agrees with the cache. It must not change the cache.
   */
  track(tracker: Tracker<T>): void;
}

export const versionsIn = <T>(event: CacheEvent<T>): Parameters<Tracker<T>> =>
  event.kind === 'deleted'
    ? [event.object, undefined]
    : [event.kind === 'modified' ? event.previous : undefined, event.object];

/** Maximum number of our own deletions to remember until the watch confirms them. */
const MAX_TOMBSTONES = 10_000;

/**
 * The latest objects of one kind, updated by a reflector and by our own writes.
 *
 * Guarantees: an older version never replaces a newer one; our own writes are visible immediately
 * (`observe`, `observeDeleted`), and late events or replies do not revert them; a handler that
 * throws does not affect others.
 * Assumes: one reflector feeds it; resource versions of the kind are comparable.
 */
export class Cache<T extends KubeObject> implements CacheReader<T> {
  readonly #options: CacheOptions<T>;
  readonly #objects: ObjectIndex<T>;
  readonly #handlers = new Set<CacheHandler<T>>();
  readonly #trackers: CacheHandler<T>[] = [];
  readonly #tombstones = new BoundedMap<string, number>(MAX_TOMBSTONES);
  readonly #poisoned = new Map<string, Unreadable>();
  readonly #undelivered: CacheEvent<T>[] = [];
  #isDelivering = false;
  #listed: readonly T[] | undefined;
  #sequence = 0;
  #highestVersion = '0';
  /** Everything up to this version has arrived by list or watch. */
  #watchVersion = '0';
  #poisonSkips = 0;
  #handlerErrors = 0;
  #staleEvents = 0;

  constructor(options: CacheOptions<T>) {
    this.#options = options;
    this.#objects = new ObjectIndex(options.indexers ?? {});
  }

  get size(): number {
    return this.#objects.size;
  }

  get(key: ObjectKey): T | undefined {
    return this.#objects.get(cacheKey(key));
  }

  /** Whether exactly this version is stored. */
  isHeld(key: ObjectKey, uid: string, resourceVersion: string): boolean {
    const metadata = this.get(key)?.metadata;
    return metadata?.resourceVersion === resourceVersion && metadata.uid === uid;
  }

  list(): readonly T[] {
    this.#listed ??= [...this.#objects.values()];
    return this.#listed;
  }

  byIndex(name: string, value: string): readonly T[] {
    return this.#objects.byIndex(name, value);
  }

  isUnreadable(key: ObjectKey): boolean {
    return this.#poisoned.has(cacheKey(key));
  }

  unreadable(): readonly Unreadable[] {
    return [...this.#poisoned.values()];
  }

  subscribe(handler: CacheHandler<T>): () => void {
    for (const object of this.#objects.values()) this.#call(handler, { kind: 'added', object });
    return this.subscribeToChanges(handler);
  }

  subscribeToChanges(handler: CacheHandler<T>): () => void {
    this.#handlers.add(handler);
    return () => this.#handlers.delete(handler);
  }

  track(tracker: Tracker<T>): void {
    const handler: CacheHandler<T> = (event) => tracker(...versionsIn(event));
    for (const object of this.#objects.values()) this.#call(handler, { kind: 'added', object });
    this.#trackers.push(handler);
  }

  stats(): CacheStats {
    return {
      objects: this.#objects.size,
      poisoned: this.#poisoned.size,
      poisonSkips: this.#poisonSkips,
      handlerErrors: this.#handlerErrors,
      staleEvents: this.#staleEvents,
    };
  }

  /** Adds the reply to one of our writes, so that reads see it before the watch delivers it. */
  observe(raw: KubeObject): void {
    if (this.#options.accepts?.(raw) === false) return;
    const version = versionOf(raw);
    this.#sequence += 1;
    this.#highestVersion = newestVersion(this.#highestVersion, version);
    // The watch has already delivered this version, or a later deletion.
    if (compareVersions(version, this.#watchVersion) <= 0) return;
    this.#options.compact?.(raw);
    this.#put(raw);
  }

  /** Replaces fields that `decode` derives from other objects. The object's version stays. */
  revise(key: ObjectKey, revised: (held: T) => T): void {
    const previous = this.get(key);
    if (previous === undefined) return;
    const object = revised(previous);
    if (object === previous) return;
    this.#listed = undefined;
    this.#objects.set(cacheKey(key), object);
    this.#notify({ kind: 'modified', object, previous });
  }

  /** Records a confirmed deletion, so that a late event cannot restore the object. */
  observeDeleted(key: ObjectKey, uid: string): void {
    this.#sequence += 1;
    this.#tombstones.set(uid, this.#sequence);
    if (this.get(key)?.metadata.uid === uid) this.#remove(cacheKey(key), 'write');
  }

  /** Applies one watch event. Called by the reflector. */
  applyWatch(event: WatchEvent<KubeObject>): void {
    const version = event.kind === 'bookmark' ? event.resourceVersion : versionOf(event.object);
    this.#watchVersion = newestVersion(this.#watchVersion, version);
    this.#highestVersion = newestVersion(this.#highestVersion, version);
    switch (event.kind) {
      case 'added':
      case 'modified':
        this.#options.compact?.(event.object);
        this.#put(event.object);
        break;
      case 'deleted':
        this.#delete(event.object);
        break;
      case 'bookmark':
        break;
    }
  }

  /** Starts a relist. The reflector must call this before it requests the first page. */
  beginRelist(): RelistStart {
    return { sequence: this.#sequence, highestVersion: this.#highestVersion };
  }

  /**
   * Returns what a relist keeps of an item until its last page has arrived. That is the stored
   * object if it has the same version, so that a relist does not double the memory.
   */
  retain(item: KubeObject): KubeObject {
    const { metadata } = item;
    if (this.isHeld(metadata, metadata.uid ?? '', versionOf(item)) && !this.isUnreadable(metadata))
      return this.get(metadata) ?? item;
    this.#options.compact?.(item);
    return item;
  }

  /**
   * Replaces the contents with a complete list from the reflector, but keeps our own writes made
   * since the relist began. If the list is older than versions already seen, the server was
   * restored from a backup. In that case only the list is used.
   */
  finishRelist(
    start: RelistStart,
    items: readonly KubeObject[],
    listedVersion: string,
  ): HistoryStep {
    const backward = compareVersions(listedVersion, start.highestVersion) < 0;
    for (const [uid, sequence] of this.#tombstones)
      if (backward || sequence <= start.sequence) this.#tombstones.delete(uid);
    this.#watchVersion = listedVersion;
    this.#highestVersion = backward
      ? listedVersion
      : newestVersion(this.#highestVersion, listedVersion);

    const listed = new Set<string>();
    for (const item of items) listed.add(cacheKey(item.metadata));
    for (const [key, object] of this.#objects.entries()) {
      const writtenSince = !backward && compareVersions(versionOf(object), listedVersion) > 0;
      if (!listed.has(key) && !writtenSince) this.#remove(key, 'list');
    }
    for (const key of this.#poisoned.keys()) if (!listed.has(key)) this.#poisoned.delete(key);
    for (const item of items) this.#put(item, backward);
    return backward
      ? { kind: 'backward', highestVersion: start.highestVersion, listedVersion }
      : { kind: 'forward' };
  }

  #put(raw: KubeObject, evenIfOlder = false): void {
    const key = cacheKey(raw.metadata);
    const held = this.#objects.get(key);
    const order = held === undefined ? 1 : compareVersions(versionOf(raw), versionOf(held));
    const sameUid = held?.metadata.uid === raw.metadata.uid;
    if (order === 0 && sameUid) return;
    if ((order <= 0 && !evenIfOlder) || this.#tombstones.has(raw.metadata.uid ?? '')) {
      this.#staleEvents += 1;
      return;
    }
    // The name has a new uid, so the former object is gone, even if the new one cannot be decoded.
    if (held !== undefined && !sameUid) this.#remove(key, 'list');
    const object = this.#decode(key, raw, sameUid ? held : undefined);
    if (object === undefined) return;
    this.#listed = undefined;
    this.#objects.set(key, object);
    this.#notify(
      held !== undefined && sameUid
        ? { kind: 'modified', object, previous: held }
        : { kind: 'added', object },
    );
  }

  #delete(raw: KubeObject): void {
    const key = cacheKey(raw.metadata);
    this.#tombstones.delete(raw.metadata.uid ?? '');
    const held = this.#objects.get(key);
    const successor =
      held !== undefined &&
      held.metadata.uid !== raw.metadata.uid &&
      compareVersions(versionOf(raw), versionOf(held)) < 0;
    if (successor) {
      this.#staleEvents += 1;
      return;
    }
    this.#poisoned.delete(key);
    if (held !== undefined) this.#remove(key, 'watch');
  }

  #remove(key: string, learntFrom: 'watch' | 'list' | 'write'): void {
    const object = this.#objects.get(key);
    if (object === undefined) return;
    this.#listed = undefined;
    this.#objects.delete(key);
    this.#notify({ kind: 'deleted', object, learntFrom });
  }

  #decode(key: string, raw: KubeObject, held: T | undefined): T | undefined {
    const { decode, knownPart, substitute, onUnreadable, log } = this.#options;
    try {
      const object = decode === undefined ? (raw as T) : decode(raw, held);
      this.#poisoned.delete(key);
      return object;
    } catch (error) {
      this.#poisonSkips += 1;
      const message = errorMessage(error);
      const former = this.#poisoned.get(key);
      this.#poisoned.set(key, { raw, message });
      if (former === undefined || versionOf(former.raw) !== versionOf(raw)) {
        log.warn('object skipped: it cannot be decoded', {
          kind: raw.kind,
          key,
          resourceVersion: versionOf(raw),
          ...(error instanceof UnreadableObject ? { error: message } : errorFields(error)),
        });
        onUnreadable?.({ raw, message });
      }
      return knownPart?.(raw, error) ?? (held === undefined ? substitute?.(raw, error) : undefined);
    }
  }

  /**
   * Delivers an event to all handlers. A handler may write and so change the cache again. The
   * resulting events are delivered after the current event has reached all handlers.
   */
  #notify(event: CacheEvent<T>): void {
    for (const tracker of this.#trackers) this.#call(tracker, event);
    this.#undelivered.push(event);
    if (this.#isDelivering) return;
    this.#isDelivering = true;
    try {
      for (;;) {
        const next = this.#undelivered.shift();
        if (next === undefined) break;
        for (const handler of Array.from(this.#handlers)) this.#call(handler, next);
      }
    } finally {
      this.#isDelivering = false;
    }
  }

  #call(handler: CacheHandler<T>, event: CacheEvent<T>): void {
    try {
      handler(event);
    } catch (error) {
      this.#handlerErrors += 1;
      this.#options.log.error('a cache handler threw', {
        event: event.kind,
        key: cacheKey(event.object.metadata),
        error: error instanceof Error ? (error.stack ?? error.message) : String(error),
      });
    }
  }
}

const versionOf = (object: KubeObject): string => object.metadata.resourceVersion ?? '0';
