import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import type { CacheEvent } from './cache.ts';
import { cacheKey } from './objectIndex.ts';
import type { WorkResult } from './workQueue.ts';

/** A control loop. The leader gives each controller a work queue and feeds it from `watches`. */
export interface Controller {
  /** Name of the queue in metrics and logs. */
  readonly name: string;
  readonly watches: readonly Watch[];
  /** Number of one namespace's keys that are reconciled concurrently. Omit it to use the default. */
  readonly concurrency?: number;
  /** Selects the keys that get a head start in the queue: see `FairKeys`. */
  readonly isUrgent?: (key: string) => boolean;
  reconcile(key: string): Promise<WorkResult>;
  /** Stores what has accrued in memory since the last write. Called when the leader stops. */
  saveAtStop?(): Promise<void>;
}

/** Enqueues the keys affected by each change, until the returned function is called. */
export type Watch = (enqueue: (key: string) => void) => () => void;

/** A cache or a channel. */
export interface Source<Event> {
  subscribe(handler: (event: Event) => void): () => void;
}

/** Watches a source. A cache first reports every stored object as added. */
export const watch =
  <Event>(source: Source<Event>, affectedKeys: (event: Event) => Iterable<string>): Watch =>
  (enqueue) =>
    source.subscribe((event) => {
      for (const key of affectedKeys(event)) enqueue(key);
    });

/** The key of the changed object: `namespace/name`, or `name` if it is cluster-scoped. */
export const ownKey = ({ object }: CacheEvent<KubeObject>): readonly string[] => [
  cacheKey(object.metadata),
];

/**
 * False for a modification that leaves the spec unchanged; true for all other events. The operator
 * updates some statuses every few seconds, and reconciling after each of those writes would loop
 * forever.
 */
export const isSpecChange = (event: CacheEvent<KubeObject>): boolean =>
  event.kind !== 'modified' ||
  event.object.metadata.generation !== event.previous.metadata.generation;

/**
 * Reports in-memory changes by key. A key is dropped if it is sent while there is no subscriber.
 */
export class Channel<Key = string> implements Source<Key> {
  readonly #handlers = new Set<(key: Key) => void>();

  readonly send = (key: Key): void => {
    for (const handler of this.#handlers) handler(key);
  };

  subscribe(handler: (key: Key) => void): () => void {
    this.#handlers.add(handler);
    return () => this.#handlers.delete(handler);
  }
}
