import { isEssential } from '../../../../common/model/grade.ts';
import type { PendingTask } from '../../../../common/model/job.ts';
import type { ReclaimPreview, ReclaimVictim } from '../../../../common/schema/http/whatIf.ts';
import { holdKey } from '../../capacity/hold.ts';
import { gatherRoles } from '../../capacity/namespaceRoles.ts';
import { byUrgency } from '../../placement/jobOrder.ts';
import {
  decidePreemption,
  type PreemptionPlan,
} from '../../placement/preemption/decidePreemption.ts';
import { domainsOf } from '../../placement/preemption/draftGang.ts';
import { Essentials } from '../../placement/preemption/essentials.ts';
import { hasVictims } from '../../placement/preemption/hasVictims.ts';
import { shownKeyOf } from '../../tasks/shownFramework.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { preemptsFromMs } from '../mayPreempt.ts';
import { splitAccumulations } from './accumulation/splitAccumulations.ts';
import { byGroup, inPlanOrder } from './gangs.ts';
import { type GatheredState, gatherPreemption } from './gatherPreemption.ts';
import { openOwnRoom } from './ownRoom.ts';
import { MAX_GROUP_VISITS, wantedOf, withoutPlace } from './planRoom.ts';
import type { PlanTools } from './planTools.ts';
import { type SupposedTasks, supposeTasks } from './supposeTasks.ts';

export interface SupposedPreview extends ReclaimPreview {
  /** The keys of the essential tasks among `SupposedTasks.running`. */
  readonly essential: ReadonlySet<string>;
}

/**
 * Answers a what-if question: returns the tasks that would be evicted if the supposed tasks existed.
 * Assumes that all delays and minimum run times are over. The search ends once it has examined
 * `MAX_GROUP_VISITS` agents and tasks. The generator yields so that other work can run in between.
 */
export function* previewSupposed(
  real: PlanTools,
  supposed: SupposedTasks,
): Generator<void, SupposedPreview> {
  const tools = supposeTasks(real, supposed);
  yield* tools.shares.catchUp();
  const refused = tools.refusedEvictions.current();
  const answers = new Map([...refused.answers, ...supposed.refusals]);
  const refusedEvictions = { current: () => ({ ...refused, answers }) };
  const state = gatherPreemption({ ...tools, refusedEvictions });
  const preview = yield* searchVictims(tools, state);
  // Remove the spare tasks one by one, the victims first. The tasks that remain are essential.
  const position = (task: TaskView): number => (state.forecast.isGone(task) ? 0 : 1);
  const essentials = new Essentials(tools.index.quorums);
  const essential = new Set<string>();
  for (const task of supposed.running.toSorted((left, right) => position(left) - position(right))) {
    if (isEssential(essentials.judge(task).grade)) essential.add(task.key);
    else essentials.setRemoved(task, true);
    yield;
  }
  return { ...preview, essential };
}

/** Assumes: nothing else writes to the index of these tools. */
function* searchVictims(tools: PlanTools, state: GatheredState): Generator<void, ReclaimPreview> {
  const isSpent = (): boolean => state.forecast.visits >= MAX_GROUP_VISITS;
  const found = new Map<string, ReclaimVictim>();
  for (const tasks of waitingGroups(tools, state)) {
    if (isSpent()) break;
    yield;
    const { group } = tasks[0] as PendingTask;
    for (const plan of plansFor(tools, state, tasks)) {
      const { rule, victims } = plan;
      if (rule === undefined) continue;
      for (const { key, role, agent } of victims)
        found.set(key, {
          pod: key,
          role,
          agent,
          rule,
          forJob: shownKeyOf(tools.world, group.jobKey),
        });
    }
  }
  return { victims: [...found.values()], truncated: isSpent() };
}

/**
 * Returns the waiting tasks as one list per task group or gang, the most urgent list first. Omits a
 * task that may not preempt, whose room is held, or that Mezzo only assumes a framework to want.
 */
function waitingGroups({ world, scheduler, waiting }: PlanTools, { whole }: GatheredState) {
  const roleOf = gatherRoles(world);
  // `whole` has the holds that cover all that their task needs.
  const held = new Set(whole.map(holdKey));
  const needy = waiting().filter(
    ({ group: { role, jobKey, offer }, instance, sinceMs }) =>
      !offer?.isAssumed &&
      preemptsFromMs(roleOf.get(role), sinceMs) !== undefined &&
      scheduler.rejectionOf(jobKey) === undefined &&
      !held.has(holdKey({ jobKey, instance })),
  );
  const groups = Map.groupBy(needy.sort(byUrgency), ({ group }) =>
    group.gang ? group.jobKey : group,
  );
  return Array.from(groups.values(), inPlanOrder);
}

/** Returns the plans for one group or gang, and enters them in the forecast for the next group. */
function plansFor(
  tools: PlanTools,
  state: GatheredState,
  waiting: readonly PendingTask[],
): readonly PreemptionPlan[] {
  const { group } = waiting[0] as PendingTask;
  if (!hasVictims(state, group).now) return [];
  // Skip the tasks that have accumulated enough room, and count the others' partial holds as free.
  const tasks = withoutPlace(waiting, state.accumulated.of(group.jobKey));
  openOwnRoom(state, tasks);
  // `minimum.whole` is set for a gang that lacks members which must start together.
  const minimum = wantedOf(tools, state, group, tasks);
  // Search while the accumulations that the group may not take (`kept`) occupy their room.
  return state.accumulated.beside(splitAccumulations(tools, state, group).kept, () => {
    const planOneByOne = (some: readonly PendingTask[], scope = {}) =>
      byGroup(some).flatMap((alike) => {
        const wanted = { ...scope, tasks: alike.length, maxVisits: MAX_GROUP_VISITS };
        return decidePreemption(state, alike[0].group, wanted).plans;
      });
    if (minimum.whole === undefined) return planOneByOne(tasks);
    // A gang first places its minimum together. The others follow in the same topology domain.
    const members = decidePreemption(state, group, minimum).plans;
    if (members.length === 0) return [];
    const started = { ...minimum.whole, members: members.map(({ agent }) => agent.id) };
    const [domain = []] = domainsOf(state.forecast, [...state.forecast.agents.values()], started);
    const agents = new Set(domain.map(({ id }) => id));
    return [...members, ...planOneByOne(tasks.slice(members.length), { agents })];
  });
}
