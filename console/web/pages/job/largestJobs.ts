import { isWithin } from '../../../../common/model/rolePaths.ts';
import type { FeedRows } from '../../../../common/schema/http/feed.ts';

type JobRow = FeedRows['jobs'];

interface Largest {
  readonly shown: readonly JobRow[];
  readonly others: { readonly jobs: number; readonly amount: number };
}

/** The jobs of a role and its sub-roles that hold most of a resource. */
export function largestJobs(
  jobs: Iterable<JobRow>,
  role: string,
  resource: string,
  most = 5,
): Largest {
  const amountOf = ({ allocated }: JobRow): number => allocated[resource] ?? 0;
  const holding = [...jobs]
    .filter((job) => isWithin(job.role, role) && amountOf(job) > 0)
    .toSorted((left, right) => amountOf(right) - amountOf(left) || (left.job < right.job ? -1 : 1));
  const others = holding.slice(most);
  return {
    shown: holding.slice(0, most),
    others: { jobs: others.length, amount: others.reduce((sum, job) => sum + amountOf(job), 0) },
  };
}
