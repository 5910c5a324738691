// Says what agents could run if they had no other tasks, to tell work that must wait from work that can
// never start. `fitsWhenEmpty` answers for one task on one agent. `roomWhenEmpty` counts how many tasks
// of a group, such as a gang, many agents could run together.

import type { TaskGroup } from '../../../common/model/job.ts';
import { selects, selectsAll } from '../../../common/model/labelSelector.ts';
import type { PodPlacement, SpreadRule } from '../../../common/model/podPlacement.ts';
import { add, amountOf, fits, type Resources } from '../../../common/model/resources.ts';
import type { AllocatorAgent } from '../allocator/types.ts';
import { totalFor } from '../capacity/roomFor.ts';
import { brokenConstraint } from './constraints.ts';
import { checksReading, type FitContext, failedCheck } from './fitChecks.ts';
import { gangDomainOf } from './gangStarts.ts';
import { groupPlacement } from './groupPlacement.ts';
import { termMatchesPod } from './podRules/podCounter.ts';
import type { SeenCluster } from './podRules/seen.ts';
import { topologyOf } from './podRules/spreading.ts';
import { sortByRank } from './preemption/damage.ts';
import { Simulation } from './simulation.ts';

const OF_AGENT = checksReading('agent');

/** Returns the context for checks that read no other task of the group's job. */
export const contextAlone = (group: TaskGroup, cluster: SeenCluster | undefined): FitContext =>
  new Simulation({ hosts: [], attributesOf: () => ({}), agentsOfJob: () => [], cluster }).contextOf(
    group,
  );

/** Whether the group's constraints and `checks` allow a task on the empty agent, whatever its size. */
export function isAllowedWhenEmpty(
  agent: AllocatorAgent,
  context: FitContext,
  checks = OF_AGENT,
): boolean {
  const { role, constraints } = context.group;
  return (
    !brokenConstraint(constraints, agent.attributes) &&
    !failedCheck({ agent, role, resources: agent.total, revocable: {} }, context, checks)
  );
}

/** Adds the devices that are paused after a fault. A pause ends, so it makes no agent too small. */
const withPaused = ({ paused }: AllocatorAgent, total: Resources): Resources =>
  paused ? add(total, paused) : total;

/** Whether the agent, if it were empty, could run a task of `context.group`. */
export const fitsWhenEmpty = (
  agent: AllocatorAgent,
  context: FitContext,
  checks = OF_AGENT,
): boolean =>
  fits(context.group.resources, withPaused(agent, totalFor(agent, context.group.role))) &&
  isAllowedWhenEmpty(agent, context, checks);

export const copiesIn = (room: Resources, size: Resources): number =>
  Math.min(
    ...Object.entries(size)
      .filter(([, amount]) => amount > 0)
      .map(([name, amount]) => Math.floor(amountOf(room, name) / amount)),
  );

export type EmptyAgent = Pick<AllocatorAgent, 'id' | 'total' | 'withheld' | 'attributes'>;

interface CountOptions {
  /** The source of node labels. If unset, each agent's attributes are used as its node's labels. */
  readonly cluster: SeenCluster | undefined;
  /** Counting stops at this number. */
  readonly enough: number;
  /**
   * Affinity and spread rules allow more tasks if an existing Pod matches them. If true, the count
   * looks for such a Pod. If false, the count assumes that such a Pod exists.
   */
  readonly readsPods?: boolean;
}

/** An empty agent, and the number of tasks that it could run by itself. */
interface AgentRoom {
  readonly attributes: EmptyAgent['attributes'];
  readonly labels: EmptyAgent['attributes'];
  readonly tasks: number;
}

/** A maximum number of tasks per topology domain. Agents outside every domain are not limited. */
interface DomainLimit {
  readonly domainOf: (room: AgentRoom) => string | undefined;
  readonly tasks: number;
}

const NO_NAMESPACES = { labelsOfNamespace: () => ({}) };

/**
 * Returns how many tasks of a group the agents could run together if they had no other tasks.
 *
 * 1. Each agent takes as many tasks as its resources and its Pod limit allow, and only one task if
 *    the group has a host port.
 * 2. `MaxPerValue` constraints, anti-affinity between the tasks, and topology spread each limit the
 *    number of tasks in a domain.
 * 3. If a gang's pool, its `topologyKey` or an affinity between the tasks keeps them in one domain,
 *    only the best domain counts.
 *
 * Assumes: the caller passes only agents that the group may use, for example by `fitsWhenEmpty`.
 * Guarantees: the result is never too low. It can be too high if the domains of two limits overlap
 * without being nested, or if the tasks have rules about the Pods of other jobs.
 */
export function roomWhenEmpty(
  agents: Iterable<EmptyAgent>,
  group: TaskGroup,
  { cluster, enough, readsPods = false }: CountOptions,
): number {
  const placement = groupPlacement(group);
  const countOn = counterFor(group, cluster);
  const topologyRules = [...placement.spread, ...placement.podAffinity];
  const perAgent = placement.hostPorts.length > 0 ? 1 : enough;
  const rooms: AgentRoom[] = [];
  let sum = 0;
  let countAgainAt = 1;
  for (const agent of agents) {
    const { id, attributes } = agent;
    const { labels = attributes, podLimit = enough } = cluster?.node(id) ?? {};
    if (topologyRules.some(({ topologyKey }) => labels[topologyKey] === undefined)) continue;
    const tasks = Math.min(
      perAgent,
      podLimit,
      copiesIn(totalFor(agent, group.role), group.resources),
    );
    rooms.push({ attributes, labels, tasks });
    sum += tasks;
    // A few agents usually suffice, so try to return early. `countOn` reads all agents collected so
    // far. To keep the total cost linear, call it again only when their number has doubled.
    if (sum < enough || rooms.length < countAgainAt) continue;
    // With `readsPods`, assume that no Pod matches. That is the worst case, and needs no lookup.
    if (countOn(rooms, readsPods) >= enough) return enough;
    countAgainAt = 2 * rooms.length;
  }
  const isAlone = readsPods && cluster !== undefined && !hasMatchingPod(placement, cluster);
  return Math.min(enough, countOn(rooms, isAlone));
}

/** Whether an existing Pod matches the selector of one of the affinity or spread rules. */
const hasMatchingPod = ({ namespace, podAffinity, spread }: PodPlacement, cluster: SeenCluster) =>
  podAffinity.some((term) => cluster.hasPodMatching(term)) ||
  spread.some((rule) => cluster.hasPodMatching({ ...rule, namespaces: [namespace] }));

/**
 * Returns a function for steps 2 and 3 of `roomWhenEmpty`. Its `isAlone` is true if no existing Pod
 * matches the group's affinity and spread rules.
 */
function counterFor(group: TaskGroup, cluster: SeenCluster | undefined) {
  const placement = groupPlacement(group);
  const selectsItself = (term: PodPlacement['podAffinity'][number]): boolean =>
    termMatchesPod(term, placement, cluster ?? NO_NAMESPACES);
  // These limits are constants. The limit of a spread rule depends on the other domains.
  const fixedLimits: DomainLimit[] = [
    ...group.constraints
      .filter(({ operator }) => operator === 'MaxPerValue')
      .map(({ attribute, limit = 1 }) => ({
        domainOf: ({ attributes }: AgentRoom) => attributes[attribute],
        tasks: limit,
      })),
    ...placement.podAntiAffinity
      .filter(selectsItself)
      .map(({ topologyKey }) => ({ domainOf: labelOf(topologyKey), tasks: 1 })),
  ];
  const spreads = placement.spread
    .filter(({ selector }) => selector && !selectsAll(selector))
    .filter(({ selector }) => selects(selector, placement.labels))
    .map((rule) => ({ rule, domains: domainsOf(rule, placement, cluster) }));
  const affinity = placement.podAffinity.every(selectsItself) ? placement.podAffinity : [];
  const isConfined = group.gang?.topologyKey !== undefined || group.gang?.choosesPool;

  const countInDomain = (rooms: readonly AgentRoom[], isAlone: boolean): number => {
    const ofSpread = spreads.map((spread) => spreadLimit(spread, { rooms, fixedLimits, isAlone }));
    return countWithinLimits(rooms, [...fixedLimits, ...ofSpread]);
  };
  return (rooms: readonly AgentRoom[], isAlone: boolean): number => {
    // Without an existing Pod to join, tasks with affinity to each other must share one domain.
    const shared = isAlone ? affinity : [];
    if (!isConfined && shared.length === 0) return countInDomain(rooms, isAlone);
    const domains = Map.groupBy(rooms, ({ attributes, labels }) =>
      JSON.stringify([
        gangDomainOf(group.gang, attributes),
        shared.map(({ topologyKey }) => labels[topologyKey]),
      ]),
    );
    return [...domains.values()].reduce(
      (best, inDomain) => Math.max(best, countInDomain(inDomain, isAlone)),
      0,
    );
  };
}

const labelOf = (topologyKey: string) => (room: AgentRoom) => room.labels[topologyKey];

/** Counts the topology domains among which a spread rule balances Pods. Ignores taints. */
function domainsOf(rule: SpreadRule, placement: PodPlacement, cluster?: SeenCluster) {
  const topology = topologyOf({ ...rule, honorsTaints: false }, placement.spread, placement);
  return cluster?.countDomains(topology) ?? 0;
}

interface SpreadInput {
  readonly rooms: readonly AgentRoom[];
  readonly fixedLimits: readonly DomainLimit[];
  readonly isAlone: boolean;
}

/** Returns the tasks that fit in the smallest domain (0 if one is unusable), plus `maxSkew`. */
function spreadLimit(
  { rule, domains }: { readonly rule: SpreadRule; readonly domains: number },
  { rooms, fixedLimits, isAlone }: SpreadInput,
): DomainLimit {
  const domainOf = labelOf(rule.topologyKey);
  if (rule.minDomains > 1 && domains < rule.minDomains) return { domainOf, tasks: rule.maxSkew };
  // The limit depends on the number of Pods in the smallest domain. Apply no limit if that number
  // is unknown: other matching Pods may raise it, or a taint may exclude the domain from the rule.
  if (!isAlone || rule.honorsTaints) return { domainOf, tasks: Number.POSITIVE_INFINITY };
  const usable = [...Map.groupBy(rooms, domainOf).values()];
  const smallest = usable.reduce(
    (least, inDomain) => Math.min(least, countWithinLimits(inDomain, fixedLimits)),
    usable.length < domains ? 0 : Number.POSITIVE_INFINITY,
  );
  return { domainOf, tasks: smallest + rule.maxSkew };
}

/**
 * Returns how many tasks the agents can run under all `limits`. The count is exact if the domains
 * of the limits are nested, like nodes within zones. Otherwise it may be too high.
 */
function countWithinLimits(rooms: readonly AgentRoom[], limits: readonly DomainLimit[]): number {
  if (limits.length < 2) return countNested(rooms, limits);
  const outermostFirst = sortByRank(limits, ({ domainOf }) => [new Set(rooms.map(domainOf)).size]);
  return Math.min(
    countNested(rooms, outermostFirst),
    ...limits.map((limit) => countNested(rooms, [limit])),
  );
}

function countNested(rooms: readonly AgentRoom[], limits: readonly DomainLimit[]): number {
  const [outer, ...inner] = limits;
  if (outer === undefined) return rooms.reduce((sum, { tasks }) => sum + tasks, 0);
  let sum = 0;
  for (const [domain, inDomain] of Map.groupBy(rooms, outer.domainOf)) {
    const tasks = countNested(inDomain, inner);
    sum += domain === undefined ? tasks : Math.min(outer.tasks, tasks);
  }
  return sum;
}
