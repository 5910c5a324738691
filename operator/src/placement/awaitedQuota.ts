import type { TaskGroup } from '../../../common/model/job.ts';
import { add, type Resources, sumOf } from '../../../common/model/resources.ts';
import { isWithin, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { limitExcesses } from '../allocator/quotaCheck.ts';
import type { RoleConsumption } from '../allocator/types.ts';
import type { Hold } from '../capacity/hold.ts';

/**
 * A role pays for a hold only as its victims end. Returns a test for the tasks that would take the
 * quota which the holds will need then. The victims would otherwise be evicted for nothing.
 *
 * Example: role `web` has a limit of 6 CPUs and uses 3. It preempts a task of role `batch` for an
 * instance with 3 CPUs. While that victim stops, `web` still consumes 3, but must start nothing.
 */
export function takesAwaitedQuota(holds: readonly Hold[]) {
  const byRole = new Map<string, Resources>();
  for (const hold of holds)
    for (const { role, resources } of hold.awaited ?? [])
      for (const path of pathAndAncestors(hold.role))
        if (!isWithin(role, path)) byRole.set(path, add(byRole.get(path) ?? {}, resources));
  return (use: RoleConsumption | undefined, { role, resources }: TaskGroup): boolean => {
    if (use === undefined || byRole.size === 0) return false;
    const consumed = new Map(
      pathAndAncestors(role).map((path) => [
        path,
        add(use.consumed.get(path) ?? {}, byRole.get(path) ?? {}),
      ]),
    );
    // A task that was offered room although it exceeds a limit anyway starts in a reservation.
    return (
      limitExcesses({ ...use, consumed }, role, resources).length >
      limitExcesses(use, role, resources).length
    );
  };
}

/** Returns what a hold will add to the use of its tier, once its victims have ended. */
export const withAwaited = ({ resources, awaited = [] }: Hold): Resources =>
  sumOf([resources, ...awaited.map((room) => room.resources)]);
