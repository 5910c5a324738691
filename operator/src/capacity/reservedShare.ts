import type { WaitCauseOf } from '../../../common/model/causes/waitCause.ts';
import { amountOf } from '../../../common/model/resources.ts';
import { isWithin } from '../../../common/model/rolePaths.ts';
import type { QuotaExcess } from '../allocator/quotaCheck.ts';
import type { AgentReservation, QuotaScope } from '../allocator/types.ts';

/**
 * The Reservations of a role and its sub-roles that count against one of its limits. The statuses of
 * a waiting job, of the Quota and of these Reservations name them.
 */
export type ReservedShare = WaitCauseOf<'ReservationsCount'>;

/** Returns undefined if no Reservation counts against the limit. */
export function reservedShareOf(
  all: readonly AgentReservation[],
  { role, resource, limit, pool }: QuotaScope & Pick<QuotaExcess, 'resource' | 'limit'>,
): ReservedShare | undefined {
  const parts = all.filter(
    (part) => isWithin(part.role, role) && amountOf(part.resources, resource) > 0,
  );
  if (parts.length === 0) return undefined;
  const reserved = parts.reduce((sum, part) => sum + amountOf(part.resources, resource), 0);
  const reservations = [...new Set(parts.map(({ reservationId }) => reservationId))].toSorted();
  return { code: 'ReservationsCount', role, pool, resource, limit, reserved, reservations };
}

/** True if the Reservations alone exceed the limit. An administrator may choose that. */
export const isAboveLimit = ({ reserved, limit }: ReservedShare): boolean => reserved > limit;
