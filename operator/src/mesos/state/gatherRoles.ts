import { rolePath } from '../../../../common/model/ids.ts';
import { NO_RESOURCES } from '../../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import type { QuotaObject } from '../../../../common/schema/mezzoKinds.ts';
import type { RoleShare } from '../../allocator/types.ts';
import { quotaAsked, quotaShown, roleTableOf } from '../../capacity/roleTable.ts';
import { withSubRoles } from '../../capacity/sums.ts';
import { roleRows, type Totals, type ViewInput } from '../../views/gatherViews.ts';
import type { ViewedFramework, ViewedRole } from './types.ts';

/**
 * Returns all roles that have an object, a framework or resources, and their ancestors. Amounts
 * include sub-roles.
 * Source: Mesos `src/master/master.cpp`, `Master::knownRoles` and `RoleResourceBreakdown`.
 */
export function* viewedRoles(
  { world, gathered, usage }: ViewInput,
  totals: Totals,
  frameworks: readonly ViewedFramework[],
  shares: readonly RoleShare[],
): Generator<void, readonly ViewedRole[]> {
  const table = roleTableOf(world.roles.list(), world.quotas.list());
  const live = frameworks.filter((framework) => !framework.completed);
  const named = new Set<string>([
    ...table.specs.map((spec) => spec.path),
    ...totals.ofJobs.map((job) => job.role),
    ...gathered.snapshot.agents.flatMap((agent) =>
      agent.reservations.map((reservation) => reservation.role),
    ),
    ...live.flatMap((framework) => framework.roles),
  ]);
  const rows = yield* roleRows(
    { world, gathered, usage },
    totals,
    [...named].flatMap((role) => pathAndAncestors(role)),
  );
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
      roleObject: table.roleOf.get(rolePath(role))?.metadata.name,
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
