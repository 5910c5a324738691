import { offerId } from '../../../common/model/ids.ts';
import type { PendingTask } from '../../../common/model/job.ts';
import { isEmpty, NO_RESOURCES, times } from '../../../common/model/resources.ts';
import { guaranteeInTheWay } from '../allocator/guaranteeCheck.ts';
import { wouldExceed } from '../allocator/quotaCheck.ts';
import { tierExcess } from '../allocator/tierCheck.ts';
import type { AllocatorAgent } from '../allocator/types.ts';
import { decideMatch, type Placement } from './decideMatch.ts';
import { freeInCluster, type PendingReportInput } from './decidePendingReport.ts';
import type { MatchInput } from './matchInput.ts';

export interface StartsInput {
  readonly room: PendingReportInput;
  /** Agents with room for one instance. */
  readonly fitting: readonly AllocatorAgent[];
  /** Instances of one job. */
  readonly pending: readonly PendingTask[];
  readonly match: Pick<MatchInput, 'agentsOfJob' | 'places' | 'cluster' | 'refusedBy'>;
}

/**
 * Decides which instances would start now, and where, if all free resources were offered to the
 * job.
 * Does not: consider other frameworks that may get the offers first.
 */
export function decideStarts({ room, fitting, pending, match }: StartsInput): readonly Placement[] {
  if (fitting.length === 0 || pending.length === 0) return [];
  const { role } = room.group;
  const attributes = new Map(fitting.map((agent) => [agent.id, agent.attributes]));
  return decideMatch({
    ...match,
    offers: fitting.map((agent) => ({
      id: offerId(agent.id),
      agent: agent.id,
      role,
      ...room.freeOn(agent),
    })),
    pending: pending.slice(0, admittedOf(room, pending.length)),
    // Resources that are held for other jobs do not count as free.
    holds: [],
    attributesOf: (agent) => attributes.get(agent) ?? {},
  });
}

/**
 * Returns how many of `count` instances are allowed by their role's limits and by other roles'
 * guarantees.
 */
export function admittedOf(room: PendingReportInput, count: number): number {
  const { consumption, group } = room;
  const hasGuarantees = consumption.roles.some((role) => !isEmpty(role.guarantees));
  const free = hasGuarantees ? freeInCluster(room) : NO_RESOURCES;
  const areAdmitted = (instances: number): boolean => {
    const resources = times(group.resources, instances);
    const revocable = times(group.revocable, instances);
    return (
      wouldExceed(consumption, group.role, resources) === null &&
      tierExcess(consumption.roles, consumption.tierUse ?? new Map(), {
        ...group,
        resources,
        revocable,
      }) === null &&
      guaranteeInTheWay({ consumption, free }, group.role, resources) === null
    );
  };
  let [least, most] = [0, count];
  while (least < most) {
    const middle = Math.ceil((least + most) / 2);
    if (areAdmitted(middle)) least = middle;
    else most = middle - 1;
  }
  return least;
}
