import { memoizeByRows } from '../../../common/model/changedRows.ts';
import { lazy } from '../../../common/model/memo.ts';

/** With more patches, a copy of the whole map is cheaper than copying them again and again. */
const MAX_PATCHES = 64;
const EMPTY: ReadonlyMap<string, never> = new Map<string, never>();

/**
 * Returns a map in which the values of some keys are replaced. It shares the other entries with
 * `map`, which must not change: a search tries hundreds of tasks against the sums of all roles.
 */
export function patched<Value extends object, Key extends string = string>(
  map: ReadonlyMap<Key, Value> | undefined,
  keys: readonly NoInfer<Key>[],
  replace: (value: Value | undefined) => Value,
): ReadonlyMap<Key, Value> {
  const { base, patches } = partsOf(map);
  const next = new Map(patches);
  for (const key of keys) next.set(key, replace(map?.get(key)));
  const result = next.size > MAX_PATCHES ? new Map([...base, ...next]) : new PatchedMap(base, next);
  return result as ReadonlyMap<string, Value> as ReadonlyMap<Key, Value>;
}

/** Returns a cached function that indexes a list by key. The order of the entries is unspecified. */
export const indexByKey = <Row extends object>(keyOf: (row: Row) => string) =>
  memoizeByRows<Row, ReadonlyMap<string, Row>>(
    keyOf,
    (rows) => new Map(rows.map((row) => [keyOf(row), row])),
    (index, changes) =>
      changes.reduce((map, [, row]) => patched(map, [keyOf(row)], () => row), index),
  );

/** Returns the keys whose values are different objects. A key may appear repeatedly. */
export function changedKeys(
  before: ReadonlyMap<string, object> | undefined,
  now: ReadonlyMap<string, object> | undefined,
): readonly string[] {
  const [left, right] = [partsOf(before), partsOf(now)];
  const keys: string[] = [];
  left.patches.forEach((value, key) => value !== now?.get(key) && keys.push(key));
  right.patches.forEach(
    (value, key) => !left.patches.has(key) && value !== before?.get(key) && keys.push(key),
  );
  const ofBases = left.base === right.base ? [] : unequalRows(left.base, right.base);
  return keys.concat(ofBases.filter((key) => before?.get(key) !== now?.get(key)));
}

/** Compares by position, which needs no lookups: one map is usually a changed copy of the other. */
function unequalRows(left: ReadonlyMap<string, object>, right: ReadonlyMap<string, object>) {
  const [keys, values] = [[...left.keys()], [...left.values()]];
  const [otherKeys, otherValues] = [[...right.keys()], [...right.values()]];
  const differs = (_: string, at: number): boolean =>
    values[at] !== otherValues[at] || keys[at] !== otherKeys[at];
  return [...keys.filter(differs), ...otherKeys.filter(differs)];
}

function partsOf<Value extends object>(map: ReadonlyMap<string, Value> = EMPTY) {
  return map instanceof PatchedMap ? (map as PatchedMap<Value>) : { base: map, patches: EMPTY };
}

/** Only `get` and `has` work without a copy. */
class PatchedMap<Value extends object> implements ReadonlyMap<string, Value> {
  readonly base: ReadonlyMap<string, Value>;
  readonly patches: ReadonlyMap<string, Value>;
  readonly #whole = lazy(() => new Map([...this.base, ...this.patches]));

  constructor(base: ReadonlyMap<string, Value>, patches: ReadonlyMap<string, Value>) {
    this.base = base;
    this.patches = patches;
  }

  get(key: string): Value | undefined {
    return this.patches.get(key) ?? this.base.get(key);
  }

  has(key: string): boolean {
    return this.get(key) !== undefined;
  }

  get size(): number {
    return this.#whole().size;
  }

  forEach(visit: (value: Value, key: string, map: ReadonlyMap<string, Value>) => void): void {
    this.#whole().forEach(visit);
  }

  keys() {
    return this.#whole().keys();
  }

  values() {
    return this.#whole().values();
  }

  entries() {
    return this.#whole().entries();
  }

  [Symbol.iterator]() {
    return this.entries();
  }
}
