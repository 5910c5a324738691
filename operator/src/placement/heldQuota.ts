import type { TaskGroup } from '../../../common/model/job.ts';
import { isWithin } from '../../../common/model/rolePaths.ts';
import type { TierMeter } from '../allocator/tierCheck.ts';
import { checkedInTier, type Hold, isUsable, yieldsToHolds } from '../capacity/hold.ts';
import { withAwaited } from './awaitedQuota.ts';
import { type Rank, ruleFor } from './preemption/rules.ts';
import { type QuotaUse, withTask } from './quotaChecks.ts';

/** The quota that holds and updates keep for single jobs. The allocator knows only roles. */
export interface HeldQuotaInput {
  readonly holds: readonly Hold[];
  /** The resources that each role uses in each tier. Unset if no role has a limit for a tier. */
  readonly tiers?: Pick<TierMeter, 'roles' | 'use'> | undefined;
  /**
   * The quota use of each role, and the rollback quotas of running updates. Set only if an update
   * has rollback quota, or if a hold waits for its victims to free quota.
   */
  readonly kept?: QuotaUse | undefined;
}

/**
 * Returns what a task of `group` requests in the quota checks. If the task has a hold, its role
 * already pays for the held room. The field `replaces` keeps the checks from counting that room
 * twice.
 */
export const requestIn = (hold: Hold | undefined, group: TaskGroup): TaskGroup =>
  hold === undefined
    ? group
    : {
        ...group,
        replaces: {
          agent: hold.agent,
          unreserved: hold.resources,
          inTier: checkedInTier(hold, group.tier),
        },
      };

/**
 * True if the hold forbids a task of `group` to start. A hold with a `guard` keeps the remaining
 * quota of `guard.role` for its own instance. It blocks a task in that role or a sub-role if the
 * instance could preempt the task. Without `pool`, only guards that apply in every pool count.
 */
export const isGuarded = (
  { role, tier = 'preemptible', guard }: Hold,
  group: Rank,
  pool: string | undefined,
): boolean =>
  guard !== undefined &&
  (guard.pool === undefined || guard.pool === pool) &&
  isWithin(group.role, guard.role) &&
  ruleFor({ role, tier, priority: guard.priority }, group) !== undefined;

/** Returns the input of the quota checks. `served` are the holds in which a task can start now. */
export function quotaOf(
  { tiers, kept, holds }: HeldQuotaInput,
  served: ReadonlySet<Hold>,
): QuotaUse | undefined {
  if (tiers === undefined) return kept;
  const use = { roles: tiers.roles, consumed: new Map(), kept: [], ...kept, tierUse: tiers.use };
  // Add the holds to the use of each tier. The allocator counts holds only against role limits, not
  // against tier limits.
  const { tierUse = tiers.use } = holds
    .filter((hold) => !served.has(hold))
    // Two holds can block each other when the tier's limit is too small for both. So if any task
    // can start in its held room now (`served`), ignore the holds that must yield to other holds. A
    // usable hold always counts.
    .filter((hold) => isUsable(hold) || !yieldsToHolds(hold) || served.size === 0)
    .reduce<QuotaUse>((sum, hold) => {
      const { role, tier, revocable = {} } = hold;
      const task = { role, resources: withAwaited(hold), revocable, jobUid: undefined };
      return tier ? withTask(sum, { ...task, tier }, 1) : sum;
    }, use);
  return { ...use, tierUse };
}
