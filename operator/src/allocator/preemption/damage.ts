import { TIER_RANK } from '../../../../common/model/job.ts';
import { comparePaths } from '../../../../common/model/rolePaths.ts';
import type { RunningTask } from './types.ts';

/** The cost of a preemption. */
export interface Damage {
  readonly victims: readonly RunningTask[];
  readonly surplusPpm: number;
  readonly agent: string;
}

/**
 * Orders preemptions by damage, least first. The criteria, in order, are:
 * 1. fewest victims;
 * 2. lowest tier and priority, comparing the highest-ranked victims first;
 * 3. youngest victims, comparing the oldest victims first;
 * 4. smallest surplus;
 * 5. names.
 * Guarantees: returns zero only for the same victims on the same agent.
 */
export function compareDamage(left: Damage, right: Damage): number {
  return (
    left.victims.length - right.victims.length ||
    compareLists(ranksOf(left.victims), ranksOf(right.victims)) ||
    compareLists(agesOf(left.victims), agesOf(right.victims)) ||
    left.surplusPpm - right.surplusPpm ||
    comparePaths(left.agent, right.agent) ||
    comparePaths(namesOf(left.victims), namesOf(right.victims))
  );
}

/**
 * Orders tasks so that the preferred victim comes first: by lower tier, then lower priority, then
 * younger age, then name.
 */
export function compareVictims(left: RunningTask, right: RunningTask): number {
  return (
    TIER_RANK[left.tier] - TIER_RANK[right.tier] ||
    left.priority - right.priority ||
    right.startedAtMs - left.startedAtMs ||
    comparePaths(left.podKey, right.podKey)
  );
}

/** Returns the victims' (tier, priority) pairs, highest first. */
function ranksOf(victims: readonly RunningTask[]): readonly (readonly [number, number])[] {
  return victims
    .map((task) => [TIER_RANK[task.tier], task.priority] as const)
    .toSorted((left, right) => right[0] - left[0] || right[1] - left[1]);
}

/**
 * Returns the victims' start times, oldest first. The times are negated, so that a smaller number
 * means a younger task.
 */
function agesOf(victims: readonly RunningTask[]): readonly (readonly [number])[] {
  return victims
    .map((task) => [-task.startedAtMs] as const)
    .toSorted((left, right) => right[0] - left[0]);
}

function compareLists(
  left: readonly (readonly number[])[],
  right: readonly (readonly number[])[],
): number {
  for (const [index, tuple] of left.entries())
    for (const [field, value] of tuple.entries()) {
      const difference = value - (right[index]?.[field] ?? 0);
      if (difference !== 0) return difference;
    }
  return 0;
}

function namesOf(victims: readonly RunningTask[]): string {
  return victims
    .map((task) => task.podKey)
    .toSorted(comparePaths)
    .join('\n');
}
