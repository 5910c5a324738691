import type { Tier } from '../../../common/model/job.ts';
import { amountOf } from '../../../common/model/resources.ts';
import { isWithin, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { formatQuantity } from '../../../common/schema/quantity.ts';
import { specsByPath } from '../allocator/quotaCheck.ts';
import { chargeTier, type TierTask } from '../allocator/tierCheck.ts';
import type { RoleConsumption } from '../allocator/types.ts';
import { checkedInTier, type Hold } from '../capacity/hold.ts';

/** What a Pod is charged now, and what it was charged before a change that nothing has checked. */
export interface Growth {
  readonly before?: TierTask | undefined;
  readonly after: TierTask;
}

/** The limit of one resource for a role, or for one tier of the role. */
interface Limit {
  readonly key: string;
  readonly role: string;
  readonly tier: Tier | undefined;
  readonly resource: string;
  readonly amount: number;
  readonly used: number;
}

/** Charges to their tiers the holds in which a task starts without a check of the tier's limit. */
export function withCheckedHolds(use: RoleConsumption, holds: readonly Hold[]): RoleConsumption {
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
  consumption: RoleConsumption,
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
export type Charge = Omit<TierTask, 'tier'> & { readonly tier?: Tier };

/** A limit that a growth still passes. */
interface Debt {
  /** A clause that names the limit. */
  readonly overrun: string;
  readonly isReducedBy: (task: TierTask) => boolean;
}

/**
 * Returns the limits for which other tasks must still make up, because a growth stays. `repaid` were
 * stopped for this growth. `leaving` are part of `consumption`, but will end.
 * Guarantees: a role that was above a limit before owes no more than the growth.
 */
export function decideDebts(
  consumption: RoleConsumption,
  growth: Growth,
  { repaid, leaving }: Readonly<Record<'repaid' | 'leaving', readonly Charge[]>>,
): readonly Debt[] {
  return addedParts(consumption, growth).flatMap(({ limit, added }) => {
    const total = (tasks: readonly Charge[]) =>
      tasks.reduce((sum, task) => sum + chargeOf(task, limit), 0);
    if (total(repaid) >= added || limit.used - total(leaving) <= limit.amount) return [];
    return {
      overrun: describe(limit, limit.used),
      isReducedBy: (task: TierTask) => chargeOf(task, limit) > 0,
    };
  });
}

/** True if one more such task fits into all limits. */
export const fitsLimits = (consumption: RoleConsumption, task: TierTask): boolean =>
  addedParts(consumption, { after: task }).every(
    ({ limit, added }) => limit.used + added <= limit.amount,
  );

/** True if any limit applies to the resources of the task. */
export const isLimited = (consumption: RoleConsumption, task: TierTask): boolean =>
  addedParts(consumption, { after: task }).length > 0;

const addedParts = (consumption: RoleConsumption, { before, after }: Growth) =>
  limitsOn(consumption, after)
    .map((limit) => ({ limit, added: chargeOf(after, limit) - chargeOf(before, limit) }))
    .filter(({ added }) => added > 0);

/** Returns the limits that apply to a task, starting with the nearest role. */
function limitsOn({ roles, consumed, tierUse }: RoleConsumption, task: TierTask): readonly Limit[] {
  return pathAndAncestors(task.role).flatMap((role) => {
    const { limits, tierLimits } = specsByPath(roles).get(role) ?? {};
    return [
      { tier: undefined, amounts: limits, use: consumed.get(role) },
      { tier: task.tier, amounts: tierLimits?.[task.tier], use: tierUse?.get(role)?.[task.tier] },
    ].flatMap(({ tier, amounts = {}, use = {} }) =>
      Object.entries(amounts).map(([resource, amount]) => {
        const key = `${role} ${tier} ${resource}`;
        return { key, role, tier, resource, amount, used: amountOf(use, resource) };
      }),
    );
  });
}

/** Borrowed resources count only in the limits of tiers. */
function chargeOf(task: Charge | undefined, { role, tier, resource }: Limit): number {
  if (task === undefined || !isWithin(task.role, role)) return 0;
  const own = amountOf(task.resources, resource);
  if (tier === undefined) return own;
  return tier === task.tier ? own + amountOf(task.revocable, resource) : 0;
}

function describe({ role, tier, resource, amount }: Limit, total: number): string {
  const holder = `${tier === undefined ? '' : `tier ${tier} of `}role \`${role}\``;
  return `takes ${holder} to ${resource} ${formatQuantity(resource, total)}, above its limit of ${formatQuantity(resource, amount)}`;
}
