import type { TaskGroup } from '../../../../../common/model/job.ts';
import { fits } from '../../../../../common/model/resources.ts';
import { parseTime } from '../../../../../common/model/timestamps.ts';
import { mayUseAccumulated } from '../../../placement/accumulation/rules.ts';
import type { RescindableOffer } from '../../../placement/preemption/forecast.ts';
import { Rights } from '../../../placement/preemption/rights.ts';
import type { Terms } from '../../../placement/preemption/terms.ts';
import { MAX_WAIT_MS } from '../../../placement/preemption/victimOrder.ts';
import { timeOf } from '../../../tasks/podTimes.ts';
import { goneByMs } from '../../goneByMs.ts';
import type { Workload } from '../../workload.ts';
import type { GatheredState, PreemptionSources } from '../gatherPreemption.ts';
import type { JudgedAccumulation } from './accumulatedPlaces.ts';

/**
 * Decides whose accumulated room the task group may use. Each workload that is still accumulating
 * goes into one list: `usable` if the group may use its room, and `kept` otherwise. The lists may
 * change at `changesAtMs`.
 */
export function splitAccumulations(
  { workloads, clock }: Pick<PreemptionSources, 'workloads' | 'clock'>,
  state: GatheredState,
  group: TaskGroup,
  terms: Terms = {},
): Record<'usable' | 'kept', readonly JudgedAccumulation[]> & { readonly changesAtMs: number } {
  const accumulations = state.accumulated.accumulations.filter(({ open }) => open.length > 0);
  const own = accumulations.length === 0 ? undefined : workloads.get(group.jobKey);
  const isRunningGang =
    own?.gang !== undefined && state.forecast.stayingOf(group.jobUid).length > 0;
  const mustStayUp =
    own !== undefined && !group.offer?.isGuess && (own.deadlineMs === undefined || isRunningGang);
  let rights: Rights | undefined;
  const awaitsOtherRoom = (accumulating: TaskGroup): boolean =>
    !isRunningGang &&
    state.forecast.bursts.keepsRoomFor(accumulating) &&
    !(rights ??= new Rights(state, group, terms)).hasWaitedFor(accumulating.role);
  // A gang that runs fails without its late members. So a framework first answers an offer that fits.
  const fitsOwn = ({ framework, resources }: RescindableOffer): boolean =>
    framework === group.offer?.framework && fits(group.resources, resources);
  const awaitsAnswer = ({ open }: JudgedAccumulation): boolean =>
    open.some(({ isIdle }) => isIdle) && state.forecast.offers().some(fitsOwn);
  let goneMs: number | undefined;
  const mayUse = ({
    workload,
    record,
    pool,
    open,
    group: accumulating,
  }: JudgedAccumulation): boolean =>
    workload.key === group.jobKey ||
    mayUseAccumulated({
      state,
      group,
      accumulating,
      pool,
      // Age takes no room from a running task, and so none from the late part of a gang that runs.
      isEstablished:
        mustStayUp &&
        !open.some(({ isIdle }) => isIdle) &&
        hasRunWholeSince(own, parseTime(record.since)),
      awaitsOtherRoom: awaitsOtherRoom(accumulating),
      startsByMs: timeOf(record.startsBy),
      goneByMs: () => (goneMs ??= goneByMs(own, clock.nowMs())),
    });
  state.forecast.visits += accumulations.length;
  const { usable = [], kept = [] } = Object.groupBy(accumulations, (accumulating) =>
    mayUse(accumulating) && !awaitsAnswer(accumulating) ? 'usable' : 'kept',
  );
  return { usable, kept, changesAtMs: rights?.changesAtMs ?? Number.POSITIVE_INFINITY };
}

/**
 * Estimates whether all tasks of the workload were running at the time `ms`. True if the workload
 * existed at `ms` and began to wait only later. Always false if the workload seems to wait because
 * it was preempted.
 */
function hasRunWholeSince({ createdAtMs, pending, records }: Workload, ms: number): boolean {
  const sinceMs = pending[0]?.task.sinceMs ?? 0;
  return (
    (createdAtMs ?? ms) < ms &&
    sinceMs > ms &&
    records.preempted.every(({ at }) => parseTime(at) < sinceMs - MAX_WAIT_MS)
  );
}
