import { entryOf, memoize } from '../../../common/model/memo.ts';
import { byOrder, type Pool, poolOf } from '../../../common/model/pools.ts';
import { isEmpty } from '../../../common/model/resources.ts';
import { rolesWith } from './rolesWith.ts';
import type { AllocatorAgent, RoleSpec } from './types.ts';

const rolesByPool = memoize(
  (_roles: readonly RoleSpec[]) => new Map<string, readonly RoleSpec[]>(),
);

/**
 * Returns the roles as if the pool were a cluster of its own: with its quotas and usage history
 * only.
 */
export const rolesIn = (roles: readonly RoleSpec[], pool: string): readonly RoleSpec[] =>
  entryOf(rolesByPool(roles), pool, () =>
    roles.map(({ pools, tierLimits: _ofCluster, ...role }) => {
      const { guarantees = {}, limits = {} } = pools?.find(({ name }) => name === pool) ?? {};
      return { ...role, guarantees, limits, ...(role.past && { past: { ...role.past, pool } }) };
    }),
  );

/** Returns the pools that have one of the agents, sorted by `byOrder`. */
export const poolsAmong = memoize((agents: readonly AllocatorAgent[]): readonly Pool[] =>
  [...new Map(agents.map(poolOf).map((pool) => [pool.name, pool])).values()].sort(byOrder),
);

export const rolesWithPools = rolesWith(({ pools }) => pools);

const poolQuotas = memoize((roles: readonly RoleSpec[]) =>
  rolesWithPools(roles).flatMap(({ pools = [] }) => pools),
);

/** Returns the pools that a Quota names, whether or not they exist. */
export const poolsWithQuota = memoize(
  (roles: readonly RoleSpec[]): ReadonlySet<string> =>
    new Set(poolQuotas(roles).map(({ name }) => name)),
);

/** Whether any role has a guarantee, in the whole cluster or in a pool. */
export const hasGuarantees = (roles: readonly RoleSpec[]): boolean => guaranteesAmong(roles).exist;

const guaranteesAmong = memoize((roles: readonly RoleSpec[]) => ({
  exist:
    roles.some(({ guarantees }) => Object.keys(guarantees).length > 0) ||
    poolQuotas(roles).some(({ guarantees }) => !isEmpty(guarantees)),
}));
