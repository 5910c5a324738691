import type { AgentId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { type Decision, decidePreemption } from '../../placement/preemption/decidePreemption.ts';
import { hasVictims } from '../../placement/preemption/rights.ts';
import type { PlanTools } from './applyPlans.ts';
import { splitGatherers } from './gathering/splitGatherers.ts';
import { gatherPreemption } from './gatherPreemption.ts';
import { MAX_GROUP_VISITS } from './planRoom.ts';

interface Question {
  readonly besides: readonly AgentId[];
  readonly tasks: number;
}

/** Returns the plans that a pass would make for tasks of a group, and changes nothing. */
export function proposeRoom(
  tools: PlanTools,
  group: TaskGroup,
  { besides, tasks }: Question,
): Decision {
  const imagined = { group, tasks: besides.length + tasks };
  const state = gatherPreemption(tools, tools.refusedEvictions.current(), imagined);
  const { forecast } = state;
  for (const placed of state.partial.values())
    if (placed.group.jobKey === group.jobKey) forecast.unplace(placed);
  for (const agent of besides.flatMap((id) => forecast.agents.get(id) ?? []))
    forecast.place(group, agent);
  const { usable, kept } = splitGatherers(tools, state, group);
  const isWorthIt = hasVictims(state, group).now || forecast.hasOffers || usable.length > 0;
  const wanted = { tasks: isWorthIt ? tasks : 0, maxVisits: MAX_GROUP_VISITS };
  return state.gathered.beside(kept, () => decidePreemption(state, group, wanted));
}
