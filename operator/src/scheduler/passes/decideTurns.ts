import { shortHash } from '../../../../common/model/hash.ts';
import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { byUrgency } from '../../placement/decideMatch.ts';

/**
 * The waiting instances of one task group, for which a pass searches room. The instances have the
 * same needs, so if the search fails for one instance, the others are skipped.
 */
export interface Contender {
  /** The waiting tasks, most urgent first. */
  readonly tasks: readonly [PendingTask, ...PendingTask[]];
  /** The group's queues, as returned by `queuesOf`. */
  readonly queues: readonly string[];
  /** True if the group's role may not preempt now. */
  readonly stopsNothing?: boolean;
  /** True if an update has stopped one of the instances, which may need a preemption to restart. */
  readonly isSuccessor?: boolean;
}

/** For each queue, the number of the last pass that evaluated one of the queue's groups. */
export type LastTurns = ReadonlyMap<string, number>;

const known = new WeakMap<TaskGroup, readonly string[]>();

/** Returns the nested queues of a group, outermost first: tier, role, requirements, job. */
export function queuesOf(group: TaskGroup): readonly string[] {
  const queues = known.get(group) ?? readQueues(group);
  known.set(group, queues);
  return queues;
}

/** Returns a key that is equal for groups with the same role, tier, priority and requirements. */
export const requirementsOf = (group: TaskGroup): string => queuesOf(group).at(-2) as string;

function readQueues(group: TaskGroup): readonly string[] {
  const { tier, role, priority, resources, constraints, placement, gang, jobKey } = group;
  const requirements = shortHash(
    JSON.stringify([priority, resources, constraints, placement, gang]),
    8,
  );
  const path = [tier, role, requirements, jobKey];
  return path.map((_part, depth) => path.slice(0, depth + 1).join(' '));
}

/**
 * Returns the order in which a pass evaluates the waiting groups. The order matters because a pass
 * has a work limit and may not reach them all.
 *
 * At each level of the nested queues (`queuesOf`), the queues contribute one group each, round
 * robin. Queues that were never evaluated go first, then the queues that were evaluated longest
 * ago. Urgency breaks ties. The successors of updates go before all others, because their instances
 * are down, and another group could take the victims that the updates rely on.
 * Guarantees: a backlog in one queue, however long, delays a neighbouring queue no more than a
 * single group would.
 */
export function decideTurns(
  contenders: readonly Contender[],
  lastTurns: LastTurns,
): readonly Contender[] {
  const ordered = (members: readonly Contender[], depth: number): readonly Contender[] => {
    if (members.length < 2 || members[0]?.queues[depth] === undefined) return members;
    const queues = [...Map.groupBy(members, (member) => member.queues[depth] ?? '')].toSorted(
      ([left], [right]) => (lastTurns.get(left) ?? 0) - (lastTurns.get(right) ?? 0),
    );
    return alternate(queues.map(([, inQueue]) => ordered(inQueue, depth + 1)));
  };
  return ordered(
    contenders.toSorted((left, right) => byUrgency(left.tasks[0], right.tasks[0])),
    0,
  ).toSorted(
    (left, right) => Number(right.isSuccessor === true) - Number(left.isSuccessor === true),
  );
}

/**
 * Interleaves lists: the first item of every list, then the second item of every list, and so on.
 */
function alternate<T>(lists: readonly (readonly T[])[]): readonly T[] {
  const rounds: T[][] = [];
  for (const list of lists)
    for (const [round, item] of list.entries()) (rounds[round] ??= []).push(item);
  return rounds.flat();
}
