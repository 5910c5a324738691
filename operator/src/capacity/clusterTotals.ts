import { TIERS } from '../../../common/model/job.ts';
import { entryOf } from '../../../common/model/memo.ts';
import { DEFAULT_POOL, poolOf } from '../../../common/model/pools.ts';
import { add, isEmpty, type Resources, subtract, sumOf } from '../../../common/model/resources.ts';
import { backingOf } from '../allocator/backing.ts';
import { poolsWithQuota, rolesIn } from '../allocator/poolRoles.ts';
import { consumptionIn, countsPreemptible, sumConsumption } from '../allocator/quotaCheck.ts';
import { RoleSums } from '../allocator/roleSums.ts';
import { hasTierLimits } from '../allocator/tierCheck.ts';
import type { AgentFacts, ClusterTotals, RoleSpec, TierAmounts } from '../allocator/types.ts';
import { freeOn, isTaken } from './roomFor.ts';

export const NO_FACTS: AgentFacts = { agent: undefined, allocations: [] };

export type AgentChange = readonly [before: AgentFacts, after: AgentFacts];

/** Adds up all agents. */
export function countTotals(
  facts: readonly AgentFacts[],
  roles: readonly RoleSpec[],
): ClusterTotals {
  const changes = facts.map((after): AgentChange => [NO_FACTS, after]);
  const whole = totalsAdded(changes, roles);
  if (!facts.some(isInPool)) return whole;
  const pools = new Map<string, ClusterTotals>();
  for (const [pool, inPool] of changesByPool(changes))
    pools.set(pool, totalsAdded(inPool, rolesIn(roles, pool)));
  return withPools(whole, pools);
}

/** Returns the totals of one pool, as if it were a cluster of its own. */
export function totalsIn(totals: ClusterTotals, pool: string): ClusterTotals {
  const isWhole = totals.pools === undefined && pool === DEFAULT_POOL.name;
  const sums = isWhole ? totals : (totals.pools?.get(pool) ?? totalsAdded([], []));
  return { ...sums, consumption: consumptionIn(totals.consumption, pool) };
}

/** Some sums exist only if a role needs them. If this is false, all agents must be added up again. */
export const needSameSums = (left: readonly RoleSpec[], right: readonly RoleSpec[]): boolean =>
  left === right ||
  ([countsPreemptible, hasTierLimits].every((needs) => needs(left) === needs(right)) &&
    [...poolsWithQuota(left), ...poolsWithQuota(right)].every((pool) =>
      needSameSums(rolesIn(left, pool), rolesIn(right, pool)),
    ));

/** Returns the totals after some agents have changed. `totals` stays as it is. */
export function totalsAfter(
  totals: ClusterTotals,
  changes: readonly AgentChange[],
  roles = totals.consumption.roles,
): ClusterTotals {
  const whole = sumsAfter(totals, changes, roles);
  const hasPools = totals.pools !== undefined || changes.some(([, after]) => isInPool(after));
  if (whole === totals || !hasPools) return whole;
  const changed = changesByPool(changes);
  const pools = new Map(totals.pools ?? [[DEFAULT_POOL.name, totals]]);
  for (const pool of new Set([...pools.keys(), ...changed.keys()])) {
    const before = pools.get(pool) ?? totalsAdded([], []);
    pools.set(pool, sumsAfter(before, changed.get(pool) ?? [], rolesIn(roles, pool)));
  }
  return withPools(whole, pools);
}

const isInPool = ({ agent }: AgentFacts): boolean => agent?.pool !== undefined;

/** An agent that changes its pool leaves the one and joins the other, with all its allocations. */
function changesByPool(changes: readonly AgentChange[]): ReadonlyMap<string, AgentChange[]> {
  const byPool = new Map<string, AgentChange[]>();
  const listOf = ({ agent }: AgentFacts) => entryOf(byPool, poolOf(agent).name, () => []);
  for (const [before, after] of changes) {
    const [left, joined] = [listOf(before), listOf(after)];
    if (left !== joined) left.push([before, NO_FACTS]);
    joined.push([left === joined ? before : NO_FACTS, after]);
  }
  return byPool;
}

/** Adds the pools to the cluster's totals, except those that have nothing left. */
function withPools(whole: ClusterTotals, all: ReadonlyMap<string, ClusterTotals>): ClusterTotals {
  const pools = [...all].filter(
    ([, { total, liveCapacity, consumption }]) =>
      !isEmpty(total) || !isEmpty(liveCapacity) || consumption.consumed.size > 0,
  );
  if (pools.every(([name]) => name === DEFAULT_POOL.name)) return whole;
  const consumptions = new Map(pools.map(([name, { consumption }]) => [name, consumption]));
  return {
    ...whole,
    consumption: { ...whole.consumption, pools: consumptions },
    pools: new Map(pools),
  };
}

/** Applies changes to the sums of the whole cluster, or of one pool. */
function sumsAfter(
  totals: ClusterTotals,
  changes: readonly AgentChange[],
  roles: readonly RoleSpec[],
): ClusterTotals {
  if (changes.length === 0 && roles === totals.consumption.roles) return totals;
  const less = totalsAdded(
    changes.map(([before, after]) => [after, before]),
    roles,
  );
  const more = totalsAdded(changes, roles);
  const terms = <T>(partOf: (of: ClusterTotals) => T) => [totals, less, more].map(partOf);
  const amounts = (partOf: (of: ClusterTotals) => Resources) => exchange(terms(partOf)) ?? {};
  const ofRoles = (partOf: (of: ClusterTotals) => ReadonlyMap<string, Resources> | undefined) =>
    byRole(terms(partOf), exchange);
  const { preemptible, tierUse } = more.consumption;
  return {
    consumption: {
      roles,
      consumed: ofRoles((of) => of.consumption.consumed),
      ...(preemptible && { preemptible: ofRoles((of) => of.consumption.preemptible) }),
      ...(tierUse && {
        tierUse: byRole(
          terms((of) => of.consumption.tierUse),
          exchangeTiers,
        ),
      }),
    },
    free: {
      untainted: amounts((of) => of.free.untainted),
      tainted: amounts((of) => of.free.tainted),
    },
    total: amounts((of) => of.total),
    liveCapacity: amounts((of) => of.liveCapacity),
    reserved: ofRoles((of) => of.reserved),
  };
}

/**
 * Adds up the agents after their changes. The consumption leaves out the tasks that stayed. Their
 * roles then keep the same sums, so that what was derived from those is not computed again.
 */
function totalsAdded(changes: readonly AgentChange[], roles: readonly RoleSpec[]): ClusterTotals {
  const allocations = changes.flatMap(([before, after]) => {
    // Without reservations, what an allocation consumes does not depend on the others.
    const isAdditive = before.agent === after.agent && after.agent?.reservations.length === 0;
    const stayed = isAdditive ? before.allocations : [];
    return after.allocations.filter((each) => !stayed.includes(each) && isTaken(each));
  });
  const takenOn = new Map(
    changes.map(([, after]) => [after.agent, after.allocations.filter(isTaken)]),
  );
  const agents = changes.flatMap(([, { agent }]) => agent ?? []);
  const live = agents.filter((agent) => backingOf(agent) !== 'none');
  return {
    consumption: sumConsumption({ agents, allocations, roles }),
    free: freeOn(agents, (agent) => ({ taken: takenOn.get(agent) ?? [] })),
    total: sumOf(agents.map((agent) => agent.total)),
    liveCapacity: sumOf(live.map((agent) => agent.allocatable ?? agent.total)),
    reserved: new RoleSums(agents.flatMap(({ reservations }) => reservations)).withSubRoles(),
  };
}

/** A sum, the part that leaves it, and the part that joins it. */
type Terms<T> = readonly (T | undefined)[];

function byRole<T>(
  [sums = new Map(), less, more]: Terms<ReadonlyMap<string, T>>,
  combine: (terms: Terms<T>) => T | undefined,
): ReadonlyMap<string, T> {
  const roles = new Set([...(less?.keys() ?? []), ...(more?.keys() ?? [])]);
  if (roles.size === 0) return sums;
  const result = new Map(sums);
  for (const role of roles) {
    const sum = combine([sums.get(role), less?.get(role), more?.get(role)]);
    if (sum === undefined) result.delete(role);
    else result.set(role, sum);
  }
  return result;
}

/** Returns undefined if nothing is left. */
function exchange([sum = {}, less = {}, more = {}]: Terms<Resources>): Resources | undefined {
  const result = subtract(add(sum, more), less);
  return isEmpty(result) ? undefined : result;
}

function exchangeTiers(terms: Terms<TierAmounts>): TierAmounts | undefined {
  const entries = TIERS.flatMap((tier) => {
    const amounts = exchange(terms.map((term) => term?.[tier]));
    return amounts === undefined ? [] : [[tier, amounts] as const];
  });
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}
