import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import { hasClusterQuota, specsByPath } from '../../allocator/quotaCheck.ts';
import type { HoldTarget } from '../../capacity/hold.ts';
import { poolOfAgentOrDefault } from '../../capacity/poolBook.ts';
import { gatherRoleTable } from '../../capacity/roleTable.ts';
import type { World } from '../../runtime/world.ts';

/**
 * A task that preempts may need all the quota that `quotaRole` has left. Its hold then gets a
 * *guard*: until the task is placed, no task that it could preempt starts within that role. If the
 * task's role has quotas only in pools, the guard applies only in the pool of `agent`.
 */
export function guardOf(
  world: Pick<World, 'roles' | 'quotas' | 'nodes'>,
  { role, priority }: { readonly role: string; readonly priority: number },
  { agent, quotaRole }: { readonly agent: string; readonly quotaRole?: string | undefined },
): HoldTarget['guard'] {
  if (quotaRole === undefined) return undefined;
  const specs = specsByPath(gatherRoleTable(world).specs);
  const isClusterWide = pathAndAncestors(role)
    .flatMap((path) => specs.get(path) ?? [])
    .some(hasClusterQuota);
  return {
    role: quotaRole,
    priority,
    ...(!isClusterWide && { pool: poolOfAgentOrDefault(world.nodes, agent) }),
  };
}
