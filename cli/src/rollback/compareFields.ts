import type { ReleasedField, ReleasedKind } from './releasedFields.ts';

/** A field that a release does not have (`unknown`), or whose value it does not accept (`refused`). */
export interface Mismatch {
  readonly kind: 'unknown' | 'refused';
  readonly path: string;
}

/**
 * Compares a stored object with the CRD of a release. Unknown fields of the status do not count,
 * because an operator writes the status again.
 * Assumes: no later field of a spec has a default, so each one was set by a user.
 * Does not: evaluate CEL rules other than patterns.
 */
export function compareFields(
  object: { readonly spec?: object; readonly status?: object },
  released: ReleasedKind,
): readonly Mismatch[] {
  return [
    ...compare(object.spec, 'spec', released),
    ...compare(object.status, 'status', released).filter(({ kind }) => kind === 'refused'),
  ];
}

function compare(value: unknown, path: string, released: ReleasedKind): readonly Mismatch[] {
  if (value === undefined || value === null) return [];
  const field = released[path];
  if (field === undefined) return [{ kind: 'unknown', path }];
  const own: readonly Mismatch[] = accepts(field, value) ? [] : [{ kind: 'refused', path }];
  if (typeof value !== 'object' || field.open === true) return own;
  if (Array.isArray(value))
    return own.concat(value.flatMap((entry) => compare(entry, `${path}[]`, released)));
  const isMap = released[`${path}.*`] !== undefined;
  const missing = (field.required ?? []).filter((name) => !Object.hasOwn(value, name));
  return own.concat(
    missing.map((name) => ({ kind: 'refused', path: `${path}.${name}` })),
    Object.entries(value).flatMap(([name, entry]) =>
      compare(entry, `${path}.${isMap ? '*' : name}`, released),
    ),
  );
}

function accepts(field: ReleasedField, value: unknown): boolean {
  const { min = -Infinity, max = Infinity, pattern } = field;
  if (typeof value === 'number') return min <= value && value <= max;
  if (typeof value !== 'string') return Object.keys(value ?? {}).length <= max;
  const matches = pattern === undefined || new RegExp(pattern).test(value);
  return matches && value.length <= max && (field.enum?.includes(value) ?? true);
}
