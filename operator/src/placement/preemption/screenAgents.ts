import type { TaskGroup } from '../../../../common/model/job.ts';
import { amountOf } from '../../../../common/model/resources.ts';
import { isWithin } from '../../../../common/model/rolePaths.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { type PreemptionState } from './state.ts';
import type { Stock, TaskKind } from './taskIndex.ts';

/** Agents in the order in which they deserve a closer look. */
export interface Screening {
  /** The agents that may have room without victims, or that the sums cannot judge. */
  readonly first: readonly AllocatorAgent[];
  /** The agents that need victims: the fewest first, then by the share of their roles. */
  readonly rest: Iterable<AllocatorAgent>;
}

interface ScreenOptions {
  /** The kinds among whose tasks there may be victims. */
  readonly kinds: readonly TaskKind[];
  /** The role whose limit is in the way, if any. An agent without its tasks costs another victim. */
  readonly limitOf: string | undefined;
  /** Called for each agent on which even all possible victims free too little of a resource. */
  readonly lacks: (resource: string) => void;
}

/** With more tasks than this, it is cheaper to examine each agent than to list their agents. */
const MAX_LISTED_TASKS = 5_000;

/** Sorts agents by the sums in the task index, without reading any task. */
export function screenAgents(
  state: PreemptionState,
  group: TaskGroup,
  agents: readonly AllocatorAgent[],
  { kinds: victimKinds, limitOf, lacks }: ScreenOptions,
): Screening {
  const { forecast } = state;
  const { index } = forecast;
  const inTier = agentsWith(victimKinds.filter(({ rank }) => rank.tier === group.tier));
  const limited =
    limitOf === undefined ? [] : victimKinds.filter(({ rank }) => isWithin(rank.role, limitOf));
  const underLimit = agentsWith(limited);
  const takesLower = group.tier === 'production' && victimKinds.length > 0;
  const first: AllocatorAgent[] = [];
  const last: AllocatorAgent[] = [];
  const byCount = new Map<number, AllocatorAgent[]>();
  for (const agent of agents) {
    const stock = index.stockOn(agent.id);
    const { used, lower, largest } = stock;
    let count = 0;
    let scarce: string | undefined;
    for (const name in group.resources) {
      const missing =
        amountOf(group.resources, name) + amountOf(used, name) - amountOf(agent.total, name);
      if (missing <= 0) continue;
      if (!takesLower || missing > amountOf(lower, name)) scarce ??= name;
      else count = Math.max(count, Math.ceil(missing / amountOf(largest, name)));
    }
    if (forecast.isChanged(agent.id) || agent.reservations.length > 0) first.push(agent);
    else if (scarce !== undefined && !inTier(agent, stock)) lacks(scarce);
    else if (scarce !== undefined) last.push(agent);
    else if (count === 0) first.push(agent);
    else {
      if (limited.length > 0 && !underLimit(agent, stock)) count += 1;
      if (byCount.get(count)?.push(agent) === undefined) byCount.set(count, [agent]);
    }
  }
  return { first, rest: inOrder(state, byCount, last) };
}

/** Sorts the agents with one number of victims only when the search comes to them. */
function* inOrder(
  { forecast, order }: PreemptionState,
  byCount: ReadonlyMap<number, readonly AllocatorAgent[]>,
  last: readonly AllocatorAgent[],
): Generator<AllocatorAgent, undefined> {
  const placeOn = ({ id }: AllocatorAgent): number => {
    let place = Number.POSITIVE_INFINITY;
    for (const role of forecast.index.stockOn(id).roles)
      place = Math.min(place, order.placeOf(role));
    return place;
  };
  const withMinimums: (readonly AllocatorAgent[])[] = [];
  for (const [, alike] of ascending(byCount))
    for (const [place, agents] of ascending(Map.groupBy(alike, placeOn)))
      if (Number.isFinite(place)) yield* agents;
      else withMinimums.push(agents);
  yield* withMinimums.flat();
  yield* last;
}

const ascending = <T>(map: ReadonlyMap<number, T>) =>
  [...map].sort(([left], [right]) => left - right);

/** Returns a test for the agents that have a task of one of the kinds. */
function agentsWith(kinds: readonly TaskKind[]): (agent: AllocatorAgent, stock: Stock) => boolean {
  if (kinds.reduce((sum, { tasks }) => sum + tasks.size, 0) > MAX_LISTED_TASKS) {
    const wanted = new Set(kinds);
    return (_agent, { entries }) => entries.some(({ kind }) => wanted.has(kind));
  }
  const ids = new Set(kinds.flatMap(({ tasks }) => Array.from(tasks, ({ agent }) => agent)));
  return ({ id }) => ids.size > 0 && ids.has(id);
}
