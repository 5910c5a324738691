import { isInMainPart } from '../../../../common/model/gang.ts';
import type { EvictionRule } from '../../sharing/rank.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { partNameOf, spareAmong } from '../gangParts.ts';
import type { PreemptionState } from './state.ts';
import type { RunningClass } from './taskIndex.ts';

/**
 * Returns the rule by which a task may be taken, given the rule for each class. A member that its gang
 * needs has the standing of the minimum of the main part. Otherwise a borrowed launcher would take
 * entitled workers with it, and an entitled launcher would block the node of a borrowed worker.
 */
export function ruleForMember(
  { forecast, order }: PreemptionState,
  task: TaskView,
  ruleForClass: (running: RunningClass) => EvictionRule | undefined,
): EvictionRule | undefined {
  const { index, shares } = forecast;
  const own = index.classOf(task);
  const gang = task.pod.guest?.gang && order.standingOf(task).gang;
  if (!gang || !shares || isInMainPart(gang)) return ruleForClass(own);
  const others = forecast.stayingOf(task.jobUid).filter((member) => member !== task);
  const main = index
    .tasksOfJob(task.jobUid)
    .find(({ pod }) => partNameOf(pod) === gang.parts?.[0]?.name);
  if (main?.tier !== task.tier || main.priority !== task.priority || spareAmong(gang, others) >= 0)
    return ruleForClass(own);
  const running = index.classOf(main);
  const [book, taskClass] = [shares.in(running.pool), shares.classOfRunning(running)];
  const beyondMinimum = book.countOf(taskClass) - book.minCountOf(taskClass);
  return book.supposing(taskClass, -beyondMinimum, () => ruleForClass(running));
}
