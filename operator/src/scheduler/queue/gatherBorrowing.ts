import type { RolePath } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { lazy, memoize } from '../../../../common/model/memo.ts';
import {
  add,
  fits,
  type Resources,
  subtract,
  sumOf,
  times,
} from '../../../../common/model/resources.ts';
import type { ShareTree } from '../../allocator/shareTree.ts';
import type { Offer } from '../../offers/types.ts';
import { copiesIn } from '../../placement/roomWhenEmpty.ts';
import { ownPath } from '../../sharing/decideEntitlements.ts';
import type { ShareBooks } from '../../sharing/shareBooks.ts';
import type { Demand, Workload, Workloads } from '../workload.ts';

export interface BorrowingSources {
  readonly workloads: Workloads;
  readonly shareTree: (pool?: string) => ShareTree;
  readonly shares?: (() => ShareBooks) | undefined;
  readonly frameworks?: () => readonly Workload[];
  readonly offersIn?: (pool: string) => readonly Offer[];
}

/** Judges the next task of a group by what its role holds at this point of the round. */
export interface Borrowing {
  /** `unused` is a part of the role's offers that does not count. */
  readonly isEntitled: (
    task: Pick<TaskGroup, 'role' | 'resources'>,
    pool: string,
    unused?: Resources,
  ) => boolean;
  /** Returns the roles in which a framework waits for an entitled task beyond those that fit its offers. */
  readonly rolesOwedOffers: (pool: string) => readonly RolePath[];
  /** True if a fair share has taken a task of the workload, and could take this one too. */
  readonly borrowsAgain: (group: TaskGroup, pool: string) => boolean;
}

const reclaimingGroups = memoize((pending: readonly Demand[]) =>
  [...Map.groupBy(pending, ({ task }) => task.group)].filter(
    ([{ tier, neverPreempts }]) => tier !== 'revocable' && neverPreempts === undefined,
  ),
);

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
  const isEntitled: Borrowing['isEntitled'] = ({ role, resources }, pool, unused = {}) => {
    const owned = shareTree(pool).ownedBy(role);
    // Reclaim reads this bound too. It includes what related roles cannot use in whole tasks.
    const bound = books().in(pool).entitlements.ofTasks.entitled.get(ownPath(role)) ?? {};
    return fits(add(subtract(owned, unused), resources), bound);
  };
  const waiting = lazy(() =>
    (sources.frameworks?.() ?? []).flatMap(({ pending }) => reclaimingGroups(pending)),
  );
  return {
    isEntitled,
    rolesOwedOffers(pool) {
      if (waiting().length === 0) return [];
      const byRole = Map.groupBy(sources.offersIn?.(pool) ?? [], ({ role }) => role);
      return waiting().flatMap(([group, tasks]) => {
        const offered = (byRole.get(group.role) ?? []).map(({ resources }) => resources);
        const fitting = offered.reduce((count, room) => count + copiesIn(room, group.resources), 0);
        const unused = () => subtract(sumOf(offered), times(group.resources, fitting));
        return fitting < tasks.length && isEntitled(group, pool, unused()) ? group.role : [];
      });
    },
    borrowsAgain: (group, pool) =>
      wasReclaimed(group) && known().has(group.role) && !isEntitled(group, pool),
  };
}
