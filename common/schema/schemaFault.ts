import { z } from 'zod';
import { memoize } from '../model/memo.ts';
import type { KubeObject, ResourceRef } from '../ports/kubeApi.ts';
import { KIND_TABLE, type KindEntry } from './kindTable.ts';

/**
 * Cache of specs and statuses that passed validation. Most writes change only the status or
 * metadata and reuse the spec.
 */
const accepted = new WeakSet<object>();
const compiled = memoize((schema: z.ZodType) => z.compile(schema));

/**
 * A validation error in an object's `spec` or `status`. `message` begins with the path of the
 * field.
 */
export interface SchemaFault {
  readonly part: 'spec' | 'status';
  readonly message: string;
}

/**
 * Validates `spec` and `status` against this version's schema, and returns the first error or
 * undefined. Unknown fields are no error; `laterSettings.ts` finds them.
 * Does not: check the CEL rules, which only the API server evaluates.
 */
export function schemaFaultOf(entry: KindEntry, object: KubeObject): SchemaFault | undefined {
  const { spec, status } = object as { spec?: object; status?: object };
  const { shape } = entry.schema as z.ZodObject<{ spec: z.ZodType; status: z.ZodType }>;
  return faultOfPart('spec', shape.spec, spec) ?? faultOfPart('status', shape.status, status);
}

function faultOfPart(
  part: SchemaFault['part'],
  schema: z.ZodType,
  value: object | undefined,
): SchemaFault | undefined {
  if (value !== undefined && accepted.has(value)) return undefined;
  const result = compiled(schema).safeParse(value);
  const issue = result.error?.issues.find(({ code }) => code !== 'unrecognized_keys');
  if (issue !== undefined)
    return { part, message: `${[part, ...issue.path].join('.')}: ${issue.message}` };
  if (value !== undefined) accepted.add(value);
  return undefined;
}

/** Returns the `KIND_TABLE` entry of a kind, or undefined if it is not a Mezzo kind. */
export function kindEntryOf(ref: ResourceRef): KindEntry | undefined {
  const entries: readonly KindEntry[] = KIND_TABLE;
  return entries.find((entry) => entry.ref.group === ref.group && entry.ref.plural === ref.plural);
}
