// Finds room for a gang, whose members start together or not at all. The members come in *batches*
// of equal tasks. A *domain* is a set of agents on which the gang could run together. `Whole`
// describes the gang, and its `members` are the agents of those that already run or have a hold.

import type { WaitCauseOf } from '../../../../common/model/causes/waitCause.ts';
import { type MemberBatch, sizeOfBatches } from '../../../../common/model/gang.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { poolOf } from '../../../../common/model/pools.ts';
import { comparePaths } from '../../../../common/model/rolePaths.ts';
import { poolsAmong } from '../../allocator/poolRoles.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { quotaVeto } from '../quotaChecks.ts';
import { fitsWhenEmpty, roomWhenEmpty } from '../roomWhenEmpty.ts';
import { refusalOf } from './agentObstacle.ts';
import { compareDamage, sortByRank } from './damage.ts';
import { blameIn, type Domain, inPoolOrder, stepOf as poolRankOf } from './draftFreeRoom.ts';
import { type Drafted, joinDrafted, undraft, type Wanted, type Whole } from './draftRoom.ts';
import type { Forecast } from './forecast.ts';
import { hasVictims } from './hasVictims.ts';
import type { NoPlan } from './noPlan.ts';
import { inSharedPools, mustJoin } from './partDomains.ts';
import { PartSearch } from './partSearch.ts';
import { booksFor } from './rights.ts';
import type { PreemptionState } from './state.ts';

/** The search stops once it has found this many topology domains that fit the whole gang. */
const MAX_DOMAINS_COMPARED = 4;

/** Groups the agents by pool and topology domain. If a member has an agent, returns only its domain. */
export function domainsOf(
  forecast: Forecast,
  agents: Domain,
  { topologyKey, choosesPool, members: [id] }: Whole,
): readonly Domain[] {
  const agentOfMember = id && forecast.agents.get(id);
  const divide = (some: Domain, valueOf: (agent: AllocatorAgent) => string | undefined) => {
    const fixed = agentOfMember && valueOf(agentOfMember);
    return [...Map.groupBy(some, valueOf)]
      .filter(([value]) => value !== undefined && (fixed === undefined || value === fixed))
      .sort(([left = ''], [right = '']) => comparePaths(left, right))
      .map(([, inDomain]) => inDomain);
  };
  const pools = choosesPool ? divide(agents, (agent) => poolOf(agent).name) : [agents];
  if (topologyKey === undefined) return pools;
  return pools.flatMap((ofPool) => divide(ofPool, ({ attributes }) => attributes[topologyKey]));
}

/**
 * Finds room for `wanted.tasks` members of a gang in one topology domain. Either all of these
 * members get room, or none does. On success they stay in the forecast, without their victims.
 *
 * 1. Sort the domains. A domain comes first if it is large enough for all waiting instances. Then
 *    the order of the pools decides, then the gang's failures there, and then the role's reserved room.
 * 2. Take the first domain that has enough room without victims, and move the members as close
 *    together as free room allows (`closestSites`).
 * 3. Otherwise allow victims. In the first pools where they help, take the domain where the
 *    evictions do the least harm (`damageOf`).
 */
export function draftGang(
  state: PreemptionState,
  group: TaskGroup,
  wanted: Wanted,
  allowed: readonly (readonly AllocatorAgent[])[],
): Drafted {
  const { forecast } = state;
  const { choosesPool, batches = [{ group, count: wanted.tasks }] } = wanted.whole ?? {};
  const reservedIn = (agents: Domain): number =>
    agents.reduce((sum, agent) => sum + forecast.reservedPartOn(agent, group), 0);
  const ordered = choosesPool
    ? inPoolOrder(forecast, group, inSharedPools(forecast, batches, allowed))
    : sortByRank(allowed, (agents) => [blameIn(forecast, group, agents), -reservedIn(agents)]);
  const { domains, tooSmall } = rankDomains(forecast, group, wanted, ordered);
  const search = new PartSearch(state, batches, wanted);
  // Skip the round with victims if there can be none. With an unused reservation, the role may have
  // more rights on single agents, so the round is never skipped then.
  const mayPreempt =
    booksFor(state, group)?.hasIdle(group.role) ||
    batches.some((batch) => hasVictims(state, batch.group, wanted).now);
  const tried: TriedDomain[] = [];
  const successes = () => tried.filter(({ drafts }) => drafts.length === wanted.tasks);
  for (const withVictims of mayPreempt ? [false, true] : [false])
    for (const agents of domains) {
      if (successes().length === MAX_DOMAINS_COMPARED) break;
      const effortBefore = forecast.effort.left;
      const drafted = search.draft({ agents }, withVictims);
      const allFit = drafted.drafts.length === wanted.tasks;
      if (allFit && !withVictims) {
        const equallyGood = domains.filter(
          (other) =>
            tooSmall.has(other) === tooSmall.has(agents) &&
            (!choosesPool || poolRankOf(group, other[0]) === poolRankOf(group, agents[0])),
        );
        return search.moveCloser(drafted, equallyGood);
      }
      if (allFit && domains.length === 1) return drafted;
      // Undo the attempt, so that the next domain is judged on the same forecast.
      undraft(state, drafted.drafts);
      tried.push({ ...drafted, agents, effortBefore });
    }
  const damageOf = ({ rules: ruleByVictim, agents }: TriedDomain) => [
    Number(tooSmall.has(agents)),
    choosesPool ? poolRankOf(group, agents[0]) : 0,
    ...state.order.damageOf([...ruleByVictim.keys()]),
  ];
  const [best] = successes().sort((left, right) => compareDamage(damageOf(left), damageOf(right)));
  if (best !== undefined) {
    // Repeat the best attempt. With the same budget of work, it finds the same victims again.
    forecast.effort.left = best.effortBefore;
    return search.draft(best, true);
  }
  return explainFailure(forecast, joinDrafted(tried), { wanted, batches, ordered, search });
}

type TriedDomain = Drafted & { readonly agents: Domain; readonly effortBefore: number };

interface Attempt {
  readonly wanted: Wanted;
  readonly batches: readonly MemberBatch[];
  readonly ordered: readonly Domain[];
  readonly search: PartSearch;
}

function explainFailure(
  forecast: Forecast,
  { noPlan: blocked, changesAtMs }: Drafted,
  { wanted, batches, ordered, search }: Attempt,
): Drafted {
  const veto = exceededLimit(forecast, batches, ordered);
  const limit = veto && { role: veto.limitOf ?? '', resource: veto.resource, pool: veto.pool };
  const waits = { ...gangWaits(wanted), limit };
  const obstacle = limit ? undefined : commonObstacle(forecast, search.nearest);
  const blockers = blocked?.causes ?? [];
  const noPlan: NoPlan = {
    kind: blocked === undefined ? 'waiting' : 'blocked',
    causes: [{ ...waits, obstacle }, ...blockers],
    briefly: [waits, ...blockers],
    limitOf: veto?.limitOf,
  };
  return { rules: new Map(), drafts: [], noPlan, changesAtMs };
}

/** Puts the domains last that could not run all waiting instances of the group even when empty. */
function rankDomains(
  forecast: Forecast,
  group: TaskGroup,
  { tasks, whole }: Wanted,
  allowed: readonly Domain[],
) {
  // The members may have Pod affinity to each other. Then all must follow the first member into its
  // topology domain, which may be too small. So try each list in `allowed` in two ways: undivided,
  // and divided by the topology key of the affinity.
  const { placement } = whole?.batches?.at(-1)?.group ?? group;
  const near = { topologyKey: placement?.podAffinity[0]?.topologyKey, members: [] };
  const domains = allowed.flatMap((agents) =>
    near.topologyKey === undefined ? [agents] : [agents, ...domainsOf(forecast, agents, near)],
  );
  const inFirstBatch = whole?.batches?.[0]?.count ?? tasks;
  const waitingBeyondMinimum = (whole?.waiting ?? tasks) - tasks;
  const enough = inFirstBatch + waitingBeyondMinimum;
  const counting = { cluster: forecast.cluster, enough };
  const tooSmall = new Set(
    domains.filter((agents) => roomWhenEmpty(agents, group, counting) < enough),
  );
  domains.sort((left, right) => Number(tooSmall.has(left)) - Number(tooSmall.has(right)));
  return { domains, tooSmall };
}

/** Finds the limit of the cluster, or else of the first pool, that is too low for the members. */
function exceededLimit(
  forecast: Forecast,
  batches: readonly MemberBatch[],
  domains: readonly Domain[],
) {
  const pools = domains.map(poolsAmong).flatMap((among) => (among.length === 1 ? among : []));
  const { quota } = forecast;
  const { group } = batches[0] as MemberBatch;
  const inCluster = { ...group, resources: sizeOfBatches(batches) };
  const inEachPool = Array.from(new Set(pools.map(({ name }) => name)), (pool) => {
    const there = batches.filter(
      (batch) => batch.group === group || mustJoin(forecast, batch.group, pool),
    );
    return { ...group, resources: sizeOfBatches(there), pool };
  });
  const ofBatchesWithOnePool = batches.slice(1).flatMap((batch) => {
    const [pool, ...otherPools] = poolsAmong(forecast.agentsFor(batch.group));
    if (pool === undefined || otherPools.length > 0) return [];
    return { ...group, resources: sizeOfBatches([batch]), pool: pool.name };
  });
  const requests = [inCluster, ...inEachPool, ...ofBatchesWithOnePool];
  return requests.map((request) => quotaVeto(quota, request)).find((found) => found?.limitOf);
}

/**
 * Explains why only a part of the gang fits, by naming the most common obstacle among the agents.
 * Returns undefined if no member fits, because the job's pending report already explains that case.
 */
function commonObstacle(
  forecast: Forecast,
  nearest: PartSearch['nearest'],
): WaitCauseOf<'GangWaits'>['obstacle'] {
  if (nearest === undefined) return undefined;
  const { group, obstacles } = nearest;
  const context = forecast.contextOf(group);
  const ofUsable = [...obstacles].flatMap(([agent, obstacle]) =>
    fitsWhenEmpty(agent, context) ? [obstacle] : [],
  );
  const [commonest = []] = [...Map.groupBy(ofUsable, ({ id }) => id)]
    .sort(
      ([left, first], [right, other]) => other.length - first.length || comparePaths(left, right),
    )
    .map(([, alike]) => alike);
  if (commonest[0] === undefined) return undefined;
  const member = group.gang?.parts ? group.resources : undefined;
  return { ...refusalOf(commonest[0]), count: commonest.length, member };
}

/**
 * Says what a gang waits for. The cause omits how many members would fit now. That number can change
 * whenever a task ends, and each change would rewrite the job's status.
 */
function gangWaits({ tasks, whole }: Wanted): WaitCauseOf<'GangWaits'> {
  const inOnePool = whole?.batches?.[0]?.group.gang?.parts ? 'part' : 'gang';
  return {
    code: 'GangWaits',
    count: tasks,
    hasRunningMembers: Boolean(whole?.members.length),
    onePool: whole?.choosesPool ? inOnePool : undefined,
    topologyKey: whole?.topologyKey,
  };
}
