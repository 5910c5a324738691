import { type RolePath, rolePath } from '../../../common/model/ids.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import {
  deletedRole,
  findRole,
  givenRoles,
  namedRoleOf,
} from '../../../common/schema/givenRoles.ts';
import type { RoleObject } from '../../../common/schema/mezzoKinds.ts';
import { type CacheEvent, versionsIn } from '../runtime/cache.ts';
import type { Source } from '../runtime/controller.ts';
import type { World } from '../runtime/world.ts';
import { isQuotaChange } from './changes.ts';
import { DEFAULT_ROLE, type RoleTable, roleTableOf, storedRole } from './roleTable.ts';

type Roles = RoleTable['roleOf'];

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

/**
 * Returns the role that `*` stands for in a namespace: its first given role, which also pays for its
 * other Pods. A role that the Namespace names counts even if it is misspelt or deleted, so that a
 * mistake lifts no limit.
 */
export function gatherNamespaceRole(world: RoleSources, namespace: string): RolePath {
  const named = namedRoleOf(world.namespaces.get({ name: namespace }));
  const roles = gatherRoles(world);
  const given = givenRoles(roles, namespace, named);
  if (given[0] !== undefined) return closesDefaultRole(given) ? given[0] : DEFAULT_ROLE;
  if (named === undefined) return DEFAULT_ROLE;
  return findRole(roles, named) ?? rolePath(named.slice(0, 253));
}

/**
 * Reports the stand-ins for deleted Roles as if they were Role objects. They come and go with the
 * records in the statuses of Quotas, of which the cache of Roles reports nothing.
 */
export const deletedRoleEvents = ({
  roles,
  quotas,
}: Pick<World, 'roles' | 'quotas'>): Source<CacheEvent<RoleObject>> => ({
  subscribe: (handler) =>
    quotas.subscribe((event) => {
      const [before = [], after = []] = versionsIn(event).map((quota) => quota?.status?.roles);
      if (before.length + after.length === 0 || !isQuotaChange(event)) return;
      const table = roleTableOf(roles.list(), quotas.list());
      const standIns = (records: typeof before) =>
        records.filter(({ path }) => !storedRole(table, path)).map(deletedRole);
      for (const object of standIns(before))
        handler({ kind: 'deleted', object, learntFrom: 'watch' });
      for (const object of standIns(after)) handler({ kind: 'added', object });
    }),
});

export const isNamedRoleChange = (event: CacheEvent<KubeObject>): boolean =>
  namedRoleOf(event.object) !== namedRoleOf(event.kind === 'modified' ? event.previous : undefined);
