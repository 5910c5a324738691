import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { byTurn, type JobShares, nextTurnOf, type Turn } from '../../placement/jobOrder.ts';
import { needsOf } from './groupNeeds.ts';

const MAX_QUEUES = 5_000;
/** The creation time of a Pod may be this much later than its turn. */
const LAUNCH_MS = 20_000;

const queueOf = ({ role, tier, priority }: TaskGroup): string => `${role} ${tier} ${priority}`;

/**
 * Remembers the last task that started with each role, tier and priority, and its sort keys in the
 * queue. Mezzo accumulates room for a large task only if smaller tasks overtake it (`isOvertaken`). A
 * task that was ahead of it in the queue has not overtaken it, but a running Pod does not show its
 * former place.
 *
 * The last start is enough, because a task that starves is overtaken again and again.
 */
export class LastStarts {
  readonly #byQueue = new BoundedMap<string, Turn & { readonly atMs: number }>(MAX_QUEUES);

  note(turn: Turn, atMs: number): void {
    this.#byQueue.set(queueOf(turn.task.group), { ...turn, atMs });
  }

  /**
   * Returns undefined unless the last start was ahead of `task` in their queue. Otherwise, says until
   * when its Pod may have been created, and whether more tasks like it wait ahead of `task`.
   */
  aheadOf(task: PendingTask, waiting: readonly PendingTask[], shares: JobShares) {
    const last = this.#byQueue.get(queueOf(task.group));
    const own = nextTurnOf(task, shares);
    // A user's shares grow as tasks start, so compare the present ones, and not those in `last`.
    const isAhead = (turn: Turn): boolean =>
      byTurn({ ...turn, user: shares.users?.of(turn.task.group) }, own) < 0;
    // A framework's task (`offer`) has no place in the queue.
    if (last === undefined || task.group.offer || !isAhead(last)) return undefined;
    const { needs } = needsOf(last.task.group);
    const alike = waiting.filter(({ group }) => needsOf(group).needs === needs);
    const areMore = alike.some((each) => isAhead(nextTurnOf(each, shares)));
    return { untilMs: last.atMs + LAUNCH_MS, areMore };
  }
}
