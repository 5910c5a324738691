import type { TaskGroup } from '../../../../common/model/job.ts';
import type { NodeRequirement } from '../../../../common/model/podPlacement.ts';
import {
  NO_RESOURCES,
  type Resources,
  shortfall,
  times,
} from '../../../../common/model/resources.ts';
import { type QuotaUse, quotaVeto, withTask } from '../../placement/quotaChecks.ts';
import type { QuotaCharge } from '../queue/decideQuotaRoom.ts';
import { newNodeTerms } from './rules/nodeTerms.ts';

/** A number of tasks that have the same requirements and need new nodes. */
export interface NodeDemand {
  readonly group: TaskGroup;
  readonly count: number;
  /**
   * Set for an update: the resources of the old task that each successor replaces. Only the amount
   * by which a successor exceeds its old task counts against the role's limits.
   */
  readonly replaced?: Resources;
  /** What each placeholder requests beyond its task, for the `perAgent` jobs of a new node. */
  readonly overhead?: Resources;
  readonly hasLiveTasks?: boolean;
  /**
   * Node requirements that keep new nodes out of crowded topology domains. A domain is crowded if
   * it has too many tasks of the workload.
   */
  readonly excluded?: readonly NodeRequirement[];
}

/** An *applicant* is a workload or a framework that asks for nodes for its waiting tasks. */
export interface Applicant {
  readonly demands: readonly NodeDemand[];
  /** The number of further Pods that the API server would admit for the applicant. */
  readonly admitted: number;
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

const canUseNewNode = ({ group }: NodeDemand): boolean =>
  group.tier !== 'revocable' && group.devices === undefined && newNodeTerms(group).length > 0;

/**
 * Returns up to `maxPods` tasks that could start if the cluster had more nodes. Leaves out the
 * tasks that a limit of their role or a ResourceQuota would block anyway.
 * Input: the order of `applicants` matters, because earlier ones use the remaining quota first.
 */
export function decideNodeDemand(
  applicants: readonly Applicant[],
  quota: QuotaUse,
  maxPods: number,
): readonly NodeDemand[] {
  const eligible: Applicant[] = [];
  const taken = new Map<string, number>();
  // Check only the roles' limits; `anywhere: 'none'` turns off the checks of guarantees. The tasks
  // would run on new nodes, so they take no room that is guaranteed to other roles.
  let use: QuotaUse = { ...quota, anywhere: 'none' };
  for (const applicant of applicants) {
    if (eligible.length >= maxPods) break;
    let charged = use;
    const allowed = applicant.charges.map(({ key, free, needed }) =>
      Math.max(0, Math.floor((free - (taken.get(key) ?? 0)) / needed)),
    );
    const demands = truncate(
      applicant.demands.filter(canUseNewNode),
      Math.min(applicant.admitted, maxPods, ...allowed),
    ).map((demand) => {
      const count = countWithinLimits(charged, demand);
      if (count > 0) charged = withTask(charged, multiplied(demand, count), 1);
      return { ...demand, count };
    });
    if (sizeOf(demands) < applicant.minimum) continue;
    use = charged;
    for (const { key, needed } of applicant.charges)
      taken.set(key, (taken.get(key) ?? 0) + needed * sizeOf(demands));
    eligible.push({ ...applicant, demands });
  }
  return divideEvenly(eligible, maxPods);
}

const multiplied = ({ group, replaced = NO_RESOURCES }: NodeDemand, count: number): TaskGroup => ({
  ...group,
  resources: times(shortfall(group.resources, replaced), count),
});

function countWithinLimits(use: QuotaUse, demand: NodeDemand): number {
  let [allowed, refused] = [0, demand.count + 1];
  while (refused - allowed > 1) {
    const middle = Math.floor((allowed + refused) / 2);
    if (quotaVeto(use, multiplied(demand, middle)) === undefined) allowed = middle;
    else refused = middle;
  }
  return allowed;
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

/** Truncates the demands so that they have at most `tasks` tasks in total. */
function truncate(demands: readonly NodeDemand[], tasks: number): readonly NodeDemand[] {
  let left = tasks;
  return demands.flatMap((demand) => {
    const count = Math.min(left, demand.count);
    left -= count;
    return count > 0 ? [{ ...demand, count }] : [];
  });
}
