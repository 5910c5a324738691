import { attached } from './attached.ts';

/** Returns a function that computes its value at the first call only. */
export function lazy<Value extends object>(compute: () => Value): () => Value {
  let value: Value | undefined;
  return () => (value ??= compute());
}

/** Caches the results of a function of one immutable object, for as long as that object lives. */
export function memoize<Key extends object, Value extends object | string>(
  compute: (key: Key) => Value,
): (key: Key) => Value {
  const known = new WeakMap<Key, Value>();
  return (key) => {
    let value = known.get(key);
    if (value === undefined) known.set(key, (value = compute(key)));
    return value;
  };
}

/** Like `memoize`, for a function of two immutable objects. Put the one that lives longer first. */
export function memoizePair<First extends object, Second extends object, Value extends object>(
  compute: (first: First, second: Second) => Value,
): (first: First, second: Second) => Value {
  const withFirst = memoize((first: First) => memoize((second: Second) => compute(first, second)));
  return (first, second) => withFirst(first)(second);
}

/** Like `memoize`, but stores each result in its key. See `attached` for when to use it. */
export function memoizeInKey<Key extends object, Value extends object | string>(
  compute: (key: Key) => Value,
): (key: Key) => Value {
  const known = attached<Key, Value>();
  return (key) => {
    let value = known.get(key);
    if (value === undefined) known.set(key, (value = compute(key)));
    return value;
  };
}

/** Returns the entry of a key, and creates it first if there is none. */
export function entryOf<Key, T>(
  entries: { get(key: Key): T | undefined; set(key: Key, entry: T): unknown },
  key: Key,
  create: () => NoInfer<T>,
): T {
  let entry = entries.get(key);
  if (entry === undefined) entries.set(key, (entry = create()));
  return entry;
}

/** Removes a member from the set or map of a key, and drops that entry once it is empty. */
export function removeFrom<Key, Member>(
  entries: Map<Key, Set<Member> | Map<Member, unknown>>,
  key: Key,
  member: Member,
): void {
  const entry = entries.get(key);
  if (entry?.delete(member) && entry.size === 0) entries.delete(key);
}

/** Adds to the count of a key. A key whose count is 0 has no entry. */
export function addCount<Key>(counts: Map<Key, number>, key: Key, by: number): void {
  const count = (counts.get(key) ?? 0) + by;
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
}

type Readers<Fields> = { readonly [Name in keyof Fields]: () => Fields[Name] };

const readersOf = attached<object, Readers<Record<string, unknown>>>();
/** By field name. The names are constants of the program. */
const accessors = new Map<string, PropertyDescriptor>();

/**
 * Adds fields to a new object that call their reader on each access. Use it for short-lived objects
 * instead of getters in a literal: V8 allocates those in the old generation, where they keep all
 * that they refer to alive until the next full garbage collection.
 */
export function withGetters<Base extends object, Fields extends Record<string, unknown>>(
  base: Base,
  readers: Readers<Fields>,
): Base & Readonly<Fields> {
  readersOf.set(base, readers);
  for (const name in readers) Object.defineProperty(base, name, accessorOf(name));
  return base as Base & Fields;
}

function accessorOf(name: string): PropertyDescriptor {
  const accessor = accessors.get(name) ?? {
    enumerable: true,
    get(this: object) {
      return readersOf.get(this)?.[name]?.();
    },
  };
  accessors.set(name, accessor);
  return accessor;
}
