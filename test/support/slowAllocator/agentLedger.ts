import type { FrameworkId, RolePath } from '../../../common/model/ids.ts';
import {
  add,
  amountOf,
  isEmpty,
  min,
  type Resources,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import { isAllocatableTo } from '../../../common/model/rolePaths.ts';
import type {
  AgentReservation,
  Allocation,
  AllocatorAgent,
} from '../../../operator/src/allocator/types.ts';

/**
 * The resources that a framework could be offered in one role on one agent, split by the rules that
 * apply to each part.
 */
export interface Draft {
  /**
   * Resources held for this framework and role. They are already charged, so neither limits nor
   * headroom apply.
   */
  readonly held: Resources;
  readonly unreserved: Resources;
  readonly reservations: readonly AgentReservation[];
  readonly revocable: Resources;
}

/**
 * An allocation with the amounts that are actually charged. A hold's amounts exclude the offers
 * made from that hold. Reserved parts are capped at the size of their reservations.
 */
export interface ChargedAllocation extends Allocation {
  readonly unreserved: Resources;
}

interface ReservationState {
  readonly reservation: AgentReservation;
  free: Resources;
}

interface HoldState {
  readonly framework: FrameworkId;
  readonly role: RolePath;
  unreserved: Resources;
  readonly reservations: { readonly state: ReservationState; amount: Resources }[];
}

/**
 * Tracks the free resources of one agent, and who may use them, during one cycle.
 *
 * Guarantees: the resources taken never exceed `total` or `revocable`, even if the agent shrank
 * below its usage.
 */
export class AgentLedger {
  readonly agent: AllocatorAgent;
  readonly charged: readonly ChargedAllocation[];
  private readonly reservations: readonly ReservationState[];
  private readonly holds: HoldState[] = [];
  /** Resources that are physically free and unreserved, including resources that are on hold. */
  private unreserved: Resources;
  private freeRevocable: Resources;

  constructor(agent: AllocatorAgent, allocations: readonly Allocation[]) {
    this.agent = agent;
    this.reservations = agent.reservations.map((reservation) => ({
      reservation,
      free: reservation.resources,
    }));
    const charged = joinHolds(allocations).map((allocation) => this.charge(allocation));
    this.charged = charged;
    const used = charged.filter((allocation) => allocation.kind !== 'hold');
    const reserved = sumOf(agent.reservations.map((reservation) => reservation.resources));
    const remaining = subtract(agent.total, sumOf(used.map((allocation) => allocation.resources)));
    this.clipReservations(remaining);
    this.unreserved = subtract(
      subtract(agent.total, reserved),
      sumOf(used.map((allocation) => allocation.unreserved)),
    );
    this.freeRevocable = subtract(
      agent.revocable,
      sumOf(charged.map((allocation) => allocation.revocable)),
    );
  }

  /** Returns the resources that any role may use: unreserved and not held. */
  freeForAll(): Resources {
    return subtract(this.unreserved, sumOf(this.holds.map((hold) => hold.unreserved)));
  }

  /** True when nothing of any sort is left on the agent. */
  isExhausted(): boolean {
    return (
      isEmpty(this.unreserved) &&
      isEmpty(this.freeRevocable) &&
      this.reservations.every((state) => isEmpty(state.free)) &&
      this.holds.every((hold) => hold.reservations.every((part) => isEmpty(part.amount)))
    );
  }

  /**
   * Returns the resources that could be offered. `own` excludes the reservations of ancestor roles.
   */
  visibleTo(
    framework: FrameworkId,
    role: RolePath,
    options: { readonly revocable: boolean; readonly reservations: 'own' | 'own and ancestors' },
  ): Draft {
    const mine = this.holds.find((hold) => hold.framework === framework && hold.role === role);
    const others = sumOf(this.holds.filter((hold) => hold !== mine).map((hold) => hold.unreserved));
    const visible = subtract(this.unreserved, others);
    const held = mine === undefined ? {} : min(mine.unreserved, visible);
    const reservations: AgentReservation[] = [];
    for (const state of this.reservations) {
      const owner = state.reservation.role;
      const eligible =
        options.reservations === 'own' ? owner === role : isAllocatableTo(owner, role);
      const heldPart = mine?.reservations.find((part) => part.state === state)?.amount ?? {};
      const free = add(eligible ? state.free : {}, heldPart);
      if (!isEmpty(free)) reservations.push({ ...state.reservation, resources: free });
    }
    return {
      held,
      unreserved: subtract(visible, held),
      reservations,
      revocable: options.revocable ? this.freeRevocable : {},
    };
  }

  /**
   * Subtracts an offered draft from the free resources, and returns the part that came from a hold.
   */
  take(framework: FrameworkId, role: RolePath, draft: Draft): Resources {
    const mine = this.holds.find((hold) => hold.framework === framework && hold.role === role);
    this.unreserved = subtract(this.unreserved, add(draft.held, draft.unreserved));
    this.freeRevocable = subtract(this.freeRevocable, draft.revocable);
    let fromHold = draft.held;
    if (mine !== undefined) mine.unreserved = subtract(mine.unreserved, draft.held);
    for (const taken of draft.reservations) {
      const state = this.reservations.find(
        (candidate) => candidate.reservation.reservationId === taken.reservationId,
      );
      if (state === undefined) continue;
      const part = mine?.reservations.find((entry) => entry.state === state);
      const heldPart = part === undefined ? {} : min(part.amount, taken.resources);
      if (part !== undefined) part.amount = subtract(part.amount, heldPart);
      fromHold = add(fromHold, heldPart);
      state.free = subtract(state.free, subtract(taken.resources, heldPart));
    }
    return fromHold;
  }

  /**
   * Charges the allocation's reserved part to reservations, starting with the nearest role. Any
   * remainder counts as unreserved.
   */
  private charge(allocation: Allocation): ChargedAllocation {
    let open = min(allocation.reserved ?? {}, allocation.resources);
    const parts: { readonly state: ReservationState; amount: Resources }[] = [];
    const eligible = this.reservations
      .filter((state) => isAllocatableTo(state.reservation.role, allocation.role))
      .toSorted((left, right) => right.reservation.role.length - left.reservation.role.length);
    for (const state of eligible) {
      const amount = min(open, state.free);
      if (isEmpty(amount)) continue;
      open = subtract(open, amount);
      state.free = subtract(state.free, amount);
      parts.push({ state, amount });
    }
    const reserved = sumOf(parts.map((part) => part.amount));
    const unreserved = subtract(allocation.resources, reserved);
    if (allocation.kind === 'hold')
      this.holds.push({
        framework: allocation.framework,
        role: allocation.role,
        unreserved,
        reservations: parts,
      });
    return { ...allocation, reserved, unreserved };
  }

  /**
   * Caps reservations at the remaining physical capacity, because the agent may have shrunk or be
   * overcommitted.
   */
  private clipReservations(remaining: Resources): void {
    let left = remaining;
    const clip = (amount: Resources): Resources => {
      const clipped = min(amount, left);
      left = subtract(left, clipped);
      return clipped;
    };
    for (const hold of this.holds)
      for (const part of hold.reservations) part.amount = clip(part.amount);
    for (const state of this.reservations) state.free = clip(state.free);
  }
}

/**
 * Merges holds with the same framework and role, and subtracts the outstanding offers made from
 * them.
 */
function joinHolds(allocations: readonly Allocation[]): readonly Allocation[] {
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
    const hold = allocation.fromHold === undefined ? undefined : holds.get(keyOf(allocation));
    if (hold === undefined || allocation.fromHold === undefined) continue;
    const reservedPart = min(allocation.fromHold, allocation.reserved ?? {});
    holds.set(keyOf(allocation), {
      ...hold,
      resources: subtract(hold.resources, allocation.fromHold),
      reserved: subtract(hold.reserved ?? {}, reservedPart),
    });
  }
  return [...rest, ...holds.values()];
}

/** All non-revocable amounts of a draft. */
export function nonRevocableOf(draft: Draft): Resources {
  return sumOf([draft.held, draft.unreserved, ...draft.reservations.map((part) => part.resources)]);
}

/**
 * Returns a draft's total amounts, revocable or not, for comparison with the minimum offer size.
 */
export function quantitiesOf(draft: Draft): Resources {
  return add(nonRevocableOf(draft), draft.revocable);
}

/**
 * Returns the total shortfall of `have` against `want`. Each resource's shortfall is measured in
 * parts per million of its wanted amount.
 */
export function shortfallPpm(want: Resources, have: Resources): number {
  let ppm = 0;
  for (const name in want) {
    const wanted = amountOf(want, name);
    const missing = wanted - amountOf(have, name);
    if (missing > 0) ppm += Math.ceil((missing / wanted) * 1_000_000);
  }
  return ppm;
}
