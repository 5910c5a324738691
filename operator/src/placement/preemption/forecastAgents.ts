/** How a `Forecast` reads the agents. */

import { memoize } from '../../../../common/model/memo.ts';
import { poolOf } from '../../../../common/model/pools.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { POD_LIMIT } from '../fitChecks.ts';

/**
 * Treats an agent as schedulable if its only problem is that it has reached its Pod limit, because
 * evicting a victim makes room for another Pod. The `PodLimit` fit check still applies the limit.
 */
export const withoutPodLimits = memoize((agents: readonly AllocatorAgent[]) =>
  agents.map((agent) => (agent.unschedulableReason === POD_LIMIT ? asSchedulable(agent) : agent)),
);

const asSchedulable = memoize(
  ({ unschedulableReason: _reason, ...rest }: AllocatorAgent): AllocatorAgent => ({
    ...rest,
    schedulable: true,
  }),
);

/** Returns an agent's Reservations at their full size, whether they are in effect or not. */
export function allReservationsOn(agent: AllocatorAgent) {
  const all = [...agent.reservations, ...(agent.suspendedReservations ?? [])];
  const pool = poolOf(agent).name;
  return [...new Map(all.map((each) => [each.reservationId, { ...each, pool }])).values()];
}

/** Returns the Reservations of all agents whose room can meet guarantees. */
export const reservationsOnOpenAgents = memoize((agents: readonly AllocatorAgent[]) =>
  agents.filter(({ backing }) => backing !== 'none').flatMap(allReservationsOn),
);
