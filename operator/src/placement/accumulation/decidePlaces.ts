// Chooses the agents, the *places*, on which Mezzo accumulates room for a large task or a gang. It tries
// them in the forecast, whose `toggle` removes a running task or puts it back, and then undoes its changes.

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
  /**
   * Whether another role would reclaim the room of an instance that is placed in the forecast.
   * `mayEndFirst` lists the tasks whose room the instance may get instead (`endingNoLater`).
   */
  readonly wouldBeReclaimed: (instance: Placed, mayEndFirst: () => readonly TaskView[]) => boolean;
}

/** The agents on which room will come free without preemption, with one entry per instance. */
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

/** A trial may fail on this many agents, and on one more for each instance that it has placed. */
const MAX_FAILURES = 32;
/** What one check of an agent adds to `forecast.visits`, the count of the search's work. */
const CHECK_VISITS = 20;

interface AgentChoice {
  /** The agents for the first batch. Later batches may use any agent that `isOpen`. */
  readonly agents: readonly AllocatorAgent[];
  readonly isOpen: (agent: AllocatorAgent) => boolean;
}

/**
 * Chooses agents for the instances of each batch of equal instances, without preemption: the room
 * must be free already, or come from tasks that end by themselves. It prefers the agents that will
 * have room soonest, and then those with the smallest shortage of resources. Later batches of a gang
 * stay in the topology domain of its first member. The result ends with the first incomplete batch.
 */
export function decidePlaces(
  input: PlacesInput,
  batches: readonly MemberBatch[],
  { agents, isOpen }: AgentChoice,
): Places {
  const { forecast } = input;
  const trials: Trial[] = [];
  for (const { group, count } of batches) {
    const batchInput = { ...input, group };
    const placed = trials.flatMap((trial) => trial.placed);
    const anchor = placed[0]?.agent;
    const domains = anchor
      ? domainsBeside(forecast, group, { anchor, placed }).map((all) => all.filter(isOpen))
      : [agents];
    const trial = tryAmong(batchInput, soonestDomain(batchInput, domains, count), count);
    trials.push(trial);
    if (trial.placed.length < count) break;
  }
  return undoTrials(input, trials);
}

/** Returns the set of agents on which all `count` instances have room soonest. A single set wins untried. */
function soonestDomain(
  input: PlacesInput,
  domains: readonly (readonly AllocatorAgent[])[],
  count: number,
): readonly AllocatorAgent[] {
  if (domains.length === 1) return domains[0] ?? [];
  const [soonest] = domains
    .map((domain) => ({ domain, ...undoTrials(input, [tryAmong(input, domain, count)]) }))
    .filter((places) => places.agents.length === count)
    .sort((left, right) => compareTimes(left.freeAtMs, right.freeAtMs));
  return soonest?.domain ?? [];
}

/** An agent has one estimate, and so gets one try, for each instance that it could take. */
function tryAmong(input: PlacesInput, agents: readonly AllocatorAgent[], count: number): Trial {
  const estimates = agents.flatMap((agent) => estimateFits(input, agent, count));
  return tryPlaces(input, bestFirst(input, estimates), count);
}

/**
 * Returns the best agents: `count` for the instances, `count + MAX_FAILURES` on which a trial may
 * fail, and `spare` more. It yields after each agent, so that the caller can let other work run.
 */
export function* shortlistPlaces(
  input: PlacesInput,
  agents: readonly AllocatorAgent[],
  { count, spare }: { readonly count: number; readonly spare: number },
): Generator<void, readonly AllocatorAgent[]> {
  const estimates: FitEstimate[] = [];
  for (const agent of agents) {
    // Rank each agent by when one instance fits there. Further instances cannot fit any sooner.
    estimates.push(...estimateFits(input, agent, 1));
    yield;
  }
  return bestFirst(input, estimates).slice(0, 2 * count + MAX_FAILURES + spare);
}

function bestFirst(
  { forecast, group }: PlacesInput,
  estimates: readonly FitEstimate[],
): AllocatorAgent[] {
  const unusedOn = ({ agent }: FitEstimate): number => forecast.unusedDevicesOn(agent.id, group);
  return estimates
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
  return { ...undoTrials(input, trials), placed: trials.flatMap(({ placed }) => placed) };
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
  // Under a topology spread, or for a gang of unlike parts, one placed instance can make a failed
  // agent usable. `inRounds` then tries it in a further round. This map has its last failed round.
  const failedIn = new Map<AllocatorAgent, number>();
  const inTheWay = tasksInTheWay(input);
  inRounds(group, places, (agent, round) => {
    const hasGivenUp = failedIn.size > MAX_FAILURES + placed.length;
    if (placed.length === count || hasGivenUp || failedIn.get(agent) === round) return false;
    const removed = removeUntilFit(input, agent, inTheWay);
    if (removed === undefined) {
      failedIn.set(agent, round);
      return false;
    }
    placed.push(forecast.place(group, agent));
    awaited.push(...removed);
    return true;
  });
  // Take back the last instances, for as long as another role would reclaim their room.
  const isInVain = (instance: Placed): boolean =>
    input.wouldBeReclaimed(instance, () => endingNoLater(input, instance.agent, awaited));
  for (let last = placed.at(-1); last && isInVain(last); last = placed.at(-1)) {
    forecast.unplace(last);
    placed.pop();
  }
  forecast.forget(group); // Drops only a cache. The instances stay placed until `undoTrials`.
  return { placed, awaited };
}

/**
 * Returns the agent's other tasks that are expected to end no later than its last `awaited` task.
 * The hold may get their room instead.
 */
function endingNoLater(input: PlacesInput, { id }: AllocatorAgent, awaited: readonly TaskView[]) {
  const ends = awaited.flatMap((task) => (task.agent === id ? expectedEnd(input, task) : []));
  const lastMs = Math.max(...ends);
  return byEnd(input, input.forecast.tasksOn(id)).filter(
    (task) => expectedEnd(input, task) <= lastMs,
  );
}

/** Undoes the changes of the trials to the forecast, and returns their places. */
function undoTrials({ forecast, endOf }: PlacesInput, trials: readonly Trial[]): Places {
  const placed = trials.flatMap((trial) => trial.placed);
  const awaited = trials.flatMap((trial) => trial.awaited);
  for (const task of placed) forecast.unplace(task);
  for (const task of awaited) forecast.toggle(task);
  const agents = placed.map(({ agent }) => agent);
  const mustEnd = [...awaited, ...agents.flatMap(({ id }) => forecast.leavingFrom(id))];
  const ends = mustEnd.map((task) => endOf(task) ?? Number.POSITIVE_INFINITY);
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
function removeUntilFit(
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

/** A task without a time limit is guessed to run for as long again, rounded up to this step. */
const GUESS_MS = 1_800_000;

function expectedEnd({ endOf, nowMs }: PlacesInput, task: TaskView): number {
  const endMs = endOf(task) ?? Number.POSITIVE_INFINITY;
  const ageMs = nowMs - (task.createdAtMs || nowMs);
  return Number.isFinite(endMs) ? endMs : nowMs + GUESS_MS * (1 + Math.floor(ageMs / GUESS_MS));
}

/** Compares times that may be infinite. A plain difference of two infinities would be NaN. */
export const compareTimes = (left: number, right: number): number =>
  left === right ? 0 : left - right;

/** An estimate of when one more instance fits on an agent. */
interface FitEstimate {
  readonly agent: AllocatorAgent;
  readonly expectedMs: number;
  /** The largest shortage of one resource now, in instances: 0.5 if 2 of 4 CPUs are missing. */
  readonly lack: number;
  /**
   * The creation time of the oldest task that must end before the instance fits. A later time is
   * better, because young tasks suggest that tasks on this agent end often.
   */
  readonly oldestMs: number;
}

/** Estimates, by resources alone, when each of up to `most` further instances fits on the agent. */
function estimateFits(
  input: PlacesInput,
  agent: AllocatorAgent,
  most: number,
): readonly FitEstimate[] {
  const { forecast, group } = input;
  const free = forecast.hostFor(agent, group).resources;
  const tasks = input.hasEnding(agent) ? forecast.tasksOn(agent.id) : [];
  const latestFirst = byEnd(input, tasks).reverse();
  const estimates: FitEstimate[] = [];
  let room = free;
  let expectedMs = 0;
  let oldestMs = input.nowMs;
  while (estimates.length < most) {
    const needed = times(group.resources, estimates.length + 1);
    if (fits(needed, room)) {
      const lacks = Object.entries(shortfall(needed, free));
      const inInstances = lacks.map(([name, amount]) => amount / amountOf(group.resources, name));
      estimates.push({ agent, expectedMs, oldestMs, lack: Math.max(0, ...inInstances) });
      continue;
    }
    const task = latestFirst.pop();
    if (task === undefined) break;
    room = add(room, task.resources);
    oldestMs = Math.min(oldestMs, task.createdAtMs);
    expectedMs = Math.max(expectedMs, expectedEnd(input, task));
  }
  return estimates;
}
