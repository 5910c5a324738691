import { entryOf, lazy } from '../../../../common/model/memo.ts';
import { rolesIn } from '../../allocator/poolRoles.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import { guaranteedRoles } from '../../allocator/unmetGuarantees.ts';
import {
  type Cover,
  decideEntitlements,
  type Entitlements,
  ownPath,
  topOf,
} from '../decideEntitlements.ts';
import { areSameClasses } from '../taskClasses.ts';
import { unlentRoom } from '../unlentRoom.ts';
import { type Account, charge, countAllowed, limitAccounts } from './accounts.ts';
import {
  Allotment,
  asOneCluster,
  byRank,
  type Counts,
  classesWith,
  type PoolDemand,
  type PoolSupply,
  type PoolsInput,
  wholeTasks,
} from './allotment.ts';
import {
  apportionGuarantees,
  cutToUsable,
  type Division,
  placeGuarantees,
} from './placeGuarantees.ts';

export type Totals = Readonly<Record<'guaranteed' | 'entitled', number>>;

export interface PoolShare {
  readonly entitlements: Entitlements;
  /**
   * How many tasks of a class belong in the pool, by key. Only classes that are entitled in another
   * pool have an entry. Further tasks that run here are *misplaced*.
   */
  readonly belonging: ReadonlyMap<string, number>;
  /** How many tasks of each flexible class the bounds of all pools cover together, by key. */
  readonly totals: ReadonlyMap<string, Totals>;
  /** The flexible classes that may take detours. See `safeForDetours`. */
  readonly mayDetour: ReadonlySet<string>;
}

/** The division of each pool, in the order of `PoolsInput.pools`. */
export type PoolEntitlements = ReadonlyMap<string, PoolShare>;

/**
 * Divides each pool as a cluster of its own. The steps decide in which pool each task counts:
 *
 * 1. Tasks go to the pools in which their role has a guarantee.
 * 2. The other tasks ask their pools in order, until one entitles them.
 * 3. The cluster's limits cut the demand (`cutToLimits`), and steps 1 and 2 are repeated.
 * 4. The cluster's guarantees are placed (`placeGuarantees`). If they add tasks, step 2 is repeated.
 * 5. The room that they keep free cuts the demand (`cutToUsable`), and step 2 is repeated.
 * 6. Each pool is divided among the tasks that no other pool entitles.
 *
 * Example: `h100` has 16 GPUs and `t4` 48. Role a wants 20 in `[h100, t4]`, and role b 16 in `h100`.
 * Each is entitled to 8 in `h100`, and a to 12 in `t4`.
 * Guarantees: the result does not depend on the order of `demand`.
 */
export function decidePoolEntitlements(unsorted: PoolsInput): PoolEntitlements {
  const input = { ...unsorted, demand: unsorted.demand.toSorted(byRank) };
  const pools = new Divider(input, (pool) => rolesIn(input.roles, pool));
  const unlimited = lazy(() => pools.divideAll(({ count }) => count));
  const counts = cutToLimits(input, {
    guaranteed: (demand) => unlimited().guaranteed.total(demand),
    entitled: (demand) => unlimited().entitled.total(demand),
  });
  const isCut = input.demand.some((demand) => counts(demand) < demand.count);
  const division = isCut ? pools.divideAll(counts) : unlimited();
  if (guaranteedRoles(input.roles).resourceNames.size === 0) return pools.finish(division);
  const guaranteed = placeGuarantees(input, division);
  const roles = apportionGuarantees(input, division.guaranteed, guaranteed);
  const final = new Divider(input, (pool) => roles.get(pool) ?? []);
  const isMet = guaranteed.isWithin(division.entitled);
  const entitled = isMet ? division.entitled : final.walk('entitled', guaranteed, counts);
  const usable = cutToUsable(input, { counts, guaranteed, entitled });
  if (usable === undefined) return final.finish({ counts, guaranteed, entitled });
  return final.finish({
    counts: usable,
    guaranteed,
    entitled: final.walk('entitled', guaranteed, usable),
  });
}

interface DivisionTerms {
  readonly cover: Cover;
  readonly first: Allotment;
  readonly into: Allotment;
  /** The `ownPath`s that get no remainder of related roles. */
  readonly exact?: ReadonlySet<string> | undefined;
}

class Divider {
  readonly #input: PoolsInput;
  readonly #rolesOf: (pool: string) => readonly RoleSpec[];
  readonly #latest = new Map<string, Entitlements>();

  constructor(input: PoolsInput, rolesOf: (pool: string) => readonly RoleSpec[]) {
    this.#input = input;
    this.#rolesOf = rolesOf;
  }

  divideAll(counts: Counts): Division {
    const fixed = new Allotment();
    for (const demand of this.#input.demand)
      for (const pool of demand.room.keys()) fixed.set(demand, pool, demand.fixed);
    const guaranteed = this.walk('guaranteed', fixed, counts);
    return { counts, guaranteed, entitled: this.walk('entitled', guaranteed, counts) };
  }

  /**
   * Sends the tasks that `first` leaves over through their pools, until a bound covers them. Refused
   * tasks remain demand in the pool. So the demand of each pool only grows, and the walk ends.
   */
  walk(cover: Cover, first: Allotment, counts: Counts): Allotment {
    if (![...this.#input.pools.keys()].some((pool) => this.#has(cover, pool))) return first;
    const open = this.#input.demand.filter((demand) => counts(demand) > first.total(demand));
    const copy = () => new Allotment(first);
    const [asked, covered] = [copy(), copy()];
    const due = new Set<string>();
    let result: Allotment;
    const ask = (demand: PoolDemand): void => {
      const all = counts(demand);
      for (const [pool, room] of demand.room) {
        if (result.total(demand) >= all) return;
        const count = Math.min(room, result.leftFor(demand, pool, all));
        if (count <= first.of(demand, pool) || !this.#has(cover, pool)) continue;
        if (count > asked.of(demand, pool)) {
          asked.set(demand, pool, count);
          due.add(pool);
          return;
        }
        result.set(demand, pool, Math.min(count, covered.of(demand, pool)));
      }
    };
    const run = (exact?: ReadonlyMap<string, ReadonlySet<string>>): Allotment => {
      for (const pool of exact?.keys() ?? []) due.add(pool);
      do {
        for (const pool of due) {
          const terms = { cover, first, into: covered, exact: exact?.get(pool) };
          this.#divide(pool, (demand) => asked.of(demand, pool), terms);
        }
        due.clear();
        result = copy();
        for (const demand of open) ask(demand);
      } while (due.size > 0);
      result.exact = exact;
      return result;
    };
    const rounded = run();
    const exact =
      cover === 'entitled' ? contestedRemainders(this.#input.demand, counts, rounded) : undefined;
    return exact?.size ? run(exact) : rounded;
  }

  finish({ counts, guaranteed: first, entitled }: Division): PoolEntitlements {
    const into = new Allotment(entitled);
    const divided = Array.from(this.#input.pools.keys(), (pool) => {
      const wanted: Counts = (demand) =>
        Math.min(demand.room.get(pool) ?? 0, into.leftFor(demand, pool, counts(demand)));
      const exact = entitled.exact?.get(pool);
      return [pool, this.#divide(pool, wanted, { cover: 'entitled', first, into, exact })] as const;
    });
    const totals = totalsOf(this.#input.demand, first, into);
    return new Map(
      divided.map(([pool, entitlements]) => {
        const belonging = new Map<string, number>();
        for (const demand of this.#demandIn(pool))
          if (into.leftFor(demand, pool) < demand.count)
            belonging.set(demand.key, into.leftFor(demand, pool));
        return [pool, { entitlements, belonging, ...totals }];
      }),
    );
  }

  #has(cover: Cover, pool: string): boolean {
    return cover !== 'guaranteed' || guaranteedRoles(this.#rolesOf(pool)).resourceNames.size > 0;
  }

  #demandIn(pool: string): readonly PoolDemand[] {
    return this.#input.demand.filter(({ room }) => room.has(pool));
  }

  /** Divides one pool among the `wanted` tasks, and records in `into` how many a bound covers. */
  #divide(
    pool: string,
    wanted: Counts,
    { cover, first, into, exact }: DivisionTerms,
  ): Entitlements {
    const [all, former] = [this.#demandIn(pool), this.#latest.get(pool)];
    const input = {
      ...(this.#input.pools.get(pool) as PoolSupply),
      fairnessExclude: this.#input.fairnessExclude,
      roles: this.#rolesOf(pool),
      unlent: former?.input.unlent ?? unlentRoom(rolesIn(this.#input.roles, pool), all),
      demand: classesWith(all, wanted),
    };
    const isSame = former !== undefined && areSameClasses(former.input.demand, input.demand);
    const entitlements = isSame ? former : decideEntitlements(input, former);
    this.#latest.set(pool, entitlements);
    if (all.every((demand) => wanted(demand) === into.of(demand, pool))) return entitlements;
    const get = (path: string) =>
      entitlements[exact?.has(path) ? 'ofBranch' : 'ofTasks'][cover].get(path);
    const covered = wholeTasks({ get }, all, {
      first: (demand) => first.of(demand, pool),
      wanted,
    });
    for (const demand of all) into.set(demand, pool, covered(demand));
    return entitlements;
  }
}

/**
 * Returns how many tasks of each class the cluster's limits allow, in all pools together. A limit
 * goes first to the tasks that have a place, so that a backlog in a full pool does not waste it.
 * Input: the tasks that the pools would cover without these limits. They are read only if several
 * classes compete for a limit.
 */
function cutToLimits(
  input: PoolsInput,
  { guaranteed, entitled }: { readonly guaranteed: Counts; readonly entitled: Counts },
): Counts {
  const accountsOf = limitAccounts(input.roles);
  const exceeded = exceededLimits(input);
  const limited = input.demand.filter((demand) => exceeded(demand).length > 0);
  const claims = limited.flatMap(exceeded);
  const steps: Counts[] = [({ count }) => count];
  if (new Set(claims).size < claims.length) {
    // The entitled tasks fit in the cluster, so this divides only the limits.
    const { ofTasks } = asOneCluster({ ...input, demand: limited }, entitled);
    const fair = wholeTasks(ofTasks.entitled, limited, { first: guaranteed, wanted: entitled });
    steps.unshift(guaranteed, fair, entitled);
  }
  const kept = new Map(limited.map((demand) => [demand, demand.fixed]));
  for (const demand of limited) charge(accountsOf(demand), demand, demand.fixed);
  for (const wanted of steps)
    for (const [demand, before] of kept) {
      const count = Math.min(wanted(demand), before + countAllowed(accountsOf(demand), demand));
      if (count <= before || count < Math.min(demand.minCount, demand.count)) continue;
      charge(accountsOf(demand), demand, count - before);
      kept.set(demand, count);
    }
  return (demand) => kept.get(demand) ?? demand.count;
}

/** The result gives those limits of a class that the whole demand exceeds. */
function exceededLimits({ roles, demand: all }: PoolsInput) {
  const accountsOf = limitAccounts(roles);
  for (const demand of all) charge(accountsOf(demand), demand, demand.count);
  return (demand: PoolDemand): readonly Account[] =>
    accountsOf(demand).filter(({ left }) => Object.values(left).some((amount) => amount < 0));
}

/**
 * Returns, by pool, the `ownPath`s whose flexible tasks should ask their next pools before they count
 * on a remainder: what related roles cannot use in whole tasks. These roles never yield a remainder,
 * so it is worth nothing while one of them has a backlog in the pool.
 */
function contestedRemainders(
  all: readonly PoolDemand[],
  counts: Counts,
  entitled: Allotment,
): ReadonlyMap<string, ReadonlySet<string>> {
  const byPool = new Map<string, Set<string>>();
  const isMet = (demand: PoolDemand): boolean => entitled.total(demand) >= counts(demand);
  for (const related of Map.groupBy(all, ({ role }) => topOf(role)).values()) {
    const backlog = related.filter((demand) => !isMet(demand));
    for (const demand of related.filter(isMet))
      for (const pool of demand.pools ?? []) {
        const isRival = (other: PoolDemand): boolean =>
          other.role !== demand.role && (other.room.get(pool) ?? 0) > entitled.of(other, pool);
        if (entitled.of(demand, pool) > 0 && backlog.some(isRival))
          entryOf(byPool, pool, () => new Set()).add(ownPath(demand.role));
      }
  }
  return byPool;
}

/** Input: `all` is sorted by `byRank`. */
function totalsOf(
  all: readonly PoolDemand[],
  guaranteed: Allotment,
  entitled: Allotment,
): Pick<PoolShare, 'totals' | 'mayDetour'> {
  const preemptible = all.filter(({ tier }) => tier === 'preemptible');
  const safe = [...Map.groupBy(preemptible, ({ role }) => role).values()].flatMap((own) =>
    safeForDetours(own, guaranteed, entitled),
  );
  const flexible = all.filter(({ pools }) => pools !== undefined);
  return {
    totals: new Map(
      flexible.map((demand) => [
        demand.key,
        { guaranteed: guaranteed.total(demand), entitled: entitled.total(demand) },
      ]),
    ),
    mayDetour: new Set(safe.map(({ key }) => key)),
  };
}

/**
 * Returns one role's flexible classes, down to the first priority with a task that is not flexible or
 * not entitled. Such a task could undo the detours of lower priorities again and again.
 */
function safeForDetours(own: readonly PoolDemand[], guaranteed: Allotment, entitled: Allotment) {
  const safe: PoolDemand[] = [];
  let areGuaranteed = true;
  for (const peers of Map.groupBy(own, ({ priority }) => priority).values()) {
    if (!areGuaranteed && peers.some(guaranteed.total)) break;
    safe.push(...peers.filter(({ pools }) => pools !== undefined));
    if (peers.some((demand) => !demand.pools || entitled.total(demand) < demand.count)) break;
    areGuaranteed &&= peers.every((demand) => guaranteed.total(demand) >= demand.count);
  }
  return safe;
}
