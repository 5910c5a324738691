import type { Tier } from '../../../common/model/job.ts';
import { amountOf } from '../../../common/model/resources.ts';
import { isWithin, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { formatQuantity } from '../../../common/schema/quantity.ts';
import { poolsWithQuota } from '../allocator/poolRoles.ts';
import { consumptionIn, specsByPath } from '../allocator/quotaCheck.ts';
import { chargeTier, type TierTask } from '../allocator/tierCheck.ts';
import type { RoleConsumption } from '../allocator/types.ts';
import { checkedInTier, type Hold } from '../capacity/hold.ts';

export interface Consumption extends RoleConsumption {
  /** Returns the present pool of an agent; undefined if there is no such agent. */
  readonly poolOfAgent: (agent: string) => string | undefined;
}

type Task = TierTask & { readonly agent: string };

/** What a Pod is charged now, and what it was charged before a change that nothing has checked. */
export interface Growth {
  readonly before?: Task | undefined;
  readonly after: Task;
}

/** The limit of one resource for a role, for one of its tiers, or for its use of one pool. */
interface Limit {
  readonly key: string;
  readonly role: string;
  readonly tier: Tier | undefined;
  readonly pool: string | undefined;
  readonly coversAgent: (agent: string) => boolean;
  readonly resource: string;
  readonly amount: number;
  readonly used: number;
}

/** Charges to their tiers the holds in which a task starts without a check of the tier's limit. */
export function withCheckedHolds(use: Consumption, holds: readonly Hold[]): Consumption {
  const tierUse = new Map(use.tierUse);
  for (const hold of holds) {
    const { role, tier } = hold;
    const resources = tier && checkedInTier(hold, tier);
    if (resources) chargeTier(tierUse, { role, tier, resources, revocable: {} });
  }
  return { ...use, tierUse };
}

/**
 * Checks growths in their order, as if each were a launch. Returns, for each one that does not fit,
 * a clause that names the limit.
 * Assumes: `consumption` includes all of them.
 */
export function decideOverruns<T extends Growth>(
  consumption: Consumption,
  growths: readonly T[],
): ReadonlyMap<T, string> {
  const used = new Map<string, number>();
  const usedOf = (limit: Limit): number => used.get(limit.key) ?? limit.used;
  const steps = growths.map((growth) => ({ growth, parts: addedParts(consumption, growth) }));
  for (const { limit, added } of steps.flatMap(({ parts }) => parts))
    used.set(limit.key, usedOf(limit) - added);
  const overruns = new Map<T, string>();
  for (const { growth, parts } of steps) {
    const passed = parts.find(({ limit, added }) => usedOf(limit) + added > limit.amount);
    if (passed) overruns.set(growth, describe(passed.limit, usedOf(passed.limit) + passed.added));
    else for (const { limit, added } of parts) used.set(limit.key, usedOf(limit) + added);
  }
  return overruns;
}

/** Without a tier, a charge counts only in the limits of roles. */
export type Charge = Omit<Task, 'tier'> & { readonly tier?: Tier };

/** A limit that a growth still passes. */
interface Debt {
  /** A clause that names the limit. */
  readonly overrun: string;
  readonly isReducedBy: (task: Task) => boolean;
}

/**
 * Returns the limits for which other tasks must still make up, because a growth stays. `repaid` were
 * stopped for this growth. `leaving` are part of `consumption`, but will end.
 * Guarantees: a role that was above a limit before owes no more than the growth.
 */
export function decideDebts(
  consumption: Consumption,
  growth: Growth,
  { repaid, leaving }: Readonly<Record<'repaid' | 'leaving', readonly Charge[]>>,
): readonly Debt[] {
  return addedParts(consumption, growth).flatMap(({ limit, added }) => {
    const total = (tasks: readonly Charge[]) =>
      tasks.reduce((sum, task) => sum + chargeOf(task, limit), 0);
    if (total(repaid) >= added || limit.used - total(leaving) <= limit.amount) return [];
    return {
      overrun: describe(limit, limit.used),
      isReducedBy: (task: Task) => chargeOf(task, limit) > 0,
    };
  });
}

/** True if one more such task fits into all limits. */
export const fitsLimits = (consumption: Consumption, task: Task): boolean =>
  addedParts(consumption, { after: task }).every(
    ({ limit, added }) => limit.used + added <= limit.amount,
  );

/** True if any limit applies to the resources of the task. */
export const isLimited = (consumption: Consumption, task: Task): boolean =>
  addedParts(consumption, { after: task }).length > 0;

const addedParts = (consumption: Consumption, { before, after }: Growth) =>
  limitsOn(consumption, after)
    .map((limit) => ({ limit, added: chargeOf(after, limit) - chargeOf(before, limit) }))
    .filter(({ added }) => added > 0);

/** Returns the limits that apply to a task, starting with the nearest role. */
function limitsOn(consumption: Consumption, task: Task): readonly Limit[] {
  const pool = consumption.poolOfAgent(task.agent);
  const ofCluster = limitsIn(consumption, task, () => true);
  if (pool === undefined || !poolsWithQuota(consumption.roles).has(pool)) return ofCluster;
  const isInPool = (agent: string): boolean => consumption.poolOfAgent(agent) === pool;
  return [...ofCluster, ...limitsIn(consumptionIn(consumption, pool), task, isInPool)];
}

function limitsIn(
  { roles, consumed, tierUse, pool }: RoleConsumption,
  task: Task,
  coversAgent: Limit['coversAgent'],
): readonly Limit[] {
  return pathAndAncestors(task.role).flatMap((role) => {
    const { limits, tierLimits } = specsByPath(roles).get(role) ?? {};
    return [
      { tier: undefined, amounts: limits, use: consumed.get(role) },
      { tier: task.tier, amounts: tierLimits?.[task.tier], use: tierUse?.get(role)?.[task.tier] },
    ].flatMap(({ tier, amounts = {}, use = {} }) =>
      Object.entries(amounts).map(([resource, amount]) => {
        const key = `${role} ${tier} ${pool} ${resource}`;
        return {
          key,
          role,
          tier,
          pool,
          coversAgent,
          resource,
          amount,
          used: amountOf(use, resource),
        };
      }),
    );
  });
}

/** Borrowed resources count only in the limits of tiers. */
function chargeOf(task: Charge | undefined, { role, tier, resource, coversAgent }: Limit): number {
  if (task === undefined || !isWithin(task.role, role) || !coversAgent(task.agent)) return 0;
  const own = amountOf(task.resources, resource);
  if (tier === undefined) return own;
  return tier === task.tier ? own + amountOf(task.revocable, resource) : 0;
}

function describe({ role, tier, pool, resource, amount }: Limit, total: number): string {
  const holder = `${tier === undefined ? '' : `tier ${tier} of `}role \`${role}\``;
  const where = pool === undefined ? '' : ` in pool ${pool}`;
  return `takes ${holder} to ${resource} ${formatQuantity(resource, total)}${where}, above its limit of ${formatQuantity(resource, amount)}`;
}
