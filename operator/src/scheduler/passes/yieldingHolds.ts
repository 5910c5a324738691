import type { TaskGroup } from '../../../../common/model/job.ts';
import { poolOf } from '../../../../common/model/pools.ts';
import { isWithin } from '../../../../common/model/rolePaths.ts';
import { holdKey, isWhole, PURPOSES } from '../../capacity/hold.ts';
import { obstacleOn } from '../../placement/preemption/agentObstacle.ts';
import { Rights, type Terms } from '../../placement/preemption/rights.ts';
import { expectEnd } from '../../placement/preemption/state.ts';
import type { HoldRequest } from '../holds/holdBook.ts';
import { abandon, openPreemptions } from '../records/preemptionRecords.ts';
import type { PlanTools } from './applyPlans.ts';
import { type GatheredState, gatherPreemption } from './gatherPreemption.ts';

/** Until a move stops a task, its new places are held only for the sake of the waiting instance. */
const ownerOf = (hold: HoldRequest) =>
  (hold.purpose === PURPOSES.plannedMove && hold.movesFor) || hold;

/**
 * A hold yields to whoever could preempt or reclaim its task. Call this for a group that has found
 * no other room. Search again in `without`, apply the plans, and then call `displace`.
 * Output: `without` is unset if no hold yields now. More holds may yield from `changesAtMs` on.
 */
export function gatherYielding(
  tools: PlanTools,
  state: GatheredState,
  group: TaskGroup,
  terms: Terms,
) {
  const { holds, refusedEvictions } = tools;
  const before = holds.requests();
  let changesAtMs = Number.POSITIVE_INFINITY;
  const { yielding = [], kept = [] } = Object.groupBy(before, (hold) => {
    const held = state.placed.get(holdKey(ownerOf(hold)));
    if (held === undefined || held.group.tier === 'revocable') return 'kept';
    const rights = new Rights(state, group, { ...terms, pool: poolOf(held.agent).name });
    const yields = rights.mayDisplace(held) && !holds.successors.isProtected(hold);
    changesAtMs = Math.min(changesAtMs, rights.changesAtMs);
    return yields ? 'yielding' : 'kept';
  });
  state.forecast.visits += before.length;
  if (yielding.length === 0) return { changesAtMs };
  const sources = { ...tools, holds: { gathered: holds.gathered, requests: () => kept } };
  const without = gatherPreemption(sources, refusedEvictions.current());
  const firmHolds = () =>
    holds
      .allRequests()
      .filter((hold) => hold.jobKey === group.jobKey)
      .filter((hold) => isWhole(hold) || hold.purpose === PURPOSES.startingGang).length;
  const formerHolds = firmHolds();
  const isInTheWay = (hold: HoldRequest, agents: readonly string[]): boolean => {
    const held = state.placed.get(holdKey(hold));
    if (held === undefined) return false;
    for (const victim of hold.victims) expectEnd(without, victim);
    const obstacle = obstacleOn(without.forecast, held.group, held.agent);
    const sharesLimit = obstacle?.limitOf !== undefined && isWithin(group.role, obstacle.limitOf);
    if (obstacle && (sharesLimit || agents.includes(hold.agent))) return true;
    without.forecast.place(held.group, held.agent, held);
    return false;
  };
  /** Ends the holds that do not fit beside the plans on these agents, if a plan has got its hold. */
  const displace = async (agents: readonly string[]): Promise<void> => {
    if (firmHolds() <= formerHolds) return;
    const lost = yielding.filter((hold) => isInTheWay(hold, agents));
    for (const hold of lost) holds.end(hold);
    const cause = { why: `leaves its room to ${group.jobKey}, which goes first` };
    for (const [key, owners] of Map.groupBy(lost.map(ownerOf), ({ jobKey }) => jobKey)) {
      const causes = new Map(owners.map(({ instance }) => [instance, cause]));
      // The record of a move stays open for the new places of the tasks that it has stopped.
      for (const { moves, phase, instance } of openPreemptions(tools.workloads, key))
        if (moves && phase !== 'Intended') causes.delete(instance);
      await abandon(tools, key, causes);
    }
  };
  return { changesAtMs, without, displace };
}
