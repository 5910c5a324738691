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
 * Large tasks and gangs *accumulate* room: Mezzo holds it for them as other tasks end. This
 * function decides whose accumulated room a waiting group may take, by the rules of
 * `mayUseAccumulated`. Each workload that still lacks room goes into one list: `usable` if the
 * group may take its room, and `kept` otherwise. The lists may change at `changesAtMs` without any
 * event.
 */
export function splitAccumulations(
  { workloads, clock }: Pick<PreemptionSources, 'workloads' | 'clock'>,
  state: GatheredState,
  group: TaskGroup,
  terms: Terms = {},
): Record<'usable' | 'kept', readonly JudgedAccumulation[]> & { readonly changesAtMs: number } {
  const accumulations = state.accumulated.accumulations.filter(({ lacking }) => lacking.length > 0);
  const own = accumulations.length === 0 ? undefined : workloads.get(group.jobKey);
  const isRunningGang =
    own?.gang !== undefined && state.forecast.stayingOf(group.jobUid).length > 0;
  // A service or a running gang, as opposed to work that ends by a deadline.
  const mustStayUp =
    own !== undefined && !group.offer?.isGuess && (own.deadlineMs === undefined || isRunningGang);
  let rights: Rights | undefined;
  // Room that is accumulated in a burst (a permitted excess over a fair share) is taken last: only
  // once the group has waited as long as it would have to for a reclaim from that role.
  const awaitsOtherRoom = (accumulating: TaskGroup): boolean => {
    if (isRunningGang || !state.forecast.bursts.keepsRoomFor(accumulating)) return false;
    rights ??= new Rights(state, group, terms);
    return !rights.hasWaitedFor(accumulating.role);
  };
  const isOwnFittingOffer = ({ framework, resources }: RescindableOffer): boolean =>
    framework === group.offer?.framework && fits(group.resources, resources);
  // An `isIdle` place awaits a late member of a running gang, which would fail without that member.
  // A framework may not take such room while it has an offer that fits its task.
  const awaitsAnswer = ({ lacking }: JudgedAccumulation): boolean =>
    lacking.some(({ isIdle }) => isIdle) && state.forecast.offers().some(isOwnFittingOffer);
  let goneMs: number | undefined;
  const mayUse = ({
    workload,
    record,
    pool,
    lacking,
    group: accumulating,
  }: JudgedAccumulation): boolean =>
    workload.key === group.jobKey ||
    mayUseAccumulated({
      state,
      group,
      accumulating,
      pool,
      // Work that ran whole before the accumulation began may take room to replace a lost task,
      // but not the room of a running gang's late member.
      isEstablished:
        mustStayUp &&
        !lacking.some(({ isIdle }) => isIdle) &&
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
