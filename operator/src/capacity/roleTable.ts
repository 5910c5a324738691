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
  /** Includes a stand-in for each deleted Role whose Quota still limits a namespace. Unordered. */
  readonly roleOf: ReadonlyMap<RolePath, RoleObject>;
  /** Like `roleOf`, but a new status or Quota leaves it the same object. Read only the specs in it. */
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

/**
 * The default role, for namespaces that were given no roles. It needs no Role object, and has
 * weight 1 and no quota.
 */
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
 * broken by name. An object cache returns the same list until its contents change, so the lists are
 * the keys.
 */
export const roleTableOf = memoizePair(
  (roles: readonly RoleObject[], quotas: readonly QuotaObject[]) => {
    const table = updateLatest(roles, quotas) ?? joinByPath(roles, quotas);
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
 * Enters new and changed objects into the latest table. Deletions, shadowed objects and stand-ins
 * affect other objects too, so it leaves those to `joinByPath`.
 */
function updateLatest(roles: readonly RoleObject[], quotas: readonly QuotaObject[]) {
  const ofRoles = latest && changedRows(latest.roles, roles, objectName);
  const ofQuotas = latest && changedRows(latest.quotas, quotas, objectName);
  return ofRoles && ofQuotas?.reduce(withQuota, ofRoles.reduce(withRole, latest?.table));
}

function withRole(table: RoleTable | undefined, [before, role]: RowChange<RoleObject>) {
  const path = rolePath(role.spec.path);
  const roleOf = table && withVersion(table.roleOf, path, [before, role]);
  if (!table || !roleOf) return undefined;
  if (equalJson(before?.spec, role.spec)) return { ...table, roleOf };
  const above = pathAndAncestors(path).filter((each) => table.withoutRole.has(each));
  const next = { ...table, roleOf, permissions: roleOf };
  return [path, ...above.map(rolePath)].reduce(withSpec, next);
}

function withQuota(table: RoleTable | undefined, [before, quota]: RowChange<QuotaObject>) {
  const path = rolePath(quota.spec.role);
  const quotaOf = table && withVersion(table.quotaOf, path, [before, quota]);
  if (!table || !quotaOf || quotaOf === table.quotaOf) return quotaOf && table;
  const [former = [], records = []] = [before?.status?.roles, quota.status?.roles];
  const hasBlockingPod = [...former, ...records].some((record) => !storedRole(table, record.path));
  if (hasBlockingPod && !equalJson(former, records)) return undefined;
  // New `specs` would make every reader compute again what follows from them.
  const isSame = before && equalJson(quotaInEffect(before), quotaInEffect(quota));
  return isSame ? { ...table, quotaOf } : withSpec({ ...table, quotaOf }, path);
}

/** Enters an object if it has its path. Returns undefined if it may gain or lose it to another. */
function withVersion<T extends Policy>(
  winners: ReadonlyMap<RolePath, T>,
  path: RolePath,
  [before, now]: RowChange<T>,
): ReadonlyMap<RolePath, T> | undefined {
  const isDeleted = before?.metadata.deletionTimestamp !== now.metadata.deletionTimestamp;
  if (isDeleted || byAge(before ?? now, now) !== 0) return undefined;
  if (winners.get(path) === before) return patched(winners, [path], () => now);
  return equalJson(before?.spec, now.spec) ? winners : undefined;
}

/** Derives the spec of one path again. */
function withSpec(table: RoleTable, path: RolePath): RoleTable {
  let { specs, withoutRole } = table;
  const lacksRole = table.quotaOf.has(path) && !storedRole(table, path) && !isKnown(table, path);
  if (lacksRole !== withoutRole.has(path))
    withoutRole = new Set([...withoutRole, path].filter((each) => lacksRole || each !== path));
  const at = countWhile(specs, (spec) => spec.path < path);
  const spec = specOf({ ...table, withoutRole }, path);
  specs = specs.toSpliced(at, specs[at]?.path === path ? 1 : 0, spec);
  return { ...table, specs, withoutRole };
}

function joinByPath(roles: readonly RoleObject[], quotas: readonly QuotaObject[]): RoleTable {
  const shadowed = new Map<string, string>();
  const existing = firstByPath(roles, (role) => role.spec.path, 'Role', shadowed);
  const quotaOf = firstByPath(quotas, (quota) => quota.spec.role, 'Quota', shadowed);
  const roleOf = withDeletedRoles(existing, quotaOf.values());
  const paths = new Set<RolePath>([DEFAULT_ROLE, ...roleOf.keys(), ...quotaOf.keys()]);
  const withoutRole = new Set<string>(quotaOf.keys().filter((path) => !existing.has(path)));
  for (const role of withoutRole.size > 0 ? [DEFAULT_ROLE, ...existing.keys()] : [])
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
  const [role, values] = [table.roleOf.get(path), quotaInEffect(table.quotaOf.get(path))];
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

/** Returns the roles for the division into shares. A limit there would let reclaim evict the excess. */
export const withoutRefusedLimits = memoize((specs: readonly RoleSpec[]): readonly RoleSpec[] =>
  specs.some(({ fault }) => fault)
    ? specs.map((spec) => (spec.fault ? { ...spec, limits: {}, tierLimits: {}, pools: [] } : spec))
    : specs,
);

/** Adds the operator's setting for the top-level roles to the specs of a role table. */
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
