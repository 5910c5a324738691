import { minimumSizeOf } from '../../../../common/model/gang.ts';
import type { AgentId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { listedPools } from '../../../../common/model/pools.ts';
import { amountOf, max, min, resourcesOf, times } from '../../../../common/model/resources.ts';
import { isAllocatableTo } from '../../../../common/model/rolePaths.ts';
import type { AgentReservation, Charge, RoleSpec } from '../../allocator/types.ts';
import { findOverrun, type Limit, totalChargeOf } from '../../capacity/limits.ts';

export interface LimitPolicy {
  readonly specs: readonly RoleSpec[];
  readonly hasPool: (name: string) => boolean;
  /** Returns the reservations by agent. It is called only for a job above a limit. */
  readonly reserved: () => ReadonlyMap<string, readonly AgentReservation[]>;
  /** The old tasks from which an update may pass quota on to the tasks that are judged. */
  readonly replaced?: readonly (Charge & { readonly agent: AgentId })[];
  readonly poolOf: (agent: AgentId) => string;
}

/**
 * Returns a limit that keeps one task, or the minimum of a gang, from starting even if its role runs
 * nothing else. It asks `findOverrun` about the best case, so it refuses nothing that could start:
 * each task inherits from the largest old task, and uses the best reservations and listed pool.
 * `where` names the pool in a message. The pending report covers the tier limits of a single task.
 */
export function limitBelow(of: 'task' | 'gang', group: TaskGroup, policy: LimitPolicy) {
  const { role, gang } = group;
  const [tier, count] = of === 'gang' ? [group.tier, gang?.minCount ?? 1] : [undefined, 1];
  const resources = of === 'gang' ? minimumSizeOf(group) : group.resources;
  const old = policy.replaced?.filter((task) => task.role === role) ?? [];
  const largest = (part: 'resources' | 'revocable') =>
    times(old.map((task) => task[part] ?? {}).reduce(max, {}), count);
  const inherited = { resources: largest('resources'), revocable: largest('revocable') };
  const overrunIn = (pool: string | undefined, reservations: readonly AgentReservation[]) => {
    const usable = reservations.filter((each) => !each.volume && isAllocatableTo(each.role, role));
    const used = (limit: Limit) =>
      totalChargeOf(
        usable.map((each) => ({ ...each, pool })),
        limit,
      );
    const task = { role, tier, pool, resources, revocable: group.revocable };
    const from = {
      role,
      tier,
      pool: old.map((each) => policy.poolOf(each.agent)).find((name) => name === pool),
    };
    const inherits = { ...from, ...inherited, mayPassLimit: true, wasOverCommitted: true };
    const use = { roles: policy.specs, used, isOverCommitted: () => true };
    return findOverrun(use, { ...task, reserved: min(resources, resourcesOf(usable)), inherits });
  };
  const find = (pool?: string) => {
    const unreserved = overrunIn(pool, []);
    const byAgent = unreserved ? [...policy.reserved().values()] : [];
    // A gang spans agents, so the reservations of all agents may make up for the limit.
    const places = of === 'gang' && unreserved ? [byAgent.flat()] : byAgent;
    const overruns = [unreserved, ...places.map((each) => overrunIn(pool, each))];
    return overruns.includes(undefined) ? undefined : overruns.at(-1);
  };
  // The limit of one pool does not bound a gang that may span pools.
  const listed = of === 'task' || gang?.choosesPool ? listedPools(group) : undefined;
  const pools = listed?.filter(policy.hasPool) ?? [];
  const overrun = find() ?? (pools.every(find) ? pools.map(find)[0] : undefined);
  if (overrun === undefined) return undefined;
  const { resource: name, limit } = overrun;
  const more = pools.length > 1 ? ', and too low in the other listed pools' : '';
  const where = limit.pool === undefined ? '' : ` in pool ${limit.pool}${more}`;
  const amounts = { needed: amountOf(resources, name), limit: amountOf(limit.amounts, name) };
  return { path: limit.role, tier: limit.tier, name, where, ...amounts };
}
