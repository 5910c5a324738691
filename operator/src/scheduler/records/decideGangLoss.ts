import { parseTime } from '../../../../common/model/timestamps.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { Preempted } from '../workload.ts';

/**
 * Returns the eviction with which a preemption has begun to stop the present start of a gang. A gang
 * below its minimum then stops its other members itself, because the preemption may end before them.
 * Input: `staying` has the members that are not being stopped.
 */
export function decideGangLoss(
  preempted: readonly Preempted[] | undefined,
  staying: readonly TaskView[],
): Preempted | undefined {
  // A loss is recorded before its eviction, which may never have come.
  const loss = preempted?.findLast(
    ({ stopsGang, pod }) => stopsGang && !staying.some(({ key }) => key === pod),
  );
  if (loss === undefined) return undefined;
  // A Pod that is being created has no time yet. Times have whole seconds, so a tie proves nothing.
  const ages = staying.map(
    ({ pod, createdAtMs }) =>
      parseTime(loss.at) - (pod.guest?.admittedAtMs ?? (createdAtMs || Number.POSITIVE_INFINITY)),
  );
  return ages.some((ms) => ms > 0) && ages.every((ms) => ms >= 0) ? loss : undefined;
}
