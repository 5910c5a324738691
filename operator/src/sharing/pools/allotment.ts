import { entryOf, memoize } from '../../../../common/model/memo.ts';
import { add, type Resources, sumOf } from '../../../../common/model/resources.ts';
import {
  type Cover,
  decideEntitlements,
  type EntitlementInput,
  type Entitlements,
  ownPath,
} from '../decideEntitlements.ts';
import { byPrecedence, type CountedClass, counted, fill, type TaskClass } from '../taskClasses.ts';

/** The tasks of one class. A class that is not flexible has one such entry in each of its pools. */
export interface PoolDemand extends CountedClass {
  /** The maximum number of tasks in each pool, in the order in which the class tries the pools. */
  readonly room: ReadonlyMap<string, number>;
  /** The number of running production tasks. They are covered even beyond a bound. */
  readonly fixed: number;
}

export type PoolSupply = Pick<EntitlementInput, 'capacity' | 'production' | 'reserved'>;

export interface PoolsInput extends Pick<EntitlementInput, 'roles' | 'fairnessExclude'> {
  /** The pools that have agents, sorted by `byOrder`. */
  readonly pools: ReadonlyMap<string, PoolSupply>;
  readonly demand: readonly PoolDemand[];
}

export type Counts = (demand: PoolDemand) => number;

/** The number of tasks of each class that are allotted to each pool. */
export class Allotment {
  readonly #counts = new Map<PoolDemand, Map<string, number>>();

  constructor(source?: Allotment) {
    for (const [demand, byPool] of source ? source.#counts : [])
      this.#counts.set(demand, new Map(byPool));
  }

  of(demand: PoolDemand, pool: string): number {
    return this.#counts.get(demand)?.get(pool) ?? 0;
  }

  set(demand: PoolDemand, pool: string, count: number): void {
    if (count !== this.of(demand, pool))
      entryOf(this.#counts, demand, () => new Map()).set(pool, count);
  }

  readonly total: Counts = (demand) => {
    let sum = 0;
    for (const count of this.#counts.get(demand)?.values() ?? []) sum += count;
    return sum;
  };

  isWithin(other: Allotment): boolean {
    return [...this.#counts].every(([demand, byPool]) =>
      [...byPool].every(([pool, count]) => count <= other.of(demand, pool)),
    );
  }

  /** Returns how many of `count` tasks are allotted to no other pool. A gang stays in one pool. */
  leftFor(demand: PoolDemand, pool: string, count = demand.count): number {
    const elsewhere = this.total(demand) - this.of(demand, pool);
    return demand.minCount > 1 && elsewhere > 0 ? 0 : Math.max(0, count - elsewhere);
  }
}

/** `fill` covers all production tasks, but waiting ones must fit. So a priority replaces their tier. */
const ABOVE_ALL_PRIORITIES = 2 ** 40;

const rankedClassOf = memoize(
  (demand: PoolDemand): TaskClass => ({
    ...counted(demand, 0),
    key: `${demand.key} ${[...demand.room.keys()].join()}`,
    ...(demand.tier === 'production' && {
      tier: 'preemptible',
      priority: demand.priority + ABOVE_ALL_PRIORITIES,
    }),
  }),
);

export const byRank = (left: PoolDemand, right: PoolDemand): number =>
  byPrecedence(rankedClassOf(left), rankedClassOf(right));

/** Fills each role's bound with whole tasks: all of `first`, and then as many of `wanted` as fit. */
export function wholeTasks(
  bounds: Entitlements['ofTasks'][Cover],
  all: readonly PoolDemand[],
  { first, wanted }: { readonly first: Counts; readonly wanted: Counts },
): Counts {
  const counts = new Map<PoolDemand, number>();
  const countOf: Counts = (demand) => Math.max(first(demand), wanted(demand));
  for (const [role, own] of Map.groupBy(all.filter(countOf), (demand) => demand.role)) {
    const filling = fill(
      bounds.get(ownPath(role)) ?? {},
      own.map((demand) => counted(rankedClassOf(demand), countOf(demand))),
      new Map(own.map((demand) => [rankedClassOf(demand).key, first(demand)])),
    );
    for (const demand of own)
      counts.set(demand, Math.min(countOf(demand), filling.get(rankedClassOf(demand).key) ?? 0));
  }
  return (demand) => counts.get(demand) ?? 0;
}

export const classesWith = (all: readonly PoolDemand[], counts: Counts): CountedClass[] =>
  all.filter(counts).map((demand) => counted(demand, counts(demand)));

/** Divides all pools together, under the quotas of the cluster. */
export const asOneCluster = (input: PoolsInput, counts: Counts): Entitlements =>
  decideEntitlements({
    ...input,
    ...sumOfSupplies([...input.pools.values()]),
    demand: classesWith(input.demand, counts),
  });

export function sumOfSupplies(supplies: readonly PoolSupply[]): PoolSupply {
  const summed = (field: 'production' | 'reserved') => {
    const sums = new Map<string, Resources>();
    for (const [role, amounts] of supplies.flatMap((supply) => [...supply[field]]))
      sums.set(role, add(sums.get(role) ?? {}, amounts));
    return sums;
  };
  return {
    capacity: sumOf(supplies.map(({ capacity }) => capacity)),
    production: summed('production'),
    reserved: summed('reserved'),
  };
}
