import { parseTime } from '../../../../common/model/timestamps.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { Preempted } from '../workload.ts';

/**
 * Finds out whether a preemption has begun to evict a gang. If so, a gang below its minimum stops its
 * other members itself, because the preemption may end before it has evicted them all.
 * Input: `preempted` is the gang's list of evictions, and `staying` has the members that still run.
 * Output: the last eviction that was meant to stop the gang, unless the members started after it.
 */
export function decideGangLoss(
  preempted: readonly Preempted[] | undefined,
  staying: readonly TaskView[],
): Preempted | undefined {
  // An eviction is recorded before it is tried. If its Pod still runs, it has not happened.
  const loss = preempted?.findLast(
    ({ stopsGang, pod }) => stopsGang && !staying.some(({ key }) => key === pod),
  );
  if (loss === undefined) return undefined;
  // How long each member had run at that eviction. A Pod that is still being created has a
  // `createdAtMs` of 0, and counts as started after it.
  const agesMs = staying.map(({ pod, createdAtMs }) => {
    const startMs = pod.guest?.admittedAtMs ?? (createdAtMs || Number.POSITIVE_INFINITY);
    return parseTime(loss.at) - startMs;
  });
  // Times have whole seconds, so an age of 0 proves nothing. At least one member must be older.
  const hitTheseMembers = agesMs.some((ms) => ms > 0) && agesMs.every((ms) => ms >= 0);
  return hitTheseMembers ? loss : undefined;
}
