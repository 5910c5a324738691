/** Values of an Aurora file. */
export type Value =
  | string
  | number
  | boolean
  | null
  | undefined
  | readonly Value[]
  | Dictionary
  | Struct;

export interface Dictionary {
  readonly kind: 'dictionary';
  readonly entries: { readonly [key: string]: Value };
}

/**
 * An Aurora object, such as `Job(name = 'web')`. Calling an object, as in `job(instances = 3)`,
 * creates a modified copy.
 */
export interface Struct {
  readonly kind: 'struct';
  readonly type: string;
  readonly fields: { readonly [name: string]: Value };
  /** Values assigned with `bind()`, keyed by name. */
  readonly bound: { readonly [name: string]: Value };
}

/** The value as text; undefined for lists, dictionaries and structs. */
export const wordOf = (value: Value): string | undefined =>
  typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean'
    ? String(value)
    : undefined;

export const isStruct = (value: Value): value is Struct =>
  typeof value === 'object' && value !== null && 'kind' in value && value.kind === 'struct';

export const isDictionary = (value: Value): value is Dictionary =>
  typeof value === 'object' && value !== null && 'kind' in value && value.kind === 'dictionary';

export const isList = (value: Value): value is readonly Value[] => Array.isArray(value);

/**
 * Converts a value to plain JSON. Structs and dictionaries become objects, and a struct's type goes
 * into the field `type`.
 */
export function plainOf(value: Value): unknown {
  if (isList(value)) return value.map(plainOf);
  if (isStruct(value)) return { ...plainFields(value.fields), type: value.type };
  return isDictionary(value) ? plainFields(value.entries) : value;
}

const plainFields = (fields: Struct['fields']): object =>
  Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, plainOf(value)]));
