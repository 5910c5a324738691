type Fields = { readonly [name: string]: unknown };

/** Maximum number of changes that are listed individually. The rest are only counted. */
const MAX_LISTED_CHANGES = 5;
/** Maximum length of a value that is shown. */
const MAX_VALUE_LENGTH = 60;
/**
 * Fields whose values are left out, because users put passwords in them (parameters become
 * environment variables).
 */
const SENSITIVE_FIELDS = /(^|\.)(env|parameters|annotations|httpHeaders|volumeAttributes)$/;

/**
 * Describes the differences between two specs, such as
 * `instances from 3 to 9, update.paused to true`. Empty if there are none.
 */
export function describeChanges(before: Fields, after: Fields): string {
  const changes = namesIn(before, after).flatMap((name) =>
    changesIn(name, before[name], after[name]),
  );
  const more = changes.length - MAX_LISTED_CHANGES;
  return [...changes.slice(0, MAX_LISTED_CHANGES), ...(more > 0 ? [`${more} more`] : [])].join(
    ', ',
  );
}

const namesIn = (before: Fields, after: Fields): readonly string[] => [
  ...new Set([...Object.keys(before), ...Object.keys(after)]),
];

function changesIn(path: string, before: unknown, after: unknown): readonly string[] {
  if (JSON.stringify(before) === JSON.stringify(after)) return [];
  if (SENSITIVE_FIELDS.test(path)) return [path];
  const [old, now] = [fieldsOf(before), fieldsOf(after)];
  if (old === undefined || now === undefined) return [`${path}${valuesOf(before, after)}`];
  const inside = namesIn(old, now).flatMap((name) =>
    changesIn(`${path}.${name}`, old[name], now[name]),
  );
  return inside.length === 0 ? [path] : inside;
}

/**
 * Returns the fields of a map, or the items of a list keyed by name. An absent value has no fields.
 * Undefined for all other values.
 */
function fieldsOf(value: unknown): Fields | undefined {
  if (value === undefined) return {};
  if (typeof value !== 'object' || value === null) return undefined;
  if (!Array.isArray(value)) return value as Fields;
  const named: { [name: string]: unknown } = {};
  for (const item of value as readonly unknown[]) {
    const name = (item as { readonly name?: unknown } | null)?.name;
    if (typeof name !== 'string') return undefined;
    named[name] = item;
  }
  return named;
}

function valuesOf(before: unknown, after: unknown): string {
  const [old, now] = [formatValue(before), formatValue(after)];
  if (before === undefined) return now === undefined ? '' : ` to ${now}`;
  if (after === undefined) return old === undefined ? '' : ` from ${old} to none`;
  return old === undefined || now === undefined ? '' : ` from ${old} to ${now}`;
}

/** Formats a number, boolean or short string. Undefined for other values. */
function formatValue(value: unknown): string | undefined {
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  return typeof value === 'string' && value.length <= MAX_VALUE_LENGTH ? value : undefined;
}
