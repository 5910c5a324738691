import { isWithin } from '../../../../common/model/rolePaths.ts';
import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import { byRole } from '../../../roleShares.ts';

type JobRow = FeedRows['jobs'];

interface LargestJobs {
  readonly shown: readonly JobRow[];
  readonly others: { readonly jobs: number; readonly amount: number };
}

/**
 * Returns the jobs that are allocated the most of a resource, among the jobs of a role and its
 * sub-roles.
 */
export function largestJobs(
  jobs: Iterable<JobRow>,
  role: string,
  resource: string,
  maxJobs = 5,
): LargestJobs {
  const amountOf = ({ allocated }: JobRow): number => allocated[resource] ?? 0;
  const holding = [...jobs]
    .flatMap(byRole)
    .filter((job) => isWithin(job.role, role) && amountOf(job) > 0)
    .toSorted((left, right) => amountOf(right) - amountOf(left) || (left.job < right.job ? -1 : 1));
  const others = holding.slice(maxJobs);
  return {
    shown: holding.slice(0, maxJobs),
    others: { jobs: others.length, amount: others.reduce((sum, job) => sum + amountOf(job), 0) },
  };
}
