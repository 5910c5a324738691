import { NAMESPACE_ROLE } from '../../../common/model/guest.ts';
import { type RolePath, rolePath } from '../../../common/model/ids.ts';
import { memoize } from '../../../common/model/memo.ts';
import { allowsNamespace } from '../../../common/model/stages/names.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import type { CacheEvent } from '../runtime/cache.ts';
import type { World } from '../runtime/world.ts';
import { roleLabel } from '../tasks/buildTaskPod.ts';
import { namespaceFault } from './rolePermissions.ts';
import { DEFAULT_ROLE, type RoleTable, roleTableOf } from './roleTable.ts';

type Roles = RoleTable['roleOf'];

/** Returns the role that a Namespace names, as it is written there. */
export function namedRoleOf(namespace: KubeObject | undefined): string | undefined {
  const { labels, annotations } = namespace?.metadata ?? {};
  return (annotations?.[NAMESPACE_ROLE] ?? labels?.[NAMESPACE_ROLE])?.trim() || undefined;
}

/** Finds a role by its path, or by its form in a label. */
export const findRole = (roles: Roles, name: string): RolePath | undefined =>
  roles.has(rolePath(name)) ? rolePath(name) : pathsByLabel(roles).get(name);

const pathsByLabel = memoize(
  (roles: Roles) => new Map([...roles.keys()].map((path) => [roleLabel(path), path])),
);

/** The roles that list their namespaces, sorted by path, and the answers for each namespace. */
const listingsOf = memoize((roles: Roles) => ({
  restricted: [...roles]
    .flatMap(([path, { spec }]) => (spec.namespaces?.length ? { path, of: spec.namespaces } : []))
    .toSorted((left, right) => (left.path < right.path ? -1 : 1)),
  byNamespace: new Map<string, readonly RolePath[]>(),
}));

function rolesListing(roles: Roles, namespace: string): readonly RolePath[] {
  const { restricted, byNamespace } = listingsOf(roles);
  const paths =
    byNamespace.get(namespace) ??
    restricted.filter(({ of }) => allowsNamespace(of, namespace)).map(({ path }) => path);
  byNamespace.set(namespace, paths);
  return paths;
}

/**
 * Returns the roles that the platform team has given to a namespace: first the role that the
 * Namespace names, then those that list it in `spec.namespaces`, sorted by path.
 */
export function givenRoles(
  roles: Roles,
  namespace: string,
  namedRole: string | undefined,
): readonly RolePath[] {
  const listing = rolesListing(roles, namespace);
  const named = namedRole === DEFAULT_ROLE ? DEFAULT_ROLE : findRole(roles, namedRole ?? '');
  if (named === undefined || namespaceFault(roles.get(named), namespace)) return listing;
  return [named, ...listing.filter((path) => path !== named)];
}

/**
 * True if a namespace with these given roles may not start work in `*`. That role has no limit and
 * allows every tier, so it would be a way around the namespace's own roles.
 */
export const closesDefaultRole = (given: readonly RolePath[]): boolean =>
  given.length > 0 && !given.includes(DEFAULT_ROLE);

export type RoleSources = Pick<World, 'namespaces' | 'roles' | 'quotas'>;

/** Reads the Role objects in effect, by path. */
export const gatherRoles = ({ roles, quotas }: Pick<World, 'roles' | 'quotas'>): Roles =>
  roleTableOf(roles.list(), quotas.list()).roleOf;

/** A role that the Namespace names counts even if it is misspelt or deleted, so `*` stays closed. */
export function gatherGivenRoles(world: RoleSources, namespace: string): readonly RolePath[] {
  const named = namedRoleOf(world.namespaces.get({ name: namespace }));
  const given = givenRoles(gatherRoles(world), namespace, named);
  return given.length > 0 || named === undefined ? given : [rolePath(named.slice(0, 253))];
}

export const isNamedRoleChange = (event: CacheEvent<KubeObject>): boolean =>
  namedRoleOf(event.object) !== namedRoleOf(event.kind === 'modified' ? event.previous : undefined);
