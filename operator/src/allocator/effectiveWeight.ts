import { memoize } from '../../../common/model/memo.ts';
import type { PastShare } from '../../../common/model/usageHistory.ts';
import { specsByPath } from './quotaCheck.ts';
import type { RoleSpec } from './types.ts';

const indexOf = memoize((roles: readonly RoleSpec[]) => ({
  past: roles.find(({ past }) => past !== undefined)?.past,
}));

/** Returns the weight as it is written. A path without a Role, such as `eng/.`, has weight 1. */
export const writtenWeightMilli = (roles: readonly RoleSpec[], path: string): number =>
  specsByPath(roles).get(path)?.weightMilli ?? 1000;

/**
 * Returns a path's usage history, if its level has a half-life. Default: in the pool of `rolesIn`.
 * What spans pools, such as a parent's limit, is divided by the lowest factor where the path has
 * demand.
 */
export function pastShareOf(
  roles: readonly RoleSpec[],
  path: string,
  pool = indexOf(roles).past?.pool,
): PastShare | undefined {
  const { past } = indexOf(roles);
  if (past === undefined) return undefined;
  if (pool !== undefined) return past.byPool.get(pool)?.get(path);
  return pastSharesOf(roles, path).sort(
    (left, right) => Math.sign(right.due) - Math.sign(left.due) || left.factor - right.factor,
  )[0];
}

/** Returns a path's usage history in each pool where its level has any. */
export const pastSharesOf = (roles: readonly RoleSpec[], path: string) =>
  [...(indexOf(roles).past?.byPool ?? [])].flatMap(([pool, shares]) => {
    const share = shares.get(path);
    return share ? [{ pool, ...share }] : [];
  });

/** Returns the weight by which roles are ordered, entitled and chosen as victims. */
export const effectiveWeightMilli = (roles: readonly RoleSpec[], path: string): number =>
  writtenWeightMilli(roles, path) * (pastShareOf(roles, path)?.factor ?? 1);
