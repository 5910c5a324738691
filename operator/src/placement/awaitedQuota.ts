import type { TaskGroup } from '../../../common/model/job.ts';
import { entryOf } from '../../../common/model/memo.ts';
import { add, type Resources, sumOf } from '../../../common/model/resources.ts';
import { isWithin, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { limitExcesses } from '../allocator/quotaCheck.ts';
import type { RoleConsumption } from '../allocator/types.ts';
import type { Hold } from '../capacity/hold.ts';
import { poolAt, type QuotaUse, useIn } from './quotaUse.ts';

/**
 * Returns a predicate that is true if a task would take quota that a hold will need later. A role
 * pays for a hold only as the hold's victims end. If another task took that quota first, the
 * victims would be evicted for nothing.
 *
 * Example: role `web` has a limit of 6 CPUs and uses 3. It preempts a task of role `batch` for an
 * instance with 3 CPUs. While that victim stops, `web` still consumes 3, but must start nothing.
 */
export function takesAwaitedQuota(holds: readonly Hold[]) {
  const inCluster = takesQuotaOf(holds);
  const byPool = new Map<string | undefined, typeof inCluster>();
  return (use: QuotaUse | undefined, group: TaskGroup, pool?: string): boolean => {
    if (use === undefined) return false;
    if (inCluster(use, group)) return true;
    const scope = useIn(use, pool);
    const inPool = () => takesQuotaOf(holds.filter((hold) => poolAt(use, hold) === pool));
    return scope !== undefined && entryOf(byPool, pool, inPool)(scope, group);
  };
}

function takesQuotaOf(holds: readonly Hold[]) {
  const byRole = new Map<string, Resources>();
  for (const hold of holds)
    for (const { role, resources } of hold.awaited ?? [])
      for (const path of pathAndAncestors(hold.role))
        if (!isWithin(role, path)) byRole.set(path, add(byRole.get(path) ?? {}, resources));
  return (use: RoleConsumption, { role, resources }: TaskGroup): boolean => {
    if (byRole.size === 0) return false;
    const consumed = new Map(
      pathAndAncestors(role).map((path) => [
        path,
        add(use.consumed.get(path) ?? {}, byRole.get(path) ?? {}),
      ]),
    );
    // Count only the limits that are exceeded because of the holds. A task may exceed a limit even
    // without them, and still find room. Such a task starts in a reservation, and the role
    // already pays for the reservation.
    return (
      limitExcesses({ ...use, consumed }, role, resources).length >
      limitExcesses(use, role, resources).length
    );
  };
}

/**
 * Returns the size that a hold will have once its victims have ended. This whole amount already
 * counts against the limit of the hold's tier.
 */
export const withAwaited = ({ resources, awaited = [] }: Hold): Resources =>
  sumOf([resources, ...awaited.map((room) => room.resources)]);
