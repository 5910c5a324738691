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

/** A number of tasks with the same requirements, for which nodes are wanted. */
export interface NodeDemand {
  readonly group: TaskGroup;
  readonly count: number;
  /** What each task frees by replacing another. Limits count only the difference. */
  readonly replaced?: Resources;
  readonly hasLiveTasks?: boolean;
  /** Excludes the domains that have room, but already have too many tasks of the workload. */
  readonly excluded?: readonly NodeRequirement[];
}

/** The waiting tasks of one workload or framework. */
export interface Applicant {
  readonly demands: readonly NodeDemand[];
  /** The number of further Pods that the API server admits. */
  readonly admitted: number;
  /** What each Pod needs of the ResourceQuotas, which it shares with other applicants. */
  readonly charges: readonly QuotaCharge[];
  /** Fewer tasks than this cannot start: the missing members of a gang, else 1. */
  readonly minimum: number;
}

const sizeOf = (demands: readonly NodeDemand[]): number =>
  demands.reduce((sum, { count }) => sum + count, 0);

const canUseNewNode = ({ group }: NodeDemand): boolean =>
  group.tier !== 'revocable' && group.devices === undefined && newNodeTerms(group).length > 0;

/**
 * Returns the tasks that wait only for room: at most `maxPods`, within the limits of their roles.
 * Input: `applicants` in the order in which they get quota.
 */
export function decideNodeDemand(
  applicants: readonly Applicant[],
  quota: QuotaUse,
  maxPods: number,
): readonly NodeDemand[] {
  const eligible: Applicant[] = [];
  const taken = new Map<string, number>();
  // On an agent that keeps no guarantee, only the vetoes of limits remain.
  let use: QuotaUse = { ...quota, anywhere: 'none' };
  for (const applicant of applicants) {
    if (eligible.length >= maxPods) break;
    let charged = use;
    const allowed = applicant.charges.map(({ key, free, needed }) =>
      Math.max(0, Math.floor((free - (taken.get(key) ?? 0)) / needed)),
    );
    const demands = firstOf(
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
  return divided(eligible, maxPods);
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

/** Divides the placeholders evenly, so that a large job that no node type fits blocks no other. */
function divided(applicants: readonly Applicant[], maxPods: number): readonly NodeDemand[] {
  let left = maxPods;
  return applicants
    .toSorted((first, second) => sizeOf(first.demands) - sizeOf(second.demands))
    .flatMap(({ demands, minimum }, index) => {
      if (minimum > left) return [];
      const share = firstOf(
        demands,
        Math.max(minimum, Math.floor(left / (applicants.length - index))),
      );
      left -= sizeOf(share);
      return share;
    });
}

/** Cuts the demands to `tasks` in total. */
function firstOf(demands: readonly NodeDemand[], tasks: number): readonly NodeDemand[] {
  let left = tasks;
  return demands.flatMap((demand) => {
    const count = Math.min(left, demand.count);
    left -= count;
    return count > 0 ? [{ ...demand, count }] : [];
  });
}
