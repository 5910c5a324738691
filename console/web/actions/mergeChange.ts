import { equalJson } from '../../../common/model/hash.ts';

type Fields = { readonly [field: string]: unknown };

/** What the user changed is the difference of `from` and `to`. A `null` removes a field. */
interface Versions {
  readonly from: unknown;
  readonly to: unknown;
  /** The object as the user saw it. */
  readonly seen: unknown;
  /** The object as it is stored. */
  readonly now: unknown;
}

export interface FieldChange {
  readonly field: string;
  readonly stored: unknown;
  readonly wanted: unknown;
  /** True if somebody else has changed the field since the user saw it. */
  readonly isConflict: boolean;
}

const isMap = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const namesIn = (list: unknown): readonly unknown[] =>
  Array.isArray(list) ? list.map((item) => (item as Fields | null)?.['name']) : [];

/**
 * Makes the user's change to the stored object, and lists the fields that this changes. A list is one
 * field, unless its items have names and nobody has added, removed or moved one.
 */
export function mergeChange(versions: Versions, path = '', changes: FieldChange[] = []) {
  const { from, to, seen, now } = versions;
  if (equalJson(from, to)) return { merged: now, changes };
  const part = (key: string | number, field: string): unknown => {
    const at = (value: unknown): unknown => (value as Fields | undefined)?.[key];
    const parts = { from: at(from), to: at(to), seen: at(seen), now: at(now) };
    return mergeChange(parts, field, changes).merged;
  };
  const all = [from, to, seen, now];
  const names = namesIn(to);
  if (names.length > 0 && names.every(Boolean) && all.every((v) => equalJson(namesIn(v), names)))
    return { merged: names.map((name, at) => part(at, `${path}[${String(name)}]`)), changes };
  const areMaps = all.every((value) => isMap(value ?? {}));
  const keys = areMaps ? Object.keys({ ...(from as Fields), ...(to as Fields) }) : [];
  if (keys.length > 0) {
    const parts = keys.map((key) => [key, part(key, path === '' ? key : `${path}.${key}`)]);
    const map: unknown = { ...(now as Fields), ...Object.fromEntries(parts) };
    return { merged: !isMap(to) && equalJson(map, {}) ? undefined : map, changes };
  }
  const wanted = to ?? undefined;
  if (!equalJson(now, wanted))
    changes.push({ field: path, stored: now, wanted, isConflict: !equalJson(seen, now) });
  return { merged: wanted as unknown, changes };
}

/** Returns the JSON merge patch that turns `before` into `after`. Source: RFC 7386. */
export function patchBetween(before: unknown, after: unknown): unknown {
  if (!isMap(before) || !isMap(after)) return after ?? null;
  const keys = Object.keys({ ...before, ...after }).filter((k) => !equalJson(before[k], after[k]));
  return Object.fromEntries(keys.map((key) => [key, patchBetween(before[key], after[key])]));
}
