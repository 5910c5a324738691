/**
 * Which roles a namespace may use. Tenants write the role on their own jobs and Pods, so that name
 * proves nothing. Only what administrators write counts: a Role's `spec.namespaces`, and the role that
 * a Namespace names.
 *
 * Suppose that the namespace `shop` names `eng`, `search` names `eng/search`, and nobody has `misc`:
 *
 *     namespace        eng      eng/web   eng/search   misc and *
 *     shop             open     open      closed       closed
 *     search           closed   closed    open         closed
 *     without a role   closed   closed    closed       open
 */
import { type RolePath, rolePath } from '../model/ids.ts';
import { lazy, memoize } from '../model/memo.ts';
import { pathAndAncestors } from '../model/rolePaths.ts';
import { allowsNamespace, STAGE_LABEL } from '../model/stages/names.ts';
import type { KubeObject } from '../ports/kubeApi.ts';
import { findRole, givenRoles, namedRoleOf, type Roles } from './givenRoles.ts';
import type { RoleObject } from './mezzoKinds.ts';

const DEFAULT_ROLE = rolePath('*');

type Namespace = Pick<KubeObject, 'metadata'>;

/** The objects that decide which namespace may use which role. */
export interface Tenancy {
  readonly roles: Roles;
  /** The role that each Namespace names, as it is written there. */
  readonly named: ReadonlyMap<string, string>;
  /** Returns the roles that were given to a namespace, and the roles above those. */
  readonly taken: () => Readonly<Record<'given' | 'above', ReadonlySet<string>>>;
}

/**
 * Returns the role that a Namespace closes to others. A user chooses the role of a Stage, so the
 * namespace of a Stage closes none.
 */
export const claimOf = (namespace: Namespace | undefined): string | undefined =>
  namespace?.metadata.labels?.[STAGE_LABEL] === undefined ? namedRoleOf(namespace) : undefined;

/** The lists are the keys of a cache, so pass the same ones until they change. */
export const tenancyOf = (roles: Roles, namespaces: readonly Namespace[]): Tenancy =>
  tenanciesOf(namespaces)(roles);

const tenanciesOf = memoize((namespaces: readonly Namespace[]) => {
  const named = new Map<string, string>();
  const claimed = new Set(namespaces.flatMap((namespace) => claimOf(namespace) ?? []));
  for (const namespace of namespaces) {
    const role = namedRoleOf(namespace);
    if (role !== undefined) named.set(namespace.metadata.name, role);
  }
  return memoize((roles: Roles) => ({ roles, named, taken: lazy(() => takenOf(roles, claimed)) }));
});

function takenOf(roles: Roles, claimed: ReadonlySet<string>): ReturnType<Tenancy['taken']> {
  const given = new Set([
    ...Array.from(claimed, (name) => findRole(roles, name) ?? name),
    ...[...roles].flatMap(([path, { spec }]) => (spec.namespaces?.length ? path : [])),
  ]);
  given.delete(DEFAULT_ROLE);
  return { given, above: new Set([...given].flatMap(pathAndAncestors)) };
}

/**
 * Returns the role that `*` stands for in a namespace: its first given role, which also pays for its
 * other Pods. A role that the Namespace names counts even if it is misspelt or deleted, so that a
 * mistake lifts no limit.
 */
export function roleOfNamespace(roles: Roles, namespace: string, named?: string): RolePath {
  const given = givenRoles(roles, namespace, named);
  if (given[0] !== undefined) return given.includes(DEFAULT_ROLE) ? DEFAULT_ROLE : given[0];
  if (named === undefined) return DEFAULT_ROLE;
  return findRole(roles, named) ?? rolePath(named.slice(0, 253));
}

/**
 * - `open`: the namespace may start work in the role.
 * - `closed`: it may not, but work that already runs there keeps what it has (its allowance).
 * - `excluded`: the Role lists only other namespaces. It pays for none of this namespace's Pods.
 */
export type RoleAccess = 'open' | 'closed' | 'excluded';

/** Does not: check that the role exists. */
export function decideAccess(tenancy: Tenancy, namespace: string, role: string): RoleAccess {
  const { roles } = tenancy;
  const listed = roles.get(rolePath(role))?.spec.namespaces;
  if (listed?.length) return allowsNamespace(listed, namespace) ? 'open' : 'excluded';
  const named = tenancy.named.get(namespace);
  const namedPath = named && (findRole(roles, named) ?? named);
  // The nearest role that was given to anybody decides.
  for (const path of pathAndAncestors(role)) {
    const owners = roles.get(rolePath(path))?.spec.namespaces;
    if (owners?.length) return allowsNamespace(owners, namespace) ? 'open' : 'closed';
    if (path === namedPath) return 'open';
    if (tenancy.taken().given.has(path)) return 'closed';
  }
  // A role that nobody has is like `*`: it would be a way around the namespace's own limit. A role
  // above a given one holds the limit and the guarantee of another team.
  const hasRole = roleOfNamespace(roles, namespace, named) !== DEFAULT_ROLE;
  return hasRole || tenancy.taken().above.has(role) ? 'closed' : 'open';
}

/** True if the Role's status was last written by a release that left roles open to all namespaces. */
export const isUnguarded = (role: RoleObject | undefined): boolean =>
  (role?.status?.observedGeneration ?? 0) > 0 && role?.status?.guarded !== true;
