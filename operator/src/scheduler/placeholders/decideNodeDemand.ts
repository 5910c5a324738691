/**
 * Decides for how many waiting tasks Mezzo asks an autoscaler for nodes, and in which pools. Each
 * task gets one placeholder. A new node must not be bought for a task that could not start on it.
 */

import { countWhile } from '../../../../common/model/countWhile.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import type { NodeRequirement } from '../../../../common/model/podPlacement.ts';
import { POOL_ATTRIBUTE } from '../../../../common/model/pools.ts';
import {
  NO_RESOURCES,
  type Resources,
  shortfall,
  times,
} from '../../../../common/model/resources.ts';
import { poolsWithQuota } from '../../allocator/poolRoles.ts';
import { canUseNewNode } from '../../placement/nodeTerms.ts';
import {
  LIMIT_CHECKS,
  poolVeto,
  type QuotaUse,
  quotaVeto,
  withTask,
} from '../../placement/quotaChecks.ts';
import type { PoolChoice, PoolChoices } from '../queue/decidePoolWait.ts';
import type { QuotaCharge } from '../queue/decideQuotaRoom.ts';
import { decidePoolAsks } from './decidePoolAsks.ts';

/** A number of tasks that have the same requirements and need new nodes. */
export interface NodeDemand {
  readonly group: TaskGroup;
  readonly count: number;
  /**
   * Set for an update: the resources of the old task that each successor replaces. Only the amount
   * by which a successor exceeds its old task counts against the role's limits.
   */
  readonly replaced?: Resources;
  /** The pool of that old task. */
  readonly replacedIn?: string;
  /** What each placeholder requests beyond its task, for the `perAgent` jobs of a new node. */
  readonly overhead?: Resources;
  readonly hasLiveTasks?: boolean;
  /** When the oldest task began to wait. Unset for demand that has no fallback times. */
  readonly sinceMs?: number | undefined;
  /** The pools in which a node may come, the preferred one first. If unset, all are equal. */
  readonly pools?: readonly PoolChoice[];
  /** Keeps new nodes out of the topology domains that have too many tasks of the workload. */
  readonly excluded?: readonly NodeRequirement[];
}

/** An *applicant* is a workload or a framework that asks for nodes for its waiting tasks. */
export interface Applicant {
  readonly demands: readonly NodeDemand[];
  /**
   * What one Pod needs from each entry of the namespace's ResourceQuotas. All applicants in a
   * namespace draw on the same ResourceQuotas.
   */
  readonly charges: readonly QuotaCharge[];
  /** The smallest number of tasks that can start: the missing members of a gang, or otherwise 1. */
  readonly minimum: number;
}

const sizeOf = (demands: readonly NodeDemand[]): number =>
  demands.reduce((sum, { count }) => sum + count, 0);

interface DemandFacts {
  readonly quota: QuotaUse;
  readonly maxPods: number;
  readonly nowMs: number;
  readonly choicesOf: (group: TaskGroup) => PoolChoices;
}

/** The use of quotas. A placeholder counts once in the cluster, and in each pool it may go to. */
type Charged = Record<'cluster' | 'pools', QuotaUse>;

/**
 * Returns up to `maxPods` tasks that could start if the cluster had more nodes. Leaves out the
 * tasks that a limit of their role or a ResourceQuota would block anyway.
 * Input: the order of `applicants` matters, because earlier ones use the remaining quota first.
 */
export function decideNodeDemand(
  applicants: readonly Applicant[],
  facts: DemandFacts,
): readonly NodeDemand[] {
  const { quota, maxPods } = facts;
  const eligible: Applicant[] = [];
  const takenOfResourceQuotas = new Map<string, number>();
  // Check only the roles' limits; `anywhere: 'none'` turns off the checks of guarantees. The tasks
  // would run on new nodes, so they take no room that is guaranteed to other roles.
  let use: Charged = { cluster: { ...quota, anywhere: 'none' }, pools: quota };
  for (const applicant of applicants) {
    if (eligible.length >= maxPods) break;
    const podsInResourceQuotas = applicant.charges.map(({ key, free, needed }) =>
      Math.max(0, Math.floor((free - (takenOfResourceQuotas.get(key) ?? 0)) / needed)),
    );
    const servable = applicant.demands.filter(({ group }) => canUseNewNode(group));
    const demands: NodeDemand[] = [];
    // The applicant's charges count only if it gets its minimum.
    let useWithApplicant = use;
    for (const demand of truncate(servable, Math.min(maxPods, ...podsInResourceQuotas))) {
      const { minimum } = applicant;
      for (const part of withinLimits(demand, useWithApplicant, { ...facts, minimum })) {
        demands.push(part);
        useWithApplicant = withDemand(useWithApplicant, part, facts);
      }
    }
    if (sizeOf(demands) < applicant.minimum) continue;
    use = useWithApplicant;
    for (const { key, needed } of applicant.charges) {
      const taken = takenOfResourceQuotas.get(key) ?? 0;
      takenOfResourceQuotas.set(key, taken + needed * sizeOf(demands));
    }
    eligible.push({ ...applicant, demands });
  }
  return divideEvenly(eligible, maxPods);
}

/** Returns one task that uses as much further quota as `count` tasks of the demand. */
const asOneTask = ({ group, replaced = NO_RESOURCES }: NodeDemand, count: number): TaskGroup => ({
  ...group,
  resources: times(shortfall(group.resources, replaced), count),
});

/** Returns the part of a demand that the limits allow, divided by the pools that it may ask. */
function withinLimits(
  demand: NodeDemand,
  use: Charged,
  { choicesOf, nowMs, minimum }: DemandFacts & Pick<Applicant, 'minimum'>,
): readonly NodeDemand[] {
  const { group, sinceMs = nowMs } = demand;
  const count = countWithin(demand, (tasks) => !quotaVeto(use.cluster, tasks));
  if (count === 0) return [];
  const allowedIn = ({ name: pool }: PoolChoice): number => {
    const allowed = countWithin(
      chargedIn(pool, { ...demand, count }),
      (tasks) => !poolVeto(use.pools, { ...tasks, pool }, LIMIT_CHECKS),
    );
    // A gang that must run in one pool cannot use a pool that allows less than its minimum.
    return group.gang?.choosesPool && allowed < Math.min(minimum, count) ? 0 : allowed;
  };
  const choices = choicesOf(group);
  const hasPreference =
    choices.length > 1 || group.constraints.some(({ attribute }) => attribute === POOL_ATTRIBUTE);
  return decidePoolAsks(group, { choices, count, allowedIn, sinceMs, nowMs }).map((ask) => {
    const takesAnyPool = !hasPreference && ask.pools.length === choices[0]?.length;
    if (takesAnyPool) return { ...demand, count: ask.count };
    // `decideHeldRoom` later adds placeholders for kept room. This limits it to the asked pools.
    const values = ask.pools.map(({ name }) => name);
    const rule = { attribute: POOL_ATTRIBUTE, operator: 'In', values } as const;
    return { ...demand, ...ask, group: { ...group, constraints: [...group.constraints, rule] } };
  });
}

/** A successor takes over the quota of its old task only in that task's pool. */
const chargedIn = (pool: string, demand: NodeDemand): NodeDemand =>
  demand.replacedIn === pool ? demand : { ...demand, replaced: NO_RESOURCES };

function withDemand(use: Charged, demand: NodeDemand, { choicesOf }: DemandFacts): Charged {
  const { group, count, pools = choicesOf(group).flat() } = demand;
  const charge = (sum: QuotaUse, { name: pool }: PoolChoice): QuotaUse =>
    poolsWithQuota(sum.roles).has(pool)
      ? withTask(sum, { ...asOneTask(chargedIn(pool, demand), count), pool }, 1)
      : sum;
  return {
    cluster: withTask(use.cluster, asOneTask(demand, count), 1),
    pools: pools.reduce(charge, use.pools),
  };
}

/** Returns the largest number of the demand's tasks that are allowed together. */
function countWithin(demand: NodeDemand, isAllowed: (tasks: TaskGroup) => boolean): number {
  if (isAllowed(asOneTask(demand, demand.count))) return demand.count;
  const counts = Array.from({ length: demand.count }, (_, at) => at + 1);
  return countWhile(counts, (count) => isAllowed(asOneTask(demand, count)));
}

/**
 * Divides the `maxPods` placeholders evenly among the applicants. Otherwise a large job that fits
 * on no type of node could take all placeholders and block the other jobs.
 */
function divideEvenly(applicants: readonly Applicant[], maxPods: number): readonly NodeDemand[] {
  let left = maxPods;
  return applicants
    .toSorted((first, second) => sizeOf(first.demands) - sizeOf(second.demands))
    .flatMap(({ demands, minimum }, index) => {
      if (minimum > left) return [];
      const share = truncate(
        demands,
        Math.max(minimum, Math.floor(left / (applicants.length - index))),
      );
      left -= sizeOf(share);
      return share;
    });
}

function truncate(demands: readonly NodeDemand[], maxTasks: number): readonly NodeDemand[] {
  let left = maxTasks;
  return demands.flatMap((demand) => {
    const count = Math.min(left, demand.count);
    left -= count;
    return count > 0 ? [{ ...demand, count }] : [];
  });
}
