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
import { formatQuantity } from '../../../common/schema/quantity.ts';
import type { AllocatorAgent } from '../allocator/types.ts';
import type { AgentHost } from './fitChecks.ts';
import type { Veto } from './vetoes.ts';

/** A Pod that takes resources of an agent. */
export interface Occupant {
  readonly namespace: string;
  readonly name: string;
  readonly resources: Resources;
  /** The role that pays for the Pod, if one does. */
  readonly role?: string | undefined;
  readonly kubePriority: number;
}

/** Returns the node's allocatable resources, without subtracting what unmanaged Pods request. */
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
  shownKeyOf(jobKey: string): string;
}

/** Explains why an agent that is large enough for a task has too few free resources. */
export interface Shortage {
  /** Unset if running tasks use the resources. */
  readonly veto?: Veto;
  /**
   * Describes the Pods that occupy the room. This function is expensive, so a report calls it for
   * only a few agents.
   */
  readonly details?: () => string | undefined;
}

/**
 * Explains why an agent has too few free resources for a task. The function adds three kinds of
 * room to the free room, one after another: reserved room, held room, and the room of Pods stuck in
 * Terminating. The first kind that makes the task fit is the cause. If the task still does not fit,
 * the function checks whether unmanaged Pods leave too little of the node for Mezzo.
 * If running tasks use the resources, it names the counted Pods that the task would fit without.
 * Returns undefined if the agent is too small.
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
  const describe = (pods: readonly Occupant[], kind: string): string | undefined =>
    describePods(pods, { agent: agent.id, kind, group, lacks: shortfall(needed, room) });
  const fitsWithout = (pods: readonly Occupant[]): boolean =>
    !isShort(add(room, resourcesOf(pods)));
  if (fitsWithout(stuck))
    return { veto: { code: 'StuckTerminating' }, details: () => describe(stuck, 'stuck') };
  const describeCounted = (): string | undefined => {
    const pods = occupancy.countedOn(agent);
    const text = fitsWithout(pods) ? describe(pods, 'counted') : undefined;
    const rule = fitsWithout(pods.filter(({ kubePriority }) => kubePriority < 0))
      ? 'kube-scheduler may preempt those of negative priority, but not for a gang, a Mezzo job or a framework'
      : 'Mezzo evicts no Pod that is only counted';
    return text && `${text}; ${rule}`;
  };
  // Blame unmanaged Pods only if they alone leave too little room. A small `agent.total` does not
  // prove that, because lost tasks reduce it too.
  if (!isShort(agent.total) || !isShort(subtract(capacity, occupancy.foreignRequestsOn(agent))))
    return { details: describeCounted };
  room = agent.total;
  return {
    veto: { code: 'ForeignPods' },
    details: () => describe(occupancy.foreignOn(agent), 'unmanaged'),
  };
}

interface PodsInTheWay {
  readonly agent: string;
  /** The word that describes the Pods in the message, such as `stuck`. */
  readonly kind: string;
  readonly group: TaskGroup;
  readonly lacks: Resources;
}

/**
 * Describes the Pods that request the first resource in `lacks`. The message names the largest Pod
 * only if that Pod is in the job's namespace, because users who can read the job may have no access
 * to other namespaces.
 */
function describePods(
  all: readonly Occupant[],
  { agent, kind, group, lacks }: PodsInTheWay,
): string | undefined {
  const [resource = ''] = Object.keys(lacks);
  const sizeOf = (pod: Occupant): number => amountOf(pod.resources, resource);
  const text = (amount: number): string => `${formatQuantity(resource, amount)} ${resource}`;
  const pods = all
    .filter((pod) => sizeOf(pod) > 0)
    .toSorted((left, right) => sizeOf(right) - sizeOf(left) || (left.name < right.name ? -1 : 1));
  const [largest] = pods;
  if (largest === undefined) return undefined;
  const isVisible = largest.namespace === parseJobKey(group.jobKey).namespace;
  const where = isVisible ? `${largest.namespace}/${largest.name}` : 'in another namespace';
  const which = kind === 'counted' ? `${where}, role ${largest.role}` : where;
  const size = text(sizeOf(largest));
  if (pods.length === 1) return `on ${agent}, 1 ${kind} Pod (${which}) requests ${size}`;
  const sum = text(pods.reduce((total, pod) => total + sizeOf(pod), 0));
  return `on ${agent}, ${pods.length} ${kind} Pods request ${sum}, and the largest (${which}) requests ${size}`;
}
