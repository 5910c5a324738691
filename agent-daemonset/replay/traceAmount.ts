/** The units that a figure without a suffix may have, the largest first. */
export const UNITS = ['cores', 'millicores', 'microcores', 'nanocores'] as const;
export type Unit = (typeof UNITS)[number];

export interface Amount {
  readonly text: string;
  /** The unit that the column header names. */
  readonly unit?: Unit | undefined;
}

const MILLIS: ReadonlyMap<string, number> = new Map(
  Object.entries({
    nanocores: 1e-6,
    microcores: 1e-3,
    n: 1e-6,
    u: 1e-3,
    m: 1,
    mcpu: 1,
    mcores: 1,
    millicores: 1,
    cores: 1000,
    cpu: 1000,
    cpus: 1000,
  }),
);
/** A larger figure is no measurement, and sums of such figures could overflow. */
const MAX_FIGURE = 1e18;
const AMOUNT = /^(-?[0-9.,]*[0-9](?:e[+-]?[0-9]+)?)\s*([a-z]*)$/i;

export const isAmount = (text: string): boolean => text.trim() === '' || AMOUNT.test(text.trim());

/**
 * Parses a number with a decimal point or a decimal comma. If the text has a comma but no point,
 * the comma is the decimal mark only if `isComma` is true.
 */
export function numberIn(text: string, isComma: boolean): number {
  const [comma, point] = [text.lastIndexOf(','), text.lastIndexOf('.')];
  const isDecimalComma = comma > point && (isComma || point >= 0);
  const value = Number(
    isDecimalComma ? text.replaceAll('.', '').replace(',', '.') : text.replaceAll(',', ''),
  );
  return text !== '' && value <= MAX_FIGURE ? value : Number.NaN;
}

export function unitInHeader(column: string): Unit | undefined {
  if (/milli|mcpu|mcores|\(m\)|_m$/i.test(column)) return 'millicores';
  if (/microcores/i.test(column)) return 'microcores';
  if (/nano/i.test(column)) return 'nanocores';
  return /cores/i.test(column) ? 'cores' : undefined;
}

function parse({ text, unit }: Amount, isComma: boolean) {
  const [, digits = '', suffix] = AMOUNT.exec(text.trim()) ?? [];
  return { value: numberIn(digits, isComma), unit: suffix?.toLowerCase() || unit };
}

/** Converts an amount to millicores. Returns undefined if the text is not a valid amount. */
export function millisIn(amount: Amount, defaultUnit: Unit, isComma: boolean): number | undefined {
  const { value, unit = defaultUnit } = parse(amount, isComma);
  const scale = MILLIS.get(unit);
  return scale !== undefined && value >= 0 ? value * scale : undefined;
}

/** The share of the timestamps, those with the highest figures, that do not decide the unit. */
const OUTLIERS = 0.05;
/** Measured rates may exceed the node's CPUs, but not by the factor of 1000 between two units. */
const TOLERANCE = 2;

/**
 * Returns the largest unit with which the figures that have none fit the node, outliers aside.
 * Returns undefined if all figures have a unit.
 */
export function guessUnit(
  amounts: Iterable<readonly [at: string, Amount]>,
  cpus: number,
  isComma: boolean,
): Unit | undefined {
  const peaks = new Map<string, number>();
  for (const [at, amount] of amounts) {
    const { value, unit } = parse(amount, isComma);
    if (unit === undefined && value > (peaks.get(at) ?? 0)) peaks.set(at, value);
  }
  const outliers = peaks.size > 2 ? Math.ceil(peaks.size * OUTLIERS) : 0;
  const high = Float64Array.from(peaks.values())
    .sort()
    .at(-1 - outliers);
  if (high === undefined) return undefined;
  return (
    UNITS.find((unit) => high * (MILLIS.get(unit) ?? 0) <= cpus * 1000 * TOLERANCE) ?? 'nanocores'
  );
}
