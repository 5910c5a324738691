import type { MemberBatch } from '../../../../common/model/gang.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { lazy } from '../../../../common/model/memo.ts';
import { add, amountOf, fits, shortfall, times } from '../../../../common/model/resources.ts';
import { comparePaths } from '../../../../common/model/rolePaths.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { type AgentObstacle, obstacleOn } from '../preemption/agentObstacle.ts';
import type { Forecast, Placed } from '../preemption/forecast.ts';
import { isReachable } from '../preemption/isReachable.ts';
import { domainsBeside } from '../preemption/partDomains.ts';
import { inRounds } from './inRounds.ts';

export interface PlacesInput {
  readonly forecast: Forecast;
  readonly group: TaskGroup;
  readonly nowMs: number;
  /**
   * Returns the time by which a task will have ended if it is not preempted. Returns infinity if
   * the task will end at an unknown time, and undefined if it never ends, like a service's task.
   */
  readonly endOf: (task: TaskView) => number | undefined;
  /**
   * Returns whether any task on the agent will end by itself. If none will, the search saves time
   * by not reading the agent's tasks.
   */
  readonly hasEnding: (agent: AllocatorAgent) => boolean;
  /** Whether an instance that is placed in the forecast would lose its room again. */
  readonly wouldBeReclaimed: (instance: Placed, mayEndFirst: () => readonly TaskView[]) => boolean;
}

/**
 * The agents on which room will come free without preemption. `agents` has one entry per instance.
 */
export interface Places {
  readonly agents: readonly AllocatorAgent[];
  /**
   * The time by which the room will be free on all of `agents`. It is 0 if no task has to end
   * first, and infinity if the time is unknown.
   */
  readonly freeAtMs: number;
  /**
   * True if an instance needs quota that is still in use on other agents. Room held for the
   * instance would stay idle until the tasks on those agents end.
   */
  readonly awaitsQuota: boolean;
}

/** `tryPlaces` gives up when (rejected agents) − (placed instances) exceeds this number. */
const MAX_FAILURES = 32;
/** Each check of an agent adds this amount to `Forecast.visits`, the work counter of a pass. */
const CHECK_VISITS = 20;

/**
 * Chooses agents for the instances of each batch, without preemption: the room must be free already, or
 * come from tasks that end by themselves. It prefers the agents that will have room soonest, and
 * then those with the smallest shortage of resources. The first batch uses `agents`, and the others the
 * agents beside it that pass `isOpen`. The result ends with the first batch that is incomplete.
 */
export function decidePlaces(
  input: PlacesInput,
  batches: readonly MemberBatch[],
  {
    agents,
    isOpen,
  }: {
    readonly agents: readonly AllocatorAgent[];
    readonly isOpen: (agent: AllocatorAgent) => boolean;
  },
): Places {
  const { forecast } = input;
  const trials: Trial[] = [];
  for (const { group, count } of batches) {
    const own = { ...input, group };
    const tryAmong = (some: readonly AllocatorAgent[]): Trial => {
      const slots = some.flatMap((agent) => slotsOn(own, agent, count));
      return tryPlaces(own, bestFirst(own, slots), count);
    };
    const placed = trials.flatMap((trial) => trial.placed);
    const anchor = placed[0]?.agent;
    const domains = anchor
      ? domainsBeside(forecast, group, { anchor, placed }).map((all) => all.filter(isOpen))
      : [agents];
    const [best = []] =
      domains.length === 1
        ? domains
        : domains
            .map((domain) => ({ domain, ...endTrials(input, [tryAmong(domain)]) }))
            .filter((places) => places.agents.length === count)
            .sort((left, right) => compareTimes(left.freeAtMs, right.freeAtMs))
            .map(({ domain }) => domain);
    const trial = tryAmong(best);
    trials.push(trial);
    if (trial.placed.length < count) break;
  }
  return endTrials(input, trials);
}

/**
 * Returns a shortlist of the best agents. The list is long enough for `decidePlaces` to place
 * `count` instances, and has `spare` extra entries. The generator yields after each agent, so that
 * the caller can let other work run.
 */
export function* shortlistPlaces(
  input: PlacesInput,
  agents: readonly AllocatorAgent[],
  { count, spare }: { readonly count: number; readonly spare: number },
): Generator<void, readonly AllocatorAgent[]> {
  const slots: Slot[] = [];
  for (const agent of agents) {
    // Rank each agent by when one instance fits there. Further instances cannot fit any sooner.
    slots.push(...slotsOn(input, agent, 1));
    yield;
  }
  return bestFirst(input, slots).slice(0, 2 * count + MAX_FAILURES + spare);
}

function bestFirst({ forecast, group }: PlacesInput, slots: readonly Slot[]): AllocatorAgent[] {
  const unusedOn = ({ agent }: Slot): number => forecast.unusedDevicesOn(agent.id, group);
  return slots
    .toSorted(
      (left, right) =>
        left.expectedMs - right.expectedMs ||
        left.lack - right.lack ||
        right.oldestMs - left.oldestMs ||
        unusedOn(left) - unusedOn(right) ||
        comparePaths(left.agent.id, right.agent.id),
    )
    .map(({ agent }) => agent);
}

/** Returns those of the chosen places at which room will still come free, and when. */
export function checkPlaces(
  input: PlacesInput,
  places: readonly Pick<Placed, 'group' | 'agent'>[],
): Places & Pick<Trial, 'placed'> {
  const trials = Array.from(
    Map.groupBy(places, ({ group }) => group),
    ([group, own]) =>
      tryPlaces(
        { ...input, group },
        own.map(({ agent }) => agent),
        own.length,
      ),
  );
  return { ...endTrials(input, trials), placed: trials.flatMap(({ placed }) => placed) };
}

/** The instances that were placed in the forecast, and the tasks that were removed for them. */
interface Trial {
  readonly placed: readonly Placed[];
  readonly awaited: readonly TaskView[];
}

/**
 * Tries to place one instance on each entry of `places`, until `count` have succeeded. The instance
 * must pass all fit and quota checks, but may wait for running tasks to end by themselves.
 */
function tryPlaces(input: PlacesInput, places: readonly AllocatorAgent[], count: number): Trial {
  const { forecast, group } = input;
  const placed: Placed[] = [];
  const awaited: TaskView[] = [];
  // `inRounds` may try an agent in several rounds. This map has each agent's last failed round.
  const failed = new Map<AllocatorAgent, number>();
  const inTheWay = tasksInTheWay(input);
  inRounds(group, places, (agent, round) => {
    if (placed.length === count || failed.size > MAX_FAILURES + placed.length) return false;
    const tasks = failed.get(agent) === round ? undefined : awaitOn(input, agent, inTheWay);
    if (tasks === undefined) failed.set(agent, round);
    else placed.push(forecast.place(group, agent));
    awaited.push(...(tasks ?? []));
    return tasks !== undefined;
  });
  const isInVain = (instance: Placed): boolean =>
    input.wouldBeReclaimed(instance, () => endingNoLater(input, instance.agent, awaited));
  for (let last = placed.at(-1); last && isInVain(last); last = placed.at(-1)) {
    forecast.unplace(last);
    placed.pop();
  }
  forecast.forget(group);
  return { placed, awaited };
}

/** Returns the agent's remaining tasks that may end before one of the `awaited`, and fill the hold instead. */
function endingNoLater(input: PlacesInput, { id }: AllocatorAgent, awaited: readonly TaskView[]) {
  const ends = awaited.flatMap((task) => (task.agent === id ? expectedEnd(input, task) : []));
  const lastMs = Math.max(...ends);
  return byEnd(input, input.forecast.tasksOn(id)).filter(
    (task) => expectedEnd(input, task) <= lastMs,
  );
}

/** Undoes the changes of the trials to the forecast, and returns their places. */
function endTrials({ forecast, endOf }: PlacesInput, trials: readonly Trial[]): Places {
  const placed = trials.flatMap((trial) => trial.placed);
  const awaited = trials.flatMap((trial) => trial.awaited);
  for (const task of placed) forecast.unplace(task);
  for (const task of awaited) forecast.toggle(task);
  const agents = placed.map(({ agent }) => agent);
  const all = [...awaited, ...agents.flatMap(({ id }) => forecast.leavingFrom(id))];
  const ends = all.map((task) => endOf(task) ?? Number.POSITIVE_INFINITY);
  const ids = new Set(agents.map(({ id }) => id));
  const awaitsQuota = awaited.some(({ agent }) => !ids.has(agent));
  return { agents, awaitsQuota, freeAtMs: ends.reduce((latest, ms) => Math.max(latest, ms), 0) };
}

type InTheWay = (obstacle: AgentObstacle, agent: AllocatorAgent) => readonly TaskView[];

/**
 * Removes running tasks from the forecast, in the order of their expected end, until one instance
 * fits on the agent. Returns the removed tasks. If the instance never fits, puts the tasks back and
 * returns undefined.
 */
function awaitOn(
  { forecast, group, endOf }: PlacesInput,
  agent: AllocatorAgent,
  inTheWay: InTheWay,
): readonly TaskView[] | undefined {
  const tasks: TaskView[] = [];
  for (;;) {
    forecast.visits += CHECK_VISITS;
    const obstacle = obstacleOn(forecast, group, agent);
    if (obstacle === undefined) return tasks;
    const next = inTheWay(obstacle, agent).find(
      (task) =>
        !forecast.isGone(task) &&
        obstacle.isEasedBy(task) &&
        !obstacle.isFutile?.(task) &&
        endOf(task) !== undefined,
    );
    if (next === undefined) break;
    forecast.toggle(next);
    tasks.push(next);
  }
  for (const _task of tasks) forecast.undo();
  return undefined;
}

/**
 * Returns a function that lists the running tasks that an instance may wait for.
 *
 * Normally the list has only the tasks on the instance's agent. Waiting for a conflicting Pod on
 * another agent is useless, because a hold cannot stop a new conflicting Pod from starting there.
 *
 * If the instance lacks quota, the list has the tasks on all agents. A hold counts against the
 * role's quota, so other work cannot take the quota that these tasks free.
 */
function tasksInTheWay(input: PlacesInput): InTheWay {
  const { forecast } = input;
  const everyTask = () => forecast.index.kinds().flatMap(({ tasks }) => [...tasks]);
  const all = lazy(() => byEnd(input, everyTask()));
  return ({ reach }, agent) =>
    reach === 'cluster' ? all() : byEnd(input, forecast.tasksOn(agent.id));
}

/** Returns the tasks of other jobs that end by themselves, the earliest first. */
function byEnd(input: PlacesInput, tasks: readonly TaskView[]): TaskView[] {
  const { forecast, group, endOf } = input;
  forecast.visits += 1 + tasks.length;
  return tasks
    .filter((task) => task.jobUid !== group.jobUid && endOf(task) !== undefined)
    .filter((task) => isReachable(forecast.agents.get(task.agent)))
    .sort(
      (left, right) =>
        expectedEnd(input, left) - expectedEnd(input, right) || comparePaths(left.key, right.key),
    );
}

/**
 * The rounding step for guessing when a task ends. If a task has no time limit, Mezzo guesses that
 * its remaining run time equals its age.
 */
const GUESS_MS = 1_800_000;

function expectedEnd({ endOf, nowMs }: PlacesInput, task: TaskView): number {
  const endMs = endOf(task) ?? Number.POSITIVE_INFINITY;
  const ageMs = nowMs - (task.createdAtMs || nowMs);
  return Number.isFinite(endMs) ? endMs : nowMs + GUESS_MS * (1 + Math.floor(ageMs / GUESS_MS));
}

export const compareTimes = (left: number, right: number): number =>
  left === right ? 0 : left - right;

/** An estimate of when one more instance fits on an agent. */
interface Slot {
  readonly agent: AllocatorAgent;
  readonly expectedMs: number;
  /**
   * How much room the agent lacks now, measured in instances. The resource with the largest
   * shortage decides.
   */
  readonly lack: number;
  /**
   * The creation time of the oldest task that must end before the instance fits. A later time is
   * better, because young tasks suggest that tasks on this agent end often.
   */
  readonly oldestMs: number;
}

/**
 * Estimates when each additional instance will fit on the agent, for up to `most` instances. The
 * estimate considers only resources.
 */
function slotsOn(input: PlacesInput, agent: AllocatorAgent, most: number): readonly Slot[] {
  const { forecast, group } = input;
  const free = forecast.hostFor(agent, group).resources;
  const ending = byEnd(input, input.hasEnding(agent) ? forecast.tasksOn(agent.id) : []).reverse();
  const slots: Slot[] = [];
  for (let room = free, expectedMs = 0, oldestMs = input.nowMs; slots.length < most; ) {
    const needed = times(group.resources, slots.length + 1);
    if (fits(needed, room)) {
      const lacks = Object.entries(shortfall(needed, free));
      const parts = lacks.map(([name, amount]) => amount / amountOf(group.resources, name));
      slots.push({ agent, expectedMs, oldestMs, lack: Math.max(0, ...parts) });
      continue;
    }
    const task = ending.pop();
    if (task === undefined) break;
    room = add(room, task.resources);
    oldestMs = Math.min(oldestMs, task.createdAtMs);
    expectedMs = Math.max(expectedMs, expectedEnd(input, task));
  }
  return slots;
}
