import type { TaskGroup } from '../../../../common/model/job.ts';
import { amountOf, isEmpty, NO_RESOURCES } from '../../../../common/model/resources.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { Rights } from './rights.ts';
import { type PreemptionState } from './state.ts';
import type { TaskKind } from './taskIndex.ts';

/** A rough classification of the agents, which decides the order of the search for victims. */
export interface Screening {
  /**
   * The agents to examine first: those that may have room without victims, and those whose sums in
   * `TaskIndex` are unreliable, because they have reservations or the forecast has changed them.
   */
  readonly first: readonly AllocatorAgent[];
  /**
   * The agents that need victims, ordered by the estimated number of victims, fewest first. Ties
   * are broken by the roles on each agent: the role furthest above its share should lose tasks
   * first.
   */
  readonly rest: () => Iterable<AllocatorAgent>;
  /** For each resource, the number of agents that would lack it even without all possible victims. */
  readonly lacking: ReadonlyMap<string, number>;
  /** The agents counted in `lacking` that run a possible victim of the waiting task's own tier. */
  readonly short: readonly AllocatorAgent[];
}

interface ScreenOptions {
  readonly rights: Rights;
  /** True if all tiers below `production` may be victims. Else only reclaimed borrowers count. */
  readonly takesLower: boolean;
  /**
   * Set if the waiting task would exceed a quota limit: names the role with that limit. One victim
   * must then belong to this role. If an agent runs no such victim, one must be found elsewhere, so
   * the agent's estimated number of victims grows by one.
   */
  readonly limitOf: string | undefined;
}

/**
 * Classifies the agents by the resource sums in the task index (`stock`), without reading any task.
 * If 5 CPUs are missing, and the largest task of a lower tier has 2, the estimate is 3 victims.
 */
export function screenAgents(
  state: PreemptionState,
  group: TaskGroup,
  agents: readonly AllocatorAgent[],
  { rights, takesLower, limitOf }: ScreenOptions,
): Screening {
  const { forecast } = state;
  const { index } = forecast;
  const amountsIn = (kinds: readonly TaskKind[]) =>
    kinds.length === 0 ? () => NO_RESOURCES : index.amountsIn(kinds);
  const ofOwnTier = amountsIn(rights.kindsInTier());
  const revocable = amountsIn(rights.reclaimedBorrowers());
  const kindsUnderLimit = limitOf === undefined ? [] : rights.kinds(limitOf);
  const runsVictimUnderLimit = index.agentsWith(kindsUnderLimit, agents.length);
  const lacking = new Map<string, number>();
  const first: AllocatorAgent[] = [];
  const short: AllocatorAgent[] = [];
  const unestimated: AllocatorAgent[] = [];
  const byCount = new Map<number, AllocatorAgent[]>();
  for (const agent of agents) {
    const stock = index.stockOn(agent.id);
    let victims = 0;
    let needsOwnTier = false;
    let lackingResource: string | undefined;
    for (const name in group.resources) {
      const missing =
        amountOf(group.resources, name) + amountOf(stock.used, name) - amountOf(agent.total, name);
      if (missing <= 0) continue;
      const ofLowerTiers = amountOf(takesLower ? stock.lower : revocable(stock), name);
      if (missing <= ofLowerTiers)
        victims = Math.max(victims, Math.ceil(missing / amountOf(stock.largest, name)));
      else if (missing - ofLowerTiers <= amountOf(ofOwnTier(stock), name)) needsOwnTier = true;
      else lackingResource ??= name;
    }
    const areSumsUnreliable =
      forecast.isChanged(agent.id) || agent.reservations.length > 0 || agent.withheld;
    if (areSumsUnreliable) first.push(agent);
    else if (lackingResource !== undefined) {
      lacking.set(lackingResource, (lacking.get(lackingResource) ?? 0) + 1);
      if (!isEmpty(ofOwnTier(stock))) short.push(agent);
    } else if (needsOwnTier || !Number.isFinite(victims)) unestimated.push(agent);
    else if (victims === 0) first.push(agent);
    else {
      const needsVictimElsewhere = kindsUnderLimit.length > 0 && !runsVictimUnderLimit(agent.id);
      if (needsVictimElsewhere) victims += 1;
      const alike = byCount.get(victims);
      if (alike) alike.push(agent);
      else byCount.set(victims, [agent]);
    }
  }
  return { first, lacking, short, rest: () => inOrder(state, byCount, unestimated) };
}

/**
 * Yields the agents in the order of `Screening.rest`. `byCount` groups the agents by their
 * estimated number of victims. A group is sorted only when the search reaches it.
 */
function* inOrder(
  { forecast, order }: PreemptionState,
  byCount: ReadonlyMap<number, readonly AllocatorAgent[]>,
  unestimated: readonly AllocatorAgent[],
): Generator<AllocatorAgent, undefined> {
  const bestShareRankOn = ({ id }: AllocatorAgent): number => {
    let place = Number.POSITIVE_INFINITY;
    for (const role of forecast.index.stockOn(id).roles)
      place = Math.min(place, order.placeOf(role, id));
    return place;
  };
  // An agent lists no roles if all its possible victims are likely to be essential. Such agents go last.
  const onlyEssential: (readonly AllocatorAgent[])[] = [];
  for (const [, alike] of ascending(byCount))
    for (const [place, agents] of ascending(Map.groupBy(alike, bestShareRankOn)))
      if (Number.isFinite(place)) yield* agents;
      else onlyEssential.push(agents);
  yield* onlyEssential.flat();
  yield* unestimated;
}

const ascending = <T>(map: ReadonlyMap<number, T>) =>
  [...map].sort(([left], [right]) => left - right);
