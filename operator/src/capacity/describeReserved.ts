import { amountOf } from '../../../common/model/resources.ts';
import { isWithin } from '../../../common/model/rolePaths.ts';
import { formatQuantity } from '../../../common/schema/quantity.ts';
import type { QuotaExcess } from '../allocator/quotaCheck.ts';
import type { AgentReservation, QuotaScope } from '../allocator/types.ts';
import { shortList } from './rolePermissions.ts';

/** The Reservations that count against one limit of a role. */
export interface ReservedShare {
  /** The Reservations of the role and its sub-roles that keep some of the resource, sorted. */
  readonly reservations: readonly string[];
  /** True if these Reservations alone exceed the limit. An administrator may choose that. */
  readonly isAboveLimit: boolean;
  /** A sentence for the status of a waiting job, of the Quota and of these Reservations. */
  readonly message: string;
}

const MAX_NAMED = 3;

/** Names the Reservations that count against a limit. Returns undefined if there are none. */
export function describeReserved(
  all: readonly AgentReservation[],
  { role, resource, limit, pool }: QuotaScope & Pick<QuotaExcess, 'resource' | 'limit'>,
): ReservedShare | undefined {
  const parts = all.filter(
    (part) => isWithin(part.role, role) && amountOf(part.resources, resource) > 0,
  );
  if (parts.length === 0) return undefined;
  const reserved = parts.reduce((sum, part) => sum + amountOf(part.resources, resource), 0);
  const names = [...new Set(parts.map(({ reservationId }) => reservationId))].toSorted();
  const isAboveLimit = reserved > limit;
  const where = pool === undefined ? '' : ` in pool ${pool}`;
  const effect = isAboveLimit
    ? `is above its limit of ${formatQuantity(resource, limit)}: they stay in effect, but the role gets no further ${resource}${where} outside them until you raise its Quota or shrink them`
    : 'counts as consumed even when idle, so shrink those that it does not need';
  const message = `Reservations (${shortList(names, MAX_NAMED)}) keep ${formatQuantity(resource, reserved)} ${resource}${where} for role ${role} and its sub-roles, which ${effect}`;
  return { reservations: names, isAboveLimit, message };
}
