import { lazy } from '../../../../common/model/memo.ts';
import { ownerKindOf } from '../../tasks/ownerKinds.ts';
import { ownerKeyOfPod } from '../../tasks/shownJob.ts';
import type { TaskView } from '../../tasks/taskView.ts';

const isInGroup = ({ pod }: TaskView): boolean =>
  ownerKindOf(pod.guest?.owner).servesInGangs === true;
const byOwner = (tasks: readonly TaskView[]) =>
  Map.groupBy(tasks.filter(isInGroup), ({ pod }) => ownerKeyOfPod(pod));

/**
 * Returns a function that counts the services, such as LeaderWorkerSets, whose last serving group the
 * victims would break. `isBroken` says whether earlier victims have broken a task's group.
 */
export function countLastGroups(
  serving: () => readonly TaskView[],
  isBroken: (task: TaskView) => boolean,
): (victims: readonly TaskView[]) => number {
  const members = lazy(() => byOwner(serving()));
  return (victims) => {
    if (!victims.some(isInGroup)) return 0;
    const hit = new Set(victims.map(({ jobUid }) => jobUid));
    return [...byOwner(victims).keys()].filter((owner) => {
      const all = members().get(owner) ?? [];
      return !all.every(isBroken) && all.every((task) => hit.has(task.jobUid) || isBroken(task));
    }).length;
  };
}
