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
  /** The resources that the guarantees of the role and its ancestors name. */
  readonly guaranteed: readonly string[];
}

/** The agents that a framework may be offered. Devices count only if they are guaranteed. */
export interface Reach {
  readonly agents: ReadonlySet<string>;
  readonly total: Resources;
  /** The capacity of the median agent, among those with all guaranteed resources if there are any. */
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
