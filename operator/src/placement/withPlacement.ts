import { JOBS_FRAMEWORK } from '../../../common/model/ids.ts';
import { equal } from '../../../common/model/resources.ts';
import type { Allocation } from '../allocator/types.ts';
import type { Placement } from './matcher.ts';

/** Adds a placed task to the allocations of its agent, and removes the hold that it starts in. */
export function withPlacement(
  allocations: readonly Allocation[],
  { task: { group }, agent, reserved, hold }: Placement,
): readonly Allocation[] {
  const { role, tier, resources, revocable, protectedBy } = group;
  const isSpent = (held: Allocation): boolean =>
    hold !== undefined &&
    held.heldFor === hold.jobKey &&
    held.role === role &&
    equal(held.resources, hold.resources) &&
    equal(held.revocable, hold.revocable ?? {});
  const spent = allocations.findIndex(isSpent);
  const terms = { role, tier, resources, revocable, isProtected: protectedBy !== undefined };
  return [
    ...allocations.filter((_allocation, at) => at !== spent),
    { kind: 'task', framework: JOBS_FRAMEWORK, agent, reserved, ...terms },
  ];
}
