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
    ranges.push(first === last ? `${first}` : `${first}-${last}`);
  }
  return ranges.join(',');
}

/**
 * Parses `0-3,5` to a set. Ranges may overlap or be out of order. Invalid parts are skipped: other
 * clients can write to the status that holds the text, and a bad value must not stop the job.
 */
export function decodeIndexRanges(text: string): ReadonlySet<number> {
  const indices = new Set<number>();
  for (const part of text.split(',', MAX_RANGES)) {
    const match = /^(\d{1,7})(?:-(\d{1,7}))?$/.exec(part);
    if (match === null) continue;
    const first = Number(match[1]);
    const last = Math.min(MAX_INDEX, Number(match[2] ?? match[1]));
    for (let index = first; index <= last; index++) indices.add(index);
  }
  return indices;
}
