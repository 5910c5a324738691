import { amountOf, type Resources } from '../../../common/model/resources.ts';
import { isWithin } from '../../../common/model/rolePaths.ts';
import { formatQuantity } from '../../../common/schema/quantity.ts';
import { isNodeReady } from '../capacity/agents.ts';
import type { World } from '../runtime/world.ts';
import { reservedIn } from './reservedByAgent.ts';

/** One resource of which Reservations keep more than the limit of a role allows. */
export interface ReservedExcess {
  /** The Reservations of the role and its sub-roles that keep some of the resource, sorted. */
  readonly reservations: readonly string[];
  /** A sentence for the status of the Quota and of these Reservations. */
  readonly message: string;
}

const MAX_NAMED = 3;

/**
 * Finds the limits of a role that Reservations alone exceed. Mezzo allows this, because an
 * administrator has chosen it. A reservation on a node that is not ready counts against no limit.
 */
export function reservedAboveLimit(
  { reservations, nodes }: Pick<World, 'reservations' | 'nodes'>,
  role: string,
  limits: Resources,
): readonly ReservedExcess[] {
  const resources = Object.keys(limits).toSorted();
  if (resources.length === 0) return [];
  const counted = [...reservedIn(reservations.list())].flatMap(([name, onAgent]) => {
    const node = nodes.get({ name });
    const isCounted = node !== undefined && isNodeReady(node);
    return isCounted ? onAgent.filter((reservation) => isWithin(reservation.role, role)) : [];
  });
  return resources.flatMap((resource) => {
    const parts = counted.filter((part) => amountOf(part.resources, resource) > 0);
    const reserved = parts.reduce((sum, part) => sum + amountOf(part.resources, resource), 0);
    const limit = amountOf(limits, resource);
    if (reserved <= limit) return [];
    const names = [...new Set(parts.map(({ reservationId }) => reservationId))].toSorted();
    const more = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : '';
    const message =
      `Reservations (${names.slice(0, MAX_NAMED).join(', ')}${more}) keep ${formatQuantity(resource, reserved)} ${resource} for role ${role} and its sub-roles, ` +
      `which is above its limit of ${formatQuantity(resource, limit)}: they stay in effect, but the role gets no further ${resource} outside them until you raise its Quota or shrink them`;
    return { reservations: names, message };
  });
}
