import { DELETION_NOTICE } from '../model/deletionNotice.ts';
import { declaresRevision, type ManagedFields } from '../model/update/declaresRevision.ts';
import {
  type DeleteOptions,
  FIELD_MANAGERS,
  KubeApiError,
  type KubeObject,
  type ListPage,
  type ObjectMeta,
  type ResourceRef,
  type SpecWriter,
  WRITTEN_BY,
} from '../ports/kubeApi.ts';
import { GROUP } from '../schema/mezzoKinds.ts';

export const apiVersionOf = (ref: ResourceRef): string =>
  ref.group === '' ? ref.version : `${ref.group}/${ref.version}`;

/**
 * Prepares a parsed object for the cache, in place. Removes `managedFields`, which takes two thirds
 * of a cached Pod's memory, and stores only the spec's last writer, as `WRITTEN_BY`. Adds
 * `apiVersion` and `kind`, which list items lack.
 * Errors: `unavailable` if the value is not an object with metadata.
 */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the caller names what it asked the server for
export function prepare<T extends KubeObject>(ref: ResourceRef, parsed: unknown): T {
  const object = parsed as { [key: string]: unknown } | null;
  const metadata = object?.['metadata'] as { [key: string]: unknown } | null | undefined;
  if (object === null || metadata === null || typeof metadata !== 'object')
    throw new KubeApiError('unavailable', `the reply for ${ref.plural} has no metadata`);
  if ('managedFields' in metadata) {
    // `delete` would turn the metadata into a hash table, which takes 700 bytes more for each Pod.
    const { managedFields, ...kept } = metadata;
    const writer = ref.group === GROUP ? specWriterOf(managedFields) : undefined;
    if (writer !== undefined) Object.defineProperty(kept, WRITTEN_BY, { value: writer });
    // Jobs are not cached, and the operator returns a field of theirs to its managers.
    if (ref.kind === 'Job') Object.defineProperty(kept, FIELD_MANAGERS, { value: managedFields });
    object['metadata'] = kept;
  }
  object['apiVersion'] ??= apiVersionOf(ref);
  object['kind'] ??= ref.kind;
  return object as unknown as T;
}

const announcesDeletion = ({ fieldsV1 }: ManagedFields): boolean =>
  fieldsV1?.['f:metadata']?.['f:annotations']?.[`f:${DELETION_NOTICE}`] !== undefined;

/** Source: Kubernetes documentation, Server-Side Apply, "Field management". */
function specWriterOf(managedFields: unknown): SpecWriter | undefined {
  if (!Array.isArray(managedFields)) return undefined;
  const entries = managedFields as readonly ManagedFields[];
  let last: SpecWriter | undefined;
  for (const { manager, time, fieldsV1 } of entries) {
    if (manager === undefined || fieldsV1?.['f:spec'] === undefined) continue;
    if ((time ?? '') >= (last?.time ?? ''))
      last = { manager, ...(time === undefined ? {} : { time }) };
  }
  if (last === undefined) return undefined;
  const scaledBy = entries.find(({ subresource }) => subresource === 'scale')?.manager;
  const { manager, time } = entries.find(announcesDeletion) ?? {};
  return {
    ...last,
    ...(scaledBy !== undefined && { scaledBy }),
    ...(manager !== undefined && time !== undefined && { deletion: { manager, time } }),
    ...(entries.some(declaresRevision) && { isRevisionDeclared: true }),
  };
}

/**
 * Kinds that have large objects. The server serializes them as Go structs, so metadata comes before
 * spec.
 */
const TRIMMED = new Set(['pods', 'nodes']);
const FIELDS_BEGIN = ',"managedFields":[';
const FIELDS_END = '}]},"spec":';
/** The part of `FIELDS_END` that closes the `managedFields` list. */
const FIELDS_CLOSE = '}]';

/**
 * Parses an object or a watch event. For Pods and Nodes, `managedFields` is half of the text, so
 * that field is cut out before parsing. Cutting is safe because `managedFields` is the last
 * metadata field. Also, quotes inside strings are escaped, so neither `FIELDS_BEGIN` nor
 * `FIELDS_END` can occur in a value. If either marker is missing, the whole text is parsed.
 */
export function parseObject(ref: Pick<ResourceRef, 'group' | 'plural'>, text: string): unknown {
  if (ref.group !== '' || !TRIMMED.has(ref.plural)) return JSON.parse(text);
  const begin = text.indexOf(FIELDS_BEGIN);
  const end = begin < 0 ? -1 : text.indexOf(FIELDS_END, begin);
  if (end < 0) return JSON.parse(text);
  return JSON.parse(text.slice(0, begin) + text.slice(end + FIELDS_CLOSE.length));
}

/**
 * Converts a list response to a page.
 * Errors: `unavailable` if the response is not a list.
 */
export function pageOf<T extends KubeObject>(ref: ResourceRef, parsed: unknown): ListPage<T> {
  const { metadata, items } = (parsed ?? {}) as {
    metadata?: { resourceVersion?: string; continue?: string };
    items?: unknown;
  };
  if (metadata?.resourceVersion === undefined || !(Array.isArray(items) || items === null))
    throw new KubeApiError('unavailable', `the reply for ${ref.plural} is not a list`);
  return {
    items: ((items ?? []) as unknown[]).map((item) => prepare<T>(ref, item)),
    resourceVersion: metadata.resourceVersion,
    ...(metadata.continue ? { continueToken: metadata.continue } : {}),
  };
}

/**
 * Returns an object's namespace, or undefined for a cluster-scoped kind. Throws `badRequest` if a
 * namespaced object has no namespace.
 */
export function namespaceOf(ref: ResourceRef, metadata: Partial<ObjectMeta>): string | undefined {
  if (!ref.namespaced) return undefined;
  if (metadata.namespace === undefined)
    throw new KubeApiError(
      'badRequest',
      `${ref.kind} "${metadata.name ?? ''}" needs metadata.namespace: the kind is namespaced`,
    );
  return metadata.namespace;
}

export function deleteBody(options: DeleteOptions): unknown {
  const { uid, resourceVersion, gracePeriodSeconds, propagationPolicy, dryRun } = options;
  return {
    kind: 'DeleteOptions',
    apiVersion: 'v1',
    ...(gracePeriodSeconds !== undefined && { gracePeriodSeconds }),
    ...(propagationPolicy !== undefined && { propagationPolicy }),
    // The server ignores query parameters when there is a body. If the dry run were requested only
    // in the query, the object would really be deleted.
    ...(dryRun === true && { dryRun: ['All'] }),
    ...((uid !== undefined || resourceVersion !== undefined) && {
      preconditions: {
        ...(uid !== undefined && { uid }),
        ...(resourceVersion !== undefined && { resourceVersion }),
      },
    }),
  };
}
