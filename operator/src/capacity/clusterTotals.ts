// Keeps the sums over all agents: capacity, free room, reservations and the consumption of each
// role, for the cluster and for each pool. `countTotals` adds up all agents once. After that,
// `totalsAfter` reads only the agents that have changed: new sum = old sum - removed + added.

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

/** The `before` of a new agent, and the `after` of one that has left. */
export const NO_FACTS: AgentFacts = { agent: undefined, allocations: [] };

export type AgentChange = readonly [before: AgentFacts, after: AgentFacts];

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

/**
 * The sums by tier, and those of preemptible tasks, are kept only if some role needs them. False if
 * two lists of roles differ in that, in the cluster or a pool, so that all must be added up again.
 */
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
    const ofOldPool = listOf(before);
    const ofNewPool = listOf(after);
    const staysInPool = ofOldPool === ofNewPool;
    if (!staysInPool) ofOldPool.push([before, NO_FACTS]);
    ofNewPool.push([staysInPool ? before : NO_FACTS, after]);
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
  // What the changes remove is what the reverse changes would add.
  const reversed = changes.map(([before, after]): AgentChange => [after, before]);
  const removed = totalsAdded(reversed, roles);
  const added = totalsAdded(changes, roles);
  const termsOf = <T>(partOf: (of: ClusterTotals) => T | undefined): Terms<T> => ({
    sum: partOf(totals),
    removed: partOf(removed),
    added: partOf(added),
  });
  const amounts = (partOf: (of: ClusterTotals) => Resources) => newAmounts(termsOf(partOf)) ?? {};
  const ofRoles = (partOf: (of: ClusterTotals) => ReadonlyMap<string, Resources> | undefined) =>
    newSumsByRole(termsOf(partOf), newAmounts);
  const { preemptible, tierUse } = added.consumption;
  return {
    consumption: {
      roles,
      consumed: ofRoles((of) => of.consumption.consumed),
      ...(preemptible && { preemptible: ofRoles((of) => of.consumption.preemptible) }),
      ...(tierUse && {
        tierUse: newSumsByRole(
          termsOf((of) => of.consumption.tierUse),
          newTierAmounts,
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
 * Adds up the `after` sides of the changes. The consumption leaves out the allocations that are on
 * both sides. Their roles then keep the same sum objects, so that memoized results stay valid.
 */
function totalsAdded(changes: readonly AgentChange[], roles: readonly RoleSpec[]): ClusterTotals {
  // `isTaken` leaves out offers. An agent is `live` if its capacity can back guarantees.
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

interface Terms<T> {
  readonly sum: T | undefined;
  readonly removed: T | undefined;
  readonly added: T | undefined;
}

function newSumsByRole<T>(
  { sum: sums = new Map(), removed, added }: Terms<ReadonlyMap<string, T>>,
  newSum: (terms: Terms<T>) => T | undefined,
): ReadonlyMap<string, T> {
  const roles = new Set([...(removed?.keys() ?? []), ...(added?.keys() ?? [])]);
  if (roles.size === 0) return sums;
  const result = new Map(sums);
  for (const role of roles) {
    const sum = newSum({
      sum: sums.get(role),
      removed: removed?.get(role),
      added: added?.get(role),
    });
    if (sum === undefined) result.delete(role);
    else result.set(role, sum);
  }
  return result;
}

/** Returns sum + added - removed, or undefined if nothing is left. */
function newAmounts({
  sum = {},
  removed = {},
  added = {},
}: Terms<Resources>): Resources | undefined {
  const result = subtract(add(sum, added), removed);
  return isEmpty(result) ? undefined : result;
}

function newTierAmounts({ sum, removed, added }: Terms<TierAmounts>): TierAmounts | undefined {
  const entries = TIERS.flatMap((tier) => {
    const amounts = newAmounts({
      sum: sum?.[tier],
      removed: removed?.[tier],
      added: added?.[tier],
    });
    return amounts === undefined ? [] : [[tier, amounts] as const];
  });
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}
