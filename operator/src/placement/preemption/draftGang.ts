import type { TaskGroup } from '../../../../common/model/job.ts';
import { byOrder, poolOf } from '../../../../common/model/pools.ts';
import { times } from '../../../../common/model/resources.ts';
import { comparePaths } from '../../../../common/model/rolePaths.ts';
import { poolsAmong } from '../../allocator/poolRoles.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { leftOver } from '../jobPlaces.ts';
import { stepRank } from '../poolSteps.ts';
import { quotaVeto } from '../quotaChecks.ts';
import { fitsWhenEmpty, roomWhenEmpty } from '../roomWhenEmpty.ts';
import { countedSentence } from '../vetoes.ts';
import { draftMembers } from './draftMembers.ts';
import { type Drafted, undraft, type Wanted, type Whole } from './draftRoom.ts';
import type { Forecast } from './forecast.ts';
import { type Obstacle, obstacleOn } from './obstacle.ts';
import { hasVictims } from './rights.ts';
import type { NoPlan } from './searchAgents.ts';
import type { Draft } from './spareVictims.ts';
import type { PreemptionState } from './state.ts';
import { compareDamage } from './victimOrder.ts';

/** The search stops once it has found this many topology domains that fit the whole gang. */
const MAX_DOMAINS_COMPARED = 4;

type Domain = readonly AllocatorAgent[];

/**
 * Groups the agents by the gang's pool and topology domain. If a member of the gang already has an
 * agent, returns only the domain of that agent.
 */
export function domainsOf(
  forecast: Forecast,
  agents: Domain,
  { topologyKey, choosesPool, members: [id] }: Whole,
): readonly Domain[] {
  const member = id && forecast.agents.get(id);
  const divide = (some: Domain, valueOf: (agent: AllocatorAgent) => string | undefined) => {
    const fixed = member && valueOf(member);
    return [...Map.groupBy(some, valueOf)]
      .filter(([value]) => value !== undefined && value === (fixed ?? value))
      .sort(([left = ''], [right = '']) => comparePaths(left, right))
      .map(([, inDomain]) => inDomain);
  };
  const pools = choosesPool ? divide(agents, (agent) => poolOf(agent).name) : [agents];
  if (topologyKey === undefined) return pools;
  return pools.flatMap((inPool) => divide(inPool, ({ attributes }) => attributes[topologyKey]));
}

const stepOf = (group: TaskGroup, agent: AllocatorAgent | undefined): number =>
  stepRank(poolOf(agent), group);

const preferenceFor = (forecast: Forecast, group: TaskGroup, agent: AllocatorAgent) => [
  stepOf(group, agent),
  -(forecast.contextOf(group).rules?.nodePoints(agent.id) ?? 0),
  forecast.unusedDevicesOn(agent.id, group),
];

/** Sorts domains by the order of their pools. Among equals, the best agent of each decides. */
function inPoolOrder(forecast: Forecast, group: TaskGroup, domains: readonly Domain[]): Domain[] {
  const rankOf = (agents: Domain) =>
    agents
      .map((agent) => preferenceFor(forecast, group, agent))
      .reduce((best, rank) => (compareDamage(rank, best) < 0 ? rank : best));
  return domains
    .map((agents) => ({ agents, rank: rankOf(agents), pool: poolOf(agents[0]) }))
    .sort((left, right) => compareDamage(left.rank, right.rank) || byOrder(left.pool, right.pool))
    .map(({ agents }) => agents);
}

/**
 * Finds room for `wanted.tasks` members of a gang in one topology domain. Either all of these
 * members get room, or none does.
 *
 * 1. Sort the domains. A domain comes first if it is large enough for all waiting instances. Then
 *    the order of the pools decides.
 * 2. Take the first domain that has enough room without victims.
 * 3. Otherwise allow victims. In the first pools where they help, take the domain where the
 *    evictions do the least harm (`damageOf`).
 */
export function draftGang(
  state: PreemptionState,
  group: TaskGroup,
  wanted: Wanted,
  allowed: readonly (readonly AllocatorAgent[])[],
): Drafted {
  // The members may have Pod affinity to each other. Then all must follow the first member into its
  // topology domain, which may be too small. So try each list in `allowed` in two ways: undivided,
  // and divided by the topology key of the affinity.
  const near = { topologyKey: group.placement?.podAffinity[0]?.topologyKey, members: [] };
  const { waiting = wanted.tasks, choosesPool } = wanted.whole ?? {};
  const ordered = choosesPool ? inPoolOrder(state.forecast, group, allowed) : allowed;
  const domains = ordered.flatMap((agents) =>
    near.topologyKey === undefined
      ? [agents]
      : [agents, ...domainsOf(state.forecast, agents, near)],
  );
  const counting = { cluster: state.forecast.cluster, enough: waiting };
  const tooSmall = new Set(
    domains.filter((agents) => roomWhenEmpty(agents, group, counting) < waiting),
  );
  domains.sort((left, right) => Number(tooSmall.has(left)) - Number(tooSmall.has(right)));
  const nothing = { rules: new Map(), noPlan: undefined, changesAtMs: Number.POSITIVE_INFINITY };
  let nearest: FreeRoom = { drafts: [], obstacles: new Map() };
  const draftIn = (agents: readonly AllocatorAgent[], preempts: boolean): Drafted => {
    const room = draftFreeRoom(state.forecast, group, wanted.tasks, agents);
    const { drafts: free } = room;
    if (free.length > nearest.drafts.length) nearest = room;
    if (!preempts) return { ...nothing, drafts: free };
    const tasks = wanted.tasks - free.length;
    const rest = draftMembers(state, group, { ...wanted, tasks }, agents);
    return { ...rest, drafts: [...free, ...rest.drafts] };
  };
  const tried: (Drafted & { readonly agents: readonly AllocatorAgent[] })[] = [];
  const whole = () => tried.filter(({ drafts }) => drafts.length === wanted.tasks);
  for (const preempts of hasVictims(state, group, wanted).now ? [false, true] : [false])
    for (const agents of domains) {
      if (whole().length === MAX_DOMAINS_COMPARED) break;
      const drafted = draftIn(agents, preempts);
      const isWhole = drafted.drafts.length === wanted.tasks;
      if (isWhole && (!preempts || domains.length === 1)) return drafted;
      undraft(state, drafted.drafts);
      tried.push({ ...drafted, agents });
    }
  const damageOf = ({ rules, agents }: (typeof tried)[number]) => [
    Number(tooSmall.has(agents)),
    choosesPool ? stepOf(group, agents[0]) : 0,
    ...state.order.damageOf([...rules.keys()]),
  ];
  const [best] = whole().sort((left, right) => compareDamage(damageOf(left), damageOf(right)));
  if (best !== undefined) return draftIn(best.agents, true);
  const changesAtMs = tried.reduce(
    (ms, drafted) => Math.min(ms, drafted.changesAtMs),
    nothing.changesAtMs,
  );
  const all = { ...group, resources: times(group.resources, wanted.tasks) };
  const ofQuota = describeLimits(state.forecast, all, ordered);
  const noPlan = {
    ...whyNoGang(wanted, tried, ofQuota ?? describeLack(state.forecast, group, nearest)),
    briefly: whyNoGang(wanted, tried, ofQuota ?? '').why,
  };
  return { ...nothing, drafts: [], noPlan, changesAtMs };
}

/** Names the limit of the cluster, or else of the first pool, that is too low for `all` members. */
function describeLimits(
  { quota }: Forecast,
  all: TaskGroup,
  domains: readonly Domain[],
): string | undefined {
  const pools = domains.map(poolsAmong).flatMap((among) => (among.length === 1 ? among : []));
  const requests = [
    all,
    ...Array.from(new Set(pools.map(({ name }) => name)), (pool) => ({ ...all, pool })),
  ];
  const veto = requests.map((request) => quotaVeto(quota, request)).find((found) => found?.limitOf);
  const where = veto?.pool === undefined ? '' : ` in pool ${veto.pool}`;
  return (
    veto && `, and the Quota of role ${veto.limitOf} leaves too little ${veto.resource}${where} now`
  );
}

/**
 * Explains why only a part of the gang fits, by naming the most common obstacle among the agents.
 * Returns '' if no member fits, because the job's pending report already explains that case.
 */
function describeLack(forecast: Forecast, group: TaskGroup, { obstacles }: FreeRoom): string {
  const context = forecast.contextOf(group);
  const ofUsable = [...obstacles].flatMap(([agent, obstacle]) =>
    fitsWhenEmpty(agent, context) ? [obstacle] : [],
  );
  const [same = []] = [...Map.groupBy(ofUsable, ({ id }) => id)]
    .sort(
      ([left, first], [right, other]) => other.length - first.length || comparePaths(left, right),
    )
    .map(([, alike]) => alike);
  if (same[0] === undefined) return '';
  return `: beside the instances that fit, ${countedSentence(same[0].veto, same[0].sentence, same.length)}`;
}

/**
 * Explains why a gang gets no room. The message omits how many members would fit now. That number
 * can change whenever a task ends, and each change would rewrite the job's status.
 */
function whyNoGang({ tasks, whole }: Wanted, tried: readonly Drafted[], lack: string): NoPlan {
  const blocked = tried.find(({ noPlan }) => noPlan?.kind === 'blocked')?.noPlan;
  const instances = `${tasks}${whole?.members.length ? ' more' : ''} ${tasks === 1 ? 'instance' : 'instances'}`;
  const bounds = [whole?.choosesPool ? 'pool' : [], whole?.topologyKey ?? []].flat();
  const where = bounds.length === 0 ? '' : ` within one ${bounds.join(' and one ')}`;
  const why = `the gang waits until there is room and quota for ${instances}${where}${lack}`;
  return blocked === undefined
    ? { kind: 'waiting', why }
    : { kind: 'blocked', why: `${why}; ${blocked.why}` };
}

interface FreeRoom {
  readonly drafts: readonly Draft[];
  /** For each agent, the reason why another task does not fit there. */
  readonly obstacles: ReadonlyMap<AllocatorAgent, Obstacle>;
}

/**
 * Places up to `count` tasks without preempting. The agents are ranked only once, because a new
 * search for each task would cost far more.
 */
function draftFreeRoom(
  forecast: Forecast,
  group: TaskGroup,
  count: number,
  agents: readonly AllocatorAgent[],
): FreeRoom {
  const rankOf = (agent: AllocatorAgent): readonly number[] => [
    ...preferenceFor(forecast, group, agent),
    Number(forecast.leavingFrom(agent.id).length > 0),
    ...forecast.deviceFitOn(agent, group),
    leftOver(forecast.hostFor(agent, group), group),
  ];
  const ranked = agents
    .map((agent) => ({ agent, rank: rankOf(agent) }))
    .sort(
      (left, right) =>
        compareDamage(left.rank, right.rank) || comparePaths(left.agent.id, right.agent.id),
    )
    .map(({ agent }) => agent);
  // An agent is *plain* unless the gang would leave its scarce devices, such as GPUs, unused. The
  // first round fills the plain agents, and any agent that ranks above all of them.
  const isPlain = (agent: AllocatorAgent): boolean =>
    forecast.unusedDevicesOn(agent.id, group) === 0;
  const firstPlain = ranked.findIndex(isPlain);
  const best = ranked.filter((agent, at) => at < firstPlain || isPlain(agent));
  const first = fill(forecast, group, count, best);
  if (best.length === ranked.length) return first;
  const { drafts, obstacles } = fill(forecast, group, count - first.drafts.length, ranked);
  return { drafts: [...first.drafts, ...drafts], obstacles };
}

function fill(
  forecast: Forecast,
  group: TaskGroup,
  count: number,
  agents: readonly AllocatorAgent[],
): FreeRoom {
  let open = agents;
  const obstacles = new Map<AllocatorAgent, Obstacle>();
  const drafts: Draft[] = [];
  // An agent that fails a spread rule may pass it once tasks are placed elsewhere, so the loop
  // repeats while it makes progress.
  for (let before = -1; drafts.length > before && drafts.length < count; ) {
    before = drafts.length;
    forecast.visits += 4 * open.length;
    open = open.filter((agent) => {
      while (drafts.length < count) {
        const obstacle = obstacleOn(forecast, group, agent);
        if (obstacle !== undefined) {
          obstacles.set(agent, obstacle);
          return typeof obstacle.reach === 'object';
        }
        drafts.push({ placed: forecast.place(group, agent), victims: [] });
        // A packed service leaves an agent with room only to give its last task a second agent.
        const mayLeave = drafts.length === count - 1 || !forecast.isPackedService(group);
        if (mayLeave && forecast.crowdingOn(group, agent.id) > 0) break;
      }
      return true;
    });
  }
  return { drafts, obstacles };
}
