import { type Resources, subtract, sumOf } from '../../../common/model/resources.ts';
import { freeBackingOf } from '../allocator/backing.ts';
import type {
  AgentRoom,
  Allocation,
  AllocatorAgent,
  Backing,
  ClusterTotals,
} from '../allocator/types.ts';
import { roomFor } from './roomFor.ts';

export const isTaken = ({ kind }: Allocation): boolean => kind !== 'offer';

/** Returns what `taken` leaves free on an agent. */
export const roomBeside = (agent: AllocatorAgent, taken: readonly Allocation[]): AgentRoom => ({
  resources: subtract(agent.total, sumOf(taken.map((allocation) => allocation.resources))),
  revocable: subtract(agent.revocable, sumOf(taken.map((allocation) => allocation.revocable))),
  taken,
  hasHolds: taken.some(({ kind }) => kind === 'hold'),
});

/** Adds up the free resources that are not reserved, for each group of agents. */
export function freeOn(
  agents: readonly AllocatorAgent[],
  roomOn: (agent: AllocatorAgent) => AgentRoom,
): ClusterTotals['free'] {
  const unreservedOn = (agent: AllocatorAgent): Resources =>
    agent.reservations.length === 0
      ? roomOn(agent).resources
      : roomFor(agent, '', roomOn(agent).taken).resources;
  const freeIn = (backing: Backing): Resources =>
    sumOf(agents.filter((agent) => freeBackingOf(agent) === backing).map(unreservedOn));
  return { untainted: freeIn('untainted'), tainted: freeIn('tainted') };
}
