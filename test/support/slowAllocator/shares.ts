import type { RolePath } from '../../../common/model/ids.ts';
import { add, type Resources, subtract } from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import type { RoleShare } from '../../../operator/src/allocator/types.ts';
import { type Cycle, chargedAllocations } from './cycle.ts';

type Sums = Map<string, Resources>;

/** Returns each role's share and totals after the cycle, including its sub-roles. */
export function sharesOf(cycle: Cycle): readonly RoleShare[] {
  const allocated: Sums = new Map();
  const offered: Sums = new Map();
  const revocable: Sums = new Map();
  const reserved: Sums = new Map();
  for (const allocation of chargedAllocations(cycle.snapshot, cycle.ledgers)) {
    credit(allocated, allocation.role, allocation.resources);
    credit(revocable, allocation.role, allocation.revocable);
    if (allocation.kind === 'offer') credit(offered, allocation.role, allocation.resources);
  }
  for (const offer of cycle.offers.values()) {
    // The part that came from a hold is already counted as allocated, but not yet as offered.
    credit(allocated, offer.role, subtract(offer.resources, offer.fromHold));
    credit(offered, offer.role, offer.resources);
    credit(revocable, offer.role, offer.revocable);
  }
  for (const agent of cycle.snapshot.agents)
    for (const reservation of agent.reservations)
      credit(reserved, reservation.role, reservation.resources);
  const weights = new Map(cycle.snapshot.roles.map((role) => [role.path, role.weightMilli]));
  return knownPaths(cycle).map((role) => ({
    role,
    dominantSharePpm: Math.floor(cycle.roleSorter.dominantShare(role) * 1_000_000),
    weightMilli: weights.get(role) ?? 1000,
    allocated: allocated.get(role) ?? {},
    offered: offered.get(role) ?? {},
    revocable: revocable.get(role) ?? {},
    reserved: reserved.get(role) ?? {},
    consumed: cycle.quota.consumedOf(role),
  }));
}

function credit(sums: Sums, role: RolePath, amounts: Resources): void {
  for (const path of pathAndAncestors(role)) sums.set(path, add(sums.get(path) ?? {}, amounts));
}

function knownPaths(cycle: Cycle): readonly RolePath[] {
  const paths = new Set<string>(cycle.quota.paths());
  const note = (role: RolePath): void => {
    for (const path of pathAndAncestors(role)) paths.add(path);
  };
  for (const framework of cycle.snapshot.frameworks) framework.roles.forEach(note);
  for (const spec of cycle.snapshot.roles) note(spec.path);
  return [...paths].toSorted() as RolePath[];
}
