// Orders the tasks of a role by which gives up its quota first, when another Pod of the same role
// must have it: the Pod of a DaemonSet, or a protected Pod that has taken the role above a limit.

import { isEssential } from '../../../../common/model/grade.ts';
import { isSystemPod } from '../../../../common/model/guest.ts';
import { isEmpty } from '../../../../common/model/resources.ts';
import { Essentials } from '../../placement/preemption/essentials.ts';
import { byTierAndPriority } from '../../sharing/rank.ts';
import type { OwnerTerms } from '../../tasks/essential.ts';
import type { TaskView } from '../../tasks/taskView.ts';

/**
 * True for a preemptible task that may be evicted to free quota. A member of a gang may not,
 * because the gang would lose all its Pods. Nor may a task in a Reservation, which counts in limits
 * even when empty.
 */
export const canRepay = ({ pod: { guest }, tier, reserved }: TaskView): boolean =>
  guest?.isEvictable !== false &&
  guest?.gang === undefined &&
  tier === 'preemptible' &&
  isEmpty(reserved);

const lowestAndYoungestFirst = (left: TaskView, right: TaskView): number =>
  byTierAndPriority(right, left) ||
  right.createdAtMs - left.createdAtMs ||
  (left.key < right.key ? -1 : 1);

/**
 * Yields the spare tasks, and then the essential ones. It judges each task only when the caller
 * asks for the next, because each eviction can make a later task essential.
 */
export function* spareFirst(
  tasks: readonly TaskView[],
  essentials: Essentials,
): Generator<TaskView> {
  const last: TaskView[] = [];
  for (const task of tasks.toSorted(lowestAndYoungestFirst))
    if (isEssential(essentials.judge(task).grade)) last.push(task);
    else yield task;
  yield* last;
}

/** The tasks of one role. Each list has those first that give way first. */
export interface RoleTasks {
  /** They count in the limits, but are being stopped. */
  readonly leaving: readonly TaskView[];
  /** Their owners can do without all of them together. */
  readonly spare: readonly TaskView[];
  /** The spare tasks that may be evicted. */
  readonly evictable: readonly TaskView[];
  /** The essential tasks, and then the system Pods. */
  readonly needed: readonly TaskView[];
}

interface RoleFacts {
  readonly isLeaving: (task: TaskView) => boolean;
  readonly termsOf: (task: TaskView) => OwnerTerms | undefined;
}

export function sortRoleTasks(
  tasks: readonly TaskView[],
  { isLeaving, termsOf }: RoleFacts,
): RoleTasks {
  const staying = tasks.filter((task) => !isLeaving(task)).sort(lowestAndYoungestFirst);
  const essentials = Essentials.among(staying, termsOf);
  const spare: TaskView[] = [];
  const essential: TaskView[] = [];
  const system: TaskView[] = [];
  for (const task of staying)
    if (isSystemPod(task.pod)) system.push(task);
    else if (isEssential(essentials.judge(task).grade)) essential.push(task);
    else {
      spare.push(task);
      // The following tasks are judged as if this one were gone.
      essentials.setRemoved(task, true);
    }
  return {
    leaving: tasks.filter(isLeaving),
    spare,
    evictable: spare.filter((task) => canRepay(task) && !task.protectedBy && !termsOf(task)?.gang),
    needed: [...essential, ...system],
  };
}
