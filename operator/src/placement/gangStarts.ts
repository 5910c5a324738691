import type { PendingTask, TaskGroup } from '../../../common/model/job.ts';
import { POOL_ATTRIBUTE } from '../../../common/model/pools.ts';
import { type Hold, holdKey, isUsable } from '../capacity/hold.ts';

export interface GangInput {
  readonly pending: readonly PendingTask[];
  readonly holds: readonly Hold[];
  /** Returns true if any task of the job is running or being created. Ignores stopping tasks. */
  readonly hasStayingTask: (jobUid: string) => boolean;
}

/**
 * Returns the pending tasks, except for the gang members that must not start yet.
 * - The first members of a gang start only in held room, and only after at least `minCount` members
 *   have a usable hold. Free room alone is not enough: competing roles take turns,
 *   so two gangs could both start with too few members.
 * - Once a gang has started, further members start like any other task. But if the gang must stay
 *   in one topology domain, members without a hold wait until that domain is known (`isPinned`).
 * - A gang may declare parts that each need a minimum, such as a launcher and its workers. A member
 *   of such a gang waits for the hold that is planned for it, which is close to the other members.
 * - A task marked `isExpected` never starts. It stands for a Pod that another controller has not
 *   created yet.
 */
export function withoutWaitingGangs({
  pending,
  holds,
  hasStayingTask,
}: GangInput): readonly PendingTask[] {
  const members = pending.filter(({ group }) => group.gang !== undefined);
  const usable = Map.groupBy(holds.filter(isUsable), ({ jobKey }) => jobKey);
  const planned = new Set(holds.filter(({ purpose }) => purpose.startsGang).map(holdKey));
  const mayUseFreeRoom = ({ group, instance }: PendingTask): boolean => {
    if (!isPinned(group)) return false;
    const awaitsPlannedPlace =
      group.gang?.needsEachPart && planned.has(holdKey({ ...group, instance }));
    return !awaitsPlannedPlace;
  };
  const waiting = new Set<PendingTask>();
  for (const [jobKey, tasks] of Map.groupBy(members, ({ group }) => group.jobKey)) {
    const { group } = tasks[0] as PendingTask;
    const held = new Set(usable.get(jobKey)?.map(({ instance }) => instance));
    const hasBegun = hasStayingTask(group.jobUid);
    // An elastic member is beyond the minimum of its part, so it does not count for `minCount`.
    const ready = tasks.filter(
      ({ instance, isElastic }) => held.has(instance) && !isElastic,
    ).length;
    const mayUseHolds = hasBegun || ready >= (group.gang?.minCount ?? 0);
    for (const task of tasks) {
      const mayStart = held.has(task.instance) ? mayUseHolds : hasBegun && mayUseFreeRoom(task);
      if (!mayStart) waiting.add(task);
    }
  }
  return pending.filter((task) => !waiting.has(task) && !task.isExpected);
}

/**
 * True if the gang is already constrained to its pool and domain, or needs no such constraint. Its
 * controller adds the constraint only after it has seen where the gang's first members run.
 */
export const isPinned = ({ gang, constraints }: TaskGroup): boolean =>
  !gang?.choosesPool &&
  (gang?.topologyKey === undefined ||
    constraints.some(({ ofGang, attribute }) => ofGang && attribute === gang.topologyKey));

/** Returns a key that is equal for the agents on which the members of a gang may start together. */
export function gangDomainOf(
  gang: Omit<NonNullable<TaskGroup['gang']>, 'minCount'> | undefined,
  attributes: Readonly<Record<string, string>> = {},
): string {
  const pool = gang?.choosesPool ? attributes[POOL_ATTRIBUTE] : undefined;
  const domain = gang?.topologyKey && attributes[gang.topologyKey];
  return `${pool} ${domain}`;
}
