// A large task accumulates room on the agents whose tasks will end soonest. This file tells that
// search (`decidePlaces`) when each running task is expected to end.

import type { TaskGroup } from '../../../../../common/model/job.ts';
import { lazy, memoize } from '../../../../../common/model/memo.ts';
import type { PlacesInput } from '../../../placement/accumulation/decidePlaces.ts';
import {
  type Reclaimers,
  rightsAsWhole,
  wouldBeReclaimed,
} from '../../../placement/accumulation/wouldBeReclaimed.ts';
import type { PreemptionState } from '../../../placement/preemption/state.ts';
import type { Terms } from '../../../placement/preemption/terms.ts';
import { isOfFramework } from '../../../tasks/jobOfPod.ts';
import { timeOf } from '../../../tasks/podTimes.ts';
import type { TaskView } from '../../../tasks/taskView.ts';
import { isStuckTerminating } from '../../../tasks/terminating.ts';
import { graceMsOf } from '../../goneByMs.ts';
import { frameworkKeyOf, type Workloads } from '../../workload.ts';

/** What one pass expects of the running and the waiting tasks. */
export interface Outlook extends Pick<PlacesInput, 'nowMs' | 'endOf'> {
  readonly reclaimers: Reclaimers;
}

/** The end of a task that will go, at an unknown time. A task that stays has the end undefined. */
const SOME_TIME = Number.POSITIVE_INFINITY;

/** Returns a function that tells by when a task will have ended. It caches, so use it for one pass only. */
export function endsIn(
  workloads: Workloads,
  nowMs: number,
): (task: TaskView) => number | undefined {
  const deadlines = new Map<string, number | undefined>();
  return ({ pod, jobKey = frameworkKeyOf(pod), deleting }) => {
    if (deleting)
      return isStuckTerminating(pod, nowMs) ? undefined : timeOf(pod.metadata.deletionTimestamp);
    const limitSeconds = isOfFramework(pod) ? pod.spec.activeDeadlineSeconds : undefined;
    if (limitSeconds !== undefined)
      return (timeOf(pod.status?.startTime) ?? nowMs) + limitSeconds * 1000 + graceMsOf(pod);
    if (!deadlines.has(jobKey)) deadlines.set(jobKey, workloads.get(jobKey)?.deadlineMs?.(nowMs));
    const deadlineMs = deadlines.get(jobKey);
    return deadlineMs === undefined ? undefined : deadlineMs + graceMsOf(pod);
  };
}

/** Filters an agent's tasks to those that end by themselves. The result is cached per pass. */
const endingBy = memoize((endOf: PlacesInput['endOf']) =>
  memoize((tasks: readonly TaskView[]) => tasks.filter((task) => endOf(task) !== undefined)),
);

/**
 * Returns the input for `decidePlaces`. A service task never ends by itself. It still counts as
 * ending if the waiting task group may reclaim it.
 *
 * The group can thus accumulate room on an agent where a service runs next to short tasks. Reclaim
 * alone might never free such an agent. New short tasks keep arriving there, and each ends before
 * it is old enough to be reclaimed.
 */
export function placesInput(
  state: PreemptionState,
  group: TaskGroup,
  outlook: Outlook & Pick<Terms, 'stopsNothing' | 'pool'>,
): PlacesInput {
  const { nowMs, endOf, reclaimers, pool, stopsNothing = false } = outlook;
  const rights = rightsAsWhole(state, group, { isLastResort: true, stopsNothing, pool });
  // `mayReclaim` is not cached, because its result changes during the search. Once the search has
  // removed a role's borrowed tasks from the forecast, the role's other tasks are protected.
  const mayReclaim = (task: TaskView): boolean =>
    rights.isOwed && rights.ruleFor(task) !== undefined && !state.budgets.limitOf(task.pod);
  const { forecast } = state;
  const { index } = forecast;
  const victimTest = lazy(() =>
    index.agentsWith(rights.isOwed ? rights.kinds() : [], forecast.agents.size),
  );
  // A task in another role's burst counts as never ending. The
  // burst may last hours and pass its room to further work, so room beside it would idle in vain.
  const isInOtherBurst = (task: TaskView): boolean =>
    task.role !== group.role && forecast.bursts.has(task);
  const endingAmong = endingBy(endOf);
  return {
    forecast,
    hasEnding: ({ id }) => {
      const hasVictimsOn = victimTest();
      return hasVictimsOn(id) || endingAmong(index.stockOn(id).tasks).length > 0;
    },
    wouldBeReclaimed: (instance, mayEndFirst) =>
      wouldBeReclaimed(state, instance, reclaimers, mayEndFirst),
    group,
    nowMs,
    endOf: (task) => {
      const ownEndMs = isInOtherBurst(task) ? undefined : endOf(task);
      return ownEndMs ?? (mayReclaim(task) ? SOME_TIME : undefined);
    },
  };
}
