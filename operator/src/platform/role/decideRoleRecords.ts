/**
 * A Role ties a namespace to the limit of a Quota. If that tie ended with the Role, a GitOps tool
 * that deletes and creates the Role would let the namespace's whole backlog start in `*`. So the
 * Quota records the tie in its status, where a new leader finds it too, and the role table puts a
 * stand-in in the place of the deleted Role. The record ends with the Quota, or when no namespace
 * has the role any more.
 */
import { shortList } from '../../../../common/explain/phrases.ts';
import type { RolePath } from '../../../../common/model/ids.ts';
import { memoizePair } from '../../../../common/model/memo.ts';
import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import { indexByBranch } from '../../../../common/model/rowsWithin.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { MAX_RECORDED_ROLES } from '../../../../common/schema/crd/quota.ts';
import {
  givenRoles,
  isDeletedRole,
  namedRoleOf,
  pathsByAge,
  type RoleRecord,
  type Roles,
} from '../../../../common/schema/givenRoles.ts';
import type { QuotaObject } from '../../../../common/schema/mezzoKinds.ts';
import { specsByPath } from '../../allocator/quotaCheck.ts';
import { hasLimits, NO_QUOTA } from '../../capacity/quotaValues.ts';
import { DEFAULT_ROLE, type RoleTable } from '../../capacity/roleTable.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';

/**
 * Returns the roles that some namespace has. If the operator may not read namespaces, every
 * namespace that a Role lists is taken to exist.
 */
const rolesInUse = memoizePair(
  (roles: Roles, namespaces: readonly KubeObject[]): readonly RolePath[] => {
    const given =
      namespaces.length > 0
        ? namespaces.flatMap((each) => givenRoles(roles, each.metadata.name, namedRoleOf(each)))
        : pathsByAge(roles)
            .flatMap((path) => roles.get(path)?.spec.namespaces ?? [])
            .flatMap((name) => givenRoles(roles, name, undefined));
    return [...new Set(given)].filter((path) => path !== DEFAULT_ROLE);
  },
);

/** Groups roles by their own path, and by that of each ancestor. */
const byBranch = indexByBranch((path: RolePath) => path);

/** Returns the Roles that a Quota records, by path. The record of a deleted Role stays where it is. */
export function decideRoleRecords(
  { spec, status }: QuotaObject,
  table: RoleTable,
  namespaces: readonly KubeObject[],
): readonly RoleRecord[] {
  const used = rolesInUse(table.permissions, namespaces);
  const deleted = deletedAmong(status?.roles ?? [], table).filter(({ path }) =>
    used.includes(path as RolePath),
  );
  const isLimited = (path: string) => hasLimits(specsByPath(table.specs).get(path) ?? NO_QUOTA);
  const nearest = (byBranch(used).get(spec.role) ?? []).filter(
    (path) => pathAndAncestors(path).find(isLimited) === spec.role,
  );
  const existing = nearest.flatMap((path): RoleRecord[] => {
    const role = table.roleOf.get(path);
    if (role === undefined || isDeletedRole(role)) return [];
    const { namespaces: listed, tiers } = role.spec;
    return [{ path, ...(listed && { namespaces: listed }), ...(tiers && { tiers }) }];
  });
  return [...deleted, ...existing]
    .slice(0, MAX_RECORDED_ROLES)
    .toSorted((left, right) => (left.path < right.path ? -1 : 1));
}

const deletedAmong = (records: readonly RoleRecord[], { roleOf }: RoleTable) =>
  records.filter(({ path }) => isDeletedRole(roleOf.get(path as RolePath)));

/** Returns the condition of a Quota that still limits the namespaces of a deleted Role. */
export function deletedRoleCondition(
  records: readonly RoleRecord[],
  table: RoleTable,
): ConditionValue | undefined {
  const paths = deletedAmong(records, table).map(({ path }) => `\`${path}\``);
  if (paths.length === 0) return undefined;
  const message = `the Role of ${shortList(paths)} is missing, but this Quota still limits the namespaces that had the role; create the Role again, give those namespaces another role, or delete this Quota`;
  return { type: 'Ready', status: 'False', reason: 'RoleNotFound', message };
}
