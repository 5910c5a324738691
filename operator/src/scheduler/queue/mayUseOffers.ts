import type { TaskGroup } from '../../../../common/model/job.ts';
import { fits, max, NO_RESOURCES, sumOf } from '../../../../common/model/resources.ts';
import type { Offer } from '../../offers/types.ts';

/**
 * Returns a quick test of whether one task of a task group might fit on these offers. The test is
 * false if the task needs more of some resource than any single agent has on offer.
 */
export function mayUseOffers(offers: readonly Offer[]): (group: TaskGroup) => boolean {
  let largest = NO_RESOURCES;
  for (const ofAgent of Map.groupBy(offers, ({ agent }) => agent).values())
    largest = max(largest, sumOf(ofAgent.map(({ resources }) => resources)));
  return ({ resources }) => fits(resources, largest);
}
