/** A kind of amount, such as memory, with the units in which it may be written. */
interface Kind {
  /**
   * Conversion factor for each unit, keyed by the unit's lower-case name. The empty key is for a
   * number without a unit.
   */
  readonly units: { readonly [unit: string]: number };
  /** An example of valid input, for messages. */
  readonly write: string;
}

/** Memory units, in MiB. "MB" is read as MiB, which is what Mesos and most users mean by it. */
const MEMORY_UNITS: Kind['units'] = Object.fromEntries(
  ['k', 'm', 'g', 't'].flatMap((letter, index) =>
    ['', 'b', 'i', 'ib'].map((end) => [letter + end, 2 ** (10 * (index - 1))] as const),
  ),
);
const BYTE = 2 ** -20;

const KINDS = {
  number: { units: { '': 1 }, write: 'a plain number' },
  cpus: { units: { '': 1, m: 0.001 }, write: 'a number such as 0.5' },
  /** Memory and disk, in MiB. */
  mebibytes: { units: { '': 1, ...MEMORY_UNITS }, write: '512 or 512MB' },
  /** Also converted to MiB, but a number without a unit means bytes. */
  bytes: { units: { '': BYTE, b: BYTE, ...MEMORY_UNITS }, write: '512MB' },
} as const satisfies { readonly [kind: string]: Kind };

export type AmountKind = keyof typeof KINDS;

export const whatToWrite = (kind: AmountKind): string => KINDS[kind].write;

/** Matches amounts such as `512MB`, `0,5 g` and `1 024`. */
const AMOUNT = /^(\d{1,3}(?:\s\d{3})+|\d+)(?:[.,](\d+))?\s*([a-z]*)$/;

/**
 * Matches amounts such as `1,024`, where the comma could be a thousands separator or a decimal
 * mark.
 */
const AMBIGUOUS = /^[1-9]\d{0,2},\d{3}(?!\d)/;

/** Parses a number as people type it; undefined when it is invalid or ambiguous. */
export function amountOf(value: unknown, kind: AmountKind): number | undefined {
  const { units }: Kind = KINDS[kind];
  const [number, unit]: readonly [unknown, string] =
    typeof value === 'string' ? split(value) : [value, ''];
  const amount = typeof number === 'number' ? number * (units[unit] ?? Number.NaN) : Number.NaN;
  const isPossible = Number.isFinite(amount) && (amount >= 0 || kind === 'number');
  return isPossible ? amount : undefined;
}

function split(text: string): readonly [number: number, unit: string] {
  const plain = text.trim().toLowerCase();
  if (plain !== '' && !Number.isNaN(Number(plain))) return [Number(plain), ''];
  const match = AMBIGUOUS.test(plain) ? null : AMOUNT.exec(plain);
  if (match === null) return [Number.NaN, ''];
  const [, whole = '', part = '0', unit = ''] = match;
  return [Number(`${whole.replaceAll(/\s/g, '')}.${part}`), unit];
}
