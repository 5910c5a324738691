import type { RolePath } from '../../../common/model/ids.ts';
import {
  add,
  amountOf,
  max,
  type Resources,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import {
  comparePaths,
  isAllocatableTo,
  parentPath,
  pathAndAncestors,
} from '../../../common/model/rolePaths.ts';
import { chargeReservations } from './chargeReservations.ts';
import { consumptionOf, type RoleConsumption } from './quotaCheck.ts';
import type { AllocatorSnapshot, RoleSpec } from './types.ts';

/**
 * The consumption of each role, and the cluster's free resources that are neither reserved nor
 * held.
 */
export interface ClusterRoom {
  readonly consumption: RoleConsumption;
  readonly free: Resources;
}

/** A guarantee that the cluster could no longer meet. */
export interface GuaranteeHold {
  readonly role: RolePath;
  readonly resource: string;
  /** The amount still needed to meet the role's guarantee. */
  readonly lacking: number;
}

/**
 * Computes consumption and free resources. Every allocation in the snapshot counts as taken,
 * including any offers.
 */
export function clusterRoomOf(snapshot: AllocatorSnapshot): ClusterRoom {
  const taken = Map.groupBy(snapshot.allocations, (allocation) => allocation.agent);
  const free = snapshot.agents
    .filter((agent) => agent.schedulable)
    .map((agent) =>
      subtract(
        agent.total,
        sumOf([
          ...agent.reservations.map((reservation) => reservation.resources),
          ...chargeReservations(agent, taken.get(agent.id) ?? []).map(
            ({ unreserved }) => unreserved,
          ),
        ]),
      ),
    );
  return { consumption: consumptionOf(snapshot), free: sumOf(free) };
}

/**
 * Checks whether another role's guarantee prevents `role` from taking `extra`, even if an agent has
 * that much free. Returns the blocking guarantee, or null. Amounts covered by the role's own
 * guarantee or an ancestor's are always allowed. Offers follow the same rule
 * (`QuotaColumns.heldFrom`).
 */
export function blockingGuarantee(
  { consumption: { roles, consumed }, free }: ClusterRoom,
  role: RolePath,
  extra: Resources,
): GuaranteeHold | null {
  const names = Object.keys(extra).filter((name) =>
    roles.some((spec) => amountOf(spec.guarantees, name) > 0),
  );
  if (names.length === 0) return null;
  const charged = new Map(consumed);
  for (const path of pathAndAncestors(role))
    charged.set(path, add(consumed.get(path) ?? {}, extra));
  const before = unmetGuarantees(roles, consumed);
  const after = unmetGuarantees(roles, charged);
  for (const name of names.toSorted(comparePaths)) {
    const own = amountOf(before, name) - amountOf(after, name);
    const left = amountOf(free, name) - amountOf(extra, name);
    if (amountOf(extra, name) > own && amountOf(after, name) > left)
      return largestUnmetGuarantee(roles, charged, role, name);
  }
  return null;
}

function largestUnmetGuarantee(
  roles: readonly RoleSpec[],
  consumed: ReadonlyMap<string, Resources>,
  asking: RolePath,
  resource: string,
): GuaranteeHold | null {
  const lackOf = ({ path, guarantees }: RoleSpec): number =>
    amountOf(guarantees, resource) - amountOf(consumed.get(path) ?? {}, resource);
  const [largest] = roles
    .filter((spec) => lackOf(spec) > 0 && !isAllocatableTo(spec.path, asking))
    .toSorted((left, right) => lackOf(right) - lackOf(left) || comparePaths(left.path, right.path));
  return largest === undefined ? null : { role: largest.path, resource, lacking: lackOf(largest) };
}

/**
 * Returns the sum of unmet guarantees. A role's guarantee overlaps with its sub-roles' guarantees,
 * so only the larger of the two amounts counts.
 */
export function unmetGuarantees(
  roles: readonly RoleSpec[],
  consumed: ReadonlyMap<string, Resources>,
): Resources {
  const below = new Map<string | undefined, Resources>();
  const paths = new Set(roles.flatMap((role) => pathAndAncestors(role.path)));
  const deepestFirst = [...paths].toSorted(
    (left, right) => right.split('/').length - left.split('/').length,
  );
  const specs = new Map<string, RoleSpec>(roles.map((role) => [role.path, role]));
  for (const path of deepestFirst) {
    const spec = specs.get(path);
    const own = subtract(spec?.guarantees ?? {}, consumed.get(path) ?? {});
    let unmet = max(own, below.get(path) ?? {});
    for (const name in spec?.limits ?? {}) {
      const room = amountOf(spec?.limits ?? {}, name) - amountOf(consumed.get(path) ?? {}, name);
      if (amountOf(unmet, name) > room) unmet = { ...unmet, [name]: Math.max(0, room) };
    }
    const parent = parentPath(path);
    below.set(parent, add(below.get(parent) ?? {}, unmet));
  }
  return below.get(undefined) ?? {};
}
