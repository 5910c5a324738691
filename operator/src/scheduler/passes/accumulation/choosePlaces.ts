// Chooses the agents of an accumulation. Each instance gets a *place*: a growing hold on one agent.
// Accumulated room is idle, so only a few agents may accumulate, each for one workload at a time.
// An accumulation's `lacking` places are those at which the instance cannot start yet.

import { batchesOf } from '../../../../../common/model/gang.ts';
import type { AgentId } from '../../../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../../../common/model/job.ts';
import { poolOf } from '../../../../../common/model/pools.ts';
import type { AllocatorAgent } from '../../../allocator/types.ts';
import {
  compareTimes,
  decidePlaces,
  type Places,
  shortlistPlaces,
} from '../../../placement/accumulation/decidePlaces.ts';
import { precedes } from '../../../placement/accumulation/rules.ts';
import { domainsOf } from '../../../placement/preemption/draftGang.ts';
import type { GatheredState } from '../gatherPreemption.ts';
import type { JudgedAccumulation } from './accumulatedPlaces.ts';
import { type Outlook, placesInput } from './runTimes.ts';

/**
 * At most a tenth of the agents may accumulate room at one time, and no more than this constant.
 * Each pool gets its part of that limit, and at least one agent. An agent does not count if it
 * accumulates room for an unstarted gang.
 */
const MAX_AGENTS = 100;

export interface PlacesRequest extends Outlook {
  /** The number of instances to accumulate room for. An unstarted gang uses its `minCount` instead. */
  readonly tasks: number;
  /** The waiting tasks, in the order of `inPlanOrder`. */
  readonly waiting: readonly PendingTask[];
  /** The pool in which to accumulate. If unset, all agents are examined together. */
  readonly pool: string | undefined;
  /** True if the group's role may not preempt now. */
  readonly stopsNothing: boolean;
  /** The agents to skip, because the workload recently accumulated there and gained no room. */
  readonly avoided: ReadonlySet<AgentId>;
  /** If set, only these agents are examined. `shortlistAgents` computes the set. */
  readonly shortlist?: ReadonlySet<AgentId> | undefined;
}

/** True for an unstarted gang: one that has no members other than terminating tasks and victims. */
export const isForming = ({ forecast }: GatheredState, { gang, jobUid }: TaskGroup): boolean =>
  gang !== undefined && forecast.stayingOf(jobUid).length === 0;

const within = (pool: string | undefined, agents: readonly AllocatorAgent[]) =>
  pool === undefined ? agents : agents.filter((agent) => poolOf(agent).name === pool);

export interface Choice extends Places {
  /** The workloads that must stop accumulating, so that this group can accumulate. */
  readonly displaced: readonly JudgedAccumulation[];
}

/**
 * In a large cluster, preselects the agents that `choosePlaces` should examine. Returns undefined
 * if `choosePlaces` should examine all agents. The cluster may change while this generator yields;
 * that is safe, because `choosePlaces` checks each agent again.
 */
export function* shortlistAgents(
  state: GatheredState,
  group: TaskGroup,
  wanted: PlacesRequest,
): Generator<void, PlacesRequest['shortlist']> {
  const { forecast, accumulated } = state;
  const gang = isForming(state, group) ? group.gang : undefined;
  if (gang?.topologyKey !== undefined || forecast.agents.size <= MAX_AGENTS) return undefined;
  const agents = yield* shortlistPlaces(
    placesInput(state, group, wanted),
    within(wanted.pool, forecast.agentsFor(group)),
    {
      count: gang?.minCount ?? Math.min(wanted.tasks, MAX_AGENTS),
      // Extra entries make up for the avoided and held agents, which `placesBeside` skips.
      spare: wanted.avoided.size + accumulated.accumulations.flatMap(({ places }) => places).length,
    },
  );
  forecast.forget(group); // Drops only a cache, which would be costly to keep up to date.
  return new Set(agents.map(({ id }) => id));
}

/**
 * Chooses the agents on which to accumulate room for a group. It first tries the agents on which no
 * other workload accumulates. If that fails, the group may take over the agents of workloads that
 * rank below it (see `precedes`).
 */
export function choosePlaces(
  state: GatheredState,
  group: TaskGroup,
  wanted: PlacesRequest,
): Choice | undefined {
  const { pool } = wanted;
  const accumulations = state.accumulated.accumulations.filter(
    ({ places }) =>
      pool === undefined ||
      places.some(({ hold }) => poolOf(state.forecast.agents.get(hold.agent)).name === pool),
  );
  const unclaimed = placesBeside(state, group, wanted, accumulations);
  if (unclaimed !== undefined) return { ...unclaimed, displaced: [] };
  state.forecast.visits += accumulations.length;
  const lower = accumulations.filter(
    (other) =>
      other.lacking.length > 0 &&
      precedes({ state, group, accumulating: other.group, pool: other.pool }) &&
      !precedes({ state, group: other.group, accumulating: group, pool: other.pool }),
  );
  if (lower.length === 0) return undefined;
  const notLower = accumulations.filter((other) => !lower.includes(other));
  const places = placesBeside(state, group, { ...wanted, tasks: 1 }, notLower);
  if (places === undefined) return undefined;
  return {
    ...places,
    displaced: displacedBy(state, group, places, { accumulations, lower, pool }),
  };
}

type Rivals = Record<'accumulations' | 'lower', readonly JudgedAccumulation[]> &
  Pick<PlacesRequest, 'pool'>;

/** Returns those of the `lower` accumulations that must end if the group takes these places. */
function displacedBy(state: GatheredState, group: TaskGroup, places: Places, rivals: Rivals) {
  const { accumulations, lower, pool } = rivals;
  const ids = new Set(places.agents.map(({ id }) => id));
  const inTheWay = lower.filter((other) => other.places.some(({ hold }) => ids.has(hold.agent)));
  const remaining = accumulations.filter((other) => !inTheWay.includes(other));
  const displaced = new Set(inTheWay);
  if (isForming(state, group)) {
    // Unstarted gangs accumulate one at a time.
    for (const other of lower) if (isForming(state, other.group)) displaced.add(other);
  } else if (agentsLeft(state, remaining, pool) <= 0) {
    const last = lower.findLast((other) => !isForming(state, other.group));
    if (last !== undefined) displaced.add(last);
  }
  // A running gang keeps the room for a member whose Pod does not exist yet (`isIdle`), until the
  // group can really start there. `reviewAccumulation` decides that.
  return [...displaced].filter(({ lacking }) => !lacking.some(({ isIdle }) => isIdle));
}

/** Returns how many more agents may accumulate room. Unstarted gangs are exempt from this limit. */
function agentsLeft(
  state: GatheredState,
  accumulations: readonly JudgedAccumulation[],
  pool: string | undefined,
): number {
  const { agents } = state.forecast;
  const size = pool === undefined ? agents.size : within(pool, [...agents.values()]).length;
  const most = Math.max(
    1,
    Math.floor(Math.min(size / 10, (MAX_AGENTS * size) / (agents.size || 1))),
  );
  const counted = accumulations.filter(({ group }) => !isForming(state, group));
  return (
    most - new Set(counted.flatMap(({ lacking }) => lacking.map(({ hold }) => hold.agent))).size
  );
}

/**
 * Chooses among the agents on which none of `accumulations` holds room. An unstarted gang gets none
 * at all if it could use an agent of another one, because such gangs accumulate one at a time.
 */
function placesBeside(
  state: GatheredState,
  group: TaskGroup,
  wanted: PlacesRequest,
  accumulations: readonly JudgedAccumulation[],
): Places | undefined {
  const { forecast } = state;
  const gang = isForming(state, group) ? group.gang : undefined;
  const count =
    gang?.minCount ?? Math.min(wanted.tasks, agentsLeft(state, accumulations, wanted.pool));
  if (count <= 0) return undefined;
  const holders = new Map(
    accumulations.flatMap((accumulation) =>
      accumulation.places.map(({ hold }) => [hold.agent, accumulation.group] as const),
    ),
  );
  const possible = within(wanted.pool, forecast.agentsFor(group));
  const rivals = new Set(possible.flatMap(({ id }) => holders.get(id) ?? []));
  if (gang && [...rivals].some((rival) => isForming(state, rival))) return undefined;
  // Some parts of a gang may run in another pool. They must avoid the accumulations there too.
  const elsewhere = new Set(
    state.accumulated.accumulations
      .filter(({ pool }) => wanted.pool !== undefined && pool !== wanted.pool)
      .flatMap(({ places }) => places.map(({ hold }) => hold.agent)),
  );
  const isUnheld = ({ id }: AllocatorAgent): boolean => !holders.has(id) && !elsewhere.has(id);
  const agents = possible.filter(
    ({ id }) => !holders.has(id) && !wanted.avoided.has(id) && (wanted.shortlist?.has(id) ?? true),
  );
  // Only an unstarted gang accumulates for several groups at once.
  const { waiting } = wanted;
  const otherGroupAt = gang ? -1 : waiting.findIndex((task) => task.group !== waiting[0]?.group);
  const eligible = otherGroupAt < 0 ? waiting : waiting.slice(0, otherGroupAt);
  const batches = batchesOf(eligible.slice(0, count));
  const input = placesInput(state, group, wanted);
  const [best] = domainsOf(forecast, agents, { topologyKey: gang?.topologyKey, members: [] })
    .map((domain) => decidePlaces(input, batches, { agents: domain, isOpen: isUnheld }))
    .filter((places) => places.agents.length >= (gang?.minCount ?? 1))
    .sort((left, right) => compareTimes(left.freeAtMs, right.freeAtMs));
  // `freeAtMs` is 0 if the room is free already, so that there is nothing to accumulate.
  return best !== undefined && best.freeAtMs > 0 ? best : undefined;
}
