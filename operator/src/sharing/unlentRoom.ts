import { type Resources, resources, times } from '../../../common/model/resources.ts';
import { KeptGuarantees } from '../allocator/keptGuarantees.ts';
import { RoleSums } from '../allocator/roleSums.ts';
import { hasFairShare } from '../allocator/sharingAt.ts';
import type { RoleSpec } from '../allocator/types.ts';
import { guaranteedRoles } from '../allocator/unmetGuarantees.ts';
import type { CountedClass } from './taskClasses.ts';

/**
 * Returns the room that guarantees would keep free from all other roles if the whole demand ran.
 * No task can use it, so an entitlement to it would hide the borrowing of the other roles. That
 * matters only if fair shares are reclaimed; otherwise the result is empty.
 */
export function unlentRoom(roles: readonly RoleSpec[], demand: readonly CountedClass[]): Resources {
  const names = [...guaranteedRoles(roles).resourceNames];
  if (names.length === 0 || !hasFairShare(roles)) return {};
  const preemptible = sumsByRole(demand.filter(({ tier }) => tier === 'preemptible'));
  const use = { roles, consumed: sumsByRole(demand), preemptible };
  const keptOf = (name: string) => new KeptGuarantees(use, name).below(undefined, undefined, true);
  return resources(Object.fromEntries(names.map((name) => [name, keptOf(name)])));
}

/** Returns the resources of the tasks of each role, including its sub-roles. */
export function sumsByRole(demand: readonly CountedClass[]): ReadonlyMap<string, Resources> {
  const sums = new RoleSums();
  for (const each of demand) sums.add(each.role, times(each.resources, each.count));
  return sums.withSubRoles();
}
