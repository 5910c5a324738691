import type { SortedRows } from './sortRows.ts';

/** Length of the longest increasing subsequence. */
function longestRise(values: readonly number[]): number {
  const ends: number[] = [];
  for (const value of values) {
    let low = 0;
    let high = ends.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((ends[middle] ?? 0) < value) low = middle + 1;
      else high = middle;
    }
    ends[low] = value;
  }
  return ends.length;
}

export interface SteadyOrder {
  readonly keys: readonly string[];
  /** Number of rows that would appear, disappear or move in a new order. */
  readonly changed: number;
}

/**
 * Keeps the displayed rows in place while the user reads, and counts how many a re-sort would
 * change.
 */
export function steadyOrder(
  shown: readonly string[],
  fresh: Pick<SortedRows, 'size' | 'placeOf'>,
): SteadyOrder {
  const keys: string[] = [];
  const places: number[] = [];
  for (const key of shown) {
    const place = fresh.placeOf(key);
    if (place === undefined) continue;
    keys.push(key);
    places.push(place);
  }
  const moved = keys.length - longestRise(places);
  return { keys, changed: fresh.size - keys.length + (shown.length - keys.length) + moved };
}
