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
import type { JudgedAccumulation, JudgedPlace } from './accumulatedPlaces.ts';

/**
 * Divides the accumulations that still lack room into those whose room a waiting group may take
 * (`usable`), and the others (`kept`). This function gathers the facts, and `mayUseAccumulated` has
 * the rules. The lists may change at `changesAtMs` without any event.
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
  // One task in the way would waste a whole burst. So the group looks elsewhere for as long as it
  // would wait to reclaim from that role. `rights.changesAtMs` is when the first such wait ends.
  const awaitsOtherRoom = (accumulating: TaskGroup): boolean => {
    if (isRunningGang || !state.forecast.bursts.keepsRoomFor(accumulating)) return false;
    rights ??= new Rights(state, group, terms);
    return !rights.hasWaitedFor(accumulating.role);
  };
  const isOwnFittingOffer = ({ framework, resources }: RescindableOffer): boolean =>
    framework === group.offer?.framework && fits(group.resources, resources);
  // A framework may not take a late member's room while it has an offer that fits its task.
  const awaitsAnswer = ({ lacking }: JudgedAccumulation): boolean =>
    lacking.some(awaitsLateMember) && state.forecast.offers().some(isOwnFittingOffer);
  let goneMs: number | undefined;
  const mayUse = (accumulation: JudgedAccumulation): boolean => {
    const { workload, record, pool, lacking, group: accumulating } = accumulation;
    if (workload.key === group.jobKey) return true;
    // Work that ran whole before the accumulation began may take room to replace a lost task.
    const isEstablished =
      mustStayUp &&
      !lacking.some(awaitsLateMember) &&
      hasRunWholeSince(own, parseTime(record.since));
    return mayUseAccumulated({
      state,
      group,
      accumulating,
      pool,
      isEstablished,
      awaitsOtherRoom: awaitsOtherRoom(accumulating),
      startsByMs: timeOf(record.startsBy),
      goneByMs: () => (goneMs ??= goneByMs(own, clock.nowMs())),
    });
  };
  state.forecast.visits += accumulations.length;
  const { usable = [], kept = [] } = Object.groupBy(accumulations, (each) =>
    mayUse(each) && !awaitsAnswer(each) ? 'usable' : 'kept',
  );
  return { usable, kept, changesAtMs: rights?.changesAtMs ?? Number.POSITIVE_INFINITY };
}

/** True for the place of a running gang's member whose Pod does not exist yet. */
const awaitsLateMember = ({ isIdle }: JudgedPlace) => isIdle;

/** Estimates whether all its tasks ran at `ms`: it existed, waits only since later, and was not preempted. */
function hasRunWholeSince({ createdAtMs, pending, records }: Workload, ms: number): boolean {
  const sinceMs = pending[0]?.task.sinceMs ?? 0;
  return (
    (createdAtMs ?? ms) < ms &&
    sinceMs > ms &&
    records.preempted.every(({ at }) => parseTime(at) < sinceMs - MAX_WAIT_MS)
  );
}
