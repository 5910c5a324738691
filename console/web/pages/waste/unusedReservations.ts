import type { ReservationObject } from '../../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import { keptOnEach } from '../../data/keptOnEach.ts';

export interface UnusedReservation {
  readonly name: string;
  readonly role: string;
  readonly reserved: number;
  /** Reserved, but not held by a task. */
  readonly unused: number;
}

/** Reservations with unused resources, the largest first. */
export function unusedReservations(
  reservations: readonly ReservationObject[],
  resource: string,
): readonly UnusedReservation[] {
  return reservations
    .map((reservation) => {
      const { metadata, spec, status } = reservation;
      const reserved = (keptOnEach(reservation)[resource] ?? 0) * (status?.boundCount ?? 0);
      const held = parseResources(status?.allocated)[resource] ?? 0;
      return { name: metadata.name, role: spec.role, reserved, unused: reserved - held };
    })
    .filter(({ unused }) => unused > 0)
    .toSorted((left, right) => right.unused - left.unused || (left.name < right.name ? -1 : 1));
}
