import type { TaskGroup } from '../../../../common/model/job.ts';

/**
 * Calls `tryPlace` for each item. If the task group has a topology spread constraint, retries the
 * failed items until a round places nothing. Such a constraint can refuse a second task on an agent
 * until other agents have tasks too. The parts of a gang may depend on each other in the same way.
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
