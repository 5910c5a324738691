import type { TaskGroup } from '../../../../common/model/job.ts';
import { add, amountOf, fits, shortfall, times } from '../../../../common/model/resources.ts';
import { comparePaths } from '../../../../common/model/rolePaths.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { isReachable } from '../preemption/candidates.ts';
import type { Forecast, Placed } from '../preemption/forecast.ts';
import { type Obstacle, obstacleOn } from '../preemption/obstacle.ts';
import { inRounds } from './inRounds.ts';

export interface PlacesInput {
  readonly forecast: Forecast;
  readonly group: TaskGroup;
  readonly nowMs: number;
  /**
   * Returns when a task will have ended by itself: infinity if that is not known, and undefined if
   * it never ends, as a service does.
   */
  readonly endOf: (task: TaskView) => number | undefined;
  /** False if `endOf` is undefined for all tasks of the agent. */
  readonly hasEnding: (agent: AllocatorAgent) => boolean;
}

/** The agents on which room comes free without stopping a task, one entry for each instance. */
export interface Places {
  readonly agents: readonly AllocatorAgent[];
  /** When the last of the awaited tasks will have ended: 0 without any, or infinity if unknown. */
  readonly freeAtMs: number;
  /** True if the room would stand idle for the quota of tasks on other agents. */
  readonly awaitsQuota: boolean;
}

/** The search ends after this many agents that had the resources but failed another check. */
const MAX_FAILURES = 32;
/** The cost of checking an agent, in visits of a task. */
const CHECK_VISITS = 20;

/**
 * Chooses up to `count` places where tasks that end by themselves free enough: the earliest by
 * their run times, else those that lack least.
 */
export function decidePlaces(
  input: PlacesInput,
  agents: readonly AllocatorAgent[],
  count: number,
): Places {
  const slots = agents.flatMap((agent) => slotsOn(input, agent, count));
  return checkPlaces(input, bestFirst(input, slots), count);
}

/** Returns the agents that `decidePlaces` would try, and `spare` more. Each step reads one agent. */
export function* shortlistPlaces(
  input: PlacesInput,
  agents: readonly AllocatorAgent[],
  { count, spare }: { readonly count: number; readonly spare: number },
): Generator<void, readonly AllocatorAgent[]> {
  const slots: Slot[] = [];
  for (const agent of agents) {
    // No further slot of an agent is better than its first.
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

/**
 * Returns the first `count` of the places on which an instance passes all checks once the tasks in
 * its way have ended. The forecast is unchanged.
 */
export function checkPlaces(
  input: PlacesInput,
  places: readonly AllocatorAgent[],
  count = places.length,
): Places {
  const { forecast, group, endOf } = input;
  const placed: Placed[] = [];
  const awaited: TaskView[] = [];
  // The last round in which each agent failed a check.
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
  for (const one of placed) forecast.unplace(one);
  for (const task of awaited) forecast.toggle(task);
  forecast.forget(group);
  const agents = placed.map(({ agent }) => agent);
  const all = [...awaited, ...agents.flatMap(({ id }) => forecast.leavingFrom(id))];
  const ends = all.map((task) => endOf(task) ?? Number.POSITIVE_INFINITY);
  const ids = new Set(agents.map(({ id }) => id));
  const awaitsQuota = awaited.some(({ agent }) => !ids.has(agent));
  return { agents, awaitsQuota, freeAtMs: ends.reduce((latest, ms) => Math.max(latest, ms), 0) };
}

type InTheWay = (obstacle: Obstacle, agent: AllocatorAgent) => readonly TaskView[];

/** Removes the earliest tasks that are in the way of an instance; undefined if that never suffices. */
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
 * A hold is charged to its role, so it also gathers quota from tasks on other agents. It keeps
 * nothing else there, such as a zone free of conflicting Pods.
 */
function tasksInTheWay(input: PlacesInput): InTheWay {
  const { forecast } = input;
  let all: readonly TaskView[] | undefined;
  return ({ reach }, agent) => {
    if (reach !== 'cluster') return byEnd(input, forecast.tasksOn(agent.id));
    all ??= byEnd(
      input,
      forecast.index.kinds().flatMap(({ tasks }) => [...tasks]),
    );
    return all;
  };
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

/** A task without a time limit is expected to run as long again, in whole periods of this length. */
const GUESS_MS = 1_800_000;

function expectedEnd({ endOf, nowMs }: PlacesInput, task: TaskView): number {
  const endMs = endOf(task) ?? Number.POSITIVE_INFINITY;
  const ageMs = nowMs - (task.createdAtMs || nowMs);
  return Number.isFinite(endMs) ? endMs : nowMs + GUESS_MS * (1 + Math.floor(ageMs / GUESS_MS));
}

export const compareTimes = (left: number, right: number): number =>
  left === right ? 0 : left - right;

interface Slot {
  readonly agent: AllocatorAgent;
  readonly expectedMs: number;
  /** The missing resources, in instances. */
  readonly lack: number;
  /** When the oldest of the awaited tasks was created. Young tasks show that the agent turns over. */
  readonly oldestMs: number;
}

/** Estimates from resources alone when the first, second and further instances fit on an agent. */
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
