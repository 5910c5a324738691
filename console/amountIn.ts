import { parseQuantity } from '../common/schema/quantity.ts';

const BYTES: ReadonlySet<string> = new Set(['mem', 'disk']);

/** Parses an amount in a filter, ignoring case: `4`, `0.5`, `500m`; `64Gi`, `64g`. Undefined for anything else. */
export function amountIn(resource: string, text: string): number | undefined {
  const written = BYTES.has(resource)
    ? text.replace(/([kmgtp])i?b?$/i, (_, unit: string) => `${unit.toUpperCase()}i`)
    : text.toLowerCase();
  return parseQuantity(resource, written);
}
