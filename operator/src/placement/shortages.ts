// Explains, for a pending report, what takes the room that a task lacks on one agent (`shortageOn`).

import type { Veto } from '../../../common/model/causes/veto.ts';
import type { WaitCause, WaitCauseOf } from '../../../common/model/causes/waitCause.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { parseJobKey } from '../../../common/model/keys.ts';
import {
  add,
  amountOf,
  fits,
  isEmpty,
  type Resources,
  resourcesOf,
  shortfall,
  subtract,
} from '../../../common/model/resources.ts';
import type { AllocatorAgent } from '../allocator/types.ts';
import type { AgentHost } from './fitChecks.ts';

/** A Pod that takes resources of an agent. */
export interface Occupant {
  readonly namespace: string;
  readonly name: string;
  readonly resources: Resources;
  /** The role that pays for the Pod, if one does. */
  readonly role?: string | undefined;
  readonly kubePriority: number;
}

/** Returns the node's allocatable resources. `total` lacks what unmanaged Pods request. */
export const capacityOf = ({ allocatable, total }: AllocatorAgent): Resources =>
  allocatable ?? total;

/** Reports what occupies an agent's resources, apart from Mezzo's running tasks. */
export interface Occupancy {
  /** For each reservation that the job may not use, returns its role and its unused resources. */
  reservedOn(agent: AllocatorAgent): readonly (readonly [role: string, free: Resources])[];
  /** Returns the unused resources that are held for this job (`own`) and for all jobs (`all`). */
  heldOn(agent: AllocatorAgent, jobKey: string): { own: Resources; all: Resources };
  /** Returns the Pods that are still terminating although their grace period is over. */
  stuckOn(agent: AllocatorAgent): readonly Occupant[];
  /** Returns the total requests of the agent's unmanaged Pods. The sum is cached. */
  foreignRequestsOn(agent: AllocatorAgent): Resources;
  /** Returns the Pods that Mezzo does not manage. */
  foreignOn(agent: AllocatorAgent): readonly Occupant[];
  /** Returns the Pods that a role pays for, but that Mezzo does not admit. */
  countedOn(agent: AllocatorAgent): readonly Occupant[];
  /** Returns the key of a workload as users see it. It differs only for a framework. */
  shownKeyOf(jobKey: string): string;
}

/** Explains why an agent that is large enough for a task has too few free resources. */
export interface Shortage {
  /** Unset if running tasks use the resources. */
  readonly veto?: Veto;
  /** Names the Pods that occupy the room. It is expensive, so a report calls it for few agents. */
  readonly details?: () => readonly WaitCause[];
}

/**
 * Adds three kinds of room to the free room, one after another: reserved room, held room, and the room
 * of Pods stuck in Terminating. The first kind that makes the task fit is the cause. If none does,
 * unmanaged Pods or running tasks are. Returns undefined if the agent is too small.
 */
export function shortageOn(
  { agent, resources: free }: AgentHost,
  group: TaskGroup,
  occupancy: Occupancy,
): Shortage | undefined {
  const { resources: needed, jobKey } = group;
  const capacity = capacityOf(agent);
  if (!fits(needed, capacity)) return undefined;
  const isShort = (room: Resources): boolean => !fits(needed, room);
  let room = free;
  for (const [role, reserved] of occupancy.reservedOn(agent)) {
    room = add(room, reserved);
    if (!isShort(room)) return { veto: { code: 'ReservedForRole', detail: role } };
  }
  const held = occupancy.heldOn(agent, jobKey);
  if (!isEmpty(held.all)) {
    if (!isShort(add(room, held.own))) return { veto: { code: 'HeldForThisJob' } };
    room = add(room, held.all);
    if (!isShort(room)) return { veto: { code: 'HeldForOtherJob' } };
  }
  const stuck = occupancy.stuckOn(agent);
  const inTheWay = (pods: readonly Occupant[], kind: Blocking['kind'], available = room) =>
    podsInTheWay(pods, { agent: agent.id, kind, group, lacks: shortfall(needed, available) });
  const fitsWithout = (pods: readonly Occupant[]): boolean =>
    !isShort(add(room, resourcesOf(pods)));
  if (fitsWithout(stuck))
    return { veto: { code: 'StuckTerminating' }, details: () => inTheWay(stuck, 'stuck') };
  const countedInTheWay = (): readonly WaitCause[] => {
    const pods = occupancy.countedOn(agent);
    const causes = fitsWithout(pods) ? inTheWay(pods, 'counted') : [];
    if (causes.length === 0) return [];
    const haveNegativePriority = fitsWithout(pods.filter(({ kubePriority }) => kubePriority < 0));
    return [...causes, { code: 'CountedPodsStay', haveNegativePriority }];
  };
  // Blame unmanaged Pods only if they alone leave too little room. A small `agent.total` does not
  // prove that, because lost tasks reduce it too.
  const areUnmanagedToBlame =
    isShort(agent.total) && isShort(subtract(capacity, occupancy.foreignRequestsOn(agent)));
  if (!areUnmanagedToBlame) return { details: countedInTheWay };
  return {
    veto: { code: 'ForeignPods' },
    details: () => inTheWay(occupancy.foreignOn(agent), 'unmanaged', agent.total),
  };
}

interface Blocking {
  readonly agent: string;
  readonly kind: WaitCauseOf<'PodsInTheWay'>['kind'];
  readonly group: TaskGroup;
  readonly lacks: Resources;
}

/**
 * Sums up the Pods that request the first resource in `lacks`. The cause names the largest Pod
 * only if that Pod is in the job's namespace, because users who can read the job may have no access
 * to other namespaces.
 */
function podsInTheWay(
  all: readonly Occupant[],
  { agent, kind, group, lacks }: Blocking,
): readonly WaitCause[] {
  const [resource = ''] = Object.keys(lacks);
  const sizeOf = (pod: Occupant): number => amountOf(pod.resources, resource);
  const pods = all
    .filter((pod) => sizeOf(pod) > 0)
    .toSorted((left, right) => sizeOf(right) - sizeOf(left) || (left.name < right.name ? -1 : 1));
  const [largest] = pods;
  if (largest === undefined) return [];
  const isVisible = largest.namespace === parseJobKey(group.jobKey).namespace;
  const name = isVisible ? `${largest.namespace}/${largest.name}` : undefined;
  return [
    {
      code: 'PodsInTheWay',
      kind,
      nodes: [agent],
      count: pods.length,
      resource,
      requested: pods.reduce((total, pod) => total + sizeOf(pod), 0),
      largest: { name, role: largest.role, requested: sizeOf(largest) },
    },
  ];
}
