import { poolOf } from '../../../common/model/pools.ts';
import { amountOf, type Resources } from '../../../common/model/resources.ts';
import { isNodeReady } from '../capacity/agents.ts';
import { describeReserved, type ReservedShare } from '../capacity/describeReserved.ts';
import type { World } from '../runtime/world.ts';
import { reservedIn } from './reservedByAgent.ts';

/**
 * Finds the Reservations that count against each of these limits of a role. A reservation on a node
 * that is not ready counts against no limit. With `pool`, the limits are those of that pool.
 */
export function reservedShares(
  { reservations, nodes }: Pick<World, 'reservations' | 'nodes'>,
  role: string,
  limits: Resources,
  pool?: string,
): readonly ReservedShare[] {
  const resources = Object.keys(limits).toSorted();
  if (resources.length === 0) return [];
  const counted = [...reservedIn(reservations.list())].flatMap(([name, onAgent]) => {
    const node = nodes.get({ name });
    const isInPool = pool === undefined || poolOf(node?.status).name === pool;
    return node !== undefined && isNodeReady(node) && isInPool ? onAgent : [];
  });
  return resources.flatMap(
    (resource) =>
      describeReserved(counted, { role, pool, resource, limit: amountOf(limits, resource) }) ?? [],
  );
}
