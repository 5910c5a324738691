import { isBytes } from '../common/model/resources.ts';
import { isWithin } from '../common/model/rolePaths.ts';
import { parseQuantity } from '../common/schema/quantity.ts';

/**
 * A table filter: terms that a row must all match, such as
 * `role:eng state:failed,lost older:5m -canary checkout`. A comma separates alternatives, a leading
 * `-` excludes, and quotes escape spaces and colons.
 */
export interface Filter {
  readonly terms: readonly Term[];
  /** Error messages; the valid terms still apply. */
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
  /** Matches the whole value. */
  | { readonly kind: 'whole'; readonly of: (row: Row) => Values }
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

const TERM = /(-?)(?:([A-Za-z]+):)?((?:"[^"]*"?|[^\s"])*)/y;
const UNITS = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000, w: 604_800_000 } as const;

/** Parses a filter while it is typed, so incomplete terms are accepted. */
export function parseFilter(text: string, { fields }: Pick<FilterTable<never>, 'fields'>): Filter {
  const terms: Term[] = [];
  const faults: string[] = [];
  for (const [excluded, name, rest] of wordsOf(text)) {
    const field = name?.toLowerCase();
    const values = alternativesOf(rest);
    if (values.length === 0) continue;
    const known = field !== undefined && Object.hasOwn(fields, field) ? fields[field] : undefined;
    if (field !== undefined && known === undefined) {
      faults.push(`${field}: is not a field of this table; use ${Object.keys(fields).join(', ')}`);
      continue;
    }
    const wrong = whatIsWrong(known, values);
    if (wrong !== undefined) {
      faults.push(`${field}:${rest} is ${wrong}`);
      continue;
    }
    terms.push({ ...(field && { field }), values, isExcluded: excluded === '-' });
  }
  return { terms, faults };
}

function whatIsWrong(
  field: Field<never> | undefined,
  values: readonly string[],
): string | undefined {
  const isAny = (isWrong: (value: string) => boolean): boolean => values.some(isWrong);
  switch (field?.kind) {
    case 'before':
    case 'after':
      return isAny((value) => durationOf(value) === undefined)
        ? 'not a duration; write 90s, 5m, 2h30m or 3d'
        : undefined;
    case 'least':
      return isAny((value) => amountIn(field.resource, value) === undefined)
        ? 'not an amount; write 4, 0.5 or 64Gi'
        : undefined;
    default:
      return undefined;
  }
}

/** Returns a predicate: whether a row matches all terms. */
export function matcherOf<Row>(
  { terms }: Pick<Filter, 'terms'>,
  table: FilterTable<Row>,
  nowMs: number,
): (row: Row) => boolean {
  const tests = terms.map(({ field, values, isExcluded }) => {
    const test = testOf(field === undefined ? undefined : table.fields[field], table, nowMs);
    return (row: Row): boolean => values.some((value) => test(row, value)) !== isExcluded;
  });
  return (row) => tests.every((test) => test(row));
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

function* wordsOf(text: string): Generator<readonly [string, string | undefined, string]> {
  let at = 0;
  while (at < text.length) {
    TERM.lastIndex = at;
    const [all = '', excluded = '', name, rest = ''] = TERM.exec(text) ?? [];
    if (all !== '') yield [excluded, name, rest];
    at += Math.max(1, all.length);
  }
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
