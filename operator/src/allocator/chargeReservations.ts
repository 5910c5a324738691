import {
  add,
  isEmpty,
  min,
  type Resources,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import { isAllocatableTo } from '../../../common/model/rolePaths.ts';
import type { AgentReservation, Allocation, AllocatorAgent } from './types.ts';

/**
 * An allocation in the form that the ledger charges. A hold is reduced by the offers made from it.
 * Each reserved part is capped at the size of its reservation.
 */
export interface ChargedAllocation extends Allocation {
  readonly unreserved: Resources;
  readonly reservedParts: readonly {
    readonly reservation: AgentReservation;
    readonly amount: Resources;
  }[];
}

interface ReservationState {
  readonly reservation: AgentReservation;
  free: Resources;
}

/**
 * Charges an agent's allocations to the agent's reservations. A volume is charged to its own
 * reservation. Other reserved amounts are charged to the nearest role's reservation first. The
 * remainder counts as unreserved.
 *
 * Output: tasks and offers in input order, then one hold per framework and role.
 */
export function chargeReservations(
  agent: Pick<AllocatorAgent, 'reservations'>,
  allocations: readonly Allocation[],
): readonly ChargedAllocation[] {
  const states = agent.reservations.map((reservation) => ({
    reservation,
    free: reservation.resources,
  }));
  return joinHolds(allocations).map((allocation) => chargeTo(states, allocation));
}

function chargeTo(states: readonly ReservationState[], allocation: Allocation): ChargedAllocation {
  if (states.length === 0)
    return { ...allocation, reserved: {}, unreserved: allocation.resources, reservedParts: [] };
  let open = min(allocation.reserved ?? {}, allocation.resources);
  const parts: { readonly reservation: AgentReservation; readonly amount: Resources }[] = [];
  const shared: typeof parts = [];
  for (const id of allocation.volumes ?? []) {
    const state = states.find(({ reservation }) => reservation.reservationId === id);
    if (state?.reservation.volume === undefined) continue;
    const { reservation } = state;
    if (reservation.volume?.shared === true) {
      shared.push({ reservation, amount: reservation.resources });
      continue;
    }
    const amount = min(open, state.free);
    open = subtract(open, amount);
    state.free = subtract(state.free, amount);
    parts.push({ reservation, amount });
  }
  const eligible = isEmpty(open)
    ? []
    : states
        .filter(({ reservation }) => reservation.volume === undefined)
        .filter((state) => isAllocatableTo(state.reservation.role, allocation.role))
        .toSorted((left, right) => right.reservation.role.length - left.reservation.role.length);
  for (const state of eligible) {
    const amount = min(open, state.free);
    if (isEmpty(amount)) continue;
    open = subtract(open, amount);
    state.free = subtract(state.free, amount);
    parts.push({ reservation: state.reservation, amount });
  }
  const reserved = sumOf(parts.map((part) => part.amount));
  const unreserved = subtract(allocation.resources, reserved);
  return { ...allocation, reserved, unreserved, reservedParts: [...parts, ...shared] };
}

/**
 * Merges holds with the same framework and role, and subtracts the outstanding offers that were
 * made from them.
 */
export function joinHolds(allocations: readonly Allocation[]): readonly Allocation[] {
  if (!allocations.some((allocation) => allocation.kind === 'hold')) return allocations;
  const holds = new Map<string, Allocation>();
  const rest: Allocation[] = [];
  const keyOf = (allocation: Allocation): string => `${allocation.framework}\n${allocation.role}`;
  for (const allocation of allocations) {
    if (allocation.kind !== 'hold') {
      rest.push(allocation);
      continue;
    }
    const same = holds.get(keyOf(allocation));
    holds.set(keyOf(allocation), {
      ...allocation,
      resources: add(same?.resources ?? {}, allocation.resources),
      revocable: add(same?.revocable ?? {}, allocation.revocable),
      reserved: add(same?.reserved ?? {}, allocation.reserved ?? {}),
    });
  }
  for (const allocation of rest) {
    const hold = allocation.kind === 'offer' ? holds.get(keyOf(allocation)) : undefined;
    if (hold === undefined) continue;
    const { fromHold = {} } = allocation;
    const reservedPart = min(fromHold, allocation.reserved ?? {});
    holds.set(keyOf(allocation), {
      ...hold,
      resources: subtract(hold.resources, fromHold),
      revocable: subtract(hold.revocable, allocation.revocable),
      reserved: subtract(hold.reserved ?? {}, reservedPart),
    });
  }
  return [...rest, ...holds.values()];
}
