/**
 * The members of a gang communicate faster if they run close together. `closestSites` proposes sets
 * of agents for that. A *level* is a topology label, such as the rack, and a *domain* is the agents
 * with one value of it. An *area* is agents on which the gang may run together, such as one pool.
 * The type `Domain` is any list of agents. The members come in *batches* of equal tasks.
 */

import { isAuxiliary, type MemberBatch } from '../../../../common/model/gang.ts';
import { entryOf, memoize } from '../../../../common/model/memo.ts';
import { fits, resourcesOf, subtract } from '../../../../common/model/resources.ts';
import { comparePaths } from '../../../../common/model/rolePaths.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { roomWhenEmpty } from '../roomWhenEmpty.ts';
import { obstacleOn } from './agentObstacle.ts';
import type { Domain } from './draftFreeRoom.ts';
import type { Whole } from './draftRoom.ts';
import type { Forecast } from './forecast.ts';

export interface Site {
  /** The agents for the first batch of members. */
  readonly agents: Domain;
  /** If set, the other members use only these agents where their rules allow it. */
  readonly isNear?: (agent: AllocatorAgent) => boolean;
}

/** The number of domains of one level that are tried, the fullest and the emptiest in equal parts. */
const MAX_TRIED = 32;
const MAX_MEMBERS_COUNTED = 1_000_000;
const NO_LABEL = false;

type Levels = readonly string[];
/** Returns how many members fit in the free room of some agents. */
type RoomIn = (agents: Domain) => number;

/**
 * Returns the levels that any agent has, the widest first. The gang's preferred key goes before the
 * first level that has more domains. The list is empty once a member runs or has a hold.
 */
export function levelsOf(gang: Whole | undefined, areas: readonly Domain[]): Levels {
  if (gang === undefined || gang.members.length > 0) return [];
  const { levels: shared = [], preferredTopologyKey: own } = gang;
  const exists = (key: string) => areas.flat().some(({ attributes }) => key in attributes);
  const levels = shared.filter(exists);
  if (own === undefined || levels.includes(own) || !exists(own)) return levels;
  const countOf = (keys: Levels) => divide(areas.flat(), keys).length;
  const wider = levels.filter((_key, at) => countOf(levels.slice(0, at + 1)) <= countOf([own]));
  return levels.toSpliced(wider.length, 0, own);
}

/**
 * Identifies an agent's domain by all levels, because racks of two blocks may have one name. An agent
 * that lacks the last label is a domain of its own.
 */
const pathOf = ({ id, attributes }: AllocatorAgent, levels: Levels): string =>
  JSON.stringify(
    levels.map((key, at) => attributes[key] ?? (at === levels.length - 1 ? [id] : NO_LABEL)),
  );

const divide = (agents: Domain, levels: Levels): Domain[] =>
  [...Map.groupBy(agents, (agent) => pathOf(agent, levels))]
    .sort(([left], [right]) => comparePaths(left, right))
    .map(([, inDomain]) => inDomain);

/**
 * Yields the sites that seem to have free room for a gang: those of the narrowest level first, and
 * within a level the fullest. Last come the whole areas. Only the first batch must fit in a domain.
 * Before a domain, it yields the fewest of that domain's subdomains that have enough room.
 *
 * Example: a gang of 5 finds racks with room for 4, 3 and 1. It takes the first and the last.
 */
export function* closestSites(
  forecast: Forecast,
  batches: readonly MemberBatch[],
  { domains: areas, levels }: { readonly domains: readonly Domain[]; readonly levels: Levels },
): Generator<Site> {
  const { group, count } = batches[0] as MemberBatch;
  // `roomWhenEmpty` counts the tasks that fit in `total`, so `total` is here the room that is free.
  // The forecast shows the room of leaving tasks as free too, but the gang would wait for it.
  const freeOn = memoize((agent: AllocatorAgent) => {
    const leaving = resourcesOf(forecast.leavingFrom(agent.id));
    const total = subtract(forecast.hostFor(agent, group).resources, leaving);
    return { id: agent.id, attributes: agent.attributes, total };
  });
  const counting = { cluster: forecast.cluster, enough: MAX_MEMBERS_COUNTED };
  const rooms = new Map<Domain, number>();
  const roomIn: RoomIn = (agents) =>
    entryOf(rooms, agents, () => roomWhenEmpty(agents.map(freeOn), group, counting));
  const takesMember = (agent: AllocatorAgent): boolean =>
    fits(group.resources, freeOn(agent).total) && obstacleOn(forecast, group, agent) === undefined;
  const usable = areas.map((agents) => agents.filter(takesMember));
  // Auxiliary members, such as a launcher, need not be close to the others.
  const countOfAll = batches.reduce(
    (sum, batch) => sum + (isAuxiliary(batch.group.gang) ? 0 : batch.count),
    0,
  );
  for (let depth = levels.length; depth >= 0; depth--) {
    const wider = levels.slice(0, depth);
    const narrower = levels.slice(depth);
    const roomy = usable
      .flatMap((agents) => divide(agents, wider))
      .filter((agents) => roomIn(agents) >= count)
      .sort((left, right) => roomIn(left) - roomIn(right));
    forecast.visits += usable.flat().length;
    const skippedInMiddle = Math.max(0, roomy.length - MAX_TRIED);
    const fullestAndEmptiest = roomy.toSpliced(MAX_TRIED / 2, skippedInMiddle);
    // With batches of 4 and 2, first choose subdomains for 4 members, because the other 2 may fit
    // in the room that is left there. Then choose for 6. The narrowest level has no subdomains.
    const memberCounts = narrower.length === 0 ? [] : new Set([count, countOfAll]);
    for (const agents of fullestAndEmptiest) {
      for (const members of memberCounts)
        yield siteOn(fewestDomains(agents, members, { levels: narrower, roomIn }), levels);
      yield siteOn(agents, wider);
    }
  }
}

/** An agent is near if it shares a domain of the last of `levels` with one of `agents`. */
function siteOn(agents: Domain, levels: Levels): Site {
  const paths = new Set(agents.map((agent) => pathOf(agent, levels)));
  return { agents, isNear: (agent) => paths.has(pathOf(agent, levels)) };
}

/** Takes the emptiest domains until one holds the remaining members, and then the fullest that does. */
function fewestDomains(
  agents: Domain,
  members: number,
  { levels: [level, ...levels], roomIn }: { readonly levels: Levels; readonly roomIn: RoomIn },
): Domain {
  if (level === undefined) return agents;
  const unused = divide(agents, [level]).sort((left, right) => roomIn(left) - roomIn(right));
  const taken: AllocatorAgent[] = [];
  for (let left = members; unused.length > 0; ) {
    const fullestThatFits = unused.find((domain) => roomIn(domain) >= left);
    if (fullestThatFits)
      return [...taken, ...fewestDomains(fullestThatFits, left, { levels, roomIn })];
    const emptiest = unused.pop() as Domain;
    taken.push(...emptiest);
    left -= roomIn(emptiest);
  }
  return taken;
}
