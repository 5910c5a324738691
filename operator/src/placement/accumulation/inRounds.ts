import type { TaskGroup } from '../../../../common/model/job.ts';

/**
 * Calls `tryPlace`, which returns true on success, for each item. Under a topology spread, which
 * can refuse a second task on an agent until others have one, it retries the failed items until a
 * round places nothing. So it does for a gang with unlike parts, which may depend on each other.
 */
export function inRounds<Item>(
  { placement, gang }: TaskGroup,
  items: readonly Item[],
  tryPlace: (item: Item, round: number) => boolean,
): void {
  const mayRetry = Boolean(placement?.spread.length || gang?.parts);
  let left = items;
  for (let round = 0; ; round += 1) {
    const failed = left.filter((item) => !tryPlace(item, round));
    if (failed.length === left.length || !mayRetry) return;
    left = failed;
  }
}
