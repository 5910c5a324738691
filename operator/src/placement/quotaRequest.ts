// The input and the result of the quota checks. A `QuotaRequest` asks whether a role may start one more
// task, and a `QuotaVeto` says which limit or guarantee forbids it.

import type { Veto } from '../../../common/model/causes/veto.ts';
import type { WaitCause } from '../../../common/model/causes/waitCause.ts';
import { type Replaced, type TaskGroup, TIER_RANK } from '../../../common/model/job.ts';
import { poolOf } from '../../../common/model/pools.ts';
import { add, fits, min, type Resources } from '../../../common/model/resources.ts';
import type { QuotaExcess } from '../allocator/quotaCheck.ts';
import type { AllocatorAgent } from '../allocator/types.ts';
import type { AgentHost } from './fitChecks.ts';
import { type ChargedTask, unreserved } from './quotaUse.ts';

/** A veto by a limit or by a guarantee. */
export interface QuotaVeto extends Veto {
  /** Set for a veto by a limit. Returns the exceeded limits, for a pending report. */
  readonly causes?: () => readonly WaitCause[];
  readonly resource: string;
  /** The role whose limit causes the veto, if one does. */
  readonly limitOf?: string | undefined;
  /** Set if the limit or guarantee is that of a pool. */
  readonly pool?: string | undefined;
  /** The exceeded limits of the task's role and of its ancestor roles. Omits tier limits. */
  readonly excesses?: readonly QuotaExcess[];
  /** Returns true if stopping the given task can help to lift the veto. */
  readonly isEasedBy: (task: ChargedTask) => boolean;
  /** Returns true if stopping the task is useless, because its room would be kept for a guarantee. */
  readonly isFutile?: (task: ChargedTask) => boolean;
}

export interface QuotaRequest
  extends Pick<TaskGroup, 'jobUid' | 'role' | 'tier' | 'resources' | 'revocable' | 'replaces'>,
    Partial<Pick<TaskGroup, 'jobKey' | 'priority' | 'onlyReclaims' | 'protectedBy'>> {
  /**
   * The agent on which the task would run. If unset, only vetoes that apply on every agent are
   * found, or on every agent of `pool`.
   */
  readonly agent?: AllocatorAgent;
  readonly pool?: string | undefined;
  /** The part of `resources` that would come from reservations. */
  readonly reserved?: Resources;
  /** The agent's room in suspended Reservations that are not in effect again yet. */
  readonly withheld?: AgentHost['withheld'];
}

/** Returns the quota request for one more task on an agent. The task uses reserved room first. */
export const requestOn = (
  { agent, reserved = {}, withheld }: AgentHost,
  group: TaskGroup,
): QuotaRequest => ({
  ...group,
  agent,
  withheld,
  reserved: min(group.resources, reserved),
});

export const requestedPool = ({ agent, pool }: QuotaRequest): string | undefined =>
  agent === undefined ? pool : poolOf(agent).name;

/**
 * Returns the quota that a successor takes over from the old task (`TaskGroup.replaces`). It takes
 * over nothing if its role differs or its tier is higher. The tier matters because the old task may
 * run in borrowed room, and the lending role cannot reclaim room from a higher tier.
 */
export function replacedBy(
  { role, tier }: Pick<TaskGroup, 'role' | 'tier'>,
  old: ChargedTask,
): Replaced | undefined {
  if (role !== old.role || TIER_RANK[tier] > TIER_RANK[old.tier]) return undefined;
  const inTier = tier === old.tier ? add(old.resources, old.revocable) : undefined;
  return { agent: old.agent, unreserved: unreserved(old), inRole: unreserved(old), inTier };
}

/** True for a successor that adds nothing to the consumption of its role. */
export const needsNoMore = (request: QuotaRequest): boolean =>
  request.replaces !== undefined && fits(unreserved(request), request.replaces.unreserved);
