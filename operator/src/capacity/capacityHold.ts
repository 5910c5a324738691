import type { AgentId, FrameworkId, RolePath } from '../../../common/model/ids.ts';
import type { Tier } from '../../../common/model/job.ts';
import type { Resources } from '../../../common/model/resources.ts';

/**
 * Capacity that is held for one instance: after a preemption, in an update, beside its volume, or
 * while room is gathered.
 */
export interface CapacityHold {
  readonly agent: AgentId;
  readonly role: RolePath;
  readonly jobKey: string;
  readonly instance: number;
  /** Set if the room is held for an offer to this external framework. */
  readonly framework?: FrameworkId;
  readonly resources: Resources;
  readonly revocable?: Resources;
  /** If set, other jobs cannot use the held amounts of this tier's limit either. */
  readonly tier?: Tier;
  /**
   * True if the instance's volume is on this agent. The hold begins when its task begins to stop.
   */
  readonly isHome?: boolean;
  /** True if the room grows as other tasks end by themselves. It yields to all other holds. */
  readonly isGathered?: boolean;
  /** True until the instance's victims, and other tasks that it needs the quota of, have ended. */
  readonly isPremature?: boolean;
  /** True while a victim on the agent has the Pod slot that the instance will get. */
  readonly inheritsSlot?: true;
  /**
   * Set if the instance needs the last of a quota. Until it is placed, no task that it could preempt
   * starts within `role`, because such a task could take that quota.
   */
  readonly guard?: { readonly role: string; readonly priority: number } | undefined;
}

/** Identifies the instance for which room is held. */
export const holdKey = ({ jobKey, instance }: Pick<CapacityHold, 'jobKey' | 'instance'>): string =>
  `${jobKey}#${instance}`;

/** True if the hold takes a free Pod slot. Room that is still being gathered takes none. */
export const needsSlot = ({ inheritsSlot, isGathered, isPremature }: CapacityHold): boolean =>
  inheritsSlot !== true && !(isGathered && isPremature);
