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

export interface Outlook extends Pick<PlacesInput, 'nowMs' | 'endOf'> {
  /** The waiting work that might reclaim the accumulated room. */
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

/** Caches, for the `endOf` of each pass, which of an agent's tasks end by themselves. */
const selfEndingFilterFor = memoize((endOf: PlacesInput['endOf']) =>
  memoize((tasks: readonly TaskView[]) => tasks.filter((task) => endOf(task) !== undefined)),
);

/**
 * Returns the input for `decidePlaces`. A task that never ends by itself, such as a service's,
 * still ends at `SOME_TIME` if the waiting group may reclaim it. The group can thus accumulate room
 * where a service runs next to short tasks. Reclaim alone might never free such an agent: new short
 * tasks keep arriving there, and each ends before it is old enough to be reclaimed.
 */
export function placesInput(
  state: PreemptionState,
  group: TaskGroup,
  outlook: Outlook & Pick<Terms, 'stopsNothing' | 'pool'>,
): PlacesInput {
  const { nowMs, endOf: ownEndOf, reclaimers, pool, stopsNothing = false } = outlook;
  // What the group may evict, with all parts of its gang counted in its role's share. With
  // `isLastResort`, that can include tasks that are not borrowed. With `stopsNothing`, it is none.
  const rights = rightsAsWhole(state, group, { isLastResort: true, stopsNothing, pool });
  // The group's role must be owed room, a rule must allow the eviction, and no disruption budget
  // may limit it. This is not cached: once the search has removed a role's borrowed tasks from the
  // forecast, the role's other tasks are protected.
  const mayReclaim = (task: TaskView): boolean =>
    rights.isOwed && rights.ruleFor(task) !== undefined && !state.budgets.limitOf(task.pod);
  const { forecast } = state;
  const { index } = forecast;
  // A quick test: does the agent run a task of a *kind* (role, tier and priority) that the group
  // may evict? The number of agents tells the index how often the test will run.
  const lazyHasVictimsOn = lazy(() =>
    index.agentsWith(rights.isOwed ? rights.kinds() : [], forecast.agents.size),
  );
  // In another role's burst, a task's own end is ignored, so only reclaim can free its room. The
  // burst may last hours and pass that room to further work, so room beside it would idle in vain.
  const isInOtherBurst = (task: TaskView): boolean =>
    task.role !== group.role && forecast.bursts.has(task);
  const selfEndingAmong = selfEndingFilterFor(ownEndOf);
  return {
    forecast,
    hasEnding: ({ id }) => {
      const hasVictimsOn = lazyHasVictimsOn();
      return hasVictimsOn(id) || selfEndingAmong(index.stockOn(id).tasks).length > 0;
    },
    wouldBeReclaimed: (instance, mayEndFirst) =>
      wouldBeReclaimed(state, instance, reclaimers, mayEndFirst),
    group,
    nowMs,
    endOf: (task) => {
      const ownEndMs = isInOtherBurst(task) ? undefined : ownEndOf(task);
      return ownEndMs ?? (mayReclaim(task) ? SOME_TIME : undefined);
    },
  };
}
