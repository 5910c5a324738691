// Computes the *supply* from which fair shares are given: the capacity of the cluster or of one pool,
// and the parts of it that reclaim can never take, which are production tasks and reservations.

import { stableJson } from '../../../../common/model/hash.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { memoize } from '../../../../common/model/memo.ts';
import {
  isEmpty,
  min,
  type Resources,
  sumOf,
  sumsByKey,
} from '../../../../common/model/resources.ts';
import { type Toleration, tolerates } from '../../../../common/model/taints.ts';
import { RoleSums } from '../../allocator/roleSums.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { idleIn } from '../../capacity/agents.ts';
import { taskAllocation } from '../../capacity/snapshot.ts';
import { POD_LIMIT } from '../../placement/fitChecks.ts';
import type { TaskIndex } from '../../placement/preemption/taskIndex.ts';
import type { PoolSupply } from '../../sharing/pools/allotment.ts';
import { type CountedClass, idleClass, sumOfTasks } from '../../sharing/taskClasses.ts';

/**
 * A number of interchangeable tasks: running ones, with a `pool` if there are Pools, or waiting ones
 * of a `group`.
 */
export interface ClassDemand extends CountedClass {
  readonly group?: TaskGroup;
  readonly tolerations: readonly Toleration[];
  /** The number of tasks that run and are not being stopped. */
  readonly staying?: number;
}

/** `demand` has the running and the waiting tasks, `staying` those that keep running. */
export interface Tasks {
  readonly demand: readonly ClassDemand[];
  readonly staying: readonly CountedClass[];
}

/** Returns each role's unused reservations. Reclaim cannot take them, so they count as a production task. */
export function idleClasses(
  agents: readonly AllocatorAgent[],
  index: TaskIndex,
  pool?: string,
): readonly ClassDemand[] {
  const idle = splitAgents(agents).reserving.flatMap(({ id, reservations }) => {
    const idleOf = idleIn(reservations, index.stockOn(id).tasks.map(taskAllocation));
    return reservations.map((each) => [each.role, idleOf(each)] as const);
  });
  return [...sumsByKey(idle)]
    .filter(([, resources]) => !isEmpty(resources))
    .map(([role, resources]) => ({
      ...idleClass(role, resources),
      pool,
      count: 1,
      staying: 1,
      tolerations: [],
    }));
}

export function productionByRole(running: readonly CountedClass[]): PoolSupply['production'] {
  const production = running.filter(({ tier }) => tier === 'production');
  const byRole = Map.groupBy(production, ({ role }) => role);
  return new Map(Array.from(byRole, ([role, own]) => [role, sumOfTasks(own)]));
}

export function gatherSupply(
  agents: readonly AllocatorAgent[],
  index: TaskIndex,
  { demand, staying, isPool = false }: Tasks & { readonly isPool?: boolean },
): PoolSupply {
  const reserved = splitAgents(agents).reserving.flatMap(({ reservations }) => reservations);
  return {
    capacity: capacityOf(agents, index, { demand, isPool }),
    production: productionByRole(staying),
    reserved: new RoleSums(reserved).withSubRoles(),
  };
}

/**
 * Returns the capacity that is divided among the roles:
 * - A schedulable agent contributes all its resources.
 * - An unschedulable agent contributes only what its running tasks use.
 * - A tainted agent contributes what its running tasks use, plus the demand of other tasks that
 *   tolerate its taints. It never contributes more than its size.
 * - In a pool in which all tasks tolerate them, taints do not matter. Otherwise a plentiful resource
 *   would be cut to the demand, and would seem to be the dominant one.
 */
function capacityOf(
  agents: readonly AllocatorAgent[],
  index: TaskIndex,
  { demand, isPool }: Pick<Tasks, 'demand'> & { readonly isPool: boolean },
): Resources {
  const { closedByTaints, openTotal } = splitAgents(agents);
  const parts = Array.from(closedByTaints.values(), (sameTaints) => {
    // Closed agents without taints are unschedulable, so no task tolerates them.
    const taints = sameTaints[0]?.taints;
    const tolerant = demand.filter(({ tolerations }) => taints && tolerates(tolerations, taints));
    const allTolerate = tolerant.length > 0 && tolerant.length === demand.length;
    if (isPool && allTolerate) return totalOf(sameTaints);
    const otherRunning = sameTaints
      .flatMap(({ id }) => index.stockOn(id).tasks)
      .filter(({ pod }) => !taints || !tolerates(pod.spec.tolerations ?? [], taints));
    const wanted = [sumOfTasks(tolerant), ...otherRunning.map(({ resources }) => resources)];
    return min(totalOf(sameTaints), sumOf(wanted));
  });
  return sumOf([openTotal, ...parts]);
}

/** An agent is *open* if it is schedulable, or only at its limit of Pods. Any other is *closed*. */
const isOpen = ({ schedulable, unschedulableReason }: AllocatorAgent): boolean =>
  schedulable || unschedulableReason === POD_LIMIT;

const totalOf = (agents: readonly AllocatorAgent[]) => sumOf(agents.map(({ total }) => total));

const splitAgents = memoize((agents: readonly AllocatorAgent[]) => ({
  openTotal: totalOf(agents.filter(isOpen)),
  reserving: agents.filter((agent) => isOpen(agent) && agent.reservations.length > 0),
  closedByTaints: Map.groupBy(
    agents.filter((agent) => !isOpen(agent)),
    ({ taints }) => stableJson(taints ?? null),
  ),
}));
