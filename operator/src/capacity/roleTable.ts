// Joins the Role and Quota objects by path into the table of roles that all decisions read.
// `joinByPath` builds the whole table. A cluster can have thousands of roles, so `patchLatest`
// first tries to patch the previous table. Both keep unchanged parts identical, because readers
// memoize on them.

import { changedRows, type RowChange } from '../../../common/model/changedRows.ts';
import { countWhile } from '../../../common/model/countWhile.ts';
import { equalJson } from '../../../common/model/hash.ts';
import { type RolePath, rolePath } from '../../../common/model/ids.ts';
import { memoize, memoizePair } from '../../../common/model/memo.ts';
import { comparePaths, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { sortedWithin } from '../../../common/model/rowsWithin.ts';
import { DEFAULT_SHARING, type Sharing } from '../../../common/model/sharing.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { isDeletedRole, withDeletedRoles } from '../../../common/schema/givenRoles.ts';
import type { QuotaObject, RoleObject } from '../../../common/schema/mezzoKinds.ts';
import { patched } from '../allocator/patchedMap.ts';
import { specsByPath } from '../allocator/quotaCheck.ts';
import type { RoleSpec } from '../allocator/types.ts';
import { objectName } from '../runtime/objectIndex.ts';
import type { ConditionValue } from '../runtime/rules/conditions.ts';
import type { World } from '../runtime/world.ts';
import { quotaInEffect, withoutGuarantees } from './quotaValues.ts';

/** Roles and quotas joined by path, as the allocator uses them. */
export interface RoleTable {
  /** Sorted by path. */
  readonly specs: readonly RoleSpec[];
  /**
   * Unordered. If a Role is deleted while its Quota still limits a namespace, a *stand-in* with the
   * Role's permissions stays here, so that the deletion lifts no limit.
   */
  readonly roleOf: ReadonlyMap<RolePath, RoleObject>;
  /** Like `roleOf`, but keeps its identity when only a status or a Quota changes. Read only the specs in it. */
  readonly permissions: ReadonlyMap<RolePath, RoleObject>;
  readonly quotaOf: ReadonlyMap<RolePath, QuotaObject>;
  /** Paths that have a Quota but no Role at or below them. These quotas hold no guarantee. */
  readonly withoutRole: ReadonlySet<string>;
  /**
   * Maps each shadowed object to the name of the object that shadows it. A shadowed object has no
   * effect, because an older object has the same path.
   */
  readonly shadowed: ReadonlyMap<string, string>;
}

/** The role of namespaces that were given none. Without objects, it has weight 1 and no quota. */
export const DEFAULT_ROLE: RolePath = rolePath('*');

/**
 * Returns the condition for an object that refers to an unknown role. Without a Role object, no job
 * or framework can use the role or its sub-roles.
 */
export const unknownRole = (table: RoleTable, path: string): ConditionValue | undefined =>
  isKnown(table, path) ? undefined : roleNotFound(path);

const isKnown = (table: RoleTable, path: string): boolean =>
  path === DEFAULT_ROLE ||
  sortedWithin(table.specs, path).some((spec) => storedRole(table, spec.path));

export function roleNotFound(path: string): ConditionValue {
  const message = `spec.role \`${path}\` does not exist, so no job or framework can use it; create a Role with spec.path \`${path}\`, or delete this object if the name is misspelt`;
  return { type: 'Ready', status: 'False', reason: 'RoleNotFound', message };
}

/**
 * Builds the role table. If two objects have the same path, the older object applies, and ties are
 * broken by name. It is memoized on the two lists, which a cache keeps until its contents change.
 */
export const roleTableOf = memoizePair(
  (roles: readonly RoleObject[], quotas: readonly QuotaObject[]) => {
    const table = patchLatest(roles, quotas) ?? joinByPath(roles, quotas);
    latest = { roles, quotas, table };
    return table;
  },
);

/** Returns the Role object of a path, but no stand-in. */
export function storedRole({ roleOf }: RoleTable, path: string): RoleObject | undefined {
  const role = roleOf.get(rolePath(path));
  return isDeletedRole(role) ? undefined : role;
}

let latest:
  | { roles: readonly RoleObject[]; quotas: readonly QuotaObject[]; table: RoleTable }
  | undefined;

/**
 * Patches the latest table with the new and changed objects. This function and its steps return
 * undefined if a change can affect other objects, as deletions, shadowed objects and stand-ins can.
 * The table must then be built anew.
 */
function patchLatest(roles: readonly RoleObject[], quotas: readonly QuotaObject[]) {
  if (latest === undefined) return undefined;
  const roleChanges = changedRows(latest.roles, roles, objectName);
  const quotaChanges = changedRows(latest.quotas, quotas, objectName);
  if (roleChanges === undefined || quotaChanges === undefined) return undefined;
  const withRoles = roleChanges.reduce<RoleTable | undefined>(withRole, latest.table);
  return quotaChanges.reduce(withQuota, withRoles);
}

function withRole(table: RoleTable | undefined, [before, role]: RowChange<RoleObject>) {
  if (table === undefined) return undefined;
  const path = rolePath(role.spec.path);
  const roleOf = withVersion(table.roleOf, path, [before, role]);
  if (roleOf === undefined) return undefined;
  if (equalJson(before?.spec, role.spec)) return { ...table, roleOf };
  // A Quota above that had no Role so far gets its guarantees now.
  const above = pathAndAncestors(path).filter((each) => table.withoutRole.has(each));
  const next = { ...table, roleOf, permissions: roleOf };
  return [path, ...above.map(rolePath)].reduce(withSpec, next);
}

function withQuota(table: RoleTable | undefined, [before, quota]: RowChange<QuotaObject>) {
  if (table === undefined) return undefined;
  const path = rolePath(quota.spec.role);
  const quotaOf = withVersion(table.quotaOf, path, [before, quota]);
  if (quotaOf === undefined) return undefined;
  if (quotaOf === table.quotaOf) return table;
  // Stand-ins are made from the Roles that a Quota's status records.
  const oldRecords = before?.status?.roles ?? [];
  const records = quota.status?.roles ?? [];
  const hasStandIn = [...oldRecords, ...records].some((record) => !storedRole(table, record.path));
  if (hasStandIn && !equalJson(oldRecords, records)) return undefined;
  const hasSameValues = before && equalJson(quotaInEffect(before), quotaInEffect(quota));
  return hasSameValues ? { ...table, quotaOf } : withSpec({ ...table, quotaOf }, path);
}

/**
 * Returns `winners`, the objects in effect by path, with the new version of one object. Returns
 * undefined if the change may alter which object wins a path.
 */
function withVersion<T extends Policy>(
  winners: ReadonlyMap<RolePath, T>,
  path: RolePath,
  [before, now]: RowChange<T>,
): ReadonlyMap<RolePath, T> | undefined {
  const hasOtherDeletionTime =
    before?.metadata.deletionTimestamp !== now.metadata.deletionTimestamp;
  const hasOtherAge = before !== undefined && byAge(before, now) !== 0;
  if (hasOtherDeletionTime || hasOtherAge) return undefined;
  // The object already wins this path, or it is new and the path is free.
  if (winners.get(path) === before) return patched(winners, [path], () => now);
  // A new status of a shadowed object changes nothing.
  return equalJson(before?.spec, now.spec) ? winners : undefined;
}

/** Derives the spec of one path again. */
function withSpec(table: RoleTable, path: RolePath): RoleTable {
  const lacksRole = table.quotaOf.has(path) && !storedRole(table, path) && !isKnown(table, path);
  let { withoutRole } = table;
  if (lacksRole && !withoutRole.has(path)) withoutRole = new Set([...withoutRole, path]);
  if (!lacksRole && withoutRole.has(path))
    withoutRole = new Set([...withoutRole].filter((each) => each !== path));
  const at = countWhile(table.specs, (spec) => spec.path < path);
  const replacedCount = table.specs[at]?.path === path ? 1 : 0;
  const specs = table.specs.toSpliced(at, replacedCount, specOf({ ...table, withoutRole }, path));
  return { ...table, specs, withoutRole };
}

function joinByPath(roles: readonly RoleObject[], quotas: readonly QuotaObject[]): RoleTable {
  const shadowed = new Map<string, string>();
  const existing = firstByPath(roles, (role) => role.spec.path, 'Role', shadowed);
  const quotaOf = firstByPath(quotas, (quota) => quota.spec.role, 'Quota', shadowed);
  const roleOf = withDeletedRoles(existing, quotaOf.values());
  const paths = new Set<RolePath>([DEFAULT_ROLE, ...roleOf.keys(), ...quotaOf.keys()]);
  const withoutRole = new Set<string>(quotaOf.keys().filter((path) => !existing.has(path)));
  // A Role below the path of a Quota is enough.
  if (withoutRole.size > 0)
    for (const role of [DEFAULT_ROLE, ...existing.keys()])
      for (const path of pathAndAncestors(role)) withoutRole.delete(path);
  const table = { roleOf, permissions: roleOf, quotaOf, withoutRole, shadowed };
  const former = latest?.table;
  const specs = [...paths].sort().map((path) => {
    // A path whose objects are the same keeps its spec, so that readers can skip it.
    const isSame =
      former?.withoutRole.has(path) === withoutRole.has(path) &&
      former.roleOf.get(path) === roleOf.get(path) &&
      former.quotaOf.get(path) === quotaOf.get(path);
    return (isSame && specsByPath(former.specs).get(path)) || specOf(table, path);
  });
  return { ...table, specs };
}

function specOf(table: Omit<RoleTable, 'specs'>, path: RolePath): RoleSpec {
  const role = table.roleOf.get(path);
  const values = quotaInEffect(table.quotaOf.get(path));
  return {
    path,
    weightMilli: Math.round((role?.spec.weight ?? 1) * 1000),
    ...(role?.spec.sorter === 'random' ? { sorter: 'random' as const } : {}),
    ...sharingOf(role),
    ...(table.withoutRole.has(path) ? withoutGuarantees(values) : values),
  };
}

function sharingOf(role: RoleObject | undefined): Pick<RoleSpec, 'sharing'> {
  if (role?.spec.sharing === undefined) return {};
  const {
    reclaim = DEFAULT_SHARING.reclaim,
    afterSeconds = DEFAULT_SHARING.afterMs / 1000,
    minRunSeconds = DEFAULT_SHARING.minRunMs / 1000,
    halfLifeSeconds,
  } = role.spec.sharing;
  return {
    sharing: {
      reclaim,
      afterMs: afterSeconds * 1000,
      minRunMs: minRunSeconds * 1000,
      ...(halfLifeSeconds && { halfLifeMs: halfLifeSeconds * 1000 }),
    },
  };
}

/**
 * Returns the roles from which fair shares are computed: without the limits of refused or
 * unreadable Quotas. Such a limit stops new tasks, but must not lower a share, or reclaim would
 * evict running tasks.
 */
export const withoutRefusedLimits = memoize((specs: readonly RoleSpec[]): readonly RoleSpec[] =>
  specs.some(({ fault }) => fault)
    ? specs.map((spec) => (spec.fault ? { ...spec, limits: {}, tierLimits: {}, pools: [] } : spec))
    : specs,
);

/** Adds the operator's setting for the top-level roles. They have no parent, so `*` carries it. */
export const withTopLevelSharing = (
  specs: readonly RoleSpec[],
  topLevelSharing: Sharing | undefined,
): readonly RoleSpec[] =>
  topLevelSharing === undefined ||
  (topLevelSharing.reclaim === 'Never' && !topLevelSharing.halfLifeMs)
    ? specs
    : specs.map((spec) => (spec.path === DEFAULT_ROLE ? { ...spec, topLevelSharing } : spec));

type Policy = RoleObject | QuotaObject;

function firstByPath<T extends Policy>(
  objects: readonly T[],
  pathOf: (object: T) => string,
  kind: string,
  shadowed: Map<string, string>,
): Map<RolePath, T> {
  const winners = new Map<RolePath, T>();
  for (const object of objects.toSorted(byAge)) {
    if (object.metadata.deletionTimestamp !== undefined) continue;
    const path = rolePath(pathOf(object));
    const winner = winners.get(path);
    if (winner === undefined) winners.set(path, object);
    else shadowed.set(`${kind}/${object.metadata.name}`, winner.metadata.name);
  }
  return winners;
}

export const byAge = ({ metadata: left }: KubeObject, { metadata: right }: KubeObject): number =>
  comparePaths(left.creationTimestamp ?? '', right.creationTimestamp ?? '') ||
  comparePaths(left.name, right.name);

type Policies = Pick<World, 'roles' | 'quotas'>;

export const gatherRoleTable = ({ roles, quotas }: Policies): RoleTable =>
  roleTableOf(roles.list(), quotas.list());

/** Returns the Quotas in effect for a role and its ancestors. */
export function quotasOver(world: Policies, role: string): QuotaObject[] {
  const { quotaOf } = gatherRoleTable(world);
  return pathAndAncestors(role).flatMap((path) => quotaOf.get(path as RolePath) ?? []);
}
