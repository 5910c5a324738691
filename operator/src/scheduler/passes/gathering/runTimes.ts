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

/** Estimates of start and end times allow this long for placing and starting a task. */
export const START_MARGIN_MS = 10_000;

const graceMsOf = ({ spec }: Pod): number => (spec.terminationGracePeriodSeconds ?? 30) * 1000;

/**
 * Returns a function that tells when a task will have ended at the latest (`PlacesInput.endOf`).
 * The function caches the deadlines of workloads, so use it for one pass only.
 */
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
 * Returns the input for `decidePlaces`. A service task never ends by itself, but counts as ending
 * if the group may reclaim it.
 *
 * This matters on an agent that runs both a service and short tasks. The short tasks may always be
 * replaced before they have run long enough to be reclaimed. Reclaim alone then never frees the
 * agent, so the group must be able to gather there.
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
  // The answer is not cached, because it changes during the search. Once the search has removed a
  // role's borrowed tasks, the role's remaining tasks may no longer be reclaimed.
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
 * Assumes that a pending task of the workload is placed now, and returns the latest time at which
 * another task could start in the same room. Returns infinity if the workload has no time limit.
 */
export function goneByMs(workload: Workload | undefined, nowMs: number): number {
  const deadlineMs = workload?.deadlineMs?.(nowMs + START_MARGIN_MS);
  const demand = workload?.pending[0];
  if (!workload || !demand || deadlineMs === undefined || !Number.isFinite(deadlineMs))
    return Number.POSITIVE_INFINITY;
  return deadlineMs + graceMsOf(workload.buildPod(demand)) + START_MARGIN_MS;
}
