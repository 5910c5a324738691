import { isWithin, type Resource, sum } from '../facts/amounts.ts';
import { childrenOf } from '../facts/quotaRules.ts';
import {
  type Agent,
  type Cluster,
  type LivePod,
  onlyPool,
  type Pool,
  poolOf,
} from '../observed/cluster.ts';

// The reference's sums. Each is counted again from the Pods whenever it is needed.

/**
 * Charges the tasks of a node to its reservations, the nearest role's first. Returns the unused
 * amount of each reservation, and the reserved amount of each task.
 */
function charge(cluster: Cluster, node: string, name: Resource) {
  const pools = cluster.pools
    .filter((pool) => pool.node === node)
    .toSorted((left, right) => right.role.length - left.role.length);
  const unused = new Map<Pool, number>(pools.map((pool) => [pool, pool.amounts[name] ?? 0]));
  const charged = new Map<LivePod, number>();
  for (const pod of cluster.pods) {
    if (pod.node !== node || pod.task === undefined || pod.state === 'lost') continue;
    for (const [pool, left] of unused) {
      if (!isWithin(pod.task.role, pool.role)) continue;
      const taken = Math.min(left, (pod.reserved[name] ?? 0) - (charged.get(pod) ?? 0));
      unused.set(pool, left - taken);
      charged.set(pod, (charged.get(pod) ?? 0) + taken);
    }
  }
  return { unused, charged };
}

const isLive = ({ agents }: Cluster, node: string): boolean =>
  agents.some((agent) => agent.name === node && agent.isReady && !agent.isCordoned);

/**
 * Returns for each suspended pool on an open node the idle amount for which a limit has no room.
 * With `isEachLast`, each is judged as if all others had returned. Otherwise the first returns first.
 * Source: docs/concepts/reservations.md, "Closed nodes".
 */
export function beyondLimits(cluster: Cluster, name: Resource, isEachLast = false) {
  const beyond = new Map<Pool, number>();
  for (const pool of cluster.pools.toReversed()) {
    if (!pool.suspendedAs || !isLive(cluster, pool.node)) continue;
    const agent = cluster.agents.find((each) => each.name === pool.node);
    const excesses = [cluster, onlyPool(cluster, poolOf(agent).name)].flatMap((part) =>
      part.quotas.map(({ role, limits }) => {
        const under = part.pools.filter(
          (each) => isWithin(each.role, role) && isLive(part, each.node),
        );
        const most = Math.max(limits[name] ?? Infinity, reservedFor(part, role, name));
        const later = isEachLast ? 0 : sum(under, (each) => beyond.get(each));
        return under.includes(pool) ? consumed(part, role, name) - later - most : 0;
      }),
    );
    const idle = charge(cluster, pool.node, name).unused.get(pool) ?? 0;
    beyond.set(pool, Math.min(idle, Math.max(0, ...excesses)));
  }
  return beyond;
}

/** The idle part of a pool that has not returned. Only its role may use it, and needs quota for it. */
function withheldOf(cluster: Cluster, pool: Pool, name: Resource): number {
  const { origin } = cluster;
  if (!origin || !pool.suspendedAs || !pool.amounts[name] || !isLive(cluster, pool.node)) return 0;
  const agents = origin.agents.map(
    (agent) => cluster.agents.find((each) => each.name === agent.name) ?? agent,
  );
  const idle = charge(cluster, pool.node, name).unused.get(pool) ?? 0;
  return Math.min(idle, beyondLimits({ ...origin, agents }, name).get(pool) ?? 0);
}

/** Returns the reservations of a node: how much of each is in effect, is idle, and has not returned. */
export const reservationsOn = (cluster: Cluster, node: string, name: Resource) =>
  Array.from(charge(cluster, node, name).unused, ([pool, unused]) => {
    const withheld = withheldOf(cluster, pool, name);
    const inEffect = (pool.amounts[name] ?? 0) - withheld;
    return { role: pool.role, inEffect, idle: unused - withheld, withheld };
  });

/**
 * The free amount of a resource on an agent: reserved for `role` or an ancestor, and unreserved.
 * `paid` is the part of `reserved` that needs no quota.
 */
export function freeOn(cluster: Cluster, agent: Agent, name: Resource, role = '') {
  const pods = cluster.pods.filter((pod) => pod.node === agent.name);
  const unused = [...charge(cluster, agent.name, name).unused];
  const free = (agent.allocatable[name] ?? 0) - sum(pods, (pod) => pod.amounts[name]);
  const unreserved = free - sum(unused, ([, left]) => left);
  const own = sum(unused, ([pool, left]) => (isWithin(role, pool.role) ? left : 0));
  // Foreign Pods ignore reservations, so they may occupy a part of them.
  const reserved = Math.max(0, own + Math.min(0, unreserved));
  const withheld = sum(unused, ([pool]) =>
    isWithin(role, pool.role) ? withheldOf(cluster, pool, name) : 0,
  );
  return { reserved, paid: Math.max(0, reserved - withheld), unreserved: Math.max(0, unreserved) };
}

const tasksOf = ({ pods }: Cluster, role: string): readonly LivePod[] =>
  pods.filter((pod) => pod.task && pod.state !== 'lost' && isWithin(pod.task.role, role));

/** What the Reservations of a role and its sub-roles keep on nodes that are open. */
export const reservedFor = (cluster: Cluster, role: string, name: Resource): number =>
  sum(cluster.pools, (pool) =>
    isWithin(pool.role, role) && isLive(cluster, pool.node)
      ? (pool.amounts[name] ?? 0) - withheldOf(cluster, pool, name)
      : 0,
  );

/**
 * The amount that a limit is compared with: reservations on nodes that are open, and tasks outside
 * of reservations.
 */
export function consumed(cluster: Cluster, role: string, name: Resource): number {
  const reservedPart = (pod: LivePod): number =>
    pod.reserved[name] && isLive(cluster, pod.node)
      ? (charge(cluster, pod.node, name).charged.get(pod) ?? 0)
      : 0;
  return (
    reservedFor(cluster, role, name) +
    sum(tasksOf(cluster, role), (pod) => (pod.amounts[name] ?? 0) - reservedPart(pod))
  );
}

/** A lost Pod holds no quota. Source: docs/concepts/roles-and-quotas.md. */
export const heldByJob = (pods: readonly LivePod[], job: string, name: Resource): number =>
  sum(pods, (pod) => (pod.task?.job === job && pod.state !== 'lost' ? pod.amounts[name] : 0));

/** The amount that a tier limit is compared with. It includes the reserved parts of tasks. */
export const heldByTier = (cluster: Cluster, role: string, tier: string, name: Resource): number =>
  sum(tasksOf(cluster, role), (pod) => (pod.task?.tier === tier ? pod.amounts[name] : 0));

/**
 * The unmet part of a role's guarantee. It overlaps with the guarantees of the sub-roles, and
 * cannot be met beyond the role's limit.
 */
export function unmet(cluster: Cluster, role: string, name: Resource): number {
  const quota = cluster.quotas.find((candidate) => candidate.role === role);
  const used = consumed(cluster, role, name);
  const below = sum(childrenOf(cluster.quotas, role), (child) => unmet(cluster, child, name));
  const wanted = Math.max((quota?.guarantees[name] ?? 0) - used, below);
  return Math.max(0, Math.min(wanted, (quota?.limits[name] ?? Infinity) - used));
}

/**
 * Returns how much of a resource a task on the agent may take while `lacking` stays free for
 * guarantees. Tainted agents keep only what is beyond the capacity of the untainted agents.
 * Source: docs/concepts/roles-and-quotas.md, "Where a guarantee is kept".
 */
export function spareBeside(cluster: Cluster, agent: Agent, name: Resource, lacking: number) {
  const live = cluster.agents.filter(({ isReady, isCordoned }) => isReady && !isCordoned);
  const untainted = live.filter(({ taints }) => taints.length === 0);
  const tainted = live.filter(({ taints }) => taints.length > 0);
  const freeIn = (agents: readonly Agent[]): number =>
    sum(agents, (other) => freeOn(cluster, other, name).unreserved);
  if (agent.taints.length === 0) return freeIn(untainted) - lacking;
  const idle = { ...cluster, pods: [], pools: [] };
  const guaranteed = sum(childrenOf(cluster.quotas, undefined), (role) => unmet(idle, role, name));
  const excess = guaranteed - sum(untainted, ({ allocatable }) => allocatable[name]);
  const kept = Math.min(lacking - freeIn(untainted), excess);
  return kept > 0 ? freeIn(tainted) - kept : Infinity;
}
