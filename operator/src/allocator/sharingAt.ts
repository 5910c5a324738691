import { memoize } from '../../../common/model/memo.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { DEFAULT_SHARING, type Sharing } from '../../../common/model/sharing.ts';
import { rolesWith } from './rolesWith.ts';
import type { RoleSpec } from './types.ts';

const withSharing = rolesWith((role) => role.sharing ?? role.topLevelSharing);
const levels = new WeakMap<readonly RoleSpec[], ReadonlyMap<string | undefined, Sharing>>();

/** Returns the roles whose children reclaim. The key of the top level is undefined. */
function reclaimingLevels(roles: readonly RoleSpec[]): ReadonlyMap<string | undefined, Sharing> {
  const known = levels.get(roles);
  if (known !== undefined) return known;
  const found = new Map<string | undefined, Sharing>();
  for (const { path, sharing, topLevelSharing } of withSharing(roles)) {
    if (sharing && sharing.reclaim !== 'Never') found.set(path, sharing);
    if (topLevelSharing && topLevelSharing.reclaim !== 'Never')
      found.set(undefined, topLevelSharing);
  }
  levels.set(roles, found);
  return found;
}

/** Returns how the children of a role share capacity, or the top-level roles without a path. */
export const sharingAt = (roles: readonly RoleSpec[], path: string | undefined): Sharing =>
  reclaimingLevels(roles).get(path) ?? DEFAULT_SHARING;

/**
 * Returns a role's *root*: the highest role at or above it whose children reclaim, or else the role
 * itself. The top level is the empty path. A role can reclaim only from roles with the same root.
 *
 * Example: if only `eng` reclaims, `eng/web` and `eng/ml/train` have the root `eng`, and `ops` has `ops`.
 */
export function reclaimRootOf(roles: readonly RoleSpec[], role: string): string {
  const found = reclaimingLevels(roles);
  if (found.has(undefined)) return '';
  return pathAndAncestors(role).findLast((path) => found.has(path)) ?? role;
}

/** Whether reclaim is on at any level of the tree. */
export const hasReclaim = (roles: readonly RoleSpec[]): boolean => reclaimingLevels(roles).size > 0;

/** Whether any level of the tree reclaims fair shares. */
export const hasFairShare = (roles: readonly RoleSpec[]): boolean =>
  [...reclaimingLevels(roles).values()].some(({ reclaim }) => reclaim === 'FairShare');

/** Returns the half-life of each role whose children have one. The top level's key is undefined. */
export const halfLivesOf = memoize((roles: readonly RoleSpec[]): HalfLives => {
  const found = new Map<string | undefined, number>();
  for (const { path, sharing, topLevelSharing } of withSharing(roles)) {
    if (sharing?.halfLifeMs) found.set(path, sharing.halfLifeMs);
    if (topLevelSharing?.halfLifeMs) found.set(undefined, topLevelSharing.halfLifeMs);
  }
  return found;
});

export type HalfLives = ReadonlyMap<string | undefined, number>;
