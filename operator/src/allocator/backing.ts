import { devicesIn, type Resources, subtract, sumOf } from '../../../common/model/resources.ts';
import type { AllocatorAgent, AllocatorSnapshot, Backing } from './types.ts';
import { sumOfGuarantees } from './unmetGuarantees.ts';

/** Whether the agent is offered to all frameworks, or to those that tolerate its taints. */
export const isOffered = (agent: AllocatorAgent): boolean =>
  agent.schedulable || agent.taints !== undefined;

/** Returns the group of agents in which this agent backs guarantees. */
export const backingOf = ({ backing, schedulable, taints }: AllocatorAgent): Backing =>
  backing ?? (schedulable ? 'untainted' : taints === undefined ? 'none' : 'tainted');

/**
 * Returns the group whose free resources include this agent's. Free resources that cannot be
 * offered now, for example on an agent at its Pod limit, keep no guarantee.
 */
export const freeBackingOf = (agent: AllocatorAgent): Backing =>
  isOffered(agent) ? backingOf(agent) : 'none';

/** Returns the capacity that the agent adds to the untainted agents. */
export const untaintedCapacityOf = (agent: AllocatorAgent): Resources =>
  backingOf(agent) === 'untainted' ? (agent.allocatable ?? agent.total) : {};

/** Returns the amounts by which all guarantees exceed the capacity of the untainted agents. */
export const excessGuarantees = ({
  roles,
  agents,
}: Pick<AllocatorSnapshot, 'roles' | 'agents'>): Resources =>
  subtract(sumOfGuarantees(roles), sumOf(agents.map(untaintedCapacityOf)));

/**
 * Returns how much of one resource must stay free on the tainted agents. They keep the part of the
 * `unmet` guarantees that the untainted agents do not have free, but no more than `excess` (see
 * `excessGuarantees`).
 */
export const keptOnTainted = (unmet: number, untaintedFree: number, excess: number): number =>
  Math.max(0, Math.min(unmet - untaintedFree, excess));

/**
 * Returns the part of a borrower's resources that can come back to a guarantee. Tainted agents are
 * counted on only for their devices, which are the usual reason for the taint.
 */
export const reclaimableOn = (backing: Backing, amounts: Resources): Resources =>
  backing === 'untainted' ? amounts : backing === 'tainted' ? devicesIn(amounts) : {};
