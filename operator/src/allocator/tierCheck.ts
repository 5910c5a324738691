import { TIERS, type Tier } from '../../../common/model/job.ts';
import { add, amountOf, type Resources } from '../../../common/model/resources.ts';
import { comparePaths, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { RoleSums } from './roleSums.ts';
import { rolesWith } from './rolesWith.ts';
import type { RoleSpec, TierAmounts } from './types.ts';
import { guaranteedRoles } from './unmetGuarantees.ts';

/**
 * A task's data for tier limits. These limits count all of a task's resources, including reserved
 * and revocable resources.
 */
export interface TierTask {
  readonly role: string;
  readonly tier: Tier;
  readonly resources: Resources;
  readonly revocable: Resources;
}

/** Maps each role to the resources that its tasks use in each tier. Sub-roles are included. */
export type TierUse = ReadonlyMap<string, TierAmounts>;

export interface TierExcess {
  /**
   * The role whose limit would be exceeded: the task's role or one of its ancestors. If there are
   * several, this is the nearest.
   */
  readonly role: string;
  readonly tier: Tier;
  readonly resource: string;
  readonly limit: number;
  readonly consumed: number;
  readonly requested: number;
}

const withTierLimits = rolesWith(({ tierLimits }) => tierLimits);

export const hasTierLimits = (roles: readonly RoleSpec[]): boolean =>
  withTierLimits(roles).length > 0;

export function tierUseOf(tasks: Iterable<TierTask>): TierUse {
  const sums = new Map(TIERS.map((tier) => [tier, new RoleSums()]));
  for (const { role, tier, resources, revocable } of tasks) {
    sums.get(tier)?.add(role, resources);
    sums.get(tier)?.add(role, revocable);
  }
  const use = new Map<string, TierAmounts>();
  for (const [tier, ofTier] of sums)
    for (const [path, amounts] of ofTier.withSubRoles())
      use.set(path, { ...use.get(path), [tier]: amounts });
  return use;
}

/** Adds or subtracts a task. It replaces entries, so that copies of the map may share them. */
export function chargeTier(use: Map<string, TierAmounts>, task: TierTask, adjust = add): void {
  for (const path of pathAndAncestors(task.role)) {
    const tiers = use.get(path);
    use.set(path, { ...tiers, [task.tier]: adjust(tiers?.[task.tier] ?? {}, held(task)) });
  }
}

const held = (task: Pick<TierTask, 'resources' | 'revocable'>): Resources =>
  add(task.resources, task.revocable);

/**
 * Returns the tier limits that starting `task` would exceed, starting with the nearest role. The task
 * exceeds no limit with amounts that it has `takenOver` from an old task of its tier.
 */
export function tierExcesses(
  roles: readonly RoleSpec[],
  use: TierUse,
  task: TierTask,
  takenOver: Resources = {},
): readonly TierExcess[] {
  const excesses: TierExcess[] = [];
  const { specs } = guaranteedRoles(roles);
  for (const path of pathAndAncestors(task.role)) {
    const limits = specs.get(path)?.tierLimits?.[task.tier];
    if (limits === undefined) continue;
    const asked = held(task);
    for (const resource of Object.keys(limits).toSorted(comparePaths)) {
      const limit = amountOf(limits, resource);
      const consumed = amountOf(use.get(path)?.[task.tier] ?? {}, resource);
      const requested = amountOf(asked, resource);
      if (requested > amountOf(takenOver, resource) && consumed + requested > limit)
        excesses.push({ role: path, tier: task.tier, resource, limit, consumed, requested });
    }
  }
  return excesses;
}
