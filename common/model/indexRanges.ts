import { invariant } from './result.ts';

/** Maximum number of ranges in an index set. More would not fit in an object's status. */
export const MAX_RANGES = 50_000;
/** Largest index that can be written. */
export const MAX_INDEX = 1_000_000;

/**
 * Formats a set of indices as sorted ranges: `0-3,5`. Empty set: empty text.
 * Guarantees: equal sets give equal texts.
 */
export function encodeIndexRanges(indices: Iterable<number>): string {
  const sorted = [...new Set(indices)].toSorted((left, right) => left - right);
  const ranges: string[] = [];
  for (let at = 0; at < sorted.length; ) {
    const first = sorted[at] as number;
    invariant(
      Number.isInteger(first) && first >= 0 && first <= MAX_INDEX,
      `index ${first} in range`,
    );
    let last = first;
    for (at++; sorted[at] === last + 1; at++) last++;
    ranges.push(formatRange(first, last));
  }
  return ranges.join(',');
}

/**
 * Parses `0-3,5` to a set. Ranges may overlap or be out of order. Invalid parts are skipped: other
 * clients can write to the status that holds the text, and a bad value must not stop the job.
 */
export function decodeIndexRanges(text: string): ReadonlySet<number> {
  const indices = new Set<number>();
  for (const [first, last] of unionOf([text]))
    for (let index = first; index <= last; index++) indices.add(index);
  return indices;
}

type Range = [first: number, last: number];

function parseRanges(text: string): Range[] {
  const ranges: Range[] = [];
  for (const part of text.split(',', MAX_RANGES)) {
    const match = /^(\d{1,7})(?:-(\d{1,7}))?$/.exec(part);
    if (match === null) continue;
    const first = Number(match[1]);
    const last = Math.min(MAX_INDEX, Number(match[2] ?? match[1]));
    if (first <= last) ranges.push([first, last]);
  }
  return ranges;
}

/** Returns sorted ranges with a gap between any two, so that no index is visited twice. */
function unionOf(texts: readonly string[]): readonly Range[] {
  const union: Range[] = [];
  for (const range of texts.flatMap(parseRanges).sort(([left], [right]) => left - right)) {
    const previous = union.at(-1);
    if (previous === undefined || range[0] > previous[1] + 1) union.push(range);
    else previous[1] = Math.max(previous[1], range[1]);
  }
  return union;
}

/** The union of encoded sets. Its cost depends on the number of ranges, not of indices. */
export class IndexRanges {
  readonly #ranges: readonly Range[];

  constructor(...texts: readonly string[]) {
    this.#ranges = unionOf(texts);
  }

  get size(): number {
    return this.#ranges.reduce((sum, [first, last]) => sum + last - first + 1, 0);
  }

  get text(): string {
    return this.#ranges.map(([first, last]) => formatRange(first, last)).join(',');
  }

  /** Yields the indices below `count` that are not in the set, in ascending order. */
  *missing(count: number): Generator<number> {
    let index = 0;
    for (const [first, last] of this.#ranges) {
      while (index < Math.min(first, count)) yield index++;
      index = last + 1;
    }
    while (index < count) yield index++;
  }

  has(index: number): boolean {
    for (let low = 0, high = this.#ranges.length; low < high; ) {
      const middle = (low + high) >> 1;
      const range = this.#ranges[middle] as Range;
      if (index < range[0]) high = middle;
      else if (index > range[1]) low = middle + 1;
      else return true;
    }
    return false;
  }
}

const formatRange = (first: number, last: number): string =>
  first === last ? `${first}` : `${first}-${last}`;
