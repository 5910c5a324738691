import type { TaskGroup } from '../../../../common/model/job.ts';
import { poolOf } from '../../../../common/model/pools.ts';
import { precedes } from '../../placement/gathering/rules.ts';
import type { Decision } from '../../placement/preemption/decidePreemption.ts';
import type { Placed } from '../../placement/preemption/forecast.ts';
import { Rights } from '../../placement/preemption/rights.ts';
import { ruleFor } from '../../placement/preemption/rules.ts';
import type { PreemptionState } from '../../placement/preemption/state.ts';

/**
 * Searches for room again, this time also in room that is held for lower-ranked instances. A hold
 * is removed from the forecast if the task group could preempt the hold's instance. If the search
 * still fails, the function restores the holds and returns undefined.
 * Input: `yielding` has the partial holds that may be removed. `decide` runs the search.
 */
export function decideWithoutYielding(
  state: PreemptionState,
  yielding: Map<string, Placed>,
  group: TaskGroup,
  decide: () => Decision,
): Decision | undefined {
  const { forecast } = state;
  const lower = [...yielding].filter(
    ([, held]) => ruleFor(group, held.group) || mayReclaim(state, group, held),
  );
  if (lower.length === 0) return undefined;
  for (const [, placed] of lower) forecast.unplace(placed);
  const decision = decide();
  if (decision.plans.length > 0) return decision;
  for (const [key, placed] of lower)
    yielding.set(key, forecast.place(placed.group, placed.agent, placed));
  return undefined;
}

function mayReclaim(
  state: PreemptionState,
  group: TaskGroup,
  { group: owner, agent }: Placed,
): boolean {
  const { name: pool } = poolOf(agent);
  const policy =
    new Rights(state, group, { pool }).taker?.levelTo(owner.role).sharing.reclaim ?? 'Never';
  return (
    owner.tier === 'preemptible' &&
    policy !== 'Never' &&
    precedes({ state, group, gatherer: owner, pool })
  );
}
