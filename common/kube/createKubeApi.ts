import type { Clock } from '../ports/clock.ts';
import {
  type DeleteOptions,
  type KubeApi,
  KubeApiError,
  type KubeObject,
  type ListOptions,
  type ListPage,
  type ObjectKey,
  type PatchOptions,
  type PatchType,
  type ResourceRef,
  type WatchEnd,
  type WatchEvent,
  type WatchOptions,
  type WriteOptions,
} from '../ports/kubeApi.ts';
import type { Logger } from '../ports/logger.ts';
import type { PodLogs } from '../ports/podLogs.ts';
import { PODS } from '../schema/kubeKinds.ts';
import { type Call, Caller, type KubeApiMetrics } from './caller.ts';
import { Connections } from './connections.ts';
import { Credentials, type KubeConfigSource, loadKubeConfig } from './credentials.ts';
import { apiVersionOf, deleteBody, namespaceOf, pageOf, prepare } from './objects.ts';
import { collectionPath, objectPath, type Query, withQuery } from './paths.ts';
import { createPodLogs } from './podLogs.ts';
import { WatchStream } from './watchStream.ts';

export interface KubeApiOptions {
  readonly source: KubeConfigSource;
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics?: KubeApiMetrics;
  readonly userAgent?: string;
  /** The deadline of each call except watches, including the time in the queue. */
  readonly deadlineMs?: number;
  /** Average number of calls per second for each verb, excluding watches and leases. */
  readonly qps?: number;
  readonly burst?: number;
  /** The limit for one namespace. All namespaces together get twice as many. */
  readonly concurrentWrites?: number;
  readonly maxReplyBytes?: number;
}

/** The `KubeApi` interface, plus members for the process that created the client. */
export interface KubeApiClient extends KubeApi {
  /** Address of the API server, for logs. */
  readonly server: string;
  readonly podLogs: PodLogs;
  /** Closes all connections; calls in progress fail. */
  close(): Promise<void>;
}

const DEADLINE_MS = 30_000;
/**
 * The rate limit exists only to stop runaway loops. It is far above the capacity of a two-core API
 * server. Fairness is left to the server.
 */
const QPS = 400;
const BURST = 800;
/** A busy caller reads replies once per turn of its event loop, so this also limits writes per turn. */
const CONCURRENT_WRITES = 64;
const MAX_REPLY_BYTES = 64 * 1024 * 1024;
/**
 * Extra connections for lease writes. Those writes are exempt from the concurrency limit, and must
 * always find a free connection.
 */
const LEASE_CONNECTIONS = 2;
/**
 * undici reuses a connection only one turn of the event loop after its reply. Without a second
 * connection to alternate with, a busy process would send only half as many writes per turn.
 */
const CONNECTIONS_PER_WRITE = 2;
/** A watch that exceeds its own time-out by this much is stuck. */
const WATCH_GRACE_MS = 30_000;

const PATCH_CONTENT_TYPES = {
  merge: 'application/merge-patch+json',
  json: 'application/json-patch+json',
  apply: 'application/apply-patch+yaml',
} as const satisfies Record<PatchType, string>;

/**
 * Creates an HTTP client for the Kubernetes API.
 *
 * Guarantees: it uses few, long-lived connections. Every call has a deadline. `managedFields` never
 * reaches the caller. `apiVersion` and `kind` are filled in on list items.
 * Errors: calls reject with `KubeApiError`. This function throws if the kubeconfig cannot be used.
 */
export function createKubeApi(options: KubeApiOptions): KubeApiClient {
  const { clock, log } = options;
  const credentials = new Credentials(loadKubeConfig(options.source), clock);
  const concurrentWrites = options.concurrentWrites ?? CONCURRENT_WRITES;
  const connections = new Connections(
    CONNECTIONS_PER_WRITE * 2 * concurrentWrites + LEASE_CONNECTIONS,
    credentials.route,
  );
  const caller = new Caller({
    clock,
    credentials,
    connections,
    metrics: options.metrics,
    userAgent: options.userAgent ?? 'mezzo',
    deadlineMs: options.deadlineMs ?? DEADLINE_MS,
    qps: options.qps ?? QPS,
    burst: options.burst ?? BURST,
    concurrentWrites,
    maxReplyBytes: options.maxReplyBytes ?? MAX_REPLY_BYTES,
  });
  log.debug('kubernetes API client created', { server: credentials.server });
  return {
    server: credentials.server,
    podLogs: createPodLogs(caller, clock),
    close: () => connections.destroy(),
    ...reads(caller),
    watch: (ref, watchOptions, onEvent, signal) =>
      watch({ caller, clock }, ref, watchOptions, onEvent, signal),
    ...writes(caller),
    ...podActions(caller),
  };
}

function reads(caller: Caller): Pick<KubeApi, 'get' | 'list'> {
  return {
    async get<T extends KubeObject>(
      ref: ResourceRef,
      key: ObjectKey,
      signal?: AbortSignal,
    ): Promise<T> {
      const path = objectPath(ref, keyOf(ref, key));
      return prepare<T>(ref, await caller.json({ ...callOf('get', 'GET', ref, path), signal }));
    },
    async list<T extends KubeObject>(
      ref: ResourceRef,
      options: ListOptions,
      signal?: AbortSignal,
    ): Promise<ListPage<T>> {
      const path = withQuery(collectionPath(ref, options.namespace), {
        limit: options.limit,
        continue: options.continueToken,
        // A continue token already includes the resource version, and the server rejects a request
        // that has both.
        resourceVersion: options.continueToken === undefined ? options.resourceVersion : undefined,
        labelSelector: options.labelSelector,
        fieldSelector: options.fieldSelector,
      });
      return pageOf<T>(ref, await caller.json({ ...callOf('list', 'GET', ref, path), signal }));
    },
  };
}

async function watch<T extends KubeObject>(
  tools: { readonly caller: Caller; readonly clock: Clock },
  ref: ResourceRef,
  options: WatchOptions,
  onEvent: (event: WatchEvent<T>) => void,
  signal: AbortSignal,
): Promise<WatchEnd> {
  const path = withQuery(collectionPath(ref, options.namespace), {
    watch: true,
    allowWatchBookmarks: true,
    resourceVersion: options.resourceVersion,
    timeoutSeconds: options.timeoutSeconds,
    labelSelector: options.labelSelector,
    fieldSelector: options.fieldSelector,
  });
  const stuck = new AbortController();
  const limitMs = options.timeoutSeconds * 1000 + WATCH_GRACE_MS;
  const cancel = tools.clock.setTimer(limitMs, () =>
    stuck.abort(new Error(`the watch did not end within ${limitMs} ms`)),
  );
  const stream = new WatchStream<T>(`watch ${path}`, ref, options.isHeld, onEvent);
  try {
    await tools.caller.stream(
      {
        ...callOf('watch', 'GET', ref, path),
        signal: AbortSignal.any([signal, stuck.signal]),
        isCancelled: () => signal.aborted,
      },
      (chunk) => stream.push(chunk),
    );
    stream.end();
  } finally {
    cancel();
  }
  return { kind: 'closed' };
}

/** Evictions and bindings: the server replies with a Status instead of the object. */
function podActions(caller: Caller): Pick<KubeApi, 'evict' | 'bind'> {
  const post = async (
    pod: ObjectKey,
    subresource: 'eviction' | 'binding',
    body: object,
    options: WriteOptions,
  ): Promise<void> => {
    const path = objectPath(PODS, keyOf(PODS, pod), subresource);
    const call = writeCall('create', 'POST', PODS, { path, options });
    await caller.json({ ...call, body });
  };
  return {
    async evict(pod, options = {}) {
      const metadata = keyOf(PODS, pod);
      const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata };
      await post(pod, 'eviction', { ...body, deleteOptions: deleteBody(options) }, options);
    },
    async bind(pod, nodeName, options = {}) {
      const { uid, resourceVersion } = options;
      const metadata = {
        ...keyOf(PODS, pod),
        ...(uid !== undefined && { uid }),
        ...(resourceVersion !== undefined && { resourceVersion }),
      };
      const target = { apiVersion: 'v1', kind: 'Node', name: nodeName };
      await post(pod, 'binding', { apiVersion: 'v1', kind: 'Binding', metadata, target }, options);
    },
  };
}

/**
 * Accept header that minimises the response. The server returns every object that it deletes, and
 * the metadata-only form is the smallest available.
 */
const METADATA_ONLY =
  'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json';

function writes(
  caller: Caller,
): Pick<KubeApi, 'create' | 'update' | 'patch' | 'delete' | 'deleteAll'> {
  return {
    async create<T extends KubeObject>(ref: ResourceRef, object: T, options: WriteOptions = {}) {
      // The server would answer this mistake with 500, and the write's outcome would then count as
      // unknown.
      if (object.metadata.resourceVersion !== undefined)
        throw new KubeApiError(
          'badRequest',
          `cannot create ${ref.kind} "${object.metadata.name}": metadata.resourceVersion must not be set`,
        );
      const path = collectionPath(ref, namespaceOf(ref, object.metadata));
      const call = writeCall('create', 'POST', ref, { path, options });
      return prepare<T>(ref, await caller.json({ ...call, body: typed(ref, object) }));
    },
    async update<T extends KubeObject>(
      ref: ResourceRef,
      object: T,
      options: WriteOptions & { readonly subresource?: 'status' } = {},
    ) {
      if (object.metadata.resourceVersion === undefined)
        throw new KubeApiError(
          'badRequest',
          `update of ${ref.kind} "${object.metadata.name}" needs metadata.resourceVersion`,
        );
      const path = objectPath(ref, keyOf(ref, object.metadata), options.subresource);
      const call = writeCall('update', 'PUT', ref, { path, options });
      return prepare<T>(ref, await caller.json({ ...call, body: typed(ref, object) }));
    },
    async patch<T extends KubeObject>(
      ref: ResourceRef,
      key: ObjectKey,
      type: PatchType,
      body: unknown,
      options: PatchOptions = {},
    ) {
      const path = objectPath(ref, keyOf(ref, key), options.subresource);
      const { fieldManager, force } = options;
      const call = writeCall('patch', 'PATCH', ref, { path, options, fieldManager, force });
      const contentType = PATCH_CONTENT_TYPES[type];
      return prepare<T>(ref, await caller.json({ ...call, contentType, body }));
    },
    async delete(ref: ResourceRef, key: ObjectKey, options: DeleteOptions = {}) {
      const path = objectPath(ref, keyOf(ref, key));
      const call = writeCall('delete', 'DELETE', ref, { path, options });
      await caller.json({ ...call, body: deleteBody(options) });
    },
    async deleteAll(ref, { namespace, labelSelector, resourceVersion }, options = {}) {
      // With an empty selector, the server would delete all objects in the namespace.
      if (labelSelector.trim() === '')
        throw new KubeApiError(
          'badRequest',
          `deleting a collection of ${ref.plural} requires a label selector`,
        );
      const query = {
        labelSelector,
        resourceVersion,
        resourceVersionMatch: resourceVersion === undefined ? undefined : 'NotOlderThan',
      };
      const path = collectionPath(ref, namespace);
      const call = writeCall('delete', 'DELETE', ref, { path, query, options });
      const headers = { ...call.headers, accept: METADATA_ONLY };
      await caller.json({ ...call, headers, body: deleteBody(options) });
    },
  };
}

const typed = (ref: ResourceRef, object: KubeObject): unknown => ({
  ...object,
  apiVersion: apiVersionOf(ref),
  kind: ref.kind,
});

const keyOf = (ref: ResourceRef, key: ObjectKey): ObjectKey => {
  const namespace = namespaceOf(ref, key);
  return { name: key.name, ...(namespace !== undefined && { namespace }) };
};

function callOf(
  verb: Call['verb'],
  method: Call['method'],
  ref: ResourceRef,
  path: string,
): Pick<Call, 'verb' | 'method' | 'group' | 'plural' | 'path'> {
  return { verb, method, group: ref.group, plural: ref.plural, path };
}

function writeCall(
  verb: Call['verb'],
  method: Call['method'],
  ref: ResourceRef,
  details: {
    readonly path: string;
    readonly query?: Query;
    readonly options: WriteOptions;
    readonly fieldManager?: string | undefined;
    readonly force?: boolean | undefined;
  },
): Call {
  const { options, fieldManager, force } = details;
  const path = withQuery(details.path, {
    ...details.query,
    dryRun: options.dryRun === true ? 'All' : undefined,
    fieldValidation: options.strict === true ? 'Strict' : undefined,
    fieldManager,
    force: force === true ? true : undefined,
  });
  const actAs = options.impersonate;
  return {
    ...callOf(verb, method, ref, path),
    signal: options.signal,
    stillWanted: options.stillWanted,
    ...(actAs !== undefined && { headers: impersonation(actAs) }),
  };
}

/**
 * Builds the impersonation headers. Impersonating a group needs a separate permission, so the
 * headers omit groups that the server adds by itself.
 * Source: Kubernetes `endpoints/filters/impersonation.go`.
 */
function impersonation({
  user,
  groups = [],
}: NonNullable<WriteOptions['impersonate']>): NonNullable<Call['headers']> {
  const [, account] = /^system:serviceaccount:([^:]+):/.exec(user) ?? [];
  const own = ['system:serviceaccounts', `system:serviceaccounts:${account}`];
  const named = groups.filter((group) => group !== 'system:authenticated');
  const isImplied = account !== undefined && named.every((group) => own.includes(group));
  return {
    'impersonate-user': user,
    ...(named.length > 0 && !isImplied && { 'impersonate-group': named }),
  };
}
