/**
 * The Kubernetes API as the operator uses it. It has two implementations: the real HTTP transport
 * (`common/kube`) and the simulation's fake API server (`test/support`). Both must pass the same
 * contract suite (`test/contract`).
 */

/**
 * Addresses one kind: `{group: 'mezzo.dev', version: 'v1alpha1', plural: 'servicejobs', namespaced:
 * true}`; core group is `''`.
 */
export interface ResourceRef {
  readonly group: string;
  readonly version: string;
  readonly plural: string;
  readonly kind: string;
  readonly namespaced: boolean;
}

export interface OwnerReference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  readonly controller?: boolean;
  readonly blockOwnerDeletion?: boolean;
}

/** The last writer of a spec, from `metadata.managedFields`. */
export interface SpecWriter {
  /** Name of the client program, such as `kubectl-edit`. It is not the user. */
  readonly manager: string;
  readonly time?: string;
  /** The client that set `spec.instances` through `scale`. Kubernetes records no time for that. */
  readonly scaledBy?: string;
  /** The client that announced a deletion with the annotation `DELETION_NOTICE`, and when. */
  readonly deletion?: { readonly manager: string; readonly time: string };
  /** True if an applied manifest, of any writer, sets `spec.update.revision`. */
  readonly isRevisionDeclared?: true;
}

/**
 * Key of the `SpecWriter` in the metadata of Mezzo's own kinds. It is neither sent nor copied with
 * the object.
 */
export const WRITTEN_BY: unique symbol = Symbol('writtenBy');

/** An entry of `metadata.managedFields`. */
export interface FieldManager {
  readonly manager?: string;
  readonly operation?: string;
  readonly subresource?: string;
  readonly fieldsV1?: { readonly [field: string]: { readonly [field: string]: object } };
}

/** Key of the `managedFields` in the metadata of a Job. Like `WRITTEN_BY`, it is neither sent nor copied. */
export const FIELD_MANAGERS: unique symbol = Symbol('fieldManagers');

export interface ObjectMeta {
  readonly [FIELD_MANAGERS]?: readonly FieldManager[];
  readonly [WRITTEN_BY]?: SpecWriter;
  readonly name: string;
  readonly namespace?: string;
  readonly uid?: string;
  readonly resourceVersion?: string;
  readonly generation?: number;
  readonly creationTimestamp?: string;
  readonly deletionTimestamp?: string;
  readonly deletionGracePeriodSeconds?: number;
  readonly labels?: { readonly [key: string]: string };
  readonly annotations?: { readonly [key: string]: string };
  readonly finalizers?: readonly string[];
  readonly ownerReferences?: readonly OwnerReference[];
}

/**
 * Any object of the API. Objects that come out of the port are never mutated: they may be shared
 * with the cache.
 */
export interface KubeObject {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata: ObjectMeta;
}

export interface ListOptions {
  readonly namespace?: string;
  readonly limit?: number;
  readonly continueToken?: string;
  /**
   * If absent, the newest state is read (a quorum read). With `'0'`, the server returns its cached
   * state, which may be old.
   */
  readonly resourceVersion?: string;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
}

export interface ListPage<T extends KubeObject> {
  readonly items: readonly T[];
  readonly resourceVersion: string;
  readonly continueToken?: string;
}

export type WatchEvent<T extends KubeObject> =
  | { readonly kind: 'added' | 'modified' | 'deleted'; readonly object: T }
  | { readonly kind: 'bookmark'; readonly resourceVersion: string };

export interface WatchOptions {
  readonly namespace?: string;
  readonly resourceVersion: string;
  /** The server closes the watch normally after this time; the caller starts the next watch. */
  readonly timeoutSeconds: number;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
  /**
   * Returns true if the caller already has this version of an object, from the reply to a write.
   * The event may then be replaced by a bookmark of that version, which avoids parsing the object
   * again.
   */
  readonly isHeld?: (key: ObjectKey, uid: string, resourceVersion: string) => boolean;
}

/** The result of a watch that ended without an error: the server closed it at its timeout. */
export type WatchEnd = { readonly kind: 'closed' };

export type PatchType = 'merge' | 'json' | 'apply';

export interface WriteOptions {
  /**
   * Aborts the call. An aborted write may still have happened: its error has `outcome: 'unknown'`.
   */
  readonly signal?: AbortSignal;
  /**
   * Called just before the request is sent, after any wait in the queue or for a connection. If it
   * returns false, the request is not sent and the call fails with `unavailable`. An earlier check
   * could be stale if the process was paused.
   */
  readonly stillWanted?: () => boolean;
  readonly dryRun?: boolean;
  /** Fails with `badRequest` if the object has a field that the API server does not know. */
  readonly strict?: boolean;
  /** Impersonates this user. The server checks the caller's permission to impersonate. */
  readonly impersonate?: { readonly user: string; readonly groups?: readonly string[] };
}

export interface PatchOptions extends WriteOptions {
  readonly subresource?: 'status' | 'scale' | 'resize';
  /** The field manager. An `apply` patch needs one. */
  readonly fieldManager?: string;
  readonly force?: boolean;
}

export interface DeleteOptions extends WriteOptions {
  readonly uid?: string;
  readonly resourceVersion?: string;
  readonly gracePeriodSeconds?: number;
  readonly propagationPolicy?: 'Background' | 'Foreground' | 'Orphan';
}

/** The objects of one namespace that have certain labels. */
export interface CollectionKey {
  readonly namespace: string;
  /** Must not be empty. */
  readonly labelSelector: string;
  /** Selects from a state at least as new as this version. Defaults to the newest state. */
  readonly resourceVersion?: string;
}

export interface BindOptions extends WriteOptions {
  readonly uid?: string;
  readonly resourceVersion?: string;
}

/**
 * All methods reject only with `KubeApiError`. The caller retries reads; the transport retries only
 * reads that get a 429 with Retry-After. Every call is bounded by the transport's deadline.
 */
export interface KubeApi {
  get<T extends KubeObject>(ref: ResourceRef, key: ObjectKey, signal?: AbortSignal): Promise<T>;
  list<T extends KubeObject>(
    ref: ResourceRef,
    options: ListOptions,
    signal?: AbortSignal,
  ): Promise<ListPage<T>>;
  /**
   * Calls `onEvent` for each event in order until the watch ends. Resolves when the server closes
   * the watch normally, and rejects on an error (code `gone` when the resource version is too old).
   * Bookmarks are always requested.
   */
  watch<T extends KubeObject>(
    ref: ResourceRef,
    options: WatchOptions,
    onEvent: (event: WatchEvent<T>) => void,
    signal: AbortSignal,
  ): Promise<WatchEnd>;
  create<T extends KubeObject>(ref: ResourceRef, object: T, options?: WriteOptions): Promise<T>;
  /** Replaces the object; `metadata.resourceVersion` must be set, a stale one is `conflict`. */
  update<T extends KubeObject>(
    ref: ResourceRef,
    object: T,
    options?: WriteOptions & { readonly subresource?: 'status' },
  ): Promise<T>;
  /** A merge patch that names `metadata.resourceVersion` is refused with `conflict` when stale. */
  patch<T extends KubeObject>(
    ref: ResourceRef,
    key: ObjectKey,
    type: PatchType,
    body: unknown,
    options?: PatchOptions,
  ): Promise<T>;
  /** Resolves when the deletion is accepted; the object may remain while finalizers hold it. */
  delete(ref: ResourceRef, key: ObjectKey, options?: DeleteOptions): Promise<void>;
  /**
   * Deletes many objects with one request, each like `delete` without a precondition.
   * Errors: rejects with the first error; some of the other objects may already have been deleted.
   */
  deleteAll(ref: ResourceRef, which: CollectionKey, options?: WriteOptions): Promise<void>;
  /**
   * Deletes a Pod if its PodDisruptionBudget allows it, and marks the Pod as disrupted.
   * Errors: `disruptionForbidden` if a budget forbids the eviction, or if more than one budget
   * covers the Pod.
   */
  evict(pod: ObjectKey, options?: DeleteOptions): Promise<void>;
  /**
   * Binds an unscheduled Pod to a node.
   * Errors: `conflict` if the Pod already has a node or is being deleted.
   */
  bind(pod: ObjectKey, nodeName: string, options?: BindOptions): Promise<void>;
}

export interface ObjectKey {
  readonly name: string;
  readonly namespace?: string;
}

/**
 * Closed set of failures, from HTTP status and `Status.reason`.
 * `unknownOutcome` for a write whose reply was lost (connection broke, deadline, abort): it may
 * have happened.
 * `undecided`: an admission webhook or a quota check could not decide on a write; it has not
 * happened.
 * `quotaExceeded`: a ResourceQuota of the namespace has no room for it.
 * `disruptionForbidden`: a PodDisruptionBudget protects the Pod.
 */
export type KubeErrorCode =
  | 'badRequest'
  | 'unauthorized'
  | 'forbidden'
  | 'notFound'
  | 'alreadyExists'
  | 'conflict'
  | 'gone'
  | 'invalid'
  | 'tooManyRequests'
  | 'undecided'
  | 'quotaExceeded'
  | 'disruptionForbidden'
  | 'unavailable'
  | 'unknownOutcome';

export class KubeApiError extends Error {
  readonly code: KubeErrorCode;
  readonly status: number;
  readonly retryAfterMs: number | undefined;

  constructor(
    code: KubeErrorCode,
    message: string,
    details: { status?: number; retryAfterMs?: number; cause?: unknown } = {},
  ) {
    super(message, { cause: details.cause });
    this.name = 'KubeApiError';
    this.code = code;
    this.status = details.status ?? 0;
    this.retryAfterMs = details.retryAfterMs;
  }
}

export function isKubeError(
  error: unknown,
  ...codes: readonly KubeErrorCode[]
): error is KubeApiError {
  return error instanceof KubeApiError && (codes.length === 0 || codes.includes(error.code));
}

/** Returns a handler for `catch` that passes on all errors but these. Without codes it ignores every API error. */
export const ignoring =
  (...codes: readonly KubeErrorCode[]) =>
  (error: unknown): undefined => {
    if (!isKubeError(error, ...codes)) throw error;
  };
