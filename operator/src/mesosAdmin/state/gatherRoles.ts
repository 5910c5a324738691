import { rolePath } from '../../../../common/model/ids.ts';
import { NO_RESOURCES } from '../../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import type { QuotaObject } from '../../../../common/schema/mezzoKinds.ts';
import type { RoleShare } from '../../allocator/types.ts';
import { quotaAsked, quotaShown } from '../../capacity/quotaValues.ts';
import { roleTableOf, storedRole } from '../../capacity/roleTable.ts';
import type { RoleView } from '../../capacity/roleView.ts';
import { withSubRoles } from '../../capacity/sums.ts';
import { roleViews, shownRoles, type ViewInput } from '../../views/gatherViews.ts';
import type { ViewedFramework, ViewedRole } from './types.ts';

/**
 * Returns all roles that have an object, a framework or resources, and their ancestors.
 * Source: Mesos `src/master/master.cpp`, `Master::knownRoles` and `RoleResourceBreakdown`.
 */
export function knownRoles(
  { sizing: _sizing, shares: _shares, ...input }: ViewInput,
  frameworks: readonly Pick<ViewedFramework, 'completed' | 'roles'>[],
): readonly RoleView[] {
  const named = [
    ...shownRoles(input),
    ...input.totals.reserved.keys(),
    ...frameworks.flatMap(({ completed, roles }) => (completed ? [] : roles)),
  ];
  return roleViews(input, new Set(named.flatMap((role) => pathAndAncestors(role))));
}

/** Describes the known roles in Mesos's terms. Amounts include sub-roles. */
export function viewedRoles(
  world: ViewInput['world'],
  rows: readonly RoleView[],
  frameworks: readonly ViewedFramework[],
  shares: readonly RoleShare[],
): readonly ViewedRole[] {
  const table = roleTableOf(world.roles.list(), world.quotas.list());
  const live = frameworks.filter((framework) => !framework.completed);
  const treeSums = withSubRoles(rows);
  const sorterShares = new Map<string, number>(
    shares.map((share) => [share.role, share.dominantSharePpm]),
  );
  const members = Map.groupBy(
    live.flatMap(({ id, roles }) => [...new Set(roles)].map((role) => ({ id, role }))),
    ({ role }): string => role,
  );
  return rows
    .map(({ role, weight, consumed, reserved }) => ({
      role,
      weight,
      roleObject: storedRole(table, role)?.metadata.name,
      ...viewedQuota(table.quotaOf.get(rolePath(role))),
      consumed,
      allocated: treeSums(role).allocated,
      offered: treeSums(role).offered,
      reserved,
      sorterSharePpm: sorterShares.get(role) ?? 0,
      frameworks: (members.get(role) ?? []).map(({ id }) => id),
    }))
    .toSorted((left, right) => (left.role < right.role ? -1 : 1));
}

/**
 * Reads the quota from its Quota object, so that clients can read back a write before the allocator
 * has applied it.
 */
function viewedQuota(
  quota: QuotaObject | undefined,
): Pick<ViewedRole, 'quotaObject' | 'quotaAsked' | 'guarantees' | 'limits'> {
  if (quota === undefined)
    return {
      quotaObject: undefined,
      quotaAsked: undefined,
      guarantees: NO_RESOURCES,
      limits: NO_RESOURCES,
    };
  const { guarantees, limits } = quotaShown(quota);
  return {
    quotaObject: quota.metadata.name,
    quotaAsked: quotaAsked(quota),
    guarantees,
    limits,
  };
}
