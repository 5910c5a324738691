import { entryOf, memoize } from '../../../common/model/memo.ts';
import {
  add,
  amountOf,
  capTo,
  fits,
  isEmpty,
  min,
  overlaps,
  type Resources,
  resourcesOf,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import { isWithin, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { tolerates } from '../../../common/model/taints.ts';
import { excessGuarantees, freeBackingOf, keptOnTainted } from '../allocator/backing.ts';
import type { OverLimit } from '../allocator/incrementalAllocator.ts';
import type { OutstandingOffer } from '../allocator/offerBook.ts';
import { specsByPath } from '../allocator/quotaCheck.ts';
import { RoleSums } from '../allocator/roleSums.ts';
import type {
  Allocation,
  AllocatorAgent,
  AllocatorSnapshot,
  Backing,
  RoleSpec,
} from '../allocator/types.ts';
import { unmetGuarantees } from '../allocator/unmetGuarantees.ts';
import { isTaken, roomFor } from '../capacity/roomFor.ts';
import { unreserved } from '../placement/quotaUse.ts';

/**
 * Rules that find offers for resources that are no longer available. Each rule gets the offers
 * newest first, excluding offers that an earlier rule rescinded, and returns as few as possible.
 * Source: Mesos rescinds on agent loss, quota change, operator reservations and new revocable
 * estimates.
 */
export type Offers = readonly OutstandingOffer[];

interface RuleInput {
  readonly snapshot: AllocatorSnapshot;
}

export function onClosedAgents({ snapshot }: RuleInput, offers: Offers): Offers {
  const agents = new Map(snapshot.agents.map((agent) => [agent.id, agent]));
  const isOpen = ({ agent, framework }: OutstandingOffer): boolean => {
    const { schedulable = false, taints } = agents.get(agent) ?? {};
    if (schedulable || taints === undefined) return schedulable;
    const owner = snapshot.frameworks.find((candidate) => candidate.id === framework);
    return tolerates(owner?.tolerations ?? [], taints);
  };
  return offers.filter((offer) => !isOpen(offer));
}

/**
 * Finds offers that no longer fit on their agent. This happens when the agent shrinks, when tasks
 * grow into offered resources, or when revocable resources are needed again.
 */
export function exceedingAgents({ snapshot }: RuleInput, offers: Offers): Offers {
  const offersOf = offersByAgent(offers);
  const gone: OutstandingOffer[] = [];
  for (const agent of snapshot.agents) {
    const here = offersOf.get(agent.id);
    if (here === undefined) continue;
    const all = [...(takenByAgent(snapshot).get(agent.id) ?? []), ...here];
    let over = subtract(resourcesOf(all), agent.total);
    let overRevocable = subtract(sumOf(all.map(({ revocable }) => revocable)), agent.revocable);
    for (const offer of here) {
      if (isEmpty(over) && isEmpty(overRevocable)) break;
      if (!overlaps(offer.resources, over) && !overlaps(offer.revocable, overRevocable)) continue;
      gone.push(offer);
      over = subtract(over, offer.resources);
      overRevocable = subtract(overRevocable, offer.revocable);
    }
  }
  return gone;
}

/**
 * Finds offers from a reservation that was deleted, shrank or was used by a task that grew, and
 * offers of unreserved resources that have since been reserved. The second case applies even if the
 * reservation is for the offer's own role, because the accepted offer would count in addition to
 * the reservation.
 */
export function exceedingReservations({ snapshot }: RuleInput, offers: Offers): Offers {
  const offersOf = offersByAgent(offers);
  const gone = new Set<OutstandingOffer>();
  for (const agent of snapshot.agents) {
    const here = offersOf.get(agent.id);
    if (here === undefined) continue;
    for (const offer of here) if (!isCovered(offer, agent)) gone.add(offer);
    if (agent.reservations.length === 0) continue;
    const taken = takenByAgent(snapshot).get(agent.id) ?? [];
    const inReservations = taken.filter(usesReservation);
    for (const offer of here) if (isUsedUp(offer, agent, inReservations)) gone.add(offer);
    const left = here.filter((offer) => !gone.has(offer));
    const open = subtract(agent.total, resourcesOf(agent.reservations));
    const over = subtract(sumOf([...taken, ...left].map(unreserved)), open);
    for (const offer of firstToFree(over, left)) gone.add(offer);
  }
  return [...gone];
}

function isCovered(offer: OutstandingOffer, { reservations }: AllocatorAgent): boolean {
  return (offer.reservedBy ?? []).every((part) => {
    const now = reservations.find(({ reservationId }) => reservationId === part.reservationId);
    return now !== undefined && fits(part.resources, now.resources);
  });
}

/** True if the tasks leave less of the role's reservations, volumes aside, than the offer has. */
function isUsedUp(
  { role, reservedBy = [] }: OutstandingOffer,
  agent: AllocatorAgent,
  tasks: readonly Allocation[],
): boolean {
  if (tasks.length === 0 || reservedBy.length === 0) return false;
  const plain = reservedBy.filter((part) =>
    agent.reservations.some(
      ({ reservationId, volume }) => reservationId === part.reservationId && volume === undefined,
    ),
  );
  return !fits(resourcesOf(plain), roomFor(agent, role, tasks).reserved);
}

/** Finds offers to rescind because a role's limit in the cluster is below its consumption. */
export function exceedingLimits({ snapshot }: RuleInput, offers: Offers): Offers {
  if (snapshot.roles.every((role) => Object.keys(role.limits).length === 0)) return [];
  const consumed = consumedWith(snapshot, offers);
  const over = snapshot.roles.map(({ path, limits }) => {
    const used = consumed.get(path) ?? {};
    return { path, over: subtract(used, capTo(used, limits)) };
  });
  return offersToMeetLimits(over, offers);
}

interface OfferLookups {
  readonly poolOfOffer?: (offer: OutstandingOffer) => string;
  /** True if usable holds still cover the offer's `fromHold`. */
  readonly isHeld?: (offer: OutstandingOffer) => boolean;
}

/**
 * Picks offers to rescind, newest first, to bring roles back within their limits as far as
 * possible.
 *
 * An offer frees none of the room that is still held for it: the hold stays charged, and is offered
 * again at once. A role is above its limit for as long as other work accumulates quota in it, so a
 * framework would lose that offer in every cycle, and never get the time to answer.
 */
export function offersToMeetLimits(
  limited: readonly OverLimit[],
  offers: Offers,
  { poolOfOffer, isHeld }: OfferLookups = {},
): Offers {
  const freedBy = (offer: OutstandingOffer): Resources =>
    isHeld?.(offer)
      ? min(unreserved(offer), subtract(offer.resources, offer.fromHold))
      : unreserved(offer);
  const gone = new Set<OutstandingOffer>();
  for (const { path, pool, over } of limited) {
    if (isEmpty(over)) continue;
    const counts = (offer: OutstandingOffer): boolean =>
      isWithin(offer.role, path) && (pool === undefined || pool === poolOfOffer?.(offer));
    const freed = sumOf([...gone].filter(counts).map(freedBy));
    const left = offers.filter((offer) => counts(offer) && !gone.has(offer));
    for (const offer of firstToFree(subtract(over, freed), left, freedBy)) gone.add(offer);
  }
  return [...gone];
}

/** Yields offers in their order, until they free `amounts`. Skips those that do not help. */
function* firstToFree(
  amounts: Resources,
  offers: Offers,
  freedBy: (offer: OutstandingOffer) => Resources = unreserved,
) {
  let over = amounts;
  for (const offer of offers) {
    if (isEmpty(over)) return;
    const freed = freedBy(offer);
    if (!overlaps(freed, over)) continue;
    yield offer;
    over = subtract(over, freed);
  }
}

/**
 * Finds offers that block the unmet guarantees of other roles, if the rest of the cluster cannot
 * meet those guarantees.
 */
export function blockingGuarantees({ snapshot }: RuleInput, offers: Offers): Offers {
  const consumed = consumedWith(snapshot, offers);
  const unmet = unmetGuarantees(snapshot.roles, consumed);
  const specs = specsByPath(snapshot.roles);
  const gone: OutstandingOffer[] = [];
  /** Rescinds offers in one group of agents until `kept` is free. Returns what is free then. */
  const release = (backing: Backing, kept: Resources): Resources => {
    const agents = snapshot.agents.filter((agent) => freeBackingOf(agent) === backing);
    const ids = new Set(agents.map((agent) => agent.id));
    let free = freeUnreserved({ ...snapshot, agents }, offers);
    for (const offer of offers.filter(({ agent }) => ids.has(agent))) {
      const missing = subtract(kept, free);
      if (isEmpty(missing)) break;
      const counted = unreserved(offer);
      if (!overlaps(counted, missing) || isOwed(offer, missing, specs, consumed)) continue;
      gone.push(offer);
      free = add(free, counted);
    }
    return free;
  };
  const untaintedFree = release('untainted', unmet);
  const beyond = excessGuarantees(snapshot);
  const kept = Object.entries(unmet).map(([name, amount]) => [
    name,
    keptOnTainted(amount, amountOf(untaintedFree, name), amountOf(beyond, name)),
  ]);
  release('tainted', Object.fromEntries(kept));
  return gone;
}

/** True if the offer itself serves a guarantee that would be unmet without it. */
function isOwed(
  offer: OutstandingOffer,
  missing: Resources,
  specs: ReadonlyMap<string, RoleSpec>,
  consumed: ReadonlyMap<string, Resources>,
): boolean {
  return pathAndAncestors(offer.role).some((path) =>
    Object.entries(specs.get(path)?.guarantees ?? {}).some(
      ([name, guarantee]) =>
        amountOf(missing, name) > 0 && amountOf(consumed.get(path) ?? {}, name) <= guarantee,
    ),
  );
}

function freeUnreserved(snapshot: AllocatorSnapshot, offers: Offers): Resources {
  const taken = Map.groupBy(
    [...snapshot.allocations.filter(isTaken), ...offers],
    (entry) => entry.agent,
  );
  return sumOf(
    snapshot.agents.map((agent) =>
      subtract(
        agent.total,
        sumOf([resourcesOf(agent.reservations), ...(taken.get(agent.id) ?? []).map(beyondHold)]),
      ),
    ),
  );
}

/**
 * Sums the resources that count against limits: all reservations, used or not, and allocations of
 * unreserved resources. After a reservation shrinks, its allocations may exceed it. That excess is
 * not counted, so that a single pass is enough.
 */
function consumedWith(snapshot: AllocatorSnapshot, offers: Offers): ReadonlyMap<string, Resources> {
  const sums = new RoleSums(snapshot.agents.flatMap(({ reservations }) => reservations));
  for (const taken of snapshot.allocations.filter(isTaken)) sums.add(taken.role, unreserved(taken));
  for (const offer of offers) sums.add(offer.role, beyondHold(offer));
  return sums.withSubRoles();
}

/**
 * Groups offers by agent. The result is cached, because a rule that finds nothing passes the same
 * list to the next rule.
 */
const offersByAgent = memoize((offers: Offers) => Map.groupBy(offers, ({ agent }) => agent));

const usesReservation = ({ reserved = {} }: Allocation): boolean => !isEmpty(reserved);

/** Returns the tasks on each agent, and the holds that displace offers. */
const takenByAgent = memoize(({ agents, allocations }: AllocatorSnapshot) => {
  const byAgent = Map.groupBy(
    allocations.filter(({ kind }) => kind === 'task'),
    ({ agent }) => agent,
  );
  for (const hold of allocations.filter(({ displacesOffers }) => displacesOffers)) {
    const agent = agents.find(({ id }) => id === hold.agent);
    const taken = entryOf(byAgent, hold.agent, () => []);
    const room = agent && roomFor(agent, hold.role, taken.filter(usesReservation));
    taken.push({ ...hold, reserved: min(hold.resources, room?.reserved ?? {}) });
  }
  return byAgent;
});

/**
 * Returns the part of an offer that does not come from a hold, because holds are already counted.
 */
export const beyondHold = (allocation: Allocation | OutstandingOffer): Resources =>
  subtract(unreserved(allocation), allocation.fromHold ?? {});
