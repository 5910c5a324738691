// Reads from the caches which namespaces may use which roles, and reports the changes that can
// alter that, so that controllers check the affected work again.

import { equalJson } from '../../../common/model/hash.ts';
import type { RolePath } from '../../../common/model/ids.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { allowsNamespace } from '../../../common/model/stages/names.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { deletedRole, findRole, namedRoleOf } from '../../../common/schema/givenRoles.ts';
import type { RoleObject } from '../../../common/schema/mezzoKinds.ts';
import {
  claimOf,
  roleOfNamespace,
  type Tenancy,
  tenancyOf,
} from '../../../common/schema/roleAccess.ts';
import { type CacheEvent, versionsIn } from '../runtime/cache.ts';
import type { Source } from '../runtime/controller.ts';
import type { World } from '../runtime/world.ts';
import { isQuotaChange } from './changes.ts';
import { gatherRoleTable, type RoleTable, storedRole } from './roleTable.ts';

type Roles = RoleTable['roleOf'];

export type RoleSources = Pick<World, 'namespaces' | 'roles' | 'quotas'>;

/** Reads the Role objects by path, including the stand-ins for deleted ones (see below). */
export const gatherRoles = (world: Pick<World, 'roles' | 'quotas'>): Roles =>
  gatherRoleTable(world).roleOf;

/**
 * Returns the input of `decideAccess`. The statuses of its Roles may be stale, so that a write of a
 * status does not make it be computed again.
 */
export const gatherTenancy = (world: RoleSources): Tenancy =>
  tenancyOf(gatherRoleTable(world).permissions, world.namespaces.list());

/** Returns the role that `*` stands for in a namespace. */
export const gatherNamespaceRole = (world: RoleSources, name: string): RolePath =>
  roleOfNamespace(gatherRoles(world), name, namedRoleOf(world.namespaces.get({ name })));

/** Tests whether one change may have opened or closed this role to this namespace. */
export type AccessChange = (namespace: string, role: string) => boolean;

const topLevelRoleOf = (role: string) => pathAndAncestors(role).at(-1);

/** Reports each change of a Role or a Namespace that can alter the answers of `decideAccess`. */
export const accessChanges = (world: RoleSources): Source<AccessChange> => ({
  subscribe(handler) {
    const seeRole = (event: CacheEvent<RoleObject>): void => {
      const [before, after] = versionsIn(event).map((role) => role && (role.spec.namespaces ?? []));
      if (equalJson(before, after)) return;
      // The change affects the whole tree of the role, and all roles for the namespaces that it lists.
      const listed = [before ?? [], after ?? []].flat();
      const top = topLevelRoleOf(event.object.spec.path);
      handler(
        (namespace, role) =>
          topLevelRoleOf(role) === top || (listed.length > 0 && allowsNamespace(listed, namespace)),
      );
    };
    const seeNamespace = (event: CacheEvent<KubeObject>): void => {
      // A Namespace that names a role closes it to others, and `claimOf` returns that role.
      // The namespace of a Stage closes none, so only `isNamedRoleChange` sees its change.
      const [before, after] = versionsIn(event).map(claimOf);
      if (before === after && !isNamedRoleChange(event)) return;
      const { name } = event.object.metadata;
      const isNamedByAnother = (role: string): boolean =>
        world.namespaces
          .list()
          .some((other) => other.metadata.name !== name && claimOf(other) === role);
      // The change affects this namespace, and the trees of the roles that only it names or named.
      const tops = [before ?? [], after ?? []]
        .flat()
        .filter((role) => role !== '*' && !isNamedByAnother(role))
        .map((role) => topLevelRoleOf(findRole(gatherRoles(world), role) ?? role));
      handler(
        (namespace, role) =>
          namespace === name || (tops.length > 0 && tops.includes(topLevelRoleOf(role))),
      );
    };
    const stops = [
      world.roles.subscribeToChanges(seeRole),
      deletedRoleEvents(world).subscribe(seeRole),
      world.namespaces.subscribeToChanges(seeNamespace),
    ];
    return () => stops.forEach((stop) => stop());
  },
});

/**
 * A deleted Role stays in effect as a stand-in while the status of a Quota records it, so that the
 * deletion lifts no limit. The cache of Roles knows nothing of stand-ins. This source reports their
 * coming and going as if they were Role objects.
 */
export const deletedRoleEvents = (
  world: Pick<World, 'roles' | 'quotas'>,
): Source<CacheEvent<RoleObject>> => ({
  subscribe: (handler) =>
    world.quotas.subscribe((event) => {
      const [before = [], after = []] = versionsIn(event).map((quota) => quota?.status?.roles);
      if (before.length + after.length === 0 || !isQuotaChange(event)) return;
      const table = gatherRoleTable(world);
      const standIns = (records: typeof before) =>
        records.filter(({ path }) => !storedRole(table, path)).map(deletedRole);
      for (const object of standIns(before))
        handler({ kind: 'deleted', object, learntFrom: 'watch' });
      for (const object of standIns(after)) handler({ kind: 'added', object });
    }),
});

export const isNamedRoleChange = (event: CacheEvent<KubeObject>): boolean =>
  namedRoleOf(event.object) !== namedRoleOf(event.kind === 'modified' ? event.previous : undefined);
