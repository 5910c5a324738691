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
  /** By pool, the `ownPath`s whose tasks were allotted without a remainder of related roles. */
  exact: ReadonlyMap<string, ReadonlySet<string>> | undefined;
  readonly #byPool = new Map<string, Map<PoolDemand, number>>();
  readonly #totals: Map<PoolDemand, number>;

  constructor(source?: Allotment) {
    this.#totals = new Map(source ? source.#totals : []);
    for (const [pool, counts] of source ? source.#byPool : [])
      this.#byPool.set(pool, new Map(counts));
  }

  of(demand: PoolDemand, pool: string): number {
    return this.#byPool.get(pool)?.get(demand) ?? 0;
  }

  set(demand: PoolDemand, pool: string, count: number): void {
    const added = count - this.of(demand, pool);
    if (added === 0) return;
    entryOf(this.#byPool, pool, () => new Map()).set(demand, count);
    this.#totals.set(demand, this.total(demand) + added);
  }

  readonly total: Counts = (demand) => this.#totals.get(demand) ?? 0;

  isWithin(other: Allotment): boolean {
    return [...this.#byPool].every(([pool, counts]) =>
      [...counts].every(([demand, count]) => count <= other.of(demand, pool)),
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
  const rows = all
    .map((demand) => ({ demand, least: first(demand), most: wanted(demand) }))
    .filter(({ least, most }) => least > 0 || most > 0);
  const counts = new Map<PoolDemand, number>();
  for (const [role, own] of Map.groupBy(rows, ({ demand }) => demand.role)) {
    const inner = new Map<string, number>();
    const classes = own.map(({ demand, least, most }) => {
      const ranked = rankedClassOf(demand);
      if (least > 0) inner.set(ranked.key, least);
      return counted(ranked, Math.max(least, most));
    });
    const wantsMore = own.some(({ least, most }) => most > least);
    const filling = wantsMore ? fill(bounds.get(ownPath(role)) ?? {}, classes, inner) : inner;
    for (const [at, { demand }] of own.entries()) {
      const { key, count } = classes[at] as CountedClass;
      counts.set(demand, Math.min(count, filling.get(key) ?? 0));
    }
  }
  return (demand) => counts.get(demand) ?? 0;
}

export const classesWith = (all: readonly PoolDemand[], counts: Counts): CountedClass[] =>
  all.filter(counts).map((demand) => counted(demand, counts(demand)));

/** Divides all pools together, under the quotas of the cluster. */
export const asOneCluster = (input: PoolsInput, counts: Counts, unlent?: Resources): Entitlements =>
  decideEntitlements({
    ...input,
    ...sumOfSupplies([...input.pools.values()]),
    unlent,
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
