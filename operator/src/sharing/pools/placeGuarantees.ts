import { entryOf } from '../../../../common/model/memo.ts';
import {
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
import { rolesIn } from '../../allocator/poolRoles.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import { mapBound, sumOfTasks } from '../taskClasses.ts';
import { sumsByRole, unlentRoom } from '../unlentRoom.ts';
import { type Account, charge, countAllowed, limitAccounts } from './accounts.ts';
import {
  Allotment,
  asOneCluster,
  type Counts,
  classesWith,
  type PoolDemand,
  type PoolsInput,
  sumOfSupplies,
  wholeTasks,
} from './allotment.ts';

/** A division of the pools that ignores the cluster's guarantees. */
export interface Division {
  /** The tasks that the cluster's limits allow. */
  readonly counts: Counts;
  /** The production tasks, and the tasks within the pools' own guarantees. */
  readonly guaranteed: Allotment;
  readonly entitled: Allotment;
}

/**
 * Adds the tasks that the cluster's guarantees cover to `division.guaranteed`. Such a guarantee
 * promises no kind of node. So it first covers tasks where they are entitled anyway, and claims more
 * than a fair share of a pool only for the rest.
 * Guarantees: the added tasks exceed no capacity or limit of a pool.
 */
export function placeGuarantees(input: PoolsInput, division: Division): Allotment {
  const { counts, guaranteed, entitled } = division;
  const bounds = asOneCluster(input, counts).ofTasks.guaranteed;
  const covered = (first: Counts, wanted: Counts) =>
    wholeTasks(bounds, input.demand, { first, wanted });
  const lowest = new Map(
    input.demand.flatMap(({ role, tier, priority }) =>
      tier === 'preemptible' ? [[role, priority] as const] : [],
    ),
  );
  const preferred: Counts = (demand) =>
    demand.priority > (lowest.get(demand.role) ?? 0) ? counts(demand) : entitled.total(demand);
  const chosen = covered(covered(guaranteed.total, preferred), counts);
  const places = new Places(input, guaranteed);
  const { total } = places.allotment;
  for (const isFlexible of [false, true]) {
    const classes = input.demand.filter(({ room }) => room.size > 1 === isFlexible);
    for (const demand of classes)
      for (const pool of demand.room.keys()) {
        const unplaced = entitled.of(demand, pool) - guaranteed.of(demand, pool);
        places.add(demand, pool, Math.min(unplaced, chosen(demand) - total(demand)));
      }
    places.addInTurns(classes, chosen);
  }
  // A class whose pools are full leaves its part of the guarantee to the role's other classes.
  const placeable: Counts = (demand) => (places.nextPool(demand) ? counts(demand) : 0);
  places.addInTurns(input.demand, covered(total, placeable));
  return places.allotment;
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
    const unclaimed = subtract(capacity, all.total);
    const roles = [...rolesIn(input.roles, name)];
    return { name, roles, unclaimed, all: all.of, before: sumsIn(input, first, name).of };
  });
  for (const [at, { path, guarantees }] of input.roles.entries()) {
    if (isEmpty(guarantees)) continue;
    const used = pools.filter(({ all }) => !isEmpty(all(path)));
    let left = subtract(guarantees, sumOf(used.map(({ before }) => before(path))));
    for (const { name, roles, all, before, unclaimed } of used) {
      const cap = mapBound(guarantees, (_all, resource) => amountOf(left, resource));
      const added = capTo(subtract(all(path), before(path)), cap);
      left = subtract(left, added);
      // The last pool gets the amounts that whole tasks leave over.
      const rest = name === used.at(-1)?.name ? min(left, unclaimed) : {};
      const part = sumOf([before(path), added, rest]);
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
  const classes = classesWith(input.demand, (demand) => allotment.of(demand, pool));
  const byPath = sumsByRole(classes);
  return { total: sumOfTasks(classes), of: (path: string): Resources => byPath.get(path) ?? {} };
}

/**
 * An unlent guarantee for the cluster keeps room in no particular pool, so it caps the sum of all
 * pools as a limit does. Returns the tasks that fit beside it, or undefined if all entitled tasks do.
 */
export function cutToUsable(
  input: PoolsInput,
  { counts, guaranteed, entitled }: Division,
): Counts | undefined {
  const unlent = unlentRoom(input.roles, input.demand);
  if (isEmpty(unlent)) return undefined;
  const all = sumOfTasks(input.demand, entitled.total);
  const free = subtract(sumOfSupplies([...input.pools.values()]).capacity, all);
  const lacking = subtract(unlent, free);
  if (isEmpty(lacking)) return undefined;
  const { ofTasks } = asOneCluster(input, entitled.total, unlent);
  const fair = wholeTasks(ofTasks.entitled, input.demand, {
    first: guaranteed.total,
    wanted: entitled.total,
  });
  return (demand) => (isEmpty(min(demand.resources, lacking)) ? counts : fair)(demand);
}

/** An allotment that grows within the capacities and limits of the pools. */
class Places {
  readonly allotment: Allotment;
  readonly #input: PoolsInput;
  readonly #accounts = new Map<string, (demand: PoolDemand) => readonly Account[]>();

  constructor(input: PoolsInput, first: Allotment) {
    this.#input = input;
    this.allotment = new Allotment(first);
    for (const demand of input.demand.filter(first.total))
      for (const pool of demand.room.keys())
        charge(this.#accountsOf(demand, pool), demand, first.of(demand, pool));
  }

  /** Adds as many of `count` tasks as fit. */
  add(demand: PoolDemand, pool: string, count: number): void {
    const added = count > 0 ? Math.min(count, this.#roomFor(demand, pool)) : 0;
    if (added === 0) return;
    charge(this.#accountsOf(demand, pool), demand, added);
    this.allotment.set(demand, pool, this.allotment.of(demand, pool) + added);
  }

  /** Adds tasks until each class has `wanted` or no room. The roles take turns, a task at a time. */
  addInTurns(classes: readonly PoolDemand[], wanted: Counts): void {
    const { total } = this.allotment;
    const missing: Counts = (demand) => Math.max(0, wanted(demand) - total(demand));
    const queues = Map.groupBy(classes.filter(missing), ({ role }) => role);
    while (queues.size > 0)
      for (const [role, queue] of queues) {
        const demand = queue[0] as PoolDemand;
        const pool = this.nextPool(demand);
        const step = Math.min(missing(demand), Math.max(1, demand.minCount - total(demand)));
        if (pool !== undefined) this.add(demand, pool, queues.size > 1 ? step : missing(demand));
        if (pool === undefined || missing(demand) === 0) queue.shift();
        if (queue.length === 0) queues.delete(role);
      }
  }

  nextPool(demand: PoolDemand): string | undefined {
    return [...demand.room.keys()].find((pool) => this.#roomFor(demand, pool) > 0);
  }

  #roomFor(demand: PoolDemand, pool: string): number {
    const before = this.allotment.of(demand, pool);
    const count = Math.min(
      demand.room.get(pool) ?? 0,
      this.allotment.leftFor(demand, pool),
      before + countAllowed(this.#accountsOf(demand, pool), demand),
    );
    return count < demand.minCount ? 0 : Math.max(0, count - before);
  }

  #accountsOf(demand: PoolDemand, pool: string): readonly Account[] {
    return entryOf(this.#accounts, pool, () => {
      const limitsOf = limitAccounts(rolesIn(this.#input.roles, pool));
      const capacity = { left: this.#input.pools.get(pool)?.capacity ?? {} };
      return (taskClass) => [capacity, ...limitsOf(taskClass)];
    })(demand);
  }
}
