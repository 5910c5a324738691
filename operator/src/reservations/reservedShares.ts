import { poolOf } from '../../../common/model/pools.ts';
import { amountOf, type Resources } from '../../../common/model/resources.ts';
import { isNodeReady, nodeBacking } from '../capacity/agents.ts';
import { describeReserved, type ReservedShare } from '../capacity/describeReserved.ts';
import type { World } from '../runtime/world.ts';
import { reservedIn } from './reservedByAgent.ts';

/**
 * Finds the Reservations that count against each of these limits of a role. A reservation on a closed
 * node counts against no limit. With `pool`, the limits are those of that pool.
 */
export function reservedShares(
  {
    world: { reservations, nodes, agents },
    inMaintenance,
  }: { readonly world: World; readonly inMaintenance: () => ReadonlySet<string> },
  role: string,
  limits: Resources,
  pool?: string,
): readonly ReservedShare[] {
  const resources = Object.keys(limits).toSorted();
  if (resources.length === 0) return [];
  const maintained = inMaintenance();
  const counted = [...reservedIn(reservations.list())].flatMap(([name, onAgent]) => {
    const node = nodes.get({ name });
    const isInPool = pool === undefined || poolOf(node?.status).name === pool;
    if (node === undefined || !isNodeReady(node) || !isInPool) return [];
    const isOpen = nodeBacking(node, agents.get({ name }), maintained.has(name)) !== 'none';
    return onAgent.filter(({ volume }) => isOpen || volume !== undefined);
  });
  return resources.flatMap(
    (resource) =>
      describeReserved(counted, { role, pool, resource, limit: amountOf(limits, resource) }) ?? [],
  );
}
