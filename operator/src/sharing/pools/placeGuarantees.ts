import {
  add,
  amountOf,
  capTo,
  isEmpty,
  max,
  min,
  type Resources,
  resources,
  subtract,
  sumOf,
} from '../../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import { rolesIn } from '../../allocator/poolRoles.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import { guaranteedRoles } from '../../allocator/unmetGuarantees.ts';
import type { Entitlements } from '../decideEntitlements.ts';
import { shortDevices } from '../shortDevices.ts';
import { boundAfter, countWithin, mapBound, sumOfTasks } from '../taskClasses.ts';
import { sumsByRole, unlentRoom } from '../unlentRoom.ts';
import { type Account, charge, countAllowed, limitAccounts } from './accounts.ts';
import {
  type Allotment,
  asOneCluster,
  type Counts,
  classesWith,
  type PoolDemand,
  type PoolsInput,
  sumOfSupplies,
  totalOf,
  wholeTasks,
} from './allotment.ts';

/** A division of all pools. */
export interface Division {
  readonly pools: ReadonlyMap<string, Entitlements>;
  /** The tasks that the cluster's limits allow. */
  readonly counts: Counts;
  /** The production tasks, and the tasks within the guarantees in the pools. */
  readonly guaranteed: Allotment;
  readonly entitled: Allotment;
}

/**
 * Returns the tasks that any guarantee covers. A guarantee for the cluster promises no kind of node, so
 * it covers a running task where that runs, and a waiting task in each of its pools. If the guarantees
 * exceed a pool, the roles take turns, and a task that has room in another pool comes last.
 * Guarantees: the added tasks exceed no capacity or limit of a pool.
 */
export function placeGuarantees(input: PoolsInput, division: Division) {
  const { counts, guaranteed, entitled } = division;
  const inCluster = { ...input, shortDevices: [...division.pools.values()].flatMap(shortDevices) };
  const bounds = asOneCluster(inCluster, eligibleTasks(input, counts)).ofTasks.guaranteed;
  const covered = (first: Counts, wanted: Counts) =>
    wholeTasks(bounds, input.demand, { first, wanted });
  const before = totalOf(guaranteed, counts);
  const chosen = [...preferences(input, division), counts].reduce(covered, before);
  const wantedFor =
    (total: Counts): Allotment =>
    (demand, pool) =>
      guaranteed(demand, pool) + Math.max(0, total(demand) - before(demand));
  const wanted = wantedFor(chosen);

  function place(comesFirst: (demand: PoolDemand) => boolean) {
    const pools = new Map(
      Array.from(input.pools.keys(), (pool) => [pool, new Places(input, pool, guaranteed)]),
    );
    for (const [pool, places] of pools)
      for (const isFirst of [true, false]) {
        const classes = places.classes.filter((demand) => comesFirst(demand) === isFirst);
        for (const demand of classes)
          places.raise(demand, Math.min(entitled(demand, pool), wanted(demand, pool)));
        places.raiseInTurns(classes, (demand) => wanted(demand, pool));
      }
    const inPool: Allotment = (demand, pool) => pools.get(pool)?.of(demand) ?? 0;
    return { pools, inPool, total: totalOf(inPool, chosen) };
  }

  const trial = place(({ room }) => room.size === 1);
  const isShort = (demand: PoolDemand): boolean => trial.total(demand) < chosen(demand);
  if (!input.demand.some(isShort)) return trial;
  const { pools, inPool, total } = place((demand) => demand.room.size === 1 || isShort(demand));
  // A class whose pools are full leaves its part of the guarantee to the role's other classes.
  const hasPlace = (demand: PoolDemand) =>
    [...demand.room.keys()].some((pool) => pools.get(pool)?.roomFor(demand));
  const more = covered(total, (demand) => (hasPlace(demand) ? counts(demand) : 0));
  for (const [pool, places] of pools)
    places.raiseInTurns(places.classes, (demand) => wantedFor(more)(demand, pool));
  return { inPool, total: totalOf(inPool, more) };
}

/**
 * Returns the tasks among which the guarantees are divided. Of a parent's guarantee, a waiting task gets
 * only what the running tasks of the other sub-roles leave. Otherwise a guarantee that is met in one
 * pool would cut the shares of other roles in a second one.
 */
function eligibleTasks({ roles, demand }: PoolsInput, counts: Counts): Counts {
  const { specs } = guaranteedRoles(roles);
  const held = sumsByRole(classesWith(demand, ({ running }) => running));
  return (each) => {
    if (each.running > 0 || each.tier === 'production') return counts(each);
    const left = pathAndAncestors(each.role).flatMap((path) => {
      const { guarantees = {} } = specs.get(path) ?? {};
      const ofOthers = subtract(held.get(path) ?? {}, held.get(each.role) ?? {});
      return isEmpty(guarantees)
        ? []
        : countWithin(each.resources, boundAfter(guarantees, ofOthers));
    });
    return Math.min(counts(each), Math.max(0, ...left));
  };
}

/**
 * Returns the tasks that a role's guarantee covers first, in two rounds. Higher priorities lead in both.
 * Running tasks go before waiting ones, and within each, those that a fair share covers anyway. So a
 * guarantee takes more than a fair share of a pool only if no other pool meets it.
 */
function preferences(
  { demand: all }: PoolsInput,
  { counts, entitled }: Division,
): readonly Counts[] {
  const lowest = new Map(
    all.flatMap(({ role, tier, priority }) =>
      tier === 'preemptible' ? [[role, priority] as const] : [],
    ),
  );
  const leads = ({ role, tier, priority }: PoolDemand): boolean =>
    tier === 'production' || priority > (lowest.get(role) ?? 0);
  const fair = totalOf(entitled, counts);
  return [
    (demand) => (leads(demand) ? counts(demand) : Math.min(demand.running, fair(demand))),
    (demand) => (leads(demand) || demand.running > 0 ? counts : fair)(demand),
  ];
}

/**
 * Returns the roles of each pool, with their parts of the cluster's guarantees.
 * Input: `placed` is the result of `placeGuarantees`, which has started from `first`.
 */
export function apportionGuarantees(
  input: PoolsInput,
  first: Allotment,
  placed: Allotment,
): ReadonlyMap<string, readonly RoleSpec[]> {
  const pools = Array.from(input.pools, ([name, { capacity }]) => {
    const all = sumsIn(input, placed, name);
    const notGuaranteed = subtract(capacity, all.total);
    const roles = [...rolesIn(input.roles, name)];
    return { name, roles, notGuaranteed, all: all.of, before: sumsIn(input, first, name).of };
  });
  for (const [at, { path, guarantees }] of input.roles.entries()) {
    if (isEmpty(guarantees)) continue;
    const used = pools.filter(({ all }) => !isEmpty(all(path)));
    const left = subtract(guarantees, sumOf(used.map(({ all }) => all(path))));
    for (const { name, roles, all, before, notGuaranteed } of used) {
      // The last pool gets the amounts that whole tasks leave over.
      const rest = name === used.at(-1)?.name ? min(left, notGuaranteed) : {};
      const part = max(before(path), capTo(add(all(path), rest), guarantees));
      const own = roles[at] as RoleSpec;
      const names = { ...own.guarantees, ...guarantees };
      const named = resources(mapBound(names, (_all, resource) => amountOf(part, resource)));
      roles[at] = { ...own, guarantees: max(own.guarantees, named) };
    }
  }
  return new Map(pools.map(({ name, roles }) => [name, roles]));
}

/** Sums the allotted tasks of one pool: in total, and for each role with its sub-roles. */
function sumsIn(input: PoolsInput, allotment: Allotment, pool: string) {
  const classes = classesWith(input.demand, (demand) => allotment(demand, pool));
  const byPath = sumsByRole(classes);
  return { total: sumOfTasks(classes), of: (path: string): Resources => byPath.get(path) ?? {} };
}

/**
 * An unlent guarantee for the cluster keeps room in no particular pool, so it caps the sum of all
 * pools as a limit does. Returns the tasks that fit beside it, or undefined if all entitled tasks do.
 */
export function cutToUsable(
  input: PoolsInput,
  { counts, entitled: inPools }: Division,
  guaranteed: Counts,
): Counts | undefined {
  const unlent = unlentRoom(input.roles, input.demand);
  if (isEmpty(unlent)) return undefined;
  const entitled = totalOf(inPools, counts);
  const all = sumOfTasks(input.demand, entitled);
  const free = subtract(sumOfSupplies([...input.pools.values()]).capacity, all);
  const lacking = subtract(unlent, free);
  if (isEmpty(lacking)) return undefined;
  const { ofTasks } = asOneCluster(input, entitled, unlent);
  const fair = wholeTasks(ofTasks.entitled, input.demand, {
    first: guaranteed,
    wanted: entitled,
  });
  return (demand) => (isEmpty(min(demand.resources, lacking)) ? counts : fair)(demand);
}

/** The guaranteed tasks of one pool. They grow within its capacity and its limits. */
class Places {
  readonly classes: readonly PoolDemand[];
  readonly #pool: string;
  readonly #counts = new Map<PoolDemand, number>();
  readonly #accountsOf: (demand: PoolDemand) => readonly Account[];

  constructor({ demand: all, pools, roles }: PoolsInput, pool: string, first: Allotment) {
    const limitsOf = limitAccounts(rolesIn(roles, pool));
    const capacity = { left: pools.get(pool)?.capacity ?? {} };
    this.#accountsOf = (demand) => [capacity, ...limitsOf(demand)];
    this.#pool = pool;
    this.classes = all.filter(({ room }) => room.has(pool));
    for (const demand of this.classes) this.#add(demand, first(demand, pool));
  }

  of(demand: PoolDemand): number {
    return this.#counts.get(demand) ?? 0;
  }

  /** Raises the number of a class's tasks to `count`, as far as they fit. */
  raise(demand: PoolDemand, count: number): void {
    if (count > this.of(demand))
      this.#add(demand, Math.min(count - this.of(demand), this.roomFor(demand)));
  }

  /** Adds tasks until each class has `wanted` or no room. The roles take turns, a task at a time. */
  raiseInTurns(classes: readonly PoolDemand[], wanted: Counts): void {
    const isOpen = (demand: PoolDemand): boolean =>
      this.of(demand) < wanted(demand) && this.roomFor(demand) > 0;
    const queues = Map.groupBy(classes.filter(isOpen), ({ role }) => role);
    while (queues.size > 0)
      for (const [role, queue] of queues) {
        const demand = queue[0] as PoolDemand;
        const next = queues.size > 1 ? Math.max(this.of(demand) + 1, demand.minCount) : Infinity;
        this.raise(demand, Math.min(next, wanted(demand)));
        if (!isOpen(demand)) queue.shift();
        if (queue.length === 0) queues.delete(role);
      }
  }

  roomFor(demand: PoolDemand): number {
    const before = this.of(demand);
    const count = Math.min(
      demand.room.get(this.#pool) ?? 0,
      before + countAllowed(this.#accountsOf(demand), demand),
    );
    return count < demand.minCount ? 0 : Math.max(0, count - before);
  }

  #add(demand: PoolDemand, count: number): void {
    if (count === 0) return;
    charge(this.#accountsOf(demand), demand, count);
    this.#counts.set(demand, this.of(demand) + count);
  }
}
