import { poolOf } from '../../../common/model/pools.ts';
import { amountOf, min, type Resources } from '../../../common/model/resources.ts';
import { rowsWithin } from '../../../common/model/rowsWithin.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { isNodeReady, nodeBacking } from '../capacity/agents.ts';
import { type ReservedShare, reservedShareOf } from '../capacity/reservedShare.ts';
import type { World } from '../runtime/world.ts';
import { reservedByAgent } from './reservedByAgent.ts';

export interface ShareSources {
  readonly world: Pick<World, 'nodes' | 'agents'>;
  readonly reservations: readonly ReservationObject[];
  readonly inMaintenance: () => ReadonlySet<string>;
  readonly suspensions?: { on(agent: string): ReadonlyMap<string, Resources> | undefined };
}

/**
 * Finds the Reservations that count against each of these limits of a role. A suspended one counts
 * only as far as it has returned. With `pool`, the limits are those of that pool.
 */
export function reservedShares(
  { world: { nodes, agents }, reservations, inMaintenance, suspensions }: ShareSources,
  role: string,
  limits: Resources,
  pool?: string,
): readonly ReservedShare[] {
  const resources = Object.keys(limits).toSorted();
  if (resources.length === 0) return [];
  const maintained = inMaintenance();
  const parts = [...reservedByAgent(reservations)].flatMap(([name, here]) =>
    rowsWithin(here, role).map((each) => ({ name, each })),
  );
  const counted = parts.flatMap(({ name, each }) => {
    const node = nodes.get({ name });
    const isInPool = pool === undefined || poolOf(node?.status).name === pool;
    if (node === undefined || !isNodeReady(node) || !isInPool) return [];
    const returned = suspensions?.on(name)?.get(each.reservationId);
    if (returned) return { ...each, resources: min(each.resources, returned) };
    const isOpen = nodeBacking(node, agents.get({ name }), maintained.has(name)) !== 'none';
    return isOpen || each.volume ? each : [];
  });
  return resources.flatMap(
    (resource) =>
      reservedShareOf(counted, { role, pool, resource, limit: amountOf(limits, resource) }) ?? [],
  );
}
