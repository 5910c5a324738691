import type { RolePath } from '../../../common/model/ids.ts';
import { DEFAULT_POOL, poolOf } from '../../../common/model/pools.ts';
import { amountOf, isEmpty, type Resources, subtract } from '../../../common/model/resources.ts';
import { comparePaths, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { backingOf, reclaimableOn } from './backing.ts';
import { chargeReservations } from './chargeReservations.ts';
import { indexByKey } from './patchedMap.ts';
import { hasGuarantees, rolesIn } from './poolRoles.ts';
import { RoleSums } from './roleSums.ts';
import { hasReclaim } from './sharingAt.ts';
import { hasTierLimits, tierUseOf } from './tierCheck.ts';
import type {
  Allocation,
  AllocatorSnapshot,
  PoolConsumption,
  RoleConsumption,
  RoleSpec,
} from './types.ts';

export interface QuotaExcess {
  /**
   * The role whose limit would be exceeded: the requesting role or one of its ancestors. If there
   * are several, this is the nearest.
   */
  readonly role: RolePath;
  /** Set if the limit is that of a pool. */
  readonly pool?: string;
  readonly resource: string;
  readonly limit: number;
  readonly consumed: number;
  readonly requested: number;
}

/**
 * Computes consumption as the allocator does: reservations (used or not) plus unreserved
 * non-revocable allocations.
 */
export function consumptionOf(snapshot: Charges): RoleConsumption {
  const { agents, allocations, roles } = snapshot;
  const whole = sumConsumption(snapshot);
  if (agents.every(({ pool }) => pool === undefined)) return whole;
  const byId = new Map(agents.map((agent) => [agent.id, agent]));
  const agentsIn = Map.groupBy(agents, (agent) => poolOf(agent).name);
  const takenIn = Map.groupBy(allocations, ({ agent }) => poolOf(byId.get(agent)).name);
  const sumIn = (pool: string) =>
    sumConsumption({
      agents: agentsIn.get(pool) ?? [],
      allocations: takenIn.get(pool) ?? [],
      roles: rolesIn(roles, pool),
    });
  const names = new Set([...agentsIn.keys(), ...takenIn.keys()]);
  return { ...whole, pools: new Map(Array.from(names, (pool) => [pool, sumIn(pool)])) };
}

type Charges = Pick<AllocatorSnapshot, 'agents' | 'allocations' | 'roles'> &
  Partial<AllocatorSnapshot>;

const UNUSED: PoolConsumption = { consumed: new Map() };

/** Returns the quotas and the consumption of one pool, as if it were a cluster of its own. */
export function consumptionIn(tree: RoleConsumption, pool: string): RoleConsumption {
  const isWhole = tree.pools === undefined && pool === DEFAULT_POOL.name;
  const { consumed, preemptible } = isWhole ? tree : (tree.pools?.get(pool) ?? UNUSED);
  return { roles: rolesIn(tree.roles, pool), pool, consumed, ...(preemptible && { preemptible }) };
}

/** Whether `RoleConsumption.preemptible` is needed, because some guarantee may be lent. */
export const countsPreemptible = (roles: readonly RoleSpec[]): boolean =>
  hasReclaim(roles) && hasGuarantees(roles);

/** Like `consumptionOf`, but without the sums of each pool. */
export function sumConsumption(snapshot: Charges): RoleConsumption {
  const sums = new RoleSums();
  const onAgent = Map.groupBy(snapshot.allocations, (allocation) => allocation.agent);
  for (const agent of snapshot.agents) {
    // Most agents need no charging, and their allocations are added up below.
    if (agent.reservations.length === 0 && onAgent.get(agent.id)?.every(isNoHold) !== false)
      continue;
    for (const reservation of agent.reservations) sums.add(reservation.role, reservation.resources);
    for (const charged of chargeReservations(agent, onAgent.get(agent.id) ?? []))
      sums.add(charged.role, charged.unreserved);
    onAgent.delete(agent.id);
  }
  // Allocations on removed agents count as unreserved too, until their Pods are deleted.
  for (const allocations of onAgent.values())
    for (const allocation of allocations) sums.add(allocation.role, allocation.resources);
  const { roles } = snapshot;
  const consumption = {
    roles,
    consumed: sums.withSubRoles(),
    ...(countsPreemptible(roles) && { preemptible: preemptibleUse(snapshot) }),
  };
  if (!hasTierLimits(roles)) return consumption;
  const tasks = snapshot.allocations.filter((allocation) => allocation.kind === 'task');
  const tierUse = tierUseOf(
    tasks.map((task) => ({ ...task, tier: task.tier ?? ('production' as const) })),
  );
  return { ...consumption, tierUse };
}

/** Sums what preemptible tasks could give back to guarantees, by role and including sub-roles. */
export function preemptibleUse({
  agents,
  allocations,
}: Pick<AllocatorSnapshot, 'agents' | 'allocations'>): ReadonlyMap<string, Resources> {
  const sums = new RoleSums();
  const backings = new Map(agents.map((agent) => [agent.id, backingOf(agent)]));
  for (const { kind, tier, isProtected, role, agent, resources, reserved = {} } of allocations) {
    if (kind !== 'task' || tier !== 'preemptible' || isProtected === true) continue;
    const unreserved = isEmpty(reserved) ? resources : subtract(resources, reserved);
    sums.add(role, reclaimableOn(backings.get(agent) ?? 'untainted', unreserved));
  }
  return sums.withSubRoles();
}

const isNoHold = ({ kind }: Allocation): boolean => kind !== 'hold';

/** Like `consumptionOf`, but ignores outstanding offers, because they can be rescinded. */
export function consumptionWithoutOffers(snapshot: AllocatorSnapshot): RoleConsumption {
  if (snapshot.sums !== undefined) return snapshot.sums.totals().consumption;
  const known =
    withoutOffers.get(snapshot) ??
    consumptionOf({
      ...snapshot,
      allocations: snapshot.allocations.filter((allocation) => allocation.kind !== 'offer'),
    });
  withoutOffers.set(snapshot, known);
  return known;
}

const withoutOffers = new WeakMap<AllocatorSnapshot, RoleConsumption>();

/**
 * Returns the first limit that a role would exceed by consuming `extra`, or null if it fits.
 *
 * `extra` is unreserved, non-revocable and not yet counted as consumed (outstanding offers are
 * already counted). With `pool`, the limits of that pool apply too.
 * Does not: consider other roles' guarantees, which restrict offers but never a launch.
 */
export const wouldExceed = (
  tree: RoleConsumption,
  role: RolePath,
  extra: Resources,
  pool?: string,
): QuotaExcess | null =>
  limitExcesses(tree, role, extra)[0] ??
  (pool === undefined ? null : wouldExceed(consumptionIn(tree, pool), role, extra));

/**
 * Returns every exceeded limit of the cluster or of one pool, starting with the nearest role. A task
 * exceeds no limit with amounts that it has `takenOver` from an old task of its role.
 */
export function limitExcesses(
  tree: RoleConsumption,
  role: RolePath,
  extra: Resources,
  takenOver: Resources = {},
): readonly QuotaExcess[] {
  const excesses: QuotaExcess[] = [];
  const [specs, { pool }] = [specsByPath(tree.roles), tree];
  for (const path of pathAndAncestors(role)) {
    const spec = specs.get(path);
    if (spec === undefined) continue;
    for (const resource of Object.keys(spec.limits).toSorted(comparePaths)) {
      const limit = amountOf(spec.limits, resource);
      const consumed = amountOf(tree.consumed.get(path) ?? {}, resource);
      const requested = amountOf(extra, resource);
      if (requested > amountOf(takenOver, resource) && consumed + requested > limit)
        excesses.push({
          role: spec.path,
          resource,
          limit,
          consumed,
          requested,
          ...(pool && { pool }),
        });
    }
  }
  return excesses;
}

/** Indexes role specs by path. Lists of roles are immutable, so each index is built once. */
export const specsByPath = indexByKey<RoleSpec>(({ path }) => path);

/** Whether a role has a limit, a tier limit or a guarantee for the whole cluster. */
export const hasClusterQuota = ({ limits, guarantees, tierLimits }: RoleSpec): boolean =>
  Object.keys(limits).length > 0 || !isEmpty(guarantees) || tierLimits !== undefined;

/** Whether a role has a quota for the whole cluster or for a pool. */
export const hasQuota = (role: RoleSpec): boolean =>
  hasClusterQuota(role) || role.pools !== undefined;
