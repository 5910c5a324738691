import { z } from 'zod';

/**
 * zod types of wire values. They run after `proto/readJson.ts` or `proto/decodeProto.ts` has read
 * the message and applied Mesos's type conversions. 64-bit integers may still be strings at this
 * point.
 */

/** Removes all nulls from objects and lists. The caller must have limited the nesting depth. */
export function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.filter((item) => item !== null).map(withoutNulls);
  if (value === null || typeof value !== 'object') return value;
  const kept: { [key: string]: unknown } = {};
  for (const [key, fieldValue] of Object.entries(value)) {
    // An own `__proto__` would change the prototype of the copy; Mesos has no such field.
    if (fieldValue !== null && key !== '__proto__') kept[key] = withoutNulls(fieldValue);
  }
  return kept;
}

const NUMERIC = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?$/;
const NAMED_NUMBERS: { readonly [name: string]: number } = {
  Infinity: Number.POSITIVE_INFINITY,
  '-Infinity': Number.NEGATIVE_INFINITY,
  NaN: Number.NaN,
};

function numberOf(value: unknown): unknown {
  if (typeof value !== 'string') return value;
  if (Object.hasOwn(NAMED_NUMBERS, value)) return NAMED_NUMBERS[value];
  return NUMERIC.test(value) ? Number(value) : value;
}

const isNumber = (value: unknown): value is number => typeof value === 'number';

/** A proto `double`: a number, a numeric string, or `"Infinity"`, `"-Infinity"`, `"NaN"`. */
export const Double = z.preprocess(
  numberOf,
  z.custom<number>(isNumber, { error: 'expected a number' }),
);

/**
 * A proto integer: a whole number or its decimal string, within the range that a double represents
 * exactly.
 */
export const Integer = z.preprocess(numberOf, z.int());

/**
 * A proto `repeated` field. An absent field becomes an empty list, and a single value becomes a
 * one-element list.
 */
export function listOf<Item extends z.ZodType>(item: Item) {
  return z.preprocess((value) => {
    if (value === undefined) return [];
    return Array.isArray(value) ? value : [value];
  }, z.array(item));
}

/** An optional proto enum: names this version does not know count as unset. */
export function optionalEnum<const Names extends readonly [string, ...string[]]>(names: Names) {
  const known = new Set<unknown>(names);
  return z.preprocess((value) => (known.has(value) ? value : undefined), z.enum(names).optional());
}

/** The `{value: "…"}` wrapper Mesos puts around every id. */
export const IdValue = z.object({ value: z.string() });

/** A proto `bytes` field in JSON: base64, standard alphabet. */
export const Base64 = z.string().regex(/^[A-Za-z0-9+/]*={0,2}$/, { error: 'expected base64' });

/** Formats the first issue of a zod error as `path: message`. */
export function faultOf(error: z.ZodError, root = ''): string {
  const issue = error.issues[0];
  if (issue === undefined) return `${root}: malformed`;
  let path = root;
  for (const step of issue.path) {
    if (typeof step === 'number') path += `[${step}]`;
    else path += path === '' ? String(step) : `.${String(step)}`;
  }
  return `${path}: ${issue.message}`;
}
