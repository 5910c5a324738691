export interface Amount {
  readonly text: string;
  /** The column header, which may name the unit. */
  readonly column: string;
}

/** Converts an amount to millicores. Returns undefined if the text is not a valid amount. */
export type ToMillis = (amount: Amount) => number | undefined;

const MILLIS: { readonly [unit: string]: number } = {
  n: 1e-6,
  u: 1e-3,
  m: 1,
  mcpu: 1,
  mcores: 1,
  millicores: 1,
  cores: 1000,
  cpu: 1000,
  cpus: 1000,
};
const AMOUNT = /^(-?[0-9.,]*[0-9](?:e[+-]?[0-9]+)?)\s*([a-z]*)$/i;

export const isAmount = (text: string): boolean => text.trim() === '' || AMOUNT.test(text.trim());

/**
 * Parses a number with a decimal point or a decimal comma. If the text has a comma but no point,
 * the comma is the decimal mark only if `isComma` is true.
 */
export function numberIn(text: string, isComma: boolean): number {
  const [comma, point] = [text.lastIndexOf(','), text.lastIndexOf('.')];
  const isDecimalComma = comma > point && (isComma || point >= 0);
  return Number(
    isDecimalComma ? text.replaceAll('.', '').replace(',', '.') : text.replaceAll(',', ''),
  );
}

/**
 * Returns a converter to millicores. An amount without a unit uses the unit in the column header.
 * If the header has no unit either, the converter tries cores, then millicores, and so on. It picks
 * the first unit with which no Pod uses more CPU than the node has.
 */
export function scaleOf(amounts: readonly Amount[], cpus: number, isComma: boolean): ToMillis {
  const parse = ({
    text,
  }: Amount): { readonly value: number; readonly unit: string } | undefined => {
    const [, digits, unit = ''] = AMOUNT.exec(text.trim()) ?? [];
    const value = digits === undefined ? Number.NaN : numberIn(digits, isComma);
    return value >= 0 ? { value, unit: unit.toLowerCase() } : undefined;
  };
  const highest = amounts.reduce((most, entry) => Math.max(most, parse(entry)?.value ?? 0), 0);
  // Measured rates may slightly exceed the node's CPU count.
  const fitting = [1000, 1, 1e-3].find((millis) => highest * millis <= cpus * 1100) ?? 1e-6;
  const ofColumn = (column: string): number => {
    if (/milli|mcpu|mcores|\(m\)|_m$/i.test(column)) return 1;
    if (/nano/i.test(column)) return 1e-6;
    if (/cores/i.test(column)) return 1000;
    return fitting;
  };
  return (amount) => {
    const parsed = parse(amount);
    if (parsed === undefined) return undefined;
    const scale = parsed.unit === '' ? ofColumn(amount.column) : MILLIS[parsed.unit];
    return scale === undefined ? undefined : parsed.value * scale;
  };
}
