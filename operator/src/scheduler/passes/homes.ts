import type { TaskGroup } from '../../../../common/model/job.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { checksReading, failedCheck } from '../../placement/fitChecks.ts';
import { precedes } from '../../placement/gathering/rules.ts';
import type { Decision } from '../../placement/preemption/decidePreemption.ts';
import type { Forecast, Placed } from '../../placement/preemption/forecast.ts';
import { Rights } from '../../placement/preemption/rights.ts';
import { ruleFor } from '../../placement/preemption/rules.ts';
import type { PreemptionState } from '../../placement/preemption/state.ts';
import { quotaVeto, requestOn } from '../../placement/quotaChecks.ts';
import type { HomeState } from '../holds/claims.ts';

/** How preemption treats the room that is held for an instance on the agent of its volume. */

const OTHER_THAN_ROOM = checksReading('agent', 'otherPods');

/** Only the size is known for an instance that is not pending. */
export function homeStateOf(
  forecast: Forecast,
  group: TaskGroup,
  { agent, isPending }: { readonly agent: AllocatorAgent; readonly isPending: boolean },
): HomeState {
  const host = forecast.hostFor(agent, group);
  if (quotaVeto(forecast.quota, requestOn(host, group)) !== undefined) return 'idle';
  const check = isPending
    ? failedCheck(host, forecast.contextOf(group), OTHER_THAN_ROOM)
    : undefined;
  forecast.forget(group);
  if (check !== undefined) return 'idle';
  return forecast.awaitsQuota(agent, group) ? 'held' : 'usable';
}

/**
 * Decides again without the homes of the instances that the group could preempt. Returns undefined,
 * and leaves `homes` in the forecast, if that finds no room either.
 */
export function decideInHomes(
  state: PreemptionState,
  homes: Map<string, Placed>,
  group: TaskGroup,
  decide: () => Decision,
): Decision | undefined {
  const { forecast } = state;
  const lower = [...homes].filter(
    ([, { group: owner }]) => ruleFor(group, owner) || mayReclaim(state, group, owner),
  );
  if (lower.length === 0) return undefined;
  for (const [, placed] of lower) forecast.unplace(placed);
  const decision = decide();
  if (decision.plans.length > 0) return decision;
  for (const [key, placed] of lower)
    homes.set(key, forecast.place(placed.group, placed.agent, placed));
  return undefined;
}

function mayReclaim(state: PreemptionState, group: TaskGroup, owner: TaskGroup): boolean {
  const policy = new Rights(state, group).taker?.levelTo(owner.role).sharing.reclaim ?? 'Never';
  return owner.tier === 'preemptible' && policy !== 'Never' && precedes(state, group, owner);
}
