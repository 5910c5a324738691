/** Values of an Aurora file. */
export type Value =
  | string
  | number
  | boolean
  | null
  | undefined
  | readonly Value[]
  | Dictionary
  | Struct
  | Builtin;

export type Entries = { readonly [name: string]: Value };

/** A function or a module, such as `order` or `os.environ`. */
interface Builtin {
  readonly kind: 'builtin';
  readonly name: string;
}

/** The arguments of a call. */
export interface Call {
  readonly positional: readonly Value[];
  readonly named: Entries;
}

/** A value that cannot be computed. The caller adds the place in the file. */
export class ValueError extends Error {}

export interface Dictionary {
  readonly kind: 'dictionary';
  readonly entries: Entries;
}

/**
 * An Aurora object, such as `Job(name = 'web')`. Calling an object, as in `job(instances = 3)`,
 * creates a modified copy.
 */
export interface Struct {
  readonly kind: 'struct';
  readonly type: string;
  readonly fields: Entries;
  /** The dictionaries and objects given to `bind()`, the latest first. */
  readonly bound: readonly Value[];
  /** Whether a class in the file declares the type. `fields` then lists all fields of the type. */
  readonly isDeclared?: boolean;
}

export const structOf = (type: string, fields: Entries): Struct => ({
  kind: 'struct',
  type,
  fields,
  bound: [],
});

export const dictionaryOf = (entries: Entries): Dictionary => ({ kind: 'dictionary', entries });

/** The value as Python prints it; undefined for lists, dictionaries and structs. */
export function wordOf(value: Value): string | undefined {
  if (typeof value === 'boolean') return value ? 'True' : 'False';
  return typeof value === 'string' || typeof value === 'number' ? String(value) : undefined;
}

/** Returns a field, an entry or an element; undefined if there is none. */
export function memberOf(value: Value, key: string): Value {
  if (isList(value)) return /^-?\d+$/.test(key) ? value.at(Number(key)) : undefined;
  const entries = isStruct(value) ? value.fields : isDictionary(value) ? value.entries : {};
  return Object.hasOwn(entries, key) ? entries[key] : undefined;
}

export const itemsOf = (value: Value): readonly Value[] => (isList(value) ? value : []);

export const isBuiltin = (value: Value): value is Builtin =>
  typeof value === 'object' && value !== null && 'kind' in value && value.kind === 'builtin';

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

const plainFields = (fields: Entries): object =>
  Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, plainOf(value)]));
