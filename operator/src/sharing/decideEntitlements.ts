import { memoize } from '../../../common/model/memo.ts';
import {
  add,
  amountOf,
  capTo,
  equal,
  fits,
  isEmpty,
  isHugePages,
  max,
  min,
  type Resources,
  resources,
  subtract,
  sumOf,
  times,
} from '../../../common/model/resources.ts';
import { comparePaths, parentPath, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { effectiveWeightMilli } from '../allocator/effectiveWeight.ts';
import { specsByPath } from '../allocator/quotaCheck.ts';
import type { RoleSpec } from '../allocator/types.ts';
import { divide, type Sibling } from './divide.ts';
import { withAmpleDevices } from './shortDevices.ts';
import {
  areSameClasses,
  type Bound,
  boundAfter,
  type CountedClass,
  countWithin,
  type Filling,
  fill,
  mapBound,
  mergeClasses,
  sumOfTasks,
} from './taskClasses.ts';

export interface EntitlementInput {
  readonly roles: readonly RoleSpec[];
  readonly capacity: Resources;
  /** The part of `capacity` that is not divided. See `unlentRoom`. */
  readonly unlent?: Resources | undefined;
  /** The running tasks, and the waiting instances that could run. */
  readonly demand: readonly CountedClass[];
  /** The running production tasks of each role, without its sub-roles. */
  readonly production: ReadonlyMap<string, Resources>;
  /** The reservations of each role, including its sub-roles. */
  readonly reserved: ReadonlyMap<string, Resources>;
  /** The resources that do not count in dominant shares. */
  readonly fairnessExclude: readonly string[];
  /** The devices that are short. Set if `demand` is only a part of the demand, and so cannot tell. */
  readonly shortDevices?: readonly string[];
}

/**
 * The bounds of a role, from the inside out. The base share is the part of the entitlement that the
 * role would have if its siblings wanted everything.
 */
export const COVERS = ['guaranteed', 'base', 'entitled'] as const;
export type Cover = (typeof COVERS)[number];

type ByCover<T> = { readonly [cover in Cover]: T };

/** Bounds by path. Each is computed when it is first read. */
type Bounds = Pick<ReadonlyMap<string, Bound>, 'get'>;

export interface Entitlements {
  readonly input: EntitlementInput;
  /** The roles that have demand or reservations. */
  readonly tree: Tree;
  /** The capacity that is divided. */
  readonly usable: Bound;
  /** The bounds of each role with its sub-roles, and of its own tasks under `ownPath`. */
  readonly ofBranch: ByCover<Bounds>;
  /** The bounds of each `ownPath`, with what related roles cannot use in whole tasks. */
  readonly ofTasks: ByCover<Bounds>;
  /** Whether the role's base share in `ofTasks` leaves out lower priorities. See `cutBaseShare`. */
  readonly hasCutBase: (role: string) => boolean;
}

/** A role's own tasks compete with its children as one more child, as in the allocator. */
export const ownPath = (role: string): string => `${role}/.`;

/** Returns the top-level role that contains a path. */
export function topOf(path: string): string {
  const slash = path.indexOf('/');
  return slash < 0 ? path : path.slice(0, slash);
}

interface Tree {
  /** The sub-roles of each role, sorted. The key of the top level is undefined. */
  readonly childrenOf: ReadonlyMap<string | undefined, readonly string[]>;
  readonly classesOf: ReadonlyMap<string, readonly CountedClass[]>;
  readonly branches: ReadonlyMap<string, Branch>;
  readonly tops: readonly Branch[];
}

export interface Branch extends Sibling {
  readonly path: string;
  readonly floors: readonly [fixed: Resources, guaranteed: Resources];
  readonly guarantees: Resources;
  readonly children: readonly Branch[];
  /** Set for the branch of a role's own tasks. */
  readonly classes?: readonly CountedClass[];
}

/** Returns the part of a capacity that counts in dominant shares. */
export const countedInShares = (capacity: Resources, fairnessExclude: readonly string[]) =>
  resources(
    mapBound(capacity, (all, name) =>
      fairnessExclude.includes(name) || isHugePages(name) ? 0 : all,
    ),
  );

/**
 * Divides the cluster from the root down. At each level, production tasks and reservations come
 * first, because they are never reclaimed. Then follow guarantees as far as they are wanted, and
 * weighted dominant shares up to demand and limits.
 * Guarantees: the result does not depend on which preemptible tasks run, nor on reclaim policies.
 * `former` only saves work: its branches are reused where their input is the same.
 */
export function decideEntitlements(input: EntitlementInput, former?: Entitlements): Entitlements {
  const { capacity, unlent = {}, fairnessExclude } = input;
  const tree = treeOf(input, former);
  const total = countedInShares(capacity, fairnessExclude);
  const guaranteed = divided(tree, {}, (budget, branches) =>
    divide(budget, branches, total).map((part, at) => max(part, branches[at]?.guarantees ?? {})),
  );
  const owed = sumOf(isEmpty(unlent) ? [] : tree.tops.map(({ floors }) => floors[1]));
  const idle = min(unlent, subtract(capacity, owed));
  const usable = boundAfter(capacity, idle);
  const entitled = divided(tree, usable, (budget, branches) => divide(budget, branches, total));
  const ifInsatiable = divided(tree, usable, (budget, branches) => {
    const insatiable = branches.map(({ weightMilli, floors, demand }) => ({
      weightMilli,
      floors,
      demand: mapBound(demand, (_amount, name) => amountOf(capacity, name)),
    }));
    return divide(budget, insatiable, {});
  });
  const base: Bounds = {
    get(path) {
      const [part, most = {}] = [ifInsatiable.get(path), entitled.get(path)];
      return part && mapBound(part, (amount, name) => Math.min(amount, amountOf(most, name)));
    },
  };
  // A base share is not widened, because it must not hold against a sibling's base share.
  const coverOf = (path: string, bound: Bound): Bound =>
    withAmpleDevices({ input, tree, usable }, path, bound);
  const uncut = {
    guaranteed: inWholeTasks(tree, guaranteed, coverOf),
    base,
    entitled: inWholeTasks(tree, entitled),
  };
  const cuts = new Map<string, Bound | undefined>();
  function cutOf(path: string): Bound | undefined {
    if (cuts.has(path)) return cuts.get(path);
    const classes = tree.branches.get(parentPath(path) ?? '')?.children.at(-1)?.classes ?? [];
    const cut = cutBaseShare(classes, (cover) => uncut[cover].get(path) ?? {});
    cuts.set(path, cut);
    return cut;
  }
  return {
    input,
    tree,
    usable,
    ofBranch: { guaranteed, base, entitled },
    ofTasks: { ...uncut, base: { get: (path) => cutOf(path) ?? base.get(path) } },
    hasCutBase: (role) => cutOf(ownPath(role)) !== undefined,
  };
}

/**
 * Returns a smaller base share for a role's own tasks, if the full one would protect them from a
 * higher priority that the role is entitled to run. Returns undefined otherwise.
 *
 * Example: the base share is 3 CPUs and the entitlement 4. The role wants one task of 4 CPUs with
 * priority 1, and tasks of 1 CPU with priority 0. Only the small tasks fit in the base share, so the
 * large one could never preempt them. The base share is cut to 0.
 */
function cutBaseShare(
  demand: readonly CountedClass[],
  boundOf: (cover: Cover) => Bound,
): Bound | undefined {
  if (demand.every(({ priority }) => priority === demand[0]?.priority)) return undefined;
  const guaranteed = fill(boundOf('guaranteed'), demand);
  const base = fill(boundOf('base'), demand, guaranteed);
  const entitled = fill(boundOf('entitled'), demand, guaranteed);
  const countIn = (filling: Filling, { key }: CountedClass): number => filling.get(key) ?? 0;
  const leftOut = demand.filter(
    (taskClass) => countIn(entitled, taskClass) > countIn(base, taskClass),
  );
  const highest = leftOut.reduce((most, { priority }) => Math.max(most, priority), -Infinity);
  const keptOf = (taskClass: CountedClass): number =>
    countIn(taskClass.priority < highest ? guaranteed : base, taskClass);
  if (demand.every((taskClass) => keptOf(taskClass) === countIn(base, taskClass))) return undefined;
  const kept = sumOfTasks(demand, keptOf);
  return mapBound(boundOf('base'), (amount, name) => Math.min(amount, amountOf(kept, name)));
}

/** Divides `budget` from the root down, along the paths that are read. */
function divided(
  { branches, tops }: Tree,
  budget: Bound,
  among: (budget: Bound, siblings: readonly Branch[]) => readonly Bound[],
): Bounds {
  const bounds = new Map<string, Bound>();
  function get(path: string): Bound | undefined {
    if (bounds.has(path)) return bounds.get(path);
    const parent = parentPath(path);
    const siblings = parent === undefined ? tops : (branches.get(parent)?.children ?? []);
    if (siblings[0] === undefined || bounds.has(siblings[0].path)) return undefined;
    const parts = among(parent === undefined ? budget : (get(parent) as Bound), siblings);
    for (const [at, sibling] of siblings.entries()) bounds.set(sibling.path, parts[at] as Bound);
    return bounds.get(path);
  }
  return { get };
}

function treeOf(input: EntitlementInput, former: Entitlements | undefined): Tree {
  const classesOf = Map.groupBy(input.demand, ({ role }): string => role);
  const childrenOf =
    former &&
    haveSameKeys(classesOf, former.tree.classesOf) &&
    haveSameKeys(input.reserved, former.input.reserved)
      ? former.tree.childrenOf
      : childrenAbove([...classesOf.keys(), ...input.reserved.keys()]);
  const isComparable =
    former?.input.roles === input.roles && equal(former.input.capacity, input.capacity);
  const hasSameInput = (path: string): boolean =>
    isComparable &&
    areSameClasses(classesOf.get(path) ?? [], former.tree.classesOf.get(path) ?? []) &&
    equal(input.production.get(path) ?? {}, former.input.production.get(path) ?? {}) &&
    equal(input.reserved.get(path) ?? {}, former.input.reserved.get(path) ?? {});
  const branches = new Map<string, Branch>();

  function build(path: string): Branch {
    const children = (childrenOf.get(path) ?? []).map(build);
    const [own, known] = [classesOf.get(path), former?.tree.branches.get(path)];
    const isKnown =
      known?.children.length === children.length + (own ? 1 : 0) &&
      children.every((child, at) => child === known.children[at]) &&
      hasSameInput(path);
    if (own && !isKnown) children.push(ownBranch(input, path, mergeClasses(own)));
    const branch = isKnown ? known : branchOf(input, path, children);
    branches.set(path, branch);
    return branch;
  }

  return { classesOf, childrenOf, branches, tops: (childrenOf.get(undefined) ?? []).map(build) };
}

const haveSameKeys = (left: ReadonlyMap<string, unknown>, right: ReadonlyMap<string, unknown>) =>
  left.size === right.size && [...left.keys()].every((key) => right.has(key));

const childrenAbove = (roles: readonly string[]): Tree['childrenOf'] =>
  Map.groupBy([...new Set(roles.flatMap(pathAndAncestors))].sort(comparePaths), parentPath);

function ownBranch(input: EntitlementInput, role: string, wanted: readonly CountedClass[]): Branch {
  const above = pathAndAncestors(role)
    .map((path) => specsByPath(input.roles).get(path))
    .filter((spec) => spec !== undefined);
  const classes = wanted.map((taskClass) => withinLimits(taskClass, above, input));
  const fixed = input.production.get(role) ?? {};
  const ofTiers = Array.from(
    Map.groupBy(classes, ({ tier }) => tier),
    ([tier, inTier]) =>
      above.reduce(
        (sum, { tierLimits }) => (tierLimits ? capTo(sum, tierLimits[tier] ?? {}) : sum),
        sumOfTasks(inTier),
      ),
  );
  const demand = max(fixed, sumOf(ofTiers));
  const floors = [fixed, fixed] as const;
  const path = ownPath(role);
  const weightMilli = effectiveWeightMilli(input.roles, path);
  return { path, weightMilli, guarantees: {}, children: [], demand, floors, classes };
}

function branchOf(input: EntitlementInput, path: string, children: readonly Branch[]): Branch {
  const weightMilli = effectiveWeightMilli(input.roles, path);
  const { guarantees = {}, limits = {} } = specsByPath(input.roles).get(path) ?? {};
  const below = {
    fixed: sumOf(children.map(({ floors }) => floors[0])),
    floor: sumOf(children.map(({ floors }) => floors[1])),
    demand: sumOf(children.map(({ demand }) => demand)),
  };
  const fixed = max(input.reserved.get(path) ?? {}, below.fixed);
  const demand = max(fixed, capTo(below.demand, limits));
  const floor = max(fixed, min(demand, max(guarantees, below.floor)));
  return { path, weightMilli, guarantees, children, demand, floors: [fixed, floor] };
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
 * `coverOf` completes a bound before tasks fill it.
 */
function inWholeTasks(
  { branches }: Tree,
  bounds: Bounds,
  coverOf = (_path: string, bound: Bound): Bound => bound,
): Bounds {
  interface Leaf {
    readonly path: string;
    readonly classes: readonly CountedClass[];
    bound: Bound;
    used: Resources;
  }
  const usedOf = (path: string, bound: Bound, classes: readonly CountedClass[]): Resources => {
    const counts = fill(coverOf(path, bound), classes);
    const used = sumOfTasks(classes, ({ key }) => counts.get(key) ?? 0);
    return capTo(used, bound);
  };

  function leavesOf({ path, classes, children }: Branch): readonly Leaf[] {
    const bound = bounds.get(path) ?? {};
    if (classes !== undefined)
      return [{ path, classes, bound, used: usedOf(path, bound, classes) }];
    if (children.length === 1) return leavesOf(children[0] as Branch);
    const leaves = children.flatMap(leavesOf);
    let left = boundAfter(bound, sumOf(leaves.map(({ used }) => used)));
    for (const leaf of leaves) {
      if (isEmpty(left)) break;
      // One more task for each role spreads the rest.
      const size = leaf.classes
        .map((taskClass) => times(taskClass.resources, taskClass.minCount))
        .reduce(max, {});
      const offered = add(leaf.used, min(size, resources(left)));
      const wider = mapBound(leaf.bound, (own, name) => Math.max(own, amountOf(offered, name)));
      if (fits(wider, leaf.bound)) continue;
      const used = usedOf(leaf.path, wider, leaf.classes);
      left = boundAfter(boundAfter(left, used), leaf.used, -1);
      leaf.bound = mapBound(leaf.bound, (own, name) => Math.max(own, amountOf(used, name)));
      leaf.used = used;
    }
    return leaves;
  }

  const under = memoize(
    (top: Branch) => new Map(leavesOf(top).map(({ path, bound }) => [path, coverOf(path, bound)])),
  );
  return {
    get(path) {
      const top = branches.get(topOf(path));
      return top && under(top).get(path);
    },
  };
}
