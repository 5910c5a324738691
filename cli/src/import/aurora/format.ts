import { Budget } from './budget.ts';
import { type Entries, isDictionary, isList, type Value, wordOf } from './values.ts';

/**
 * Python's string formatting. The functions return undefined for features that are not supported
 * here.
 */

type Groups = (string | undefined)[];

const PERCENT = /%(?:\((\w+)\))?(-?)(0?)(\d{0,3})(?:\.(\d\d?))?([sdif%])|%/g;

/** Implements `%` formatting, such as `'%s-%02d' % (a, b)` and `'%(a)s' % {'a': 1}`. */
export function percentFilled(
  text: string,
  value: Value,
  budget = new Budget(),
): string | undefined {
  const names = isDictionary(value) ? value.entries : undefined;
  const waiting = isList(value) ? value.toReversed() : names === undefined ? [value] : [];
  const words: Groups = [];
  const filled = text.replaceAll(PERCENT, (_, ...groups: Groups) => {
    const [name, left, zero, width, digits, type] = groups;
    if (type === '%') return '%';
    const next = name === undefined ? waiting.pop() : names?.[name];
    const word = type === undefined ? undefined : wordAs(next, type, digits);
    words.push(word);
    const isZero = zero === '0' && type !== 's';
    return budget.text(padded(word ?? '', { isLeft: left === '-', isZero, width: Number(width) }));
  });
  return words.includes(undefined) || waiting.length > 0 ? undefined : filled;
}

const BRACES = /\{\{|\}\}|\{(\w*)(?::([<>]?)(0?)(\d{0,3})(?:\.(\d\d?))?([sdf]?))?\}|[{}]/g;

/**
 * Implements `str.format`, such as `'{}-{name:02d}'.format(a, name = b)`. Positional values are
 * keyed by their index.
 */
export function bracesFilled(
  text: string,
  values: Entries,
  budget = new Budget(),
): string | undefined {
  const words: Groups = [];
  let position = 0;
  const filled = text.replaceAll(BRACES, (found, ...groups: Groups) => {
    if (found === '{{' || found === '}}') return found.charAt(0);
    const [name, side, zero, width, digits, type = ''] = groups;
    const key = name === '' ? String(position++) : name;
    const value = key === undefined ? undefined : values[key];
    const word = wordAs(value, type, digits);
    words.push(word);
    const isLeft = side === '<' || (side !== '>' && typeof value !== 'number');
    return budget.text(
      padded(word ?? '', { isLeft, isZero: zero === '0', width: Number(width ?? 0) }),
    );
  });
  return words.includes(undefined) ? undefined : filled;
}

function wordAs(value: Value, type: string, digits: string | undefined): string | undefined {
  if (type === 'f')
    return typeof value === 'number' ? value.toFixed(Number(digits ?? 6)) : undefined;
  if (digits !== undefined) return undefined;
  if (type === 'd' || type === 'i')
    return typeof value === 'number' ? String(Math.trunc(value)) : undefined;
  return value === null ? 'None' : wordOf(value);
}

function padded(
  word: string,
  { isLeft, isZero, width }: { isLeft: boolean; isZero: boolean; width: number },
): string {
  if (isLeft) return word.padEnd(width);
  if (!isZero) return word.padStart(width);
  const sign = word.startsWith('-') ? '-' : '';
  return sign + word.slice(sign.length).padStart(width - sign.length, '0');
}
