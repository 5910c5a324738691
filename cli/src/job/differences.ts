import { equalJson } from '../../../common/model/hash.ts';

/** A changed field; `before` or `after` is undefined if the field is absent there. */
export interface Difference {
  readonly path: string;
  readonly before: unknown;
  readonly after: unknown;
}

type Fields = { readonly [name: string]: unknown };

/**
 * Returns the innermost fields that differ. List items that have names are matched by name, as in
 * `env[PORT]`.
 */
export function differences(before: unknown, after: unknown, path = ''): readonly Difference[] {
  if (equalJson(before, after)) return [];
  const [left, right] = [fieldsOf(before), fieldsOf(after)];
  if (left === undefined || right === undefined) return [{ path, before, after }];
  const isList = Array.isArray(before);
  const inner = [...new Set([...Object.keys(left), ...Object.keys(right)])].flatMap((name) =>
    differences(left[name], right[name], isList ? `${path}[${name}]` : `${path}.${name}`),
  );
  // If no item differs, then only the order of the items has changed.
  return inner.length === 0 ? [{ path, before, after }] : inner;
}

/**
 * Returns a value's fields. Returns undefined for values that are compared as a whole: scalars, and
 * lists of unnamed items.
 */
function fieldsOf(value: unknown): Fields | undefined {
  if (value === null || typeof value !== 'object') return undefined;
  if (!Array.isArray(value)) return value as Fields;
  const items: readonly unknown[] = value;
  const names = items.flatMap((item) => nameOf(item) ?? []);
  return new Set(names).size === items.length
    ? Object.fromEntries(names.map((name, index) => [name, items[index]]))
    : undefined;
}

function nameOf(item: unknown): string | undefined {
  const { name } = (item ?? {}) as { readonly name?: unknown };
  return typeof name === 'string' ? name : undefined;
}

const MAX_VALUE_LENGTH = 120;

function shown(value: unknown): string {
  if (value === undefined) return '(none)';
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  return text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}…` : text;
}

export const fieldOf = ({ path }: Difference): string => path.replace(/^\./, '');

export const differenceText = (difference: Difference): string =>
  `${fieldOf(difference)}: ${shown(difference.before)} → ${shown(difference.after)}`;
