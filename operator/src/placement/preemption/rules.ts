import type { TaskGroup } from '../../../../common/model/job.ts';

/**
 * The rules that allow a preemption. The victims of one preemption may fall under different rules.
 * The preemption's record then names the rule that comes first in this list.
 */
export const PREEMPTION_RULES = [
  'ReclaimFairShare',
  'ReclaimGuarantee',
  'PriorityWithinRole',
  'TierAboveVictims',
] as const;
export type PreemptionRule = (typeof PREEMPTION_RULES)[number];

/** The properties that decide which task may preempt which. */
export type Rank = Pick<TaskGroup, 'role' | 'tier' | 'priority' | 'onlyReclaims'>;

/** True if a task of this rank may preempt all lower tiers, regardless of its role's share. */
export const preemptsByTier = ({ tier, onlyReclaims }: Rank): boolean =>
  tier === 'production' && onlyReclaims !== true;

/** Whether a task gets room from other roles only by reclaim. */
export const needsReclaim = (rank: Rank): boolean =>
  rank.tier !== 'revocable' && !preemptsByTier(rank);

/**
 * Returns the rule that allows a waiting task to preempt a running task of another job, if any.
 *
 * A production task may preempt any lower tier, in every role. Within one tier a task may preempt
 * only tasks of the same role with a strictly lower priority. A revocable task preempts nothing.
 * Guarantees: every victim is strictly lower in (tier, priority), so preemptions cannot form a
 * loop.
 * Does not: consider entitlements; `Rights` adds the rules of reclaim.
 * Source: Aurora `PreemptionVictimFilter`.
 */
export function ruleFor(waiting: Rank, running: Rank): PreemptionRule | undefined {
  if (waiting.tier === 'revocable' || waiting.onlyReclaims) return undefined;
  if (waiting.tier === 'production' && running.tier !== 'production') return 'TierAboveVictims';
  if (waiting.tier !== running.tier || waiting.role !== running.role) return undefined;
  return running.priority < waiting.priority ? 'PriorityWithinRole' : undefined;
}

/**
 * Whether a waiting task, if it is essential, may take the room of a running one, if that is spare.
 * Production is never evicted for an equal priority.
 */
export const arePeers = (waiting: Rank, running: Rank): boolean =>
  waiting.tier === 'preemptible' &&
  running.tier === waiting.tier &&
  running.role === waiting.role &&
  running.priority === waiting.priority;
