import type { RolePath } from '../../../common/model/ids.ts';
import { amountOf, type Resources } from '../../../common/model/resources.ts';
import { comparePaths, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { chargeReservations } from './chargeReservations.ts';
import { RoleSums } from './roleSums.ts';
import { hasTierLimits, type TierUse, tierUseOf } from './tierCheck.ts';
import type { AllocatorSnapshot, RoleSpec } from './types.ts';

/** The policies of roles and what each role consumes, sub-roles included. */
export interface RoleConsumption {
  readonly roles: readonly RoleSpec[];
  /** By role path; an absent role consumes nothing. */
  readonly consumed: ReadonlyMap<string, Resources>;
  /** Absent while no tier is limited. */
  readonly tierUse?: TierUse;
}

export interface QuotaExcess {
  /** The role whose limit is hit: the asking role or one above it, nearest first. */
  readonly role: RolePath;
  readonly resource: string;
  readonly limit: number;
  readonly consumed: number;
  readonly requested: number;
}

/** Consumption by the allocator's own rules: reservations, used or not, and unreserved non-revocable allocations. */
export function consumptionOf(snapshot: AllocatorSnapshot): RoleConsumption {
  const sums = new RoleSums();
  const onAgent = Map.groupBy(snapshot.allocations, (one) => one.agent);
  for (const agent of snapshot.agents) {
    for (const one of agent.reservations) sums.add(one.role, one.resources);
    for (const one of chargeReservations(agent, onAgent.get(agent.id) ?? []))
      sums.add(one.role, one.unreserved);
    onAgent.delete(agent.id);
  }
  // The rest is on agents that are gone: it counts as unreserved until its Pods are gone.
  for (const allocations of onAgent.values())
    for (const one of allocations) sums.add(one.role, one.resources);
  const consumed = sums.withSubRoles();
  if (!hasTierLimits(snapshot.roles)) return { roles: snapshot.roles, consumed };
  const tasks = snapshot.allocations.filter((one) => one.kind === 'task');
  const tierUse = tierUseOf(
    tasks.map((one) => ({ ...one, tier: one.tier ?? ('production' as const) })),
  );
  return { roles: snapshot.roles, consumed, tierUse };
}

/** The same without outstanding offers: they can be rescinded, so they do not count here. */
export function consumptionWithoutOffers(snapshot: AllocatorSnapshot): RoleConsumption {
  const allocations = snapshot.allocations.filter((one) => one.kind !== 'offer');
  return consumptionOf({ ...snapshot, allocations });
}

/**
 * The first limit that `extra` more for a role would exceed; null when it fits.
 *
 * `extra`: unreserved, non-revocable amounts that are not consumed yet (outstanding offers are).
 * Does not: consider guarantees of other roles; those limit offers, never a launch.
 */
export function wouldExceed(
  tree: RoleConsumption,
  role: RolePath,
  extra: Resources,
): QuotaExcess | null {
  const specs = specsByPath.get(tree.roles) ?? new Map(tree.roles.map((spec) => [spec.path, spec]));
  specsByPath.set(tree.roles, specs);
  for (const path of pathAndAncestors(role)) {
    const spec = specs.get(path);
    if (spec === undefined) continue;
    for (const resource of Object.keys(spec.limits).toSorted(comparePaths)) {
      const limit = amountOf(spec.limits, resource);
      const consumed = amountOf(tree.consumed.get(path) ?? {}, resource);
      const requested = amountOf(extra, resource);
      if (requested > 0 && consumed + requested > limit)
        return { role: spec.path, resource, limit, consumed, requested };
    }
  }
  return null;
}

/** Snapshots are immutable, so the roles of each are indexed once. */
const specsByPath = new WeakMap<readonly RoleSpec[], ReadonlyMap<string, RoleSpec>>();
