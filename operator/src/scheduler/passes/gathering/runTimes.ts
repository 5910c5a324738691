import type { TaskGroup } from '../../../../../common/model/job.ts';
import { lazy, memoize } from '../../../../../common/model/memo.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import type { PlacesInput } from '../../../placement/gathering/decidePlaces.ts';
import { Rights, type Terms } from '../../../placement/preemption/rights.ts';
import type { PreemptionState } from '../../../placement/preemption/state.ts';
import { timeOf } from '../../../tasks/podTimes.ts';
import type { TaskView } from '../../../tasks/taskView.ts';
import { isStuckTerminating } from '../../../tasks/terminating.ts';
import type { Workload, Workloads } from '../../workload.ts';

/**
 * The time that is allowed for placing and starting a task, in estimates of start and end times.
 */
export const START_MARGIN_MS = 10_000;

const graceMsOf = ({ spec }: Pod): number => (spec.terminationGracePeriodSeconds ?? 30) * 1000;

/** Returns the function `PlacesInput.endOf`. It caches the deadlines of workloads for one pass. */
export function endsIn(
  workloads: Workloads,
  nowMs: number,
): (task: TaskView) => number | undefined {
  const deadlines = new Map<string, number | undefined>();
  return ({ pod, jobKey = '', deleting }) => {
    if (deleting)
      return isStuckTerminating(pod, nowMs) ? undefined : timeOf(pod.metadata.deletionTimestamp);
    if (!deadlines.has(jobKey)) deadlines.set(jobKey, workloads.get(jobKey)?.deadlineMs?.(nowMs));
    const deadlineMs = deadlines.get(jobKey);
    return deadlineMs === undefined ? undefined : deadlineMs + graceMsOf(pod);
  };
}

/** Caches the tasks of each agent that end by themselves, for all searches of a pass. */
const endingBy = memoize((endOf: PlacesInput['endOf']) =>
  memoize((tasks: readonly TaskView[]) => tasks.filter((task) => endOf(task) !== undefined)),
);

/**
 * Returns the input for `decidePlaces`. A service task that the group may reclaim counts as a task
 * that will end. Otherwise the group could never get an agent that such a service shares with short
 * tasks, if these always end and are replaced before their minimum run time allows reclaim.
 */
export function placesInput(
  state: PreemptionState,
  group: TaskGroup,
  {
    nowMs,
    endOf,
    stopsNothing = false,
  }: Pick<PlacesInput, 'nowMs' | 'endOf'> & Pick<Terms, 'stopsNothing'>,
): PlacesInput {
  const rights = new Rights(state, group, { isLastResort: true, stopsNothing });
  // This is not cached: once the search has removed a role's borrowed tasks, its other tasks may no
  // longer be reclaimed.
  const mayReclaim = (task: TaskView): boolean =>
    rights.isOwed && rights.ruleFor(task) !== undefined && !state.budgets.limitOf(task.pod);
  const { forecast } = state;
  const { index } = forecast;
  const hasVictims = lazy(() =>
    index.agentsWith(rights.isOwed ? rights.kinds() : [], forecast.agents.size),
  );
  const endingAmong = endingBy(endOf);
  return {
    forecast,
    hasEnding: ({ id }) => hasVictims()(id) || endingAmong(index.stockOn(id).tasks).length > 0,
    group,
    nowMs,
    endOf: (task) => endOf(task) ?? (mayReclaim(task) ? Number.POSITIVE_INFINITY : undefined),
  };
}

/**
 * Returns the latest time at which another task could start in the room of a pending task, if the
 * pending task were placed now. It is infinity if the workload has no time limit.
 */
export function goneByMs(workload: Workload | undefined, nowMs: number): number {
  const deadlineMs = workload?.deadlineMs?.(nowMs + START_MARGIN_MS);
  const demand = workload?.pending[0];
  if (!workload || !demand || deadlineMs === undefined || !Number.isFinite(deadlineMs))
    return Number.POSITIVE_INFINITY;
  return deadlineMs + graceMsOf(workload.buildPod(demand)) + START_MARGIN_MS;
}
