import { isBytes } from '../common/model/resources.ts';
import { isWithin } from '../common/model/rolePaths.ts';
import { parseQuantity } from '../common/schema/quantity.ts';
import type { StateNames } from './words/states.ts';

/**
 * A table filter: terms that a row must all match, such as
 * `role:eng state:failed,lost older:5m -canary checkout`. A comma separates alternatives, a leading
 * `-` excludes, and quotes escape spaces and colons.
 */
export interface Filter {
  readonly terms: readonly Term[];
  /** Why terms cannot be read. Such a filter matches no row, because rows may be acted on. */
  readonly faults: readonly string[];
}

interface Term {
  /** Field to match. If absent, the term is matched against the row's text. */
  readonly field?: string;
  /** Lower-case alternatives, at least one of which must match. */
  readonly values: readonly string[];
  readonly isExcluded: boolean;
}

export type Field<Row> =
  /** Matches a path or any path below it: `eng` finds `eng/web`. */
  | { readonly kind: 'path'; readonly of: (row: Row) => Values }
  /** Matches the whole value. If `states` is set, any other value is a fault. */
  | { readonly kind: 'whole'; readonly of: (row: Row) => Values; readonly states?: StateNames }
  /** Matches a substring of the value. */
  | { readonly kind: 'part'; readonly of: (row: Row) => Values }
  /** Compares a timestamp with an age, such as `5m`. */
  | { readonly kind: 'before' | 'after'; readonly of: (row: Row) => number | undefined }
  /** Matches rows with at least the given amount of a resource. */
  | { readonly kind: 'least'; readonly resource: string; readonly of: (row: Row) => number };
type Values = string | undefined | readonly (string | undefined)[];

/** The fields of the filter of one table. */
export interface FilterTable<Row> {
  readonly fields: { readonly [name: string]: Field<Row> };
  /** The text that a term without a field is matched with. */
  readonly text: (row: Row) => Values;
}

const TERM = /(-?)(?:([A-Za-z]+):)?((?:"[^"]*"?|[^\s"])*)/g;
const UNITS = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000, w: 604_800_000 } as const;

export function parseFilter(text: string, { fields }: Pick<FilterTable<never>, 'fields'>): Filter {
  const terms: Term[] = [];
  const faults: string[] = [];
  for (const [word, excluded, name, rest = ''] of text.matchAll(TERM)) {
    if (word === '') continue;
    const field = name?.toLowerCase();
    const known = field !== undefined && Object.hasOwn(fields, field) ? fields[field] : undefined;
    const values = known === undefined && field !== undefined ? undefined : valuesIn(rest, known);
    if (values === undefined)
      faults.push(`${field}: is not a field of this table; use ${Object.keys(fields).join(', ')}`);
    else if (typeof values === 'string') faults.push(`${word} ${values}`);
    else terms.push({ ...(field && { field }), values, isExcluded: excluded === '-' });
  }
  return { terms, faults };
}

/** Returns the alternatives of a term, or what is wrong with them. */
function valuesIn(text: string, field: Field<never> | undefined): readonly string[] | string {
  const values = alternativesOf(text);
  if (text.split('"').length % 2 === 0) return 'lacks its closing quote';
  if (values.length === 0) return 'is incomplete; add a value';
  switch (field?.kind) {
    case 'before':
    case 'after':
      return values.some((value) => durationOf(value) === undefined)
        ? 'is not a duration; write 90s, 5m, 2h30m or 3d'
        : values;
    case 'least':
      return values.some((value) => amountIn(field.resource, value) === undefined)
        ? 'is not an amount; write 4, 0.5 or 64Gi'
        : values;
    case 'whole':
      return field.states === undefined ? values : statesIn(values, field.states);
    default:
      return values;
  }
}

const dashed = (name: string): string => name.toLowerCase().replace(/[ _]/g, '-');

/** Spells states as rows do, so that `node-silent` finds `Node silent` without quotes. */
function statesIn(values: readonly string[], { labels, codes }: StateNames): string[] | string {
  const names = [...labels, ...codes].map((name) => name.toLowerCase());
  const found = values.map((value) => names.filter((name) => dashed(name) === dashed(value)));
  return found.some((some) => some.length === 0)
    ? `is not a state; use ${[...new Set(labels.map(dashed))].join(', ')}`
    : [...new Set(found.flat())];
}

/** Returns a predicate: whether a row matches all terms. */
export function matcherOf<Row>(
  { terms, faults }: Filter,
  table: FilterTable<Row>,
  nowMs: number,
): (row: Row) => boolean {
  const tests = terms.map(({ field, values, isExcluded }) => {
    const test = testOf(field === undefined ? undefined : table.fields[field], table, nowMs);
    return (row: Row): boolean => values.some((value) => test(row, value)) !== isExcluded;
  });
  return (row) => faults.length === 0 && tests.every((test) => test(row));
}

function testOf<Row>(
  field: Field<Row> | undefined,
  table: FilterTable<Row>,
  nowMs: number,
): (row: Row, value: string) => boolean {
  if (field === undefined)
    return (row, value) => someValue(table.text(row), (own) => own.includes(value));
  if (field.kind === 'least') {
    const { resource, of: amountOf } = field;
    return (row, value) => amountOf(row) >= (amountIn(resource, value) ?? 0);
  }
  const { kind, of } = field;
  switch (kind) {
    case 'path':
      return (row, value) => someValue(of(row), (own) => isWithin(own, value));
    case 'whole':
      return (row, value) => someValue(of(row), (own) => own === value);
    case 'part':
      return (row, value) => someValue(of(row), (own) => own.includes(value));
    case 'before':
      return (row, value) => (of(row) ?? nowMs) <= nowMs - (durationOf(value) ?? 0);
    case 'after':
      return (row, value) => (of(row) ?? 0) > nowMs - (durationOf(value) ?? 0);
  }
}

function someValue(values: Values, test: (value: string) => boolean): boolean {
  if (values === undefined) return false;
  if (typeof values === 'string') return test(values.toLowerCase());
  return values.some((value) => value !== undefined && test(value.toLowerCase()));
}

/**
 * Parses a duration such as `2h30m` into milliseconds. Returns undefined if the text is not a
 * duration.
 */
export function durationOf(text: string): number | undefined {
  if (!/^(\d{1,6}[smhdw])+$/.test(text)) return undefined;
  let all = 0;
  for (const [, count, unit] of text.matchAll(/(\d+)([smhdw])/g))
    all += Number(count) * UNITS[unit as keyof typeof UNITS];
  return all;
}

/** Splits at commas outside of quotes. */
function alternativesOf(text: string): readonly string[] {
  const parts = text.match(/(?:"[^"]*"?|[^",])+/g) ?? [];
  return parts.map((part) => part.replaceAll('"', '').toLowerCase()).filter((part) => part !== '');
}

/**
 * Parses an amount in a filter, ignoring case: `4`, `0.5`, `500m`; `64Gi`, `64g`. Undefined for
 * anything else.
 */
function amountIn(resource: string, text: string): number | undefined {
  const written = isBytes(resource)
    ? text.replace(/([kmgtp])i?b?$/i, (_, unit: string) => `${unit.toUpperCase()}i`)
    : text.toLowerCase();
  return parseQuantity(resource, written);
}
