// Finds victims for the successors of a rolling update, while the old tasks still run. The update
// first asks what it could get (`proposeVictims`), and a pass then stores the plans (`preemptForUpdate`).

import { describeWait } from '../../../../common/explain/waits/describeWait.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { memoize } from '../../../../common/model/memo.ts';
import { fits, isEmpty } from '../../../../common/model/resources.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { ReplaceableInput } from '../../placement/decideReplaceable.ts';
import {
  type Decision,
  decidePreemption,
  type PreemptionPlan,
} from '../../placement/preemption/decidePreemption.ts';
import { hasVictims } from '../../placement/preemption/hasVictims.ts';
import { isReachable } from '../../placement/preemption/isReachable.ts';
import { expectEnd } from '../../placement/preemption/state.ts';
import { classOf } from '../../sharing/taskClasses.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { HoldRequest } from '../holds/holdBook.ts';
import { decidePause } from '../records/decidePause.ts';
import { isOpen } from '../records/preemptionRecords.ts';
import { successorIn, type Workload } from '../workload.ts';
import { splitAccumulations } from './accumulation/splitAccumulations.ts';
import { commitPlan } from './commitPlan.ts';
import type { GatheredState } from './gatherPreemption.ts';
import { evictionRefused } from './outcome.ts';
import type { Pass } from './pass.ts';
import type { PlannedTask } from './plan.ts';
import { MAX_GROUP_VISITS, openLimits } from './planRoom.ts';
import type { PlanTools } from './planTools.ts';
import { searchWithYielding } from './yieldingHolds.ts';

/** Describes an update that wants to replace tasks, but has no room for their successors. */
export interface VictimQuestion
  extends Pick<ReplaceableInput<TaskView>, 'candidates' | 'count' | 'dropped' | 'groupOf'> {
  /** What each successor needs, unless `groupOf` is set. */
  readonly group: TaskGroup;
  /** When the update began. The delay before a successor may reclaim starts at this time. */
  readonly sinceMs: number;
}

export interface ProposedVictims {
  /** The plan for the successor of each old task that can get room. */
  readonly plans: ReadonlyMap<TaskView, PreemptionPlan>;
  /** The tasks whose end the plans count on: their victims, and the tasks that end anyway. */
  readonly ending: readonly TaskView[];
  /** The holds whose room the plans may take. */
  readonly yielding?: readonly HoldRequest[] | undefined;
  /** Why preemption cannot take more victims now, or why it could not take these before. */
  readonly whyNotMore: string | undefined;
}

/** A search that found no room for `successor` in place of the tasks in `ending`. */
interface Failure extends Decision {
  readonly successor: TaskGroup;
  readonly ending: readonly TaskView[];
}

/** The search ends once it has failed to find room for this many successors. */
const MAX_FAILURES = 64;

export const NO_VICTIMS: ProposedVictims = { plans: new Map(), ending: [], whyNotMore: undefined };

/**
 * Returns the tasks that an update would preempt for its successors. Applies the rules of a real
 * preemption to one successor at a time, but changes nothing.
 */
export function proposeVictims(
  tools: PlanTools,
  question: VictimQuestion,
  search = searchForUpdate(tools, question),
): ProposedVictims {
  const { state, found, yielding } = search;
  const { workloads, refusedEvictions, clock } = tools;
  const { plans, leaving, whyNotMore } = found;
  const victims = [...plans.values()].flatMap((plan) => plan.victims);
  const ending = [...victims, ...leaving];
  const usesOnlyFreeRoom = ending.length === 0 && !yielding;
  if (plans.size === 0 || usesOnlyFreeRoom) return { ...NO_VICTIMS, whyNotMore };
  const records = workloads.get(question.group.jobKey)?.records.preemptions ?? [];
  const pause = decidePause(records, clock.nowMs());
  const refusal = victims.map((task) => refusedEvictions.lastCause(task)).find(Boolean);
  // A search avoids Pods whose eviction has just been refused, but may evict one along with its gang.
  const mustWait = pause !== undefined || victims.some(({ pod }) => state.budgets.refusalOf(pod));
  const cause = pause ?? (refusal ? evictionRefused(refusal) : undefined);
  const why = cause && describeWait([cause]);
  return { ...(mustWait ? NO_VICTIMS : { plans, ending, yielding }), whyNotMore: why };
}

/** True if an update asks for preemptions, and none of them has begun. */
export const asksToPreempt = ({ scheduler, clock }: PlanTools, workload: Workload): boolean =>
  !workload.records.preemptions.some((open) => isOpen(open) && successorIn(workload, open)) &&
  (scheduler.rejectionOf(workload.key)?.retryAtMs ?? 0) <= clock.nowMs();

/** Stores a preemption for each successor of an update's next batch. */
export async function preemptForUpdate(
  tools: PlanTools,
  pass: Pass,
  workload: Workload,
): Promise<void> {
  const tasks = new Map(workload.successors?.map(({ old, task }) => [old, task]));
  const [first] = tasks.values();
  if (first === undefined) return;
  const taskOf = (old: TaskView) => tasks.get(old) ?? first;
  const groupOf = (old: TaskView) => taskOf(old).group;
  const question = { ...first, groupOf, candidates: [...tasks.keys()], count: tasks.size };
  const search = searchForUpdate(tools, question);
  const { plans } = proposeVictims(tools, question, search);
  const planned = Array.from(plans, ([old, plan]) => ({ task: taskOf(old), plan, old }));
  const onStored = async (stored: readonly PlannedTask[]) =>
    await search.displace?.(stored.map(({ plan }) => plan.agent.id));
  const { stored } = await commitPlan(tools, pass, { planned, state: search.state, onStored });
  if (stored.length === 0) workload.requestReport();
}

/** Searches beside all holds, and if no room is free, again without those that yield (`displaces`). */
function searchForUpdate(tools: PlanTools, question: VictimQuestion) {
  const { group, candidates, count, sinceMs } = question;
  const replaces = candidates.slice(0, count);
  const imagined = { group, tasks: replaces.length, replaces };
  const times = { sinceMs, nowMs: tools.clock.nowMs() };
  return searchWithYielding(tools, { imagined, times }, (state, displaces) => {
    // The room of the job's own ending tasks is for their successors, so the plans do not count on it.
    const leaving = state.forecast
      .leaving()
      .filter((task) => task.jobKey !== group.jobKey || isSurplus(task));
    const found = planSuccessors(tools, state, { ...question, displaces });
    // The role's share decides which holds yield, and must not include the old task.
    if (found.plans.size === 0)
      for (const old of inForecast(state, replaces.slice(0, 1))) setOldTask(state, old, 'gone');
    return { ...found, leaving };
  });
}

/** True if the task's job has stopped it for good, so that no successor needs its room. */
const isSurplus = ({ pod }: TaskView): boolean =>
  pod.metadata.annotations?.[ANNOTATION.intent] === 'kill';

/** Marks a successor that is larger than its old task. It adds no task, so no bound is needed. */
const asGrowing = memoize((group: TaskGroup): TaskGroup => ({ ...group, growsTo: Infinity }));

/**
 * For one old task after another, takes it out of the forecast and searches for room for its successor.
 * If there is none, the old task goes back.
 */
function planSuccessors(
  tools: PlanTools,
  state: GatheredState,
  question: VictimQuestion & { readonly displaces: boolean },
) {
  const { group, groupOf, candidates, count, sinceMs } = question;
  const limits = openLimits(tools, group.jobKey, count);
  const { forecast } = state;
  const mayUseLeaving = group.tier === 'production' && forecast.hasLeaving;
  // The update stops the `dropped` tasks without successors, so their room counts as free.
  for (const task of inForecast(state, question.dropped ?? [])) expectEnd(state, task);
  // Of the room that large tasks and gangs accumulate, the update must leave `kept` alone.
  const { usable, kept } = splitAccumulations(tools, state, group);
  // Without accumulated room, ending tasks or holds that yield, only victims can give a successor room.
  const needsVictims = usable.length === 0 && !mayUseLeaving && !question.displaces;
  const times = { sinceMs, nowMs: tools.clock.nowMs() };
  const plans = new Map<TaskView, PreemptionPlan>();
  const failures: Failure[] = [];
  let fairShareVictims = tools.pace.left(forecast.index.size);
  for (const old of candidates.filter(({ agent }) => isReachable(forecast.agents.get(agent)))) {
    const isSpent = failures.length === MAX_FAILURES || forecast.visits >= MAX_GROUP_VISITS;
    const hasTriedOne = plans.size + failures.length > 0;
    if (isSpent && hasTriedOne) break;
    if (plans.size >= limits.tasks || limits.maxVictims <= 0) break;
    const needs = groupOf?.(old) ?? group;
    const successor = fits(needs.resources, old.resources) ? needs : asGrowing(needs);
    const terms = { times, fairShareVictims };
    // Without `groupOf`, all successors are equal. If one has found no room, the next can find some
    // only on the agent of its own old task.
    const hasEqualFailed = failures.length > 0 && groupOf === undefined;
    const agentLimit = hasEqualFailed ? { agents: new Set([old.agent]) } : {};
    const ending = inForecast(state, [old]);
    for (const task of ending) setOldTask(state, task, 'gone');
    // Call `hasVictims` after `setOldTask`. The role's share decides what the role may reclaim,
    // and that share must not include the old task.
    if (needsVictims && !hasVictims(state, successor, terms).now) break;
    const decision = state.accumulated.beside(kept, () =>
      decidePreemption(state, successor, { ...terms, ...agentLimit, tasks: 1 }),
    );
    const [plan] = decision.plans;
    if (plan === undefined) {
      failures.push({ ...decision, successor, ending });
      for (const task of ending) setOldTask(state, task, 'running');
      continue;
    }
    plans.set(old, plan);
    limits.maxVictims -= plan.victims.length;
    if (plan.rule === 'ReclaimFairShare') fairShareVictims -= plan.victims.length;
  }
  return {
    plans,
    whyNotMore: state.accumulated.beside(kept, () => explainFailures(state, failures)),
  };
}

/**
 * Removes an old task from the forecast, or puts it back. What the task uses of a Reservation stays
 * in its role's share, because a share counts a Reservation even while it is unused.
 */
function setOldTask(state: GatheredState, task: TaskView, to: 'gone' | 'running'): void {
  const by = to === 'gone' ? 1 : -1;
  expectEnd(state, task, by);
  const { role, reserved: resources } = task;
  if (isEmpty(resources)) return;
  const idle = classOf({ role, tier: 'production', priority: 0 }, { resources, jobUid: undefined });
  state.forecast.shares?.in(state.forecast.index.classOf(task).pool).change(idle, by);
}

/** Returns the forecast's copies of these tasks, which may come from other versions of their Pods. */
const inForecast = ({ forecast }: GatheredState, tasks: readonly TaskView[]): readonly TaskView[] =>
  tasks.flatMap(({ agent, key }) =>
    forecast.tasksOn(agent).filter((task) => task.key === key && !forecast.isGone(task)),
  );

function explainFailures(state: GatheredState, failures: readonly Failure[]): string | undefined {
  const blocked = failures.find(({ noPlan }) => noPlan?.kind === 'blocked');
  const changesAtMs = Math.min(...failures.map((decision) => decision.changesAtMs));
  if (blocked !== undefined) return blocked.noPlan && describeWait(blocked.noPlan.causes);
  if (!Number.isFinite(changesAtMs) || !wouldFitLater(state, failures)) return undefined;
  return `further tasks of other roles cannot be reclaimed before ${isoTime(changesAtMs)}`;
}

/** Repeats the searches without the delays of reclaim. The forecast is of no use afterwards. */
function wouldFitLater(state: GatheredState, failures: readonly Failure[]): boolean {
  const maxVisits = state.forecast.visits + MAX_GROUP_VISITS;
  for (const { successor, ending } of failures) {
    if (state.forecast.visits >= maxVisits) break;
    for (const task of ending) setOldTask(state, task, 'gone');
    if (decidePreemption(state, successor, { tasks: 1 }).plans.length > 0) return true;
    for (const task of ending) setOldTask(state, task, 'running');
  }
  return false;
}
