import type { TaskGroup } from '../../../../../common/model/job.ts';
import { holdKey } from '../../../capacity/hold.ts';
import { Rights } from '../../../placement/preemption/rights.ts';
import { ruleFor } from '../../../placement/preemption/rules.ts';
import type { PreemptionState } from '../../../placement/preemption/state.ts';
import { type OpenMove, openMoves } from '../../records/moveRecords.ts';
import { abandon } from '../../records/preemptionRecords.ts';
import { pendingGroupOf } from '../../workload.ts';
import type { PlanTools } from '../applyPlans.ts';
import type { Contender } from '../decideTurns.ts';
import { gatherPreemption } from '../gatherPreemption.ts';
import { planRoom } from '../planRoom.ts';

const keyOf = ({ waiter, record }: OpenMove): string =>
  holdKey({ jobKey: waiter.key, instance: record.instance });

/**
 * Abandons the moves that keep more important work from getting room, if they have stopped no task
 * yet. Call it for a contender that has found no room. Returns true if it abandoned a move.
 */
export async function yieldMoves(
  tools: PlanTools,
  state: PreemptionState,
  contender: Contender,
): Promise<boolean> {
  const { workloads, holds, refusedEvictions } = tools;
  const { group } = contender.tasks[0];
  const lower = openMoves(workloads).filter(({ waiter: { key: jobKey }, record }) => {
    const other = pendingGroupOf(workloads, { jobKey, instance: record.instance });
    return record.phase === 'Intended' && other !== undefined && outranks(state, group, other);
  });
  if (lower.length === 0 || contender.stopsNothing === true) return false;
  const keys = new Set(lower.map(keyOf));
  const requests = () =>
    holds.requests().filter((hold) => !keys.has(holdKey(hold.movesFor ?? hold)));
  const without = gatherPreemption(
    { ...tools, holds: { gathered: holds.gathered, requests } },
    refusedEvictions.current(),
  );
  const { agents } = planRoom(tools, without, contender);
  const inTheWay = lower.filter(({ move }) =>
    agents.some((id) => id === move.from || id === move.to),
  );
  const cause = { why: `leaves its room to ${group.jobKey}, which goes first` };
  for (const { waiter, record } of inTheWay)
    await abandon(tools, waiter.key, new Map([[record.instance, cause]]));
  return inTheWay.length > 0;
}

const outranks = (state: PreemptionState, group: TaskGroup, other: TaskGroup): boolean =>
  ruleFor(group, other) !== undefined ||
  (other.tier === 'preemptible' &&
    new Rights(state, group).isGuaranteed &&
    !new Rights(state, other).isGuaranteed);
