import type { z } from 'zod';

/**
 * A validation rule the API server runs itself (CEL). The message says what to do, not only what is
 * wrong.
 */
export interface CelRule {
  readonly rule: string;
  readonly message: string;
  /** A CEL expression whose string replaces `message`; used to name the offending entry. */
  readonly messageExpression?: string;
  /** Where the error is reported, relative to the field that carries the rule: `.cpus`. */
  readonly fieldPath?: string;
}

/**
 * Kubernetes-specific metadata of a field that its zod type cannot express. It becomes
 * `x-kubernetes-*` in the CRD.
 */
export interface KubeMeta {
  readonly description?: string;
  /**
   * Default value, filled in by the API server. The zod type stays optional, because objects stored
   * before the default was added do not have the field.
   */
  readonly default?: unknown;
  readonly rules?: readonly CelRule[];
  readonly maxProperties?: number;
  readonly minProperties?: number;
  /**
   * How server-side apply merges a list: by the given key fields (`map`), by value (`set`), or by
   * replacing the whole list (`atomic`).
   */
  readonly list?: 'atomic' | 'set' | { readonly keys: readonly string[] };
  /**
   * Preserves fields that the schema does not declare. Fields may be null only inside such an
   * object.
   */
  readonly keepsUnknown?: true;
}

/**
 * Builds metadata for `.meta(…)`. `z.toJSONSchema` copies it into the schema unchanged.
 * Guarantees: only the given keys are set, so a reused schema keeps the rest of its metadata.
 */
export function kube(meta: KubeMeta): z.GlobalMeta {
  const { rules, list, keepsUnknown, ...plain } = meta;
  return {
    ...plain,
    ...(rules === undefined ? {} : { 'x-kubernetes-validations': rules }),
    ...(list === undefined ? {} : listMeta(list)),
    ...(keepsUnknown === undefined ? {} : { 'x-kubernetes-preserve-unknown-fields': true }),
  };
}

function listMeta(list: NonNullable<KubeMeta['list']>): z.GlobalMeta {
  return typeof list === 'string'
    ? { 'x-kubernetes-list-type': list }
    : { 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': list.keys };
}

/** Returns a CEL rule that forbids changing a field after creation. */
export function immutable(field: string, remedy: string): CelRule {
  return { rule: 'self == oldSelf', message: `${field} may not be changed; ${remedy}` };
}
