import type { WastePart, WasteRow } from './wire.ts';

const MAX_ROWS = 25;

export const unusedOf = ({ allocated, used, unused }: WasteRow): number =>
  unused ?? Math.max(0, allocated - used);

/** The rows with the most unused resources, largest first, and the sum over all rows. */
export function decideWaste(rows: readonly WasteRow[]): WastePart {
  const wasteful = rows.filter((row) => unusedOf(row) > 0);
  return {
    rows: wasteful
      .toSorted(
        (left, right) => unusedOf(right) - unusedOf(left) || (left.name < right.name ? -1 : 1),
      )
      .slice(0, MAX_ROWS),
    unused: wasteful.reduce((sum, row) => sum + unusedOf(row), 0),
  };
}
