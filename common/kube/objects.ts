import {
  type DeleteOptions,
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
 * Prepares a parsed object for the cache: removes `managedFields` (two thirds of a Pod's heap), of which only `WRITTEN_BY` is
 * left, and adds `apiVersion` and `kind`, which list items lack. Changes the object in place.
 * Errors: `unavailable` when it is no object with metadata.
 */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the caller names what it asked the server for
export function prepare<T extends KubeObject>(ref: ResourceRef, parsed: unknown): T {
  const object = parsed as { [key: string]: unknown } | null;
  const metadata = object?.['metadata'] as { [key: string]: unknown } | null | undefined;
  if (object === null || metadata === null || typeof metadata !== 'object')
    throw new KubeApiError('unavailable', `the reply for ${ref.plural} has no metadata`);
  const writer = ref.group === GROUP ? specWriterOf(metadata['managedFields']) : undefined;
  if (writer !== undefined) Object.defineProperty(metadata, WRITTEN_BY, { value: writer });
  delete metadata['managedFields'];
  object['apiVersion'] ??= apiVersionOf(ref);
  object['kind'] ??= ref.kind;
  return object as unknown as T;
}

interface ManagedFields {
  readonly manager?: string;
  readonly time?: string;
  readonly fieldsV1?: { readonly 'f:spec'?: unknown };
}

/** Source: Kubernetes documentation, Server-Side Apply, "Field management". */
function specWriterOf(managedFields: unknown): SpecWriter | undefined {
  if (!Array.isArray(managedFields)) return undefined;
  let last: SpecWriter | undefined;
  for (const { manager, time, fieldsV1 } of managedFields as ManagedFields[]) {
    if (manager === undefined || fieldsV1?.['f:spec'] === undefined) continue;
    if ((time ?? '') >= (last?.time ?? ''))
      last = { manager, ...(time === undefined ? {} : { time }) };
  }
  return last;
}

/** Kinds whose objects are large and written by the server as Go structs, metadata before spec. */
const TRIMMED = new Set(['pods', 'nodes']);
const FIELDS_BEGIN = ',"managedFields":[';
const FIELDS_END = '}]},"spec":';
/** The part of the end mark that belongs to the fields. */
const FIELDS_CLOSE = '}]';

/**
 * Parses one object, or a watch event of one. Skips the `managedFields` of kinds where they are half of the text. There
 * they are the last metadata field, and quotes inside strings are escaped, so neither mark can be part of a value.
 * Parses everything when a mark is missing.
 */
export function parseObject(ref: Pick<ResourceRef, 'group' | 'plural'>, text: string): unknown {
  if (ref.group !== '' || !TRIMMED.has(ref.plural)) return JSON.parse(text);
  const begin = text.indexOf(FIELDS_BEGIN);
  const end = begin < 0 ? -1 : text.indexOf(FIELDS_END, begin);
  if (end < 0) return JSON.parse(text);
  return JSON.parse(text.slice(0, begin) + text.slice(end + FIELDS_CLOSE.length));
}

/** Errors: `unavailable` when the response is no list. */
export function pageOf<T extends KubeObject>(ref: ResourceRef, parsed: unknown): ListPage<T> {
  const { metadata, items } = (parsed ?? {}) as {
    metadata?: { resourceVersion?: string; continue?: string };
    items?: unknown;
  };
  if (metadata?.resourceVersion === undefined || !(Array.isArray(items) || items === null))
    throw new KubeApiError('unavailable', `the reply for ${ref.plural} is no list`);
  return {
    items: ((items ?? []) as unknown[]).map((item) => prepare<T>(ref, item)),
    resourceVersion: metadata.resourceVersion,
    ...(metadata.continue ? { continueToken: metadata.continue } : {}),
  };
}

/** The namespace of an object's collection. Errors: `badRequest` when a namespaced object names none. */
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
    // A server that gets a body ignores the query, so a dry run in the query would delete the object.
    ...(dryRun === true && { dryRun: ['All'] }),
    ...((uid !== undefined || resourceVersion !== undefined) && {
      preconditions: {
        ...(uid !== undefined && { uid }),
        ...(resourceVersion !== undefined && { resourceVersion }),
      },
    }),
  };
}
