import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { byTurn, type JobShares, nextTurnOf, type Turn } from '../../placement/jobOrder.ts';
import { needsOf } from './groupNeeds.ts';

const MAX_QUEUES = 5_000;
/** The creation time of a Pod may be this much later than its turn. */
const LAUNCH_MS = 20_000;

const queueOf = ({ role, tier, priority }: TaskGroup): string => `${role} ${tier} ${priority}`;

/**
 * Remembers the last start of each role, tier and priority, because a running Pod does not show its
 * former place in the queue. The last one is enough: a task that starves is passed again and again.
 */
export class LastStarts {
  readonly #byQueue = new BoundedMap<string, Turn & { readonly atMs: number }>(MAX_QUEUES);

  note(turn: Turn, atMs: number): void {
    this.#byQueue.set(queueOf(turn.task.group), { ...turn, atMs });
  }

  /** Returns the `ahead` of `isOvertaken`, if the last start was ahead of the task. A framework has no place. */
  aheadOf(task: PendingTask, waiting: readonly PendingTask[], shares: JobShares) {
    const [last, own] = [this.#byQueue.get(queueOf(task.group)), nextTurnOf(task, shares)];
    const isAhead = (turn: Turn): boolean =>
      byTurn({ ...turn, user: shares.users?.of(turn.task.group) }, own) < 0;
    if (last === undefined || task.group.offer || !isAhead(last)) return undefined;
    const { needs } = needsOf(last.task.group);
    const alike = waiting.filter(({ group }) => needsOf(group).needs === needs);
    const areMore = alike.some((each) => isAhead(nextTurnOf(each, shares)));
    return { untilMs: last.atMs + LAUNCH_MS, areMore };
  }
}
