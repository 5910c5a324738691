// Answers "would there be room?" with the search of a pass. Each question gets a forecast of its own,
// so no plan is stored and no room is held.

import { batchesOf } from '../../../../common/model/gang.ts';
import type { AgentId } from '../../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { type Decision, decidePreemption } from '../../placement/preemption/decidePreemption.ts';
import type { Wanted } from '../../placement/preemption/draftRoom.ts';
import { hasVictims } from '../../placement/preemption/hasVictims.ts';
import { expectEnd } from '../../placement/preemption/state.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { splitAccumulations } from './accumulation/splitAccumulations.ts';
import { membersOf } from './gangs.ts';
import { type GatheredState, gatherPreemption } from './gatherPreemption.ts';
import { MAX_GROUP_VISITS } from './planRoom.ts';
import type { PlanTools } from './planTools.ts';
import { searchWithYielding } from './yieldingHolds.ts';

/** Whether a pass would find room for `minCount` members of a gang without stopping any task. */
export function hasRoomForGang(tools: PlanTools, group: TaskGroup): boolean {
  const { minCount: tasks = 1 } = group.gang ?? {};
  const state = gatherPreemption(tools, { group, tasks });
  return findsFreeRoom(tools, state, group, { tasks, whole: { ...group.gang, members: [] } });
}

/** Whether the first task, or all that its gang lacks, would find room once `stopped` have ended. */
export function hasRoomFor(
  tools: PlanTools,
  waiting: readonly PendingTask[],
  stopped: readonly TaskView[],
): boolean {
  const { group } = waiting[0] as PendingTask;
  const state = gatherPreemption(tools);
  expectEnds(state, stopped);
  const members = membersOf(state, group);
  const tasks = Math.max(1, (group.gang?.minCount ?? 0) - members.length);
  const whole = group.gang && {
    ...group.gang,
    members,
    batches: batchesOf(waiting.slice(0, tasks)),
  };
  return waiting.length >= tasks && findsFreeRoom(tools, state, group, { tasks, whole });
}

function findsFreeRoom(tools: PlanTools, state: GatheredState, group: TaskGroup, wanted: Wanted) {
  releaseOwnPartialHolds(state, group, wanted.tasks);
  // `kept` is the accumulated room that this group may not take. `beside` occupies it meanwhile.
  const { kept } = splitAccumulations(tools, state, group);
  const search = () => decidePreemption(state, group, { ...wanted, stopsNothing: true });
  return state.accumulated.beside(kept, search).plans.length > 0;
}

function expectEnds(state: GatheredState, stopped: readonly TaskView[]): void {
  for (const { agent, key } of stopped) {
    // The index may have read a newer version of the task since it was chosen.
    const task = state.forecast.tasksOn(agent).find((each) => each.key === key);
    if (task !== undefined) expectEnd(state, task);
  }
}

/** Removes up to `tasks` of the workload's partial holds from the forecast, so that it can use their room. */
function releaseOwnPartialHolds(
  { forecast, partial }: GatheredState,
  { jobKey }: TaskGroup,
  tasks: number,
): void {
  const own = [...partial.values()].filter((placed) => placed.group.jobKey === jobKey);
  for (const placed of own.slice(0, tasks)) forecast.unplace(placed);
}

/** In a what-if question, the tasks that the other objects of the manifest start and stop first. */
export interface Supposed
  extends Pick<NonNullable<Parameters<typeof gatherPreemption>[1]>, 'others' | 'roles'> {
  readonly started?: readonly { readonly group: TaskGroup; readonly agent: AgentId }[];
  readonly stopped?: readonly TaskView[];
}

/** Plans room for `tasks` tasks of a group, after one more has started on each of `besides`. */
export function proposeRoom(
  tools: PlanTools,
  group: TaskGroup,
  besides: readonly AgentId[],
  { tasks, started = [], stopped = [], ...rest }: Supposed & { readonly tasks: number },
): Decision {
  const imagined = { ...rest, group, tasks: besides.length + tasks };
  // Without free room, the search may run again (`displaces`), less the holds that would yield.
  const { found, yielding } = searchWithYielding(tools, { imagined }, (state, displaces) => {
    const { forecast } = state;
    releaseOwnPartialHolds(state, group, imagined.tasks);
    expectEnds(state, stopped);
    for (const start of [...started, ...besides.map((agent) => ({ group, agent }))]) {
      const agent = forecast.agents.get(start.agent);
      if (agent !== undefined) forecast.place(start.group, agent);
    }
    const { usable, kept } = splitAccumulations(tools, state, group);
    // Search only if a pass could take something: victims, offers, or accumulated or held room.
    const isWorthIt =
      hasVictims(state, group).now || forecast.hasOffers || usable.length > 0 || displaces;
    const wanted = { tasks: isWorthIt ? tasks : 0, maxVisits: MAX_GROUP_VISITS };
    return state.accumulated.beside(kept, () => decidePreemption(state, group, wanted));
  });
  return yielding ? { ...found, takesHeldRoom: true } : found;
}
