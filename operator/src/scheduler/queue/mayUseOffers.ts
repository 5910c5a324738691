import type { TaskGroup } from '../../../../common/model/job.ts';
import { fits, max, NO_RESOURCES, sumOf } from '../../../../common/model/resources.ts';
import type { Offer } from '../../offers/types.ts';

/** Returns a test that rejects tasks that need more of a resource than any one agent has on offer. */
export function mayUseOffers(offers: readonly Offer[]): (group: TaskGroup) => boolean {
  let largest = NO_RESOURCES;
  for (const ofAgent of Map.groupBy(offers, ({ agent }) => agent).values())
    largest = max(largest, sumOf(ofAgent.map(({ resources }) => resources)));
  return ({ resources }) => fits(resources, largest);
}
