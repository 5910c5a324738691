import { type Resources, subtract } from '../../../../common/model/resources.ts';
import type { PreemptionCandidate, PreemptionRule, RunningTask } from './types.ts';

/**
 * The rule that allows the candidate to preempt the task, if any.
 *
 * A production candidate may preempt any lower tier, in every role. Within one tier it may preempt
 * only tasks of the same role with a strictly lower priority. A preemptible candidate never
 * preempts a production task; a revocable one preempts nothing.
 * Source: Aurora `PreemptionVictimFilter`.
 */
export function ruleFor(
  candidate: Pick<PreemptionCandidate, 'jobKey' | 'role' | 'tier' | 'priority'>,
  task: Pick<RunningTask, 'jobKey' | 'role' | 'tier' | 'priority' | 'terminating'>,
): PreemptionRule | undefined {
  if (task.terminating || task.jobKey === candidate.jobKey) return undefined;
  if (candidate.tier === 'revocable') return undefined;
  if (candidate.tier === 'production' && task.tier !== 'production') return 'TierAboveVictims';
  if (candidate.tier !== task.tier || candidate.role !== task.role) return undefined;
  return task.priority < candidate.priority ? 'PriorityWithinRole' : undefined;
}

/**
 * Returns the resources that stopping a task frees for the candidate. Revocable resources never
 * count. Reserved resources count only if the task and the candidate have the same role.
 */
export function reclaimedFrom(candidate: PreemptionCandidate, task: RunningTask): Resources {
  return task.role === candidate.role
    ? task.resources
    : subtract(task.resources, task.reserved ?? {});
}
