import { shortHash } from '../../../common/model/hash.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { memoize } from '../../../common/model/memo.ts';

/**
 * Returns the keys of the four nested queues in which a group waits for a preemption pass to search
 * for it. From the outermost, there is one queue per tier, per role, per set of requirements, and per job.
 */
export const queuesOf = memoize((group: TaskGroup): readonly string[] => {
  const { tier, role, priority, resources, constraints, placement, gang, offer, jobKey } = group;
  const requirements = shortHash(
    JSON.stringify([priority, resources, constraints, placement, gang ?? offer]),
    8,
  );
  const path = [tier, role, requirements, jobKey];
  return path.map((_part, depth) => path.slice(0, depth + 1).join(' '));
});

/** Returns a key that is equal for groups with the same role, tier, priority and requirements. */
export const requirementsOf = (group: TaskGroup): string => queuesOf(group).at(-2) as string;
