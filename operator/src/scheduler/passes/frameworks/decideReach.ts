import {
  amountOf,
  type Resources,
  resources,
  sumOf,
} from '../../../../../common/model/resources.ts';
import { type Toleration, tolerates } from '../../../../../common/model/taints.ts';
import { meetsConstraints, type RoleConstraints } from '../../../allocator/offerConstraints.ts';
import type { AllocatorAgent } from '../../../allocator/types.ts';
import { POD_LIMIT } from '../../../placement/fitChecks.ts';
import { mapBound } from '../../../sharing/taskClasses.ts';

/** The settings that decide which agents a framework is offered in one role. */
export interface ReachRules {
  readonly seesGpus: boolean;
  readonly tolerations: readonly Toleration[];
  readonly constraints: RoleConstraints | undefined;
  /** The names of the resources for which the role or one of its ancestors has a guarantee. */
  readonly guaranteed: readonly string[];
}

/**
 * A framework's *reach* is the set of agents that it may be offered in one role. `total` and `unit`
 * contain CPU, memory and disk. They contain a device, such as GPUs, only if the role or an
 * ancestor has a guarantee for that device.
 */
export interface Reach {
  readonly agents: ReadonlySet<string>;
  readonly total: Resources;
  /**
   * The capacity of a typical agent: the median by CPU. Only agents that have every resource named
   * in `ReachRules.guaranteed` count. If no agent has them all, every agent in the reach counts.
   */
  readonly unit: Resources;
}

export function decideReach(all: readonly AllocatorAgent[], rules: ReachRules): Reach {
  const agents = all.filter((agent) => isOffered(agent, rules));
  const names = new Set(['cpus', 'mem', 'disk', ...rules.guaranteed]);
  const totals = agents.map(({ total, onlyForJobs }) =>
    resources(
      mapBound(total, (amount, name) =>
        names.has(name) && !onlyForJobs?.includes(name) ? amount : 0,
      ),
    ),
  );
  const complete = totals.filter((total) => rules.guaranteed.every((name) => name in total));
  const sorted = (complete.length > 0 ? complete : totals).toSorted(
    (left, right) => amountOf(left, 'cpus') - amountOf(right, 'cpus'),
  );
  return {
    agents: new Set(agents.map(({ id }) => id)),
    total: sumOf(totals),
    unit: sorted[Math.floor(sorted.length / 2)] ?? {},
  };
}

function isOffered(agent: AllocatorAgent, { seesGpus, tolerations, constraints }: ReachRules) {
  const { schedulable, unschedulableReason, taints, hasGpus } = agent;
  if (agent.isWindows === true) return false;
  const isOpen = taints
    ? tolerates(tolerations, taints)
    : schedulable || unschedulableReason === POD_LIMIT;
  return isOpen && (seesGpus || !hasGpus) && (!constraints || meetsConstraints(agent, constraints));
}
