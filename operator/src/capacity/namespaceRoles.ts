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

/** Reads the Role objects in effect, by path. */
export const gatherRoles = (world: Pick<World, 'roles' | 'quotas'>): Roles =>
  gatherRoleTable(world).roleOf;

/** Does not: show the present statuses of the Roles, so that their writes cost nothing here. */
export const gatherTenancy = (world: RoleSources): Tenancy =>
  tenancyOf(gatherRoleTable(world).permissions, world.namespaces.list());

/** Returns the role that `*` stands for in a namespace. */
export const gatherNamespaceRole = (world: RoleSources, name: string): RolePath =>
  roleOfNamespace(gatherRoles(world), name, namedRoleOf(world.namespaces.get({ name })));

/** True if a change may have opened or closed the role for the namespace. */
export type AccessChange = (namespace: string, role: string) => boolean;

const topOf = (role: string) => pathAndAncestors(role).at(-1);

/** Reports each change of a Role or a Namespace that can alter the answers of `decideAccess`. */
export const accessChanges = (world: RoleSources): Source<AccessChange> => ({
  subscribe(handler) {
    const seeRole = (event: CacheEvent<RoleObject>): void => {
      const [before, after] = versionsIn(event).map((role) => role && (role.spec.namespaces ?? []));
      if (equalJson(before, after)) return;
      const [listed, top] = [[before ?? [], after ?? []].flat(), topOf(event.object.spec.path)];
      handler(
        (namespace, role) =>
          topOf(role) === top || (listed.length > 0 && allowsNamespace(listed, namespace)),
      );
    };
    const seeNamespace = (event: CacheEvent<KubeObject>): void => {
      const [before, after] = versionsIn(event).map(claimOf);
      if (before === after && !isNamedRoleChange(event)) return;
      const { name } = event.object.metadata;
      const isShared = (role: string): boolean =>
        world.namespaces
          .list()
          .some((other) => other.metadata.name !== name && claimOf(other) === role);
      const tops = [before ?? [], after ?? []]
        .flat()
        .filter((role) => role !== '*' && !isShared(role))
        .map((role) => topOf(findRole(gatherRoles(world), role) ?? role));
      handler(
        (namespace, role) => namespace === name || (tops.length > 0 && tops.includes(topOf(role))),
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
 * Reports the stand-ins for deleted Roles as if they were Role objects. They come and go with the
 * records in the statuses of Quotas, of which the cache of Roles reports nothing.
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
