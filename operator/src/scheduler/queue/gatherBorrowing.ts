import type { TaskGroup } from '../../../../common/model/job.ts';
import { lazy } from '../../../../common/model/memo.ts';
import { add, fits } from '../../../../common/model/resources.ts';
import type { ShareTree } from '../../allocator/shareTree.ts';
import type { ShareBooks } from '../../sharing/shareBooks.ts';
import type { Workloads } from '../workload.ts';

export interface BorrowingSources {
  readonly workloads: Workloads;
  readonly shareTree: (pool?: string) => ShareTree;
  readonly shares?: (() => ShareBooks) | undefined;
}

/** Judges the next task of a group by what its role holds at this point of the round. */
export interface Borrowing {
  readonly isEntitled: (group: TaskGroup, pool: string) => boolean;
  /** True if a fair share has taken a task of the workload, and could take this one too. */
  readonly borrowsAgain: (group: TaskGroup, pool: string) => boolean;
}

/** Reads the entitlements only if a reclaimed workload waits. */
export function gatherBorrowing(sources: BorrowingSources): Borrowing | undefined {
  const { workloads, shareTree, shares } = sources;
  if (shares === undefined) return undefined;
  const books = lazy(shares);
  // The books may be a few seconds old, and say nothing about a role that did not wait then.
  const known = lazy(() => new Set(Array.from(books().waitingIn(), ({ role }) => role)));
  const wasReclaimed = ({ tier, jobKey }: TaskGroup) =>
    tier === 'preemptible' &&
    (workloads.get(jobKey)?.records.preempted ?? []).some(
      ({ rule }) => rule === 'ReclaimFairShare',
    );
  const isEntitled = ({ role, resources }: TaskGroup, pool: string): boolean => {
    const { allocated = {} } = shareTree(pool).nodesOf(role).at(-1) ?? {};
    return fits(add(allocated, resources), books().in(pool).entitlementOf(role));
  };
  return {
    isEntitled,
    borrowsAgain: (group, pool) =>
      wasReclaimed(group) && known().has(group.role) && !isEntitled(group, pool),
  };
}
