import { groupBy } from '../model/groupBy.ts';
import { NAMESPACE_ROLE } from '../model/guest.ts';
import { type RolePath, rolePath } from '../model/ids.ts';
import { entryOf, memoize } from '../model/memo.ts';
import { comparePaths, roleLabel } from '../model/rolePaths.ts';
import { ALL_STAGES, allowsNamespace } from '../model/stages/names.ts';
import type { KubeObject } from '../ports/kubeApi.ts';
import type { QuotaObject, RoleObject } from './mezzoKinds.ts';

/** The Role objects in effect, by path. */
export type Roles = ReadonlyMap<RolePath, RoleObject>;

/** What the status of a Quota records of a Role, so that deleting the Role lifts no limit. */
export type RoleRecord = NonNullable<NonNullable<QuotaObject['status']>['roles']>[number];

const DELETED = { name: '', deletionTimestamp: '1970-01-01T00:00:00Z' };

/** Returns the stand-in for a deleted Role. It has the permissions of that Role, and nothing else. */
export const deletedRole = (record: RoleRecord): RoleObject => ({
  metadata: DELETED,
  spec: record,
});

export const isDeletedRole = (role: RoleObject | undefined): boolean => role?.metadata === DELETED;

/** Adds a stand-in for each Role that a Quota records, but that no longer exists. */
export function withDeletedRoles(
  roles: Roles,
  quotas: Iterable<{
    readonly status?: { readonly roles?: readonly RoleRecord[] | undefined } | undefined;
  }>,
): Roles {
  const all = new Map(roles);
  for (const { status } of quotas)
    for (const record of status?.roles ?? [])
      if (!all.has(rolePath(record.path))) all.set(rolePath(record.path), deletedRole(record));
  return all;
}

/** Returns the role that a Namespace names, as it is written there. */
export function namedRoleOf(
  namespace: Pick<KubeObject, 'metadata'> | undefined,
): string | undefined {
  const { labels, annotations } = namespace?.metadata ?? {};
  return (annotations?.[NAMESPACE_ROLE] ?? labels?.[NAMESPACE_ROLE])?.trim() || undefined;
}

/** Finds a role by its path, or by its form in a label. */
export const findRole = (roles: Roles, name: string): RolePath | undefined =>
  roles.has(rolePath(name)) ? rolePath(name) : pathsByLabel(roles).get(name);

/** Returns the paths, oldest Role first, then by name. Stand-ins come last. */
export const pathsByAge = memoize((roles: Roles): readonly RolePath[] =>
  Array.from(roles, ([path, { metadata }]) => ({
    path,
    age: `${metadata.creationTimestamp ?? '~'} ${metadata.name}`,
  }))
    .sort((left, right) => comparePaths(left.age, right.age))
    .map(({ path }) => path),
);

const pathsByLabel = memoize(
  (roles: Roles) => new Map(pathsByAge(roles).map((path) => [roleLabel(path), path])),
);

/** The roles by each entry of their `spec.namespaces`, and the answers for each namespace. */
const listingsOf = memoize((roles: Roles) => ({
  byEntry: groupBy(
    [...roles].flatMap(([path, { spec }]) =>
      (spec.namespaces ?? []).map((entry) => ({ path, entry })),
    ),
    ({ entry }) => entry,
  ),
  byNamespace: new Map<string, readonly RolePath[]>(),
}));

function rolesListing(roles: Roles, namespace: string): readonly RolePath[] {
  const { byEntry, byNamespace } = listingsOf(roles);
  return entryOf(byNamespace, namespace, () => {
    const listings = [namespace, ALL_STAGES]
      .filter((entry) => allowsNamespace([entry], namespace))
      .flatMap((entry) => byEntry.get(entry) ?? []);
    return [...new Set(listings.map(({ path }) => path))].sort();
  });
}

/**
 * Returns the roles that the platform team has given to a namespace: first the role that the
 * Namespace names, then those that list it in `spec.namespaces`, sorted by path. A deleted Role
 * that lists the namespace counts only while the namespace has no other role.
 */
export function givenRoles(
  roles: Roles,
  namespace: string,
  namedRole: string | undefined,
): readonly RolePath[] {
  const listing = rolesListing(roles, namespace);
  const found = namedRole === undefined ? undefined : findRole(roles, namedRole);
  const named = namedRole === '*' ? rolePath('*') : found;
  const existing = listing.filter((path) => !isDeletedRole(roles.get(path)));
  if (named === undefined || !allowsNamespace(roles.get(named)?.spec.namespaces ?? [], namespace))
    return existing.length > 0 ? existing : listing;
  return [named, ...existing.filter((path) => path !== named)];
}
