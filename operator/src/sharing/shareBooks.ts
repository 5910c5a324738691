import type { TaskGroup } from '../../../common/model/job.ts';
import { entryOf, lazy, memoize } from '../../../common/model/memo.ts';
import { DEFAULT_POOL } from '../../../common/model/pools.ts';
import { capTo, max, type Resources, subtract, sumOf } from '../../../common/model/resources.ts';
import { isWithin, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { rolesIn } from '../allocator/poolRoles.ts';
import type { RoleSpec } from '../allocator/types.ts';
import { guaranteedRoles } from '../allocator/unmetGuarantees.ts';
import { isShutOutOf } from './canMove.ts';
import { decideEntitlements, ownPath } from './decideEntitlements.ts';
import { sumOfSupplies } from './pools/allotment.ts';
import type { PoolEntitlements, PoolShare } from './pools/decidePoolEntitlements.ts';
import { ShareBook } from './shareBook.ts';
import { type CountedClass, classOf, counted, flexible, type TaskClass } from './taskClasses.ts';

/** The pools that tasks can use, in the order in which they try them. */
export interface Route {
  readonly pools: readonly string[];
  /** True if there are several, and the entitlements decide in which pool a task counts. */
  readonly isFlexible: boolean;
}

/** Tasks that run in one pool. */
export interface RunningTasks extends TaskClass {
  /** The group in which these tasks would wait. Unset if they cannot move to another pool. */
  readonly twin?: TaskGroup | undefined;
}

export type RouteOf = (group: TaskGroup) => Route;

/** Returns the class in which running tasks count. Outside of their pools they are not flexible. */
export function runningClassOf(tasks: RunningTasks, routeOf: RouteOf | undefined): TaskClass {
  const route = tasks.twin && routeOf?.(tasks.twin);
  const isFlexible = route?.isFlexible === true && route.pools.includes(tasks.pool ?? '');
  return isFlexible ? flexible(tasks, route.pools) : tasks;
}

interface Contents {
  /** They may differ from the roles of the entitlements only in their reclaim policies. */
  readonly roles: readonly RoleSpec[];
  readonly entitlements: PoolEntitlements;
  /** The tasks that are not being stopped. */
  readonly running: readonly (RunningTasks & CountedClass)[];
  /** The unused parts of reservations, which count like running tasks. */
  readonly idle?: Contents['running'];
  /** Unset in a cluster without Pools. */
  readonly routeOf?: RouteOf;
  /** Leaves out the tasks that are only assumed for a framework. */
  readonly waitingIn: (pool?: string) => readonly WaitingClass[];
  /** The roles whose waiting tasks count in the entitlements, also if they are only assumed. */
  readonly waitingRoles?: readonly string[];
}

export type WaitingClass = CountedClass & Pick<TaskGroup, 'onlyReclaims'>;

/** The `ShareBook` of each pool, and their sums. */
export class ShareBooks {
  /** The roles with their quotas as written. */
  readonly roles: readonly RoleSpec[];
  readonly entitlements: PoolEntitlements;
  /** The pools that have agents, sorted by `byOrder`. */
  readonly pools: ReadonlyMap<string, ShareBook>;
  /** Returns the tasks that wait and could run in a pool, entitled or not. Default: in any pool. */
  readonly waitingIn: Contents['waitingIn'];
  readonly waitingRoles: Contents['waitingRoles'];
  readonly #contents: Contents;
  readonly #routeOf: RouteOf | undefined;
  readonly #withoutAgents = new Map<string, ShareBook>();
  readonly #classOf = memoize((tasks: RunningTasks) => runningClassOf(tasks, this.#routeOf));

  constructor(contents: Contents) {
    const { roles, entitlements, idle = [], routeOf, waitingIn } = contents;
    const running = [...contents.running, ...idle];
    this.#contents = contents;
    this.roles = roles;
    this.entitlements = entitlements;
    this.waitingIn = waitingIn;
    this.waitingRoles = contents.waitingRoles;
    this.#routeOf = routeOf;
    const byPool = routeOf && Map.groupBy(running, ({ pool }) => pool);
    const open = (
      name: string,
      share: PoolShare,
      isStranded: (tasks: TaskClass) => boolean,
    ): ShareBook => {
      if (byPool === undefined) return new ShareBook(roles, share.entitlements, running);
      const here = byPool.get(name) ?? [];
      return new ShareBook(
        rolesWith(roles)(share),
        share.entitlements,
        here.map((tasks) => ({
          ...counted(runningClassOf(tasks, routeOf), tasks.count),
          graded: tasks.graded,
        })),
        { ...share, written: rolesIn(roles, name), isStranded, cluster: this },
      );
    };
    // A search changes the books, but must not change where a task belongs. So copies decide that.
    const copies = lazy(() =>
      Array.from(entitlements, ([name, share]) => ({ name, book: open(name, share, () => false) })),
    );
    const strandedIn = (pool: string) => {
      const known = new Map<string, boolean>();
      return (tasks: TaskClass): boolean =>
        entryOf(known, tasks.key, () => {
          const others = copies().filter(
            ({ name }) => name !== pool && tasks.pools?.includes(name),
          );
          return isShutOutOf(
            others.map(({ book }) => book),
            tasks,
          );
        });
    };
    this.pools = new Map(
      Array.from(entitlements, ([name, share]) => [name, open(name, share, strandedIn(name))]),
    );
  }

  withTasks(running: Contents['running']): ShareBooks {
    return new ShareBooks({ ...this.#contents, running });
  }

  get hasPools(): boolean {
    return this.#routeOf !== undefined;
  }

  /** Returns the book of a pool. In a pool without agents, no role is entitled to anything. */
  in(pool = DEFAULT_POOL.name): ShareBook {
    return (
      this.pools.get(pool) ??
      entryOf(this.#withoutAgents, pool, () => {
        const roles = rolesIn(this.roles, pool);
        return new ShareBook(roles, decideEntitlements({ ...NOTHING, roles }), []);
      })
    );
  }

  /** Returns a book that ignores the pools. No right to reclaim follows from it. */
  readonly asOneCluster = lazy((): ShareBook => {
    if (!this.hasPools) return this.in();
    const books = [...this.pools.values()];
    const inputs = books.map(({ entitlements }) => entitlements.input);
    const running = books.flatMap((book) => [...book.classes()]);
    const entitlements = decideEntitlements({
      ...(inputs[0] ?? NOTHING),
      ...sumOfSupplies(inputs),
      roles: this.roles,
      demand: [...running, ...this.waitingIn()],
    });
    return new ShareBook(this.roles, entitlements, running);
  });

  poolsOf(group: TaskGroup): readonly string[] {
    return this.#routeOf?.(group).pools ?? [DEFAULT_POOL.name];
  }

  classOfWaiting(group: TaskGroup): TaskClass {
    const route = this.#routeOf?.(group);
    return route?.isFlexible ? flexible(classOf(group, group), route.pools) : classOf(group, group);
  }

  classOfRunning(tasks: RunningTasks): TaskClass {
    return tasks.twin === undefined ? tasks : this.#classOf(tasks);
  }

  heldBy(path: string): Resources {
    return this.#sum((book) => book.heldBy(path));
  }

  /** Returns the unused reservations that count in `heldBy`, in these pools. */
  idleOf(path: string, pools: readonly string[]): Resources {
    const own = this.#contents.idle?.filter(({ role }) => isWithin(ownPath(role), path)) ?? [];
    const here = own.filter(({ pool }) => pool === undefined || pools.includes(pool));
    return sumOf(here.map(({ resources }) => resources));
  }

  entitlementOf(path: string): Resources {
    if (!this.hasPools) return this.in().entitlementOf(path);
    // The whole tasks are within the limits, but each pool may add a fraction of a task.
    const { specs } = guaranteedRoles(this.roles);
    const allowed = pathAndAncestors(path).reduce(
      (sum, above) => capTo(sum, specs.get(above)?.limits ?? {}),
      this.#sum((book) => book.entitlementOf(path)),
    );
    const fixed = this.#sum((book) => book.entitlements.tree.branches.get(path)?.floors[0] ?? {});
    return max(allowed, fixed);
  }

  /** Returns what a role and its sub-roles hold beyond the sum of their entitlements. */
  borrowedBy(path: string): Resources {
    return subtract(this.heldBy(path), this.entitlementOf(path));
  }

  #sum(amountsIn: (book: ShareBook) => Resources): Resources {
    return sumOf(Array.from(this.pools.values(), amountsIn));
  }
}

const NOTHING = {
  capacity: {},
  demand: [],
  production: new Map(),
  reserved: new Map(),
  fairnessExclude: [],
};

/** Gives roles the quotas and the past use by which a pool was divided. */
const rolesWith = memoize((roles: readonly RoleSpec[]) =>
  memoize(({ entitlements }: PoolShare): readonly RoleSpec[] => {
    const { specs } = guaranteedRoles(entitlements.input.roles);
    return roles.map((role) => {
      const { guarantees = {}, limits = {}, past } = specs.get(role.path) ?? {};
      return { ...role, guarantees, limits, ...(past && { past }) };
    });
  }),
);
