import {
  add,
  amountOf,
  capTo,
  max,
  min,
  type Resources,
  resources,
  sumOf,
  times,
} from '../../../common/model/resources.ts';
import { comparePaths, parentPath, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import type { RoleSpec } from '../allocator/types.ts';
import { type Claimant, divide } from './divide.ts';
import {
  type Bound,
  boundAfter,
  type CountedClass,
  countWithin,
  fill,
  mapBound,
  mergeClasses,
} from './taskClasses.ts';

export interface EntitlementInput {
  readonly roles: readonly RoleSpec[];
  readonly capacity: Resources;
  /** The running tasks, and the waiting instances that could run. */
  readonly demand: readonly CountedClass[];
  /** The running production tasks of each role, without its sub-roles. */
  readonly production: ReadonlyMap<string, Resources>;
  /** The reservations of each role, including its sub-roles. */
  readonly reserved: ReadonlyMap<string, Resources>;
  /** The resources that do not count in dominant shares. */
  readonly fairnessExclude: readonly string[];
}

/**
 * The bounds of a role, from the inside out. The base share is the part of the entitlement that the
 * role would have if its siblings wanted everything.
 */
export const COVERS = ['guaranteed', 'base', 'entitled'] as const;
export type Cover = (typeof COVERS)[number];

type ByCover<T> = { readonly [cover in Cover]: T };

const byCover = <T>(of: (cover: Cover) => T): ByCover<T> => ({
  guaranteed: of('guaranteed'),
  base: of('base'),
  entitled: of('entitled'),
});

export interface Entitlements {
  readonly input: EntitlementInput;
  /** The bounds of each role with its sub-roles, and of its own tasks under `ownPath`. */
  readonly ofBranch: ByCover<ReadonlyMap<string, Bound>>;
  /** The bounds of each `ownPath`, with what related roles cannot use in whole tasks. */
  readonly ofTasks: ByCover<ReadonlyMap<string, Bound>>;
}

/** A role's own tasks compete with its children as one more child, as in the allocator. */
export const ownPath = (role: string): string => `${role}/.`;

interface Branch extends Claimant {
  readonly path: string;
  readonly floors: readonly [fixed: Resources, guaranteed: Resources];
  readonly guarantees: Resources;
  readonly children: readonly Branch[];
  /** Set for the branch of a role's own tasks. */
  readonly classes?: readonly CountedClass[];
}

/**
 * Divides the cluster from the root down. At each level, production tasks and reservations come
 * first, because they are never reclaimed. Then follow guarantees as far as they are wanted, and
 * weighted dominant shares up to demand and limits.
 * Guarantees: the result does not depend on which preemptible tasks run, nor on reclaim policies.
 */
export function decideEntitlements(input: EntitlementInput): Entitlements {
  const { capacity, fairnessExclude } = input;
  const tops = branchesOf(input);
  const total = resources(
    mapBound(capacity, (all, name) => (fairnessExclude.includes(name) ? 0 : all)),
  );
  const ofBranch = byCover(() => new Map<string, Bound>());
  const descend = (branches: readonly Branch[], parent: ByCover<Bound>): void => {
    const insatiable = branches.map(({ weightMilli, floors, demand }) => ({
      weightMilli,
      floors,
      demand: mapBound(demand, (_amount, name) => amountOf(capacity, name)),
    }));
    const parts = byCover((cover) =>
      cover === 'base'
        ? divide(parent.base, insatiable, {})
        : divide(parent[cover], branches, total),
    );
    for (const [at, { path, guarantees, children }] of branches.entries()) {
      const { guaranteed, base, entitled } = byCover((cover) => parts[cover][at] as Bound);
      const bounds = {
        guaranteed: max(guaranteed, guarantees),
        base: mapBound(base, (amount, name) => Math.min(amount, amountOf(entitled, name))),
        entitled,
      };
      for (const cover of COVERS) ofBranch[cover].set(path, bounds[cover]);
      if (children.length > 0) descend(children, { ...bounds, base });
    }
  };
  descend(tops, { guaranteed: {}, base: capacity, entitled: capacity });
  // A base share is not widened, because it must not hold against a sibling's base share.
  const ofTasks = byCover((cover) =>
    cover === 'base' ? ofBranch.base : inWholeTasks(tops, ofBranch[cover]),
  );
  return { input, ofBranch, ofTasks };
}

/** Builds the tree of the roles that have demand or reservations, and returns its top level. */
function branchesOf(input: EntitlementInput): readonly Branch[] {
  const specs = new Map(input.roles.map((spec): [string, RoleSpec] => [spec.path, spec]));
  const classesOf = Map.groupBy(mergeClasses(input.demand), ({ role }): string => role);
  const paths = new Set([...classesOf.keys(), ...input.reserved.keys()].flatMap(pathAndAncestors));
  const childrenOf = Map.groupBy([...paths].sort(comparePaths), parentPath);

  function ownBranch(role: string, wanted: readonly CountedClass[]): Branch {
    const above = pathAndAncestors(role).flatMap((path) => specs.get(path) ?? []);
    const classes = wanted.map((taskClass) => withinLimits(taskClass, above, input));
    const fixed = input.production.get(role) ?? {};
    const ofTiers = Array.from(
      Map.groupBy(classes, ({ tier }) => tier),
      ([tier, inTier]) =>
        above.reduce(
          (sum, { tierLimits }) => capTo(sum, tierLimits?.[tier] ?? {}),
          sumOf(inTier.map((it) => times(it.resources, it.count))),
        ),
    );
    const demand = max(fixed, sumOf(ofTiers));
    const floors = [fixed, fixed] as const;
    const path = ownPath(role);
    return { path, weightMilli: 1000, guarantees: {}, children: [], demand, floors, classes };
  }

  function branchOf(path: string): Branch {
    const { weightMilli = 1000, guarantees = {}, limits = {} } = specs.get(path) ?? {};
    const own = classesOf.get(path);
    const children = (childrenOf.get(path) ?? []).map(branchOf);
    if (own !== undefined) children.push(ownBranch(path, own));
    const sum = (of: (child: Branch) => Resources) => sumOf(children.map(of));
    const fixed = max(
      input.reserved.get(path) ?? {},
      sum(({ floors }) => floors[0]),
    );
    const demand = max(
      fixed,
      capTo(
        sum((child) => child.demand),
        limits,
      ),
    );
    const floor = max(
      fixed,
      min(
        demand,
        max(
          guarantees,
          sum(({ floors }) => floors[1]),
        ),
      ),
    );
    return { path, weightMilli, guarantees, children, demand, floors: [fixed, floor] };
  }

  return (childrenOf.get(undefined) ?? []).map(branchOf);
}

/** Leaves out the tasks of a class that could not run even if it had the cluster to itself. */
function withinLimits(
  taskClass: CountedClass,
  roles: readonly RoleSpec[],
  { capacity }: EntitlementInput,
): CountedClass {
  const { resources: size, tier } = taskClass;
  let count = Math.min(taskClass.count, countWithin(size, capacity));
  for (const { limits, tierLimits } of roles)
    count = Math.min(count, countWithin(size, limits), countWithin(size, tierLimits?.[tier] ?? {}));
  return count === taskClass.count ? taskClass : { ...taskClass, count };
}

/**
 * Returns the bound of each role's own tasks. What the roles of a branch cannot use in whole tasks
 * goes to those that can; otherwise twelve sub-roles with half a task each would get nothing.
 */
function inWholeTasks(
  tops: readonly Branch[],
  bounds: ReadonlyMap<string, Bound>,
): ReadonlyMap<string, Bound> {
  interface Leaf {
    readonly path: string;
    readonly classes: readonly CountedClass[];
    bound: Bound;
    used: Resources;
  }
  const usedOf = (bound: Bound, classes: readonly CountedClass[]): Resources => {
    const counts = fill(bound, classes);
    return capTo(sumOf(classes.map((it) => times(it.resources, counts.get(it.key) ?? 0))), bound);
  };

  function leavesOf({ path, classes, children }: Branch): readonly Leaf[] {
    const bound = bounds.get(path) ?? {};
    if (classes !== undefined) return [{ path, classes, bound, used: usedOf(bound, classes) }];
    const leaves = children.flatMap(leavesOf);
    let left = boundAfter(bound, sumOf(leaves.map(({ used }) => used)));
    for (const leaf of children.length > 1 ? leaves : []) {
      // One more task for each role spreads the rest.
      const size = leaf.classes.map((it) => times(it.resources, it.minCount)).reduce(max, {});
      const offered = add(leaf.used, min(size, resources(left)));
      const wider = mapBound(leaf.bound, (own, name) => Math.max(own, amountOf(offered, name)));
      const used = usedOf(wider, leaf.classes);
      left = boundAfter(boundAfter(left, used), leaf.used, -1);
      leaf.bound = mapBound(leaf.bound, (own, name) => Math.max(own, amountOf(used, name)));
      leaf.used = used;
    }
    return leaves;
  }

  return new Map(tops.flatMap(leavesOf).map(({ path, bound }) => [path, bound]));
}
