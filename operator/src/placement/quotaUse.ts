// `QuotaUse` has what the quota checks read: each role's consumption and the free room, for the whole
// cluster and for each pool. It never changes. A simulation gets a new one from `withTask` when it
// places or removes a task.

import type { AgentId } from '../../../common/model/ids.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { entryOf, memoize } from '../../../common/model/memo.ts';
import { DEFAULT_POOL, poolOf } from '../../../common/model/pools.ts';
import {
  add,
  amountOf,
  NO_RESOURCES,
  type Resources,
  subtract,
} from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { reclaimableOn } from '../allocator/backing.ts';
import { patched } from '../allocator/patchedMap.ts';
import { hasGuarantees, poolsWithQuota, rolesIn } from '../allocator/poolRoles.ts';
import { consumptionIn, specsByPath } from '../allocator/quotaCheck.ts';
import type { TierTask } from '../allocator/tierCheck.ts';
import type {
  AllocatorAgent,
  AllocatorSnapshot,
  PoolConsumption,
  RoleConsumption,
} from '../allocator/types.ts';
import { afterStart, type QuotaLedger } from '../capacity/quotaLedger.ts';
import { agentsById, clusterFigures } from './clusterFigures.ts';
import { type FreeRoom, freeAfter, freeRoomIn, freeRoomOf } from './freeRoom.ts';

/** The inputs of the quota checks. Only the guarantee check needs the free resources. */
export interface QuotaUse extends RoleConsumption, Partial<FreeRoom> {
  /** The quota that is promised to coming tasks. `consumed` includes only the room that is held so far. */
  readonly kept: QuotaLedger;
  /** The key of a workload whose tasks may use its holds. The checks do not count both task and hold. */
  readonly holder?: string | undefined;
  /** Only the pools that a Quota names are kept current. Read them with `useIn`. */
  readonly pools?: ReadonlyMap<string, PoolConsumption & Partial<FreeRoom>> | undefined;
  /** Gives the pool of a task's agent. */
  readonly agents?: ReadonlyMap<AgentId, AllocatorAgent>;
}

/** Where a task is charged. With neither field, it counts in the whole cluster but in no pool. */
interface Location {
  readonly agent?: AgentId | undefined;
  /** The pool of a task that has no known agent. */
  readonly pool?: string | undefined;
}

/** The properties of a task that the quota checks read. */
export interface ChargedTask extends TierTask, Location {
  readonly jobUid: string | undefined;
  readonly jobKey?: string | undefined;
  readonly protectedBy?: string | undefined;
  /** The part of `resources` that is charged to reservations. */
  readonly reserved?: Resources;
}

/** A role pays only for this part of a task, because a reservation is already charged in full. */
export const unreserved = ({
  resources,
  reserved,
}: Pick<ChargedTask, 'resources' | 'reserved'>): Resources =>
  reserved === undefined ? resources : subtract(resources, reserved);

export const usesUnreserved = (
  { resources, reserved = NO_RESOURCES }: ChargedTask,
  name: string,
): boolean => amountOf(resources, name) > amountOf(reserved, name);

/** A task may use another role's guaranteed room only if Mezzo can evict it to reclaim that. */
export const mayBorrow = ({
  tier,
  protectedBy,
}: Pick<TaskGroup, 'tier' | 'protectedBy'>): boolean =>
  tier === 'preemptible' && protectedBy === undefined;

/** Returns the quota usage in a snapshot. Offers do not count, because they can be rescinded. */
export function quotaUseOf(snapshot: AllocatorSnapshot, kept: QuotaLedger): QuotaUse {
  const { roles } = snapshot;
  return {
    ...clusterFigures(snapshot).consumption,
    kept,
    ...(hasGuarantees(roles) && freeRoomOf(snapshot)),
    ...(poolsWithQuota(roles).size > 0 && poolUsesOf(snapshot)),
  };
}

const poolUsesOf = memoize((snapshot: AllocatorSnapshot) => {
  const { consumption } = clusterFigures(snapshot);
  const pools = Array.from(
    poolsWithQuota(snapshot.roles),
    (pool) =>
      [pool, { ...consumptionIn(consumption, pool), ...freeRoomIn(snapshot, pool) }] as const,
  );
  return { pools: new Map(pools), agents: agentsById(snapshot.agents) };
});

/** Returns the pool in which a task is charged. */
export function poolAt({ agents }: QuotaUse, { agent, pool }: Location): string | undefined {
  if (agent === undefined) return pool;
  const known = agents?.get(agent);
  return known === undefined ? (pool ?? DEFAULT_POOL.name) : poolOf(known).name;
}

const withoutUnlent = memoize((roles: QuotaUse['roles']) =>
  roles.some(({ isUnlent }) => isUnlent)
    ? roles.map((role) => ({ ...role, isUnlent: false }))
    : roles,
);
const lendingAll = memoize(
  (use: QuotaUse): QuotaUse => ({ ...use, roles: withoutUnlent(use.roles) }),
);

/**
 * Preemptible tasks may borrow a role's unused guarantee, unless the role `isUnlent`. Returns the use
 * as if every role lent its guarantee, or undefined if every role does so already.
 */
export const ifAllWereLent = (use: QuotaUse | undefined): QuotaUse | undefined =>
  use && withoutUnlent(use.roles) !== use.roles ? lendingAll(use) : undefined;

const usesByPool = memoize((_use: QuotaUse) => new Map<string, QuotaUse>());

/** Returns a pool as if it were a cluster of its own, or undefined if no Quota names the pool. */
export function useIn(use: QuotaUse, pool: string | undefined): QuotaUse | undefined {
  if (pool === undefined || !poolsWithQuota(use.roles).has(pool)) return undefined;
  const { backings, anywhere, holder } = use;
  return entryOf(usesByPool(use), pool, () => ({
    ...(use.pools?.get(pool) ?? consumptionIn(use, pool)),
    ...(backings && { backings }),
    ...(anywhere && { anywhere }),
    roles: rolesIn(use.roles, pool),
    pool,
    holder,
    kept: use.kept.filter(({ limit }) => limit.pool === pool),
  }));
}

/** Returns the promises to the workload `use.holder`. */
export const promisesToHolder = memoize((use: QuotaUse) =>
  use.kept.filter(({ jobKey }) => jobKey === use.holder),
);

/** Applies `change` to the whole cluster's sums, and to each pool in `names` that has a Quota. */
function changeSums(
  use: QuotaUse,
  names: readonly (string | undefined)[],
  change: (scope: QuotaUse) => QuotaUse,
): QuotaUse {
  if (poolsWithQuota(use.roles).size === 0) return change(use);
  const pools = new Map<string, PoolConsumption>(
    use.pools ?? [[DEFAULT_POOL.name, consumptionIn(use, DEFAULT_POOL.name)]],
  );
  for (const name of names) {
    const scope = useIn(use, name);
    if (scope?.pool !== undefined) pools.set(scope.pool, change(scope));
  }
  return { ...change(use), pools };
}

/**
 * Returns the quota usage with one task added (`by` = 1) or removed (`by` = -1). Pass `pools` for a
 * task whose pool is not certain yet.
 */
export function withTask(
  use: QuotaUse,
  task: ChargedTask,
  by: 1 | -1,
  pools: readonly (string | undefined)[] = [poolAt(use, task)],
): QuotaUse {
  // A task that starts uses up the quota that was promised to it.
  const usesPromises = by === 1 && use.kept.length > 0;
  const kept = usesPromises ? afterStart(use.kept, { ...task, pool: pools[0] }) : use.kept;
  return changeSums(use, pools, (scope) => ({
    ...scope,
    kept,
    ...consumptionAfter(scope, task, by),
    // Tier limits exist only for the whole cluster.
    ...(scope === use && { tierUse: tierUseAfter(use, task, by) }),
    ...freeAfter(scope, task.agent, unreserved(task), by),
  }));
}

/**
 * Subtracts a victim from its role's consumption. The free resources stay the same, because the
 * victim's room goes to the task that preempts it.
 */
export const withoutVictim = (use: QuotaUse, victim: ChargedTask): QuotaUse =>
  changeSums(use, [poolAt(use, victim)], (scope) => ({
    ...scope,
    ...consumptionAfter(scope, victim, -1),
  }));

/** Charges the task's role and its ancestors. `preemptible` is the part that reclaim could take back. */
function consumptionAfter(use: QuotaUse, task: ChargedTask, by: 1 | -1): PoolConsumption {
  const charge = by === 1 ? add : subtract;
  const charged = unreserved(task);
  const paths = pathAndAncestors(task.role);
  const backing = (task.agent && use.backings?.get(task.agent)) ?? 'untainted';
  const consumed = patched(use.consumed, paths, (sum = {}) => charge(sum, charged));
  if (use.preemptible === undefined || !mayBorrow(task)) return { consumed };
  const reclaimable = reclaimableOn(backing, charged);
  const preemptible = patched(use.preemptible, paths, (sum = {}) => charge(sum, reclaimable));
  return { consumed, preemptible };
}

/** Only the sums of roles with tier limits are kept current, because no check reads others. */
function tierUseAfter({ roles, tierUse }: QuotaUse, task: ChargedTask, by: 1 | -1) {
  const held = add(task.resources, task.revocable);
  const paths = pathAndAncestors(task.role).filter((at) => specsByPath(roles).get(at)?.tierLimits);
  const charge = by === 1 ? add : subtract;
  return patched(tierUse, paths, (tiers = {}) => ({
    ...tiers,
    [task.tier]: charge(tiers[task.tier] ?? NO_RESOURCES, held),
  }));
}
