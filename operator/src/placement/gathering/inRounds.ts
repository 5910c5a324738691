import type { TaskGroup } from '../../../../common/model/job.ts';

/**
 * Calls `tryPlace` for each item, and repeats that for the items that failed as long as the last
 * round placed any. Only a group with topology spread gets further rounds: its second task on an
 * agent may fit only after tasks have been placed on the other agents.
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
