import type { AgentId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { type Decision, decidePreemption } from '../../placement/preemption/decidePreemption.ts';
import { hasVictims } from '../../placement/preemption/rights.ts';
import { expectEnd } from '../../placement/preemption/state.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { PlanTools } from './applyPlans.ts';
import { splitGatherers } from './gathering/splitGatherers.ts';
import { gatherPreemption } from './gatherPreemption.ts';
import { MAX_GROUP_VISITS } from './planRoom.ts';

/** The tasks that an update would stop for their successors, and when the update began. */
export interface Replaced {
  readonly tasks: readonly Pick<TaskView, 'key' | 'agent'>[];
  readonly sinceMs: number;
}

interface Question {
  readonly besides: readonly AgentId[];
  readonly tasks: number;
  /** If unset, the answer holds once all waiting and minimum run times are over. */
  readonly replaced: Replaced | undefined;
}

/** See `PreemptionController.propose`. */
export function proposeRoom(
  tools: PlanTools,
  group: TaskGroup,
  { besides, tasks, replaced }: Question,
): Decision {
  const imagined = { group, tasks: besides.length + tasks };
  const state = gatherPreemption(tools, tools.refusedEvictions.current(), imagined);
  const { forecast } = state;
  for (const agent of besides.flatMap((id) => forecast.agents.get(id) ?? []))
    forecast.place(group, agent);
  for (const { key, agent } of replaced?.tasks ?? [])
    for (const task of forecast.tasksOn(agent)) if (task.key === key) expectEnd(state, task);
  const terms = replaced && {
    times: { sinceMs: replaced.sinceMs, nowMs: tools.clock.nowMs() },
    fairShareVictims: tools.pace.left(forecast.index.size),
  };
  const { usable, kept } = splitGatherers(tools, state, group);
  const isWorthIt = hasVictims(state, group, terms).now || forecast.hasOffers || usable.length > 0;
  const wanted = { ...terms, tasks: isWorthIt ? tasks : 0, maxVisits: MAX_GROUP_VISITS };
  return state.gathered.beside(kept, () => decidePreemption(state, group, wanted));
}
