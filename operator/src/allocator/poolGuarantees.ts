import type { RolePath } from '../../../common/model/ids.ts';
import { entryOf, memoize } from '../../../common/model/memo.ts';
import { amountOf, type Resources } from '../../../common/model/resources.ts';
import { parentPath, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { keptOnTainted } from './backing.ts';
import { type ClusterRoom, type GuaranteeHold, guaranteeRoomOf } from './guaranteeCheck.ts';
import { KeptGuarantees } from './keptGuarantees.ts';
import { type PoolDues, poolDues } from './poolDues.ts';
import type { Backing, RoleSpec } from './types.ts';
import { guaranteedRoles, type UnmetResource } from './unmetGuarantees.ts';

/** A task or an offer. Without `pool`, only the bounds that hold in every pool are found. */
export interface Asker {
  readonly role: RolePath;
  readonly pool: string | undefined;
  readonly backing: Backing;
  readonly isPreemptible: boolean;
}

interface Bound extends GuaranteeHold {
  readonly amount: number;
}

const namesInPools = ({ pools = [] }: RoleSpec): readonly string[] =>
  pools.flatMap(({ guarantees }) => Object.keys(guarantees));

/** Returns the resources whose guarantees in pools meet a guarantee or a limit of the cluster. */
export const linkedResources = memoize((roles: readonly RoleSpec[]): readonly string[] => {
  const { specs, resourceNames } = guaranteedRoles(roles);
  const isLimitedAbove = (role: string, name: string): boolean =>
    pathAndAncestors(role).some(
      (path) => path !== role && specs.get(path)?.limits[name] !== undefined,
    );
  const names = roles.flatMap((role) =>
    namesInPools(role).filter((name) => resourceNames.has(name) || isLimitedAbove(role.path, name)),
  );
  return [...new Set(names)].sort();
});

/** Adds guarantees of 0, so that `guaranteedRoles` includes the roles with one in a pool. */
export const withPoolHolders = memoize((roles: readonly RoleSpec[]): readonly RoleSpec[] =>
  roles.map((role) => {
    const zeros = Object.fromEntries(namesInPools(role).map((name) => [name, 0]));
    return { ...role, guarantees: { ...zeros, ...role.guarantees } };
  }),
);

/** A pool keeps its room free even for a role that has reached a limit of the cluster. */
const withUnlimitedHolders = memoize((roles: readonly RoleSpec[]): readonly RoleSpec[] => {
  const holders = roles.filter((role) => namesInPools(role).length > 0);
  const paths = new Set<string>(holders.flatMap(({ path }) => pathAndAncestors(path)));
  return withPoolHolders(roles).map((role) =>
    paths.has(role.path) ? { ...role, limits: {} } : role,
  );
});

/**
 * Applies the guarantees of pools to the whole cluster: what a role has unmet in the cluster is at
 * least what the pools keep for it (`poolDues`). That room stays free below the cluster limits of
 * its ancestors, and backs no other role's cluster guarantee. Tasks and offers both use this class,
 * beside the checks of the cluster and of their own pool. An instance describes one moment.
 */
export class PoolGuarantees {
  readonly #cluster: ClusterRoom;
  readonly #pools: readonly ClusterRoom[];
  readonly #figures = new Map<string, Figures>();
  readonly #bounds = new Map<string, readonly Bound[]>();

  constructor(cluster: ClusterRoom, pools: readonly ClusterRoom[]) {
    this.#cluster = cluster;
    this.#pools = pools;
  }

  /** Returns the guarantee that prevents the role from taking `extra`, or null. */
  blocking(asker: Asker, extra: Resources): GuaranteeHold | null {
    const isExceeded = ({ resource, amount }: Bound) => amountOf(extra, resource) > amount;
    return this.boundsFor(asker).find(isExceeded) ?? null;
  }

  /** Returns the most that the role may take. No bound is below its guarantee room in the pool. */
  boundsFor(asker: Asker): readonly Bound[] {
    const { role, pool, backing, isPreemptible } = asker;
    return entryOf(this.#bounds, `${role} ${pool} ${backing} ${isPreemptible}`, () =>
      linkedResources(this.#cluster.consumption.roles).flatMap((resource) => {
        const guaranteeRooms = this.#pools
          .filter(({ consumption }) => pool === undefined || consumption.pool === pool)
          .map((room) => guaranteeRoomOf(room, role, resource));
        return [...this.#belowLimits(asker, resource), ...this.#inHeadroom(asker, resource)].map(
          (bound) => ({ ...bound, amount: Math.max(bound.amount, ...guaranteeRooms) }),
        );
      }),
    );
  }

  /** A role may spend a limit in any pool, so its own guarantees keep nothing from it here. */
  #belowLimits(asker: Asker, resource: string): readonly Bound[] {
    const figures = this.#figuresFor('limits', resource);
    if (figures.dues.total === 0) return [];
    const { guaranteeRoom, levels } = walk(figures, { ...asker, pool: undefined });
    return levels.flatMap(({ path, held }, at) => {
      const left = figures.written.limitLeft(path) - held;
      if (held === 0 || left === Number.POSITIVE_INFINITY) return [];
      const [other] = unmetBeside(figures.kept.unmet, asker.role, at + 1);
      if (other === undefined) return [];
      const role = figures.kept.unmet.holderIn(other);
      return { role, resource, limitOf: path, amount: Math.max(guaranteeRoom, left) };
    });
  }

  /** Each pool keeps its own room, so only another role's cluster guarantee needs this bound. */
  #inHeadroom(asker: Asker, resource: string): readonly Bound[] {
    const { free, tainted } = this.#cluster;
    const { backing } = asker;
    const excess = amountOf(tainted?.excess ?? {}, resource);
    if (backing === 'none' || (backing === 'tainted' && excess <= 0)) return [];
    const figures = this.#figuresFor(backing, resource);
    const others = unmetBeside(figures.written, asker.role);
    if (others[0] === undefined || figures.dues.total === 0) return [];
    const role = figures.written.holderIn(others[0]);
    const { guaranteeRoom, held: inTree } = walk(figures, asker);
    // What a pool has lent comes back in that pool, so no free room elsewhere stands in for it.
    const unmet = others.reduce((sum, other) => sum + figures.written.of(other), 0);
    const held = Math.min(
      inTree,
      figures.dues.idle + (asker.isPreemptible ? unlentTo(figures.inCluster, asker.role) : unmet),
    );
    const kept =
      backing === 'untainted'
        ? held
        : keptOnTainted(held, amountOf(free, resource), excess + figures.dues.total);
    const left = amountOf(backing === 'untainted' ? free : (tainted?.free ?? {}), resource) - kept;
    return kept > 0 ? [{ role, resource, amount: Math.max(guaranteeRoom, left) }] : [];
  }

  #figuresFor(purpose: Parameters<typeof poolDues>[2], resource: string): Figures {
    return entryOf(this.#figures, `${purpose} ${resource}`, () => {
      const { consumption } = this.#cluster;
      const dues = poolDues(this.#pools, resource, purpose);
      const rolesOf = purpose === 'limits' ? withPoolHolders : withUnlimitedHolders;
      const raised = { ...consumption, roles: rolesOf(consumption.roles) };
      const kept = new KeptGuarantees(raised, resource, dues.floorOf);
      const inCluster = new KeptGuarantees(consumption, resource);
      return { dues, kept, inCluster, written: inCluster.unmet };
    });
  }
}

interface Figures {
  readonly dues: PoolDues;
  /** The cluster's guarantees with the dues of the pools, and without them. */
  readonly kept: KeptGuarantees;
  readonly inCluster: KeptGuarantees;
  readonly written: UnmetResource;
}

/** Returns the unmet guarantees of other branches that are not lent to the role's preemptible tasks. */
const unlentTo = (kept: KeptGuarantees, role: string): number =>
  pathAndAncestors(role).reduce(
    (sum, path) => sum + kept.below(parentPath(path), path, true),
    kept.below(role, undefined, true),
  );

/**
 * Walks from the role to the top. Returns its guarantee room, and what is kept from it up to each
 * level.
 */
function walk({ dues, kept, written }: Figures, { role, pool, isPreemptible }: Asker) {
  const levels: { path: string; held: number }[] = [];
  let [guaranteeRoom, limitRoom, unmet, own] = [0, Number.POSITIVE_INFINITY, 0, 0];
  let below: string | undefined;
  const keptUpTo = kept.upwards(isPreemptible);
  for (const path of pathAndAncestors(role)) {
    const held = keptUpTo(path, own);
    unmet += kept.unmet.below(path) - (below === undefined ? 0 : kept.unmet.of(below));
    // What other pools keep for this role stays kept, whatever the role takes here.
    own = pool === undefined ? 0 : Math.max(0, dues.outside(pool, path) - unmet);
    unmet += own;
    guaranteeRoom = Math.max(
      guaranteeRoom,
      Math.min(written.guaranteeLeft(path) - unmet, limitRoom),
    );
    limitRoom = Math.min(limitRoom, written.limitLeft(path) - unmet);
    levels.push({ path, held });
    below = path;
  }
  return { guaranteeRoom, levels, held: keptUpTo(undefined, own) };
}

/** Returns the other branches with an unmet guarantee, nearest first and at most `levels` levels up. */
function unmetBeside(unmet: UnmetResource, role: string, levels?: number): readonly string[] {
  const chain: readonly string[] = pathAndAncestors(role);
  return [role, ...chain.map((path) => parentPath(path))]
    .slice(0, levels)
    .flatMap((path) => unmet.childrenOf(path))
    .filter((child) => !chain.includes(child) && unmet.of(child) > 0);
}
