import { RESERVATIONS, type ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import {
  type Amounts,
  copiesIn,
  isWithin,
  namesIn,
  perResource,
  type Resource,
  sum,
} from '../model/facts/amounts.ts';
import { largest } from '../model/facts/demand.ts';
import { hasReclaim } from '../model/facts/hasReclaim.ts';
import type { Need } from '../model/facts/needs.ts';
import type { NodePool } from '../model/facts/nodePools.ts';
import { isActive, type PodRecord } from '../model/facts/podRecord.ts';
import { guaranteedBelow, type Quota, quotasIn } from '../model/facts/quotaRules.ts';
import { totalOf } from '../model/facts/reservations.ts';
import { fits, nodeFaults, withTask } from '../model/fit/reference.ts';
import {
  type Agent,
  type Cluster,
  type Job,
  matches,
  poolOf,
  readAgent,
  readPod,
  readPools,
  readReservation,
} from '../model/observed/cluster.ts';
import type { Books } from './check.ts';

// Whether waiting work has room. `countPlaced` answers for one state, and `surelyFits` for every
// state that the operator can have seen. Both take the placement rules from `model/fit/reference.ts`.

/** A state of the cluster in which the operator can have chosen a victim. */
export interface Moment extends Books {
  readonly sinceMs: number;
  /** The Pods whose room the operator could not count on. */
  readonly occupants: readonly PodRecord[];
  /** The work that may be served first. */
  readonly rivals: readonly Need[];
}

const toCluster = ({ facts, occupants, sinceMs }: Moment): Cluster => ({
  agents: facts.nodes.map((node) => ({
    ...readAgent(node, facts.pools.latest ?? []),
    isCordoned: !facts.isOpen(node.metadata.name, sinceMs),
    ...(facts.rejections.mayBePaused(node.metadata.name, Math.min(sinceMs, facts.nowMs)) && {
      allocatable: { ...readAgent(node, []).allocatable, gpus: 0 },
    }),
  })),
  pods: occupants.map(({ pod, owner = '', role, tier, amounts }) => ({
    ...readPod(pod, facts.api),
    amounts,
    ...(role !== undefined && { task: { job: owner, role, tier } }),
  })),
  jobs: [],
  quotas: [],
  reservations: [],
  pools: [],
  budgets: [],
});

/** Groups the agents by pool and topology domain. A gang that runs stays in its group. */
function domainsFor({ agents, pods }: Cluster, { gang, owner }: Need): readonly Agent[][] {
  const members = gang ? pods.filter(({ task }) => task?.job === owner) : [];
  const keyOf = (agent: Agent) => `${poolOf(agent).name} ${agent.labels[gang?.topologyKey ?? '']}`;
  return [...Map.groupBy(agents, keyOf).values()].filter((group) =>
    members.every(({ node }) => group.some(({ name }) => name === node)),
  );
}

function withoutRejecting(agents: readonly Agent[], need: Need, atMs: number): readonly Agent[] {
  const rejecting = need.rejectedBy?.(atMs);
  return agents.filter(({ name }) => !rejecting?.includes(name));
}

/** Adds the tasks that fit, the largest first. A gang gets its minimum or nothing. */
function withNeed(cluster: Cluster, need: Need, atMs: number): Cluster {
  const tasks = need.tasks.toSorted(
    ({ amounts: a }, { amounts: b }) =>
      (b.gpus ?? 0) - (a.gpus ?? 0) || (b.cpus ?? 0) - (a.cpus ?? 0),
  );
  let best = cluster;
  for (const group of need.gang ? domainsFor(cluster, need) : [cluster.agents]) {
    const agents = withoutRejecting(group, need, atMs);
    let state = cluster;
    for (const task of tasks) {
      const agent = agents.find(fits.bind(undefined, state, task));
      if (agent !== undefined) state = withTask(state, task, agent);
    }
    if (state.pods.length > best.pods.length) best = state;
  }
  return best.pods.length - cluster.pods.length < (need.gang?.missing ?? 0) ? cluster : best;
}

/** Counts the waiting tasks that fit after those of the rivals. */
export function countPlaced(
  moment: Moment,
  need: Need,
  { ignoresGuarantees = false } = {},
): number {
  const { facts, quotas, rivals } = moment;
  const mayBorrow =
    !need.shapes.every(({ isFragile }) => isFragile) &&
    need.ranks.some((rank) => rank.tier === 'preemptible' && hasReclaim(facts, rank, facts.nowMs));
  const lent = <T>(quota: T): T => ({ ...quota, guarantees: {} });
  const onlyLimits = ({ pools = {}, ...quota }: Quota): Quota => ({
    ...lent(quota),
    pools: Object.fromEntries(Object.entries(pools).map(([name, own]) => [name, lent(own)])),
  });
  let cluster: Cluster = {
    ...toCluster(moment),
    quotas: quotas.stored.map((quota) =>
      mayBorrow || ignoresGuarantees ? onlyLimits(quota) : quota,
    ),
    pools: readPools(
      ([...facts.api.all(RESERVATIONS)] as ReservationObject[]).map(readReservation),
    ),
  };
  for (const rival of rivals)
    if (rival !== need) cluster = withNeed(cluster, rival, moment.sinceMs);
  return withNeed(cluster, need, moment.sinceMs).pods.length - cluster.pods.length;
}

/** Whether the work could have run on the node if that had been empty. */
export const mayUse = ({ facts, sinceMs }: Moment, need: Need, node: string): boolean =>
  facts
    .nodeVersions(node, sinceMs)
    .flatMap((version) => facts.pools.since(sinceMs).map((pools) => readAgent(version, pools)))
    .some((agent) =>
      need.shapes.some(
        (shape) =>
          copiesIn(agent.allocatable, shape.amounts) > 0 &&
          (need.isOpaque || nodeFaults(shape, agent).length === 0),
      ),
    );

type Shape = Pick<Job, 'labels' | 'ports' | 'antiAffinity'>;

export const conflicts = (one: Shape, other: Shape): boolean =>
  one.ports.some((port) => other.ports.includes(port)) ||
  one.antiAffinity.some(({ labels }) => matches(labels, other.labels)) ||
  other.antiAffinity.some(({ labels }) => matches(labels, one.labels));

/** Whether one pool or domain has room for the taker, and no wait for an earlier pool closes it. */
export function surelyFits(moment: Moment, taker: Need): boolean {
  const { facts, sinceMs } = moment;
  const others = moment.rivals.flatMap((rival) => (rival === taker ? [] : rival.shapes));
  if (taker.isOpaque || taker.shapes.some((own) => others.some((other) => conflicts(own, other))))
    return false;
  const cluster = toCluster(moment);
  const waitsBefore = (pool: NodePool, { poolList }: Job): boolean =>
    facts.pools
      .since(sinceMs)
      .flat()
      .some(
        ({ metadata, spec: { fallbackSeconds, order = 0 } }) =>
          fallbackSeconds &&
          (poolList
            ?.slice(0, poolList.indexOf(pool.name))
            .some((name) => isWithin(name, metadata.name)) ??
            order < pool.order),
      );
  return domainsFor(cluster, taker).some((group) => {
    const pool = poolOf(group[0]);
    const agents = withoutRejecting(group, taker, moment.sinceMs).filter(
      ({ name }) => !facts.hasChanged(name, sinceMs),
    );
    const room = Math.min(
      ...taker.shapes.map((shape) =>
        waitsBefore(pool, shape)
          ? 0
          : placesOn(moment, cluster, agents, { ...shape, amounts: largest(taker) }),
      ),
    );
    return (
      Math.min(room, ...placesBelowLimits(moment, taker, pool.name)) >=
      placesNeeded(moment, taker, pool.name)
    );
  });
}

const reservedOn = ({ reservations, sinceMs }: Moment, node: string, name: Resource): number =>
  totalOf(reservations.possibleOn(node, sinceMs), name);

/** Counts the tasks of a shape that fit on the agents, outside all reservations. */
function placesOn(moment: Moment, cluster: Cluster, agents: readonly Agent[], shape: Job): number {
  const { facts, occupants, sinceMs } = moment;
  // Affinity needs a Pod that has been there all the time.
  const stayed = occupants.filter((pod) => isActive(pod) && (pod.placed?.atMs ?? 0) < sinceMs);
  const emptiest =
    shape.affinity.length > 0 ? toCluster({ ...moment, occupants: stayed }) : cluster;
  let state = cluster;
  for (const agent of agents.filter((one) => fits(emptiest, shape, one))) {
    const allocatable = perResource(
      (name) => (agent.allocatable[name] ?? 0) - reservedOn(moment, agent.name, name),
    );
    let slots = Number(facts.node(agent.name)?.status?.allocatable?.['pods'] ?? 110);
    slots -= occupants.filter(({ node }) => node === agent.name).length;
    for (; slots > 0 && fits(state, shape, { ...agent, allocatable }); slots -= 1)
      state = withTask(state, shape, agent);
  }
  return state.pods.length - cluster.pods.length;
}

/**
 * Whether work keeps its free room from a higher tier: while an update replaces it, or while members
 * of its gang run and would have to stop without the missing ones.
 */
export const keepsFreeRoom = ({ occupants }: Moment, { isUpdating, gang, owner }: Need): boolean =>
  isUpdating ||
  ((gang?.missing ?? 0) > 0 && occupants.some((pod) => pod.owner === owner && isActive(pod)));

/** Counts the taker's instances, and the places that it loses if all rivals and guarantees are served first. */
function placesNeeded(moment: Moment, taker: Need, pool: string): number {
  const { quotas, sinceMs, rivals } = moment;
  const size = largest(taker);
  const isProduction = taker.ranks.every(({ tier }) => tier === 'production');
  const countBefore = (rival: Need): number => {
    if (rival === taker) return 0;
    if (!isProduction || rival.isUpdating || rival.ranks.some(({ tier }) => tier === 'production'))
      return rival.count;
    // A gang of a lower tier keeps no room for its elastic members.
    return keepsFreeRoom(moment, rival) ? Math.min(rival.count, rival.gang?.missing ?? 0) : 0;
  };
  const displaced = (amounts: Amounts): number =>
    Math.max(
      0,
      ...namesIn(size).map((name) => Math.ceil((amounts[name] ?? 0) / (size[name] ?? 1))),
    );
  const specs = quotas.possible(sinceMs);
  const guaranteed = perResource((name) =>
    sum([specs, quotasIn(specs, pool)], (some) => guaranteedBelow(some, undefined, name)),
  );
  return (
    taker.count +
    sum(rivals, (rival) => countBefore(rival) * displaced(largest(rival))) +
    displaced(guaranteed)
  );
}

function placesBelowLimits(moment: Moment, taker: Need, pool: string): readonly number[] {
  const { facts, quotas, occupants, sinceMs } = moment;
  const below = (specs: readonly Quota[], charged: readonly PodRecord[]) =>
    specs
      .filter(({ role }) => taker.ranks.some((rank) => isWithin(rank.role, role)))
      .flatMap(({ role, limits, tierLimits }) => {
        const used = (name: Resource): number =>
          sum(charged, (record) => (isWithin(record.role, role) ? record.amounts[name] : 0)) +
          sum(facts.nodeNames, (node) => reservedOn(moment, node, name));
        return [limits, ...taker.ranks.map(({ tier }) => tierLimits[tier] ?? {})].map((limit) =>
          copiesIn(
            perResource((name) => (limit[name] ?? Infinity) - used(name)),
            largest(taker),
          ),
        );
      });
  const inPool = occupants.filter(({ node }) => facts.poolsOf(node, sinceMs).includes(pool));
  const specs = quotas.possible(sinceMs);
  return [...below(specs, occupants), ...below(quotasIn(specs, pool), inPool)];
}
