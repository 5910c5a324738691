import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import { hasClusterQuota, specsByPath } from '../../allocator/quotaCheck.ts';
import type { HoldTarget } from '../../capacity/hold.ts';
import { poolOfAgentOrDefault } from '../../capacity/poolBook.ts';
import { gatherRoleTable } from '../../capacity/roleTable.ts';
import type { World } from '../../runtime/world.ts';

/**
 * Returns the guard that keeps the quota of `quotaRole` for a task on `agent`. If the task's role has
 * quotas only in pools, no task in another pool can take that quota.
 */
export function guardOf(
  world: Pick<World, 'roles' | 'quotas' | 'nodes'>,
  { role, priority }: { readonly role: string; readonly priority: number },
  { agent, quotaRole }: { readonly agent: string; readonly quotaRole?: string | undefined },
): HoldTarget['guard'] {
  if (quotaRole === undefined) return undefined;
  const specs = specsByPath(gatherRoleTable(world).specs);
  const isEverywhere = pathAndAncestors(role)
    .flatMap((path) => specs.get(path) ?? [])
    .some(hasClusterQuota);
  return {
    role: quotaRole,
    priority,
    ...(!isEverywhere && { pool: poolOfAgentOrDefault(world.nodes, agent) }),
  };
}
