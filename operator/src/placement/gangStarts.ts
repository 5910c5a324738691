import type { PendingTask, TaskGroup } from '../../../common/model/job.ts';
import { type Hold, isUsable } from '../capacity/hold.ts';

export interface GangInput {
  readonly pending: readonly PendingTask[];
  readonly holds: readonly Hold[];
  /** Whether a job has a task that runs or is being created, and is not being stopped. */
  readonly hasStayingTask: (jobUid: string) => boolean;
}

/**
 * Leaves out the members of gangs that must not start yet, or that do not exist yet.
 * The first members start only in held room,
 * and only when that covers the minimum: offers never suffice, because competing roles each
 * see a part of the free room. Further members start like any task.
 */
export function withoutWaitingGangs({
  pending,
  holds,
  hasStayingTask,
}: GangInput): readonly PendingTask[] {
  const members = pending.filter(({ group }) => group.gang !== undefined);
  if (members.length === 0) return pending.filter((task) => !task.isExpected);
  const usable = Map.groupBy(holds.filter(isUsable), ({ jobKey }) => jobKey);
  const waiting = new Set<PendingTask>();
  for (const [jobKey, tasks] of Map.groupBy(members, ({ group }) => group.jobKey)) {
    const { group } = tasks[0] as PendingTask;
    const held = new Set(usable.get(jobKey)?.map(({ instance }) => instance));
    const hasBegun = hasStayingTask(group.jobUid);
    const ready = tasks.filter(({ instance }) => held.has(instance)).length;
    const isCovered = hasBegun || ready >= (group.gang?.minCount ?? 0);
    for (const task of tasks)
      if (!(held.has(task.instance) ? isCovered : hasBegun && isPinned(task.group)))
        waiting.add(task);
  }
  return pending.filter((task) => !waiting.has(task) && !task.isExpected);
}

/** A job constrains its instances to the domain of its first tasks only after it has seen them. */
export const isPinned = ({ gang, constraints }: TaskGroup): boolean =>
  gang?.topologyKey === undefined || constraints.some(({ ofGang }) => ofGang);
