import type { TaskGroup } from '../../../../common/model/job.ts';

/**
 * Calls `tryPlace` once for each item. If the group has a topology spread constraint, it retries
 * the failed items in further rounds, until a round places nothing. The reason is that a second
 * task on one agent may be allowed only after other agents have got tasks.
 */
export function inRounds<Item>(
  { placement }: TaskGroup,
  items: readonly Item[],
  tryPlace: (item: Item, round: number) => boolean,
): void {
  let left = items;
  for (let round = 0; left.length > 0; round += 1) {
    const failed = left.filter((item) => !tryPlace(item, round));
    if (failed.length === left.length || !placement?.spread.length) return;
    left = failed;
  }
}
