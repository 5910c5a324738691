import { DUMP_SCHEMA, defineScalarTag, dump, NOT_RESOLVED } from 'js-yaml';

/** An integer that a `number` would round is a `bigint`. */
export type Scalar = string | number | bigint | boolean | null;

const WORDS: ReadonlyMap<string, Scalar> = new Map(
  (
    [
      [true, 'y Y yes Yes YES true True TRUE on On ON'],
      [false, 'n N no No NO false False FALSE off Off OFF'],
      [null, ' ~ null Null NULL'],
      [Number.NaN, '.nan .NaN .NAN'],
      [Number.POSITIVE_INFINITY, '.inf .Inf .INF +.inf +.Inf +.INF'],
      [Number.NEGATIVE_INFINITY, '-.inf -.Inf -.INF'],
    ] as const
  ).flatMap(([value, words]) => words.split(' ').map((word) => [word, value] as const)),
);

const INTEGER = /^([-+]?)(0x[\da-f]+|0b[01]+|0o?[0-7]+|0|[1-9]\d*)$/i;
const FLOAT = /^[-+]?(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i;
/** In a number that begins with its point, an underscore counts only between two digits. */
const FRACTION = /^\.\d+(_\d+)*(e[-+]?\d+(_\d+)*)?$/i;

/**
 * Returns the value of a scalar without quotes. The rules are those of YAML 1.1, except that dates
 * and times such as `22:22` stay text.
 * Source: `resolve.go` of go-yaml 2, which kubectl uses.
 */
export function scalarOf(text: string): Scalar {
  const word = WORDS.get(text);
  if (word !== undefined) return word;
  if (!/^[-+\d]/.test(text) && !FRACTION.test(text)) return text;
  const digits = text.replaceAll('_', '');
  const isFloat = FLOAT.test(digits) && Number.isFinite(Number(digits));
  return integerOf(digits) ?? (isFloat ? Number(digits) : text);
}

/** Returns undefined for an integer of more than 64 bits. */
function integerOf(text: string): number | bigint | undefined {
  const [, sign, digits] = INTEGER.exec(text.replace(/^0b([-+])(?=[01]+$)/, '$10b')) ?? [];
  if (digits === undefined) return undefined;
  const value = BigInt(digits.replace(/^0(?=\d)/, '0o')) * (sign === '-' ? -1n : 1n);
  if (value < -(2n ** 63n) || value >= 2n ** (sign === '' ? 64n : 63n)) return undefined;
  return Number.isSafeInteger(Number(value)) ? Number(value) : value;
}

/** Returns the name of the field that a key stands for: `on` is `true`, and `0x10` is `16`. */
export function fieldNameOf(key: Exclude<Scalar, null>, written: string): string {
  if (typeof key !== 'number' || integerOf(written.replaceAll('_', '')) !== undefined)
    return String(key);
  // kubectl prints the fewest digits that identify the number as a float of 32 bits.
  const single = Math.fround(key);
  if (!Number.isFinite(single))
    return String(single).replace('Infinity', '.inf').replace('NaN', '.nan');
  let shortest = 0;
  for (let digits = 1; Math.fround(shortest) !== single; digits += 1)
    shortest = Number(single.toPrecision(digits));
  const size = Math.abs(shortest);
  if (size === 0) return Object.is(single, -0) ? '-0' : '0';
  return size >= 1e-4 && size < 1e6
    ? String(shortest)
    : shortest.toExponential().replace(/(?<=e[-+])\d$/, '0$&');
}

/** Quotes also the strings that only kubectl takes for numbers, such as `0X1F`. */
const WRITTEN = DUMP_SCHEMA.withTags(
  defineScalarTag('!kubectl', {
    implicit: true,
    resolve: (text) => (typeof scalarOf(text) === 'string' ? NOT_RESOLVED : scalarOf(text)),
    identify: () => false,
  }),
);

/** Writes YAML from which kubectl and this reader get the same value back. */
export const yamlOf = (value: unknown, lineWidth = -1): string =>
  dump(value, { schema: WRITTEN, noRefs: true, lineWidth });
