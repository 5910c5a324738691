// Mezzo can hold room for a large task while other tasks end. That is a waste if another role would
// reclaim the room as soon as the task has started. This file predicts such a reclaim.

import type { TaskGroup } from '../../../../common/model/job.ts';
import { lazy } from '../../../../common/model/memo.ts';
import { poolOf } from '../../../../common/model/pools.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { Placed } from '../preemption/forecast.ts';
import { booksFor, Rights } from '../preemption/rights.ts';
import type { PreemptionState } from '../preemption/state.ts';
import type { Terms } from '../preemption/terms.ts';

/** The waiting work that could reclaim a task for which room is accumulated. */
export interface Reclaimers {
  readonly groups: () => readonly TaskGroup[];
  /** Whether the cluster could hold more tasks of the group, beside those of its job that `stay`. */
  readonly canRun: (group: TaskGroup, stay: (task: TaskView) => boolean) => boolean;
  /** Set if the accumulating workload is about to get a burst. */
  readonly hasBurst?: true;
}

/**
 * Whether the instance would only borrow its room, and waiting work of another role could reclaim it.
 * Room that is accumulated for it would stay idle for nothing. That role is judged without its
 * tasks in `mayEndFirst`, because the instance may get their room.
 * Assumes: the forecast shows the instance, and not the tasks whose end it awaits.
 */
export function wouldBeReclaimed(
  state: PreemptionState,
  instance: Placed,
  { groups, canRun, hasBurst }: Reclaimers,
  mayEndFirst: () => readonly TaskView[],
): boolean {
  const { forecast } = state;
  const { group, agent } = instance;
  const { gang, role } = group;
  // A gang is judged only by its first part, which is the largest. A running gang must become whole.
  if (gang?.parts && gang.parts[0]?.name !== gang.part) return false;
  if (gang && forecast.stayingOf(group.jobUid).length > 0) return false;
  // Some tasks go before all fair shares, such as the replacement for a drained essential task.
  if (forecast.isServedFirst(group)) return false;
  if (group.tier !== 'preemptible') return false;
  const books = forecast.shares;
  const pool = poolOf(agent).name;
  const wouldBorrow = books?.in(pool).exceeds(books.classOfWaiting(group), 'entitled');
  if (!wouldBorrow) return false;
  const ending = lazy(mayEndFirst);
  /** `toggle` removes the rival's ending tasks from the forecast, and `undo` puts them back. */
  const couldReclaim = (rival: TaskGroup): boolean => {
    if (rival.role === role) return false;
    forecast.visits += 1;
    const ended = ending().filter((task) => task.role === rival.role);
    for (const task of ended) forecast.toggle(task);
    const rights = rightsAsWhole(state, rival, { pool });
    const hasRightToReclaim = rights.taker !== undefined;
    const mayReclaim =
      hasRightToReclaim &&
      rights.mayDisplace(instance, { hasBurst }) &&
      canRun(rival, (task) => !forecast.isGone(task));
    for (const _task of ended) forecast.undo();
    return mayReclaim && forecast.agentsFor(rival).some(({ id }) => id === agent.id);
  };
  return groups().some(couldReclaim);
}

/**
 * Returns what the group may evict. A gang may have parts of different sizes. Before it starts, it is
 * entitled to room only as a whole, so its other parts count in the role's share while the rights are read.
 */
export function rightsAsWhole(state: PreemptionState, group: TaskGroup, terms: Terms): Rights {
  const { gang, jobUid } = group;
  const books = booksFor(state, group);
  if (!books || !gang?.parts || state.forecast.stayingOf(jobUid).length > 0)
    return new Rights(state, group, terms);
  const others = gang.parts.filter(({ name }) => name !== gang.part);
  const charge = (by: 1 | -1): void => {
    for (const { name: part, resources, minCount } of others) {
      const taskClass = books.classOfWaiting({ ...group, resources, gang: { ...gang, part } });
      books.in(terms.pool).change(taskClass, by * minCount);
    }
  };
  charge(1);
  const rights = new Rights(state, group, terms);
  charge(-1);
  return rights;
}
