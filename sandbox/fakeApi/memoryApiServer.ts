import type { Clock } from '../../common/ports/clock.ts';
import {
  type DeleteOptions,
  isKubeError,
  type KubeObject,
  type ListOptions,
  type ListPage,
  type ObjectKey,
  type PatchOptions,
  type PatchType,
  type ResourceRef,
  type WatchEvent,
  type WatchOptions,
} from '../../common/ports/kubeApi.ts';
import { applyPatch, type Owners, ownersAfterWrite } from './apply.ts';
import { kubeError } from './errors.ts';
import { frozenCopy } from './json.ts';
import { type Change, eventFor, KindStore, keyOf } from './kindStore.ts';
import { BUILT_IN_KINDS, type KindOptions } from './kinds.ts';
import {
  checkMetadata,
  deletion,
  isFinished,
  isStale,
  newObject,
  withMetadata,
  writtenObject,
} from './objectRules.ts';
import { jsonPatch, mergePatch } from './patches.ts';
import { refuseLessMemory } from './resizeRules.ts';
import { scaleOf, scaleWrite } from './scale.ts';

export interface MemoryApiServerOptions {
  readonly clock: Clock;
  /** Kinds beyond the built-in ones. */
  readonly kinds?: readonly KindOptions[];
  /** Uids are numbered from here, so that they differ from those of another server in memory. */
  readonly firstUid?: number;
  /** Receives what a commit listener throws. The write succeeds all the same. */
  readonly onListenerError: (error: unknown) => void;
}

export interface Commit {
  readonly change: Change;
  readonly ref: ResourceRef;
  readonly by: string;
}

/**
 * `by` identifies the sender of a request. It appears in the history and is used as the field
 * manager.
 */
export interface Sent {
  readonly by?: string;
  readonly dryRun?: boolean;
}
type MainOrStatus = { readonly subresource?: 'status' | 'resize' | undefined };

/** An admission plug-in. It returns the object to store, or throws to refuse the request. */
export type Admission = (
  object: KubeObject,
  request: Sent & MainOrStatus & { readonly ref: ResourceRef; readonly old?: KubeObject },
) => KubeObject;

/**
 * An in-memory API server with the storage semantics of Kubernetes, but no network. Calls are
 * synchronous and throw `KubeApiError`. `SimulatedNetwork` adds latency and faults.
 *
 * Guarantees: returned objects are deep-frozen and shared, never copied on read.
 * Does not: authenticate, convert versions, check that a namespace exists.
 */
export class MemoryApiServer {
  readonly clock: Clock;
  /** If false, behaves like Kubernetes 1.33, which cannot reduce a running container's memory. */
  shrinksMemory = true;
  /** If true, a binding clears the Pod's nomination, as in Kubernetes 1.36. */
  clearsNominations = false;
  /** Plug-ins that see each creation and update, in order. */
  readonly admissions = new Set<Admission>();
  readonly #kinds = new Map<string, KindStore>();
  readonly #owners = new Map<string, Owners>();
  readonly #listeners: ((commit: Commit) => void)[] = [];
  readonly #onListenerError: (error: unknown) => void;
  #rv = 1000;
  #compactedRv = 0;
  #uids: number;

  constructor({ clock, kinds = [], firstUid = 0, onListenerError }: MemoryApiServerOptions) {
    this.clock = clock;
    this.#uids = firstUid;
    this.#onListenerError = onListenerError;
    for (const kind of [...BUILT_IN_KINDS, ...kinds]) this.register(kind);
  }

  register(options: KindOptions): void {
    this.#kinds.set(keyOf(options.ref.group, options.ref.plural), new KindStore(options));
  }

  get resourceVersion(): number {
    return this.#rv;
  }

  get compactedRv(): number {
    return this.#compactedRv;
  }

  /**
   * Registers a listener that is called after each commit, in order. Used by the garbage collector,
   * kubelets, oracles and histories.
   */
  onCommit(listener: (commit: Commit) => void): void {
    this.#listeners.push(listener);
  }

  /**
   * Discards the history up to and including `rv`. Watches and list pages from older versions then
   * fail with `gone`.
   */
  compact(rv = this.#rv): void {
    this.#compactedRv = Math.max(this.#compactedRv, Math.min(rv, this.#rv));
    for (const store of this.#kinds.values()) store.forgetThrough(this.#compactedRv);
  }

  get(ref: ResourceRef, key: ObjectKey): KubeObject {
    return this.#stored(this.#store(ref), key);
  }

  /**
   * Returns the object, or undefined. Used by simulated nodes and oracles, which read the true
   * state.
   */
  peek(ref: ResourceRef, key: ObjectKey): KubeObject | undefined {
    return this.#store(ref).objects.get(keyOf(key.namespace, key.name));
  }

  /** Returns all objects of a kind, in no particular order. Used by simulated nodes and oracles. */
  all(ref: ResourceRef): Iterable<KubeObject> {
    return this.#store(ref).objects.values();
  }

  /**
   * Lists objects. With `asOfRv`, answers from that older state, as a lagging replica would. The
   * state is never older than the last compaction.
   */
  list(ref: ResourceRef, options: ListOptions, asOfRv?: number): ListPage<KubeObject> {
    const store = this.#store(ref);
    const matches = store.matcher(options);
    const from =
      options.continueToken === undefined ? undefined : this.#resume(options.continueToken);
    const rv = from?.rv ?? Math.max(this.#compactedRv, Math.min(asOfRv ?? this.#rv, this.#rv));
    const items: KubeObject[] = [];
    const limit = options.limit ?? 0;
    for (const [key, object] of store.snapshotAt(rv)) {
      if ((from !== undefined && key <= from.after) || !matches(object)) continue;
      if (limit > 0 && items.length === limit) {
        const last = items.at(-1) as KubeObject;
        const after = keyOf(last.metadata.namespace, last.metadata.name);
        const continueToken = Buffer.from(JSON.stringify({ rv, after })).toString('base64url');
        return { items, resourceVersion: String(rv), continueToken };
      }
      items.push(object);
    }
    return { items, resourceVersion: String(rv) };
  }

  #resume(token: string): { readonly rv: number; readonly after: string } {
    let from: { rv: number; after: string };
    try {
      from = JSON.parse(Buffer.from(token, 'base64url').toString()) as typeof from;
    } catch (cause) {
      throw kubeError('badRequest', 'continue key is not valid', { cause });
    }
    if (from.rv < this.#compactedRv)
      throw kubeError('gone', 'The provided continue parameter is too old');
    return from;
  }

  /**
   * Delivers all changes after `options.resourceVersion`, then each new commit. Returns a function
   * that stops the watch.
   */
  watch(
    ref: ResourceRef,
    options: WatchOptions,
    deliver: (event: WatchEvent<KubeObject>) => void,
  ): () => void {
    const store = this.#store(ref);
    const matches = store.matcher(options);
    const rv = Number(options.resourceVersion);
    if (!Number.isSafeInteger(rv))
      throw kubeError('badRequest', `invalid resource version ${options.resourceVersion}`);
    if (rv > this.#rv)
      throw kubeError('unavailable', `Too large resource version: ${rv}, current: ${this.#rv}`);
    if (rv !== 0 && rv < this.#compactedRv) {
      throw kubeError('gone', `too old resource version: ${rv} (${this.#compactedRv})`);
    }
    if (rv === 0) {
      for (const [, object] of store.snapshotAt(this.#rv)) {
        if (matches(object)) deliver({ kind: 'added', object });
      }
    } else {
      for (const change of store.changesAfter(rv)) {
        const event = eventFor(change, matches);
        if (event !== undefined) deliver(event);
      }
    }
    const watcher = { matches, deliver };
    store.watchers.add(watcher);
    return () => store.watchers.delete(watcher);
  }

  /** An object that is given its `uid` does not change the uids of later objects. */
  create(
    ref: ResourceRef,
    object: KubeObject,
    options: Sent & { readonly uid?: string } = {},
  ): KubeObject {
    const store = this.#store(ref);
    const { name, namespace } = object.metadata;
    checkMetadata(ref.kind, object.metadata);
    const uid = options.uid ?? this.#nextUid(options.dryRun === true);
    const admitted = this.#admit(object, { ...options, ref });
    const created = newObject(store.options, admitted, { uid, nowMs: this.clock.nowMs() });
    if (store.objects.has(keyOf(namespace, name))) {
      throw kubeError('alreadyExists', `${ref.plural} "${name}" already exists`);
    }
    return this.#commit(store, 'added', created, undefined, options);
  }

  #admit(object: KubeObject, request: Parameters<Admission>[1]): KubeObject {
    let admitted = object;
    for (const admission of this.admissions) admitted = admission(admitted, request);
    return admitted;
  }

  #nextUid(isDryRun: boolean): string {
    const count = isDryRun ? this.#uids + 1 : ++this.#uids;
    // Vary the leading digits, so that code that hashes or truncates UIDs sees distinct values.
    const head = (Math.imul(count, 0x9e3779b1) >>> 0).toString(16).padStart(8, '0');
    return `${head}-0000-4000-8000-${count.toString(16).padStart(12, '0')}`;
  }

  update(ref: ResourceRef, object: KubeObject, options: Sent & MainOrStatus = {}): KubeObject {
    const store = this.#store(ref);
    const old = this.#stored(store, object.metadata);
    const rv = object.metadata.resourceVersion;
    if (rv === undefined || rv === '') {
      throw kubeError(
        'badRequest',
        `update of ${ref.kind} "${object.metadata.name}" needs metadata.resourceVersion`,
      );
    }
    this.#refuseStale(store, object, old);
    return this.#write(store, old, object, options);
  }

  patch(
    ref: ResourceRef,
    key: ObjectKey,
    type: PatchType,
    body: unknown,
    options: PatchOptions & Sent = {},
  ): KubeObject {
    const store = this.#store(ref);
    if (type === 'apply') return this.#apply(store, key, body, options);
    const old = this.#stored(store, key);
    const change = (target: unknown): KubeObject =>
      (type === 'merge' ? mergePatch(target, body) : jsonPatch(target, body)) as KubeObject;
    if (options.subresource === 'scale') {
      const asked = scaleWrite(store.options, old, change(scaleOf(store.options, old)));
      return scaleOf(
        store.options,
        this.#write(store, old, asked, { ...options, subresource: undefined }),
      );
    }
    const asked = change(old);
    this.#refuseStale(store, asked, old);
    return this.#write(store, old, asked, { ...options, subresource: options.subresource });
  }

  #apply(
    store: KindStore,
    key: ObjectKey,
    body: unknown,
    options: PatchOptions & Sent,
  ): KubeObject {
    const manager = options.fieldManager ?? '';
    if (manager === '') throw kubeError('badRequest', 'fieldManager is required for apply patch');
    const path = keyOf(key.namespace, key.name);
    const old = store.objects.get(path);
    if (old === undefined) {
      if (options.subresource !== undefined) return this.#stored(store, key);
      const { metadata, ...rest } = body as KubeObject;
      const fresh = { ...rest, metadata: { ...metadata, ...key } };
      const created = this.create(store.options.ref, fresh, options);
      const first = applyPatch({ metadata: { name: key.name } }, body, undefined, {
        manager,
        force: true,
      });
      if (options.dryRun !== true) this.#owners.set(created.metadata.uid ?? '', first.owners);
      return created;
    }
    const uid = old.metadata.uid ?? '';
    this.#refuseStale(store, body, old);
    const applied = applyPatch(old, body, this.#owners.get(uid), {
      manager,
      force: options.force === true,
    });
    const subresource = options.subresource === 'status' ? 'status' : undefined;
    const written = this.#write(store, old, applied.object, { ...options, subresource });
    if (options.dryRun !== true) this.#owners.set(uid, applied.owners);
    return written;
  }

  /**
   * Stores a spec without validation. Used to simulate an object stored under an older schema. Also
   * used by subresources, which may change fields that are immutable in normal writes.
   */
  forceSpec(
    ref: ResourceRef,
    key: ObjectKey,
    spec: unknown,
    { status, ...options }: Sent & { readonly status?: object } = {},
  ): KubeObject {
    const store = this.#store(ref);
    const old = this.#stored(store, key);
    const generation = (old.metadata.generation ?? 0) + 1;
    const next = {
      ...withMetadata(old, { generation }),
      spec,
      ...(status && { status }),
    } as KubeObject;
    return this.#commit(store, 'modified', next, old, options);
  }

  /** Imports an object from another server, keeping its UID, timestamps and status. */
  restore(ref: ResourceRef, object: KubeObject): KubeObject {
    const store = this.#store(ref);
    const whole = store.options.withDefaults?.(object) ?? object;
    return this.#commit(store, 'added', whole, undefined, { by: 'backup' });
  }

  delete(ref: ResourceRef, key: ObjectKey, options: DeleteOptions & Sent = {}): void {
    const store = this.#store(ref);
    const old = this.#stored(store, key);
    const outcome = deletion(store.options, old, options, this.clock.nowMs());
    if (options.propagationPolicy === 'Orphan') this.#orphanDependents(old, options);
    if (outcome.kind === 'marked') this.#commit(store, 'modified', outcome.object, old, options);
    if (outcome.kind === 'removed') this.#commit(store, 'deleted', old, old, options);
  }

  #orphanDependents(owner: KubeObject, options: Sent): void {
    for (const store of this.#kinds.values()) {
      for (const object of store.objects.values()) {
        const owners = object.metadata.ownerReferences ?? [];
        const kept = owners.filter(({ uid }) => uid !== owner.metadata.uid);
        if (kept.length === owners.length) continue;
        this.#write(store, object, withMetadata(object, { ownerReferences: kept }), options);
      }
    }
  }

  #write(
    store: KindStore,
    old: KubeObject,
    asked: KubeObject,
    options: Sent & MainOrStatus,
  ): KubeObject {
    const admitted = this.#admit(asked, { ...options, ref: store.options.ref, old });
    const next = writtenObject(store.options, old, frozenCopy(admitted), options.subresource);
    if (next === old) return old;
    if (options.subresource === 'resize' && !this.shrinksMemory) refuseLessMemory(old, next);
    checkMetadata(store.options.ref.kind, next.metadata);
    if (isFinished(next)) {
      this.#commit(store, 'deleted', old, old, options);
      return frozenCopy(next);
    }
    return this.#commit(store, 'modified', next, old, options);
  }

  #commit(
    store: KindStore,
    type: Change['type'],
    object: KubeObject,
    previous: KubeObject | undefined,
    options: Sent,
  ): KubeObject {
    if (options.dryRun === true) return frozenCopy(object);
    const rv = ++this.#rv;
    const stored = frozenCopy(withMetadata(object, { resourceVersion: String(rv) }));
    const { uid = '', namespace, name } = stored.metadata;
    const owners = this.#owners.get(uid);
    if (type === 'deleted') this.#owners.delete(uid);
    else if (owners !== undefined && previous !== undefined) {
      this.#owners.set(uid, ownersAfterWrite(owners, previous, stored, options.by ?? 'server'));
    }
    const change: Change = { rv, type, key: keyOf(namespace, name), object: stored, previous };
    store.commit(change);
    const commit: Commit = { change, ref: store.options.ref, by: options.by ?? 'server' };
    for (const listener of this.#listeners) {
      try {
        listener(commit);
      } catch (error) {
        this.#onListenerError(error);
      }
    }
    return stored;
  }

  #refuseStale(store: KindStore, asked: unknown, old: KubeObject): void {
    if (!isStale(asked, old)) return;
    const { plural } = store.options.ref;
    throw kubeError(
      'conflict',
      `Operation cannot be fulfilled on ${plural} "${old.metadata.name}": the object has been modified`,
    );
  }

  #store(ref: ResourceRef): KindStore {
    const store = this.#kinds.get(keyOf(ref.group, ref.plural));
    if (store === undefined)
      throw kubeError('notFound', `the server has no resource ${ref.plural}.${ref.group}`);
    return store;
  }

  #stored(store: KindStore, { name, namespace }: ObjectKey): KubeObject {
    const object = store.objects.get(keyOf(namespace, name));
    if (object === undefined)
      throw kubeError('notFound', `${store.options.ref.plural} "${name}" not found`);
    return object;
  }
}

/** Runs an API call, and ignores the error if the object was deleted or changed in the meantime. */
export function tolerant(call: () => unknown): void {
  try {
    call();
  } catch (error) {
    if (!isKubeError(error, 'notFound', 'conflict')) throw error;
  }
}
