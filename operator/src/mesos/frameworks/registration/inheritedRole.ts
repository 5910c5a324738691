/**
 * A framework that subscribes to `*` inherits the role of its namespace. The allocator and the Pods
 * know only that role, and the framework sees only `*`.
 */

import { type RolePath, rolePath } from '../../../../../common/model/ids.ts';
import { withOwnKeysOnly } from '../../../../../common/model/ownKeys.ts';
import { NO_RESOURCES, subtract, sumOf } from '../../../../../common/model/resources.ts';
import type { ReservationObject } from '../../../../../common/schema/mezzoKinds.ts';
import { DEFAULT_ROLE } from '../../../capacity/roleTable.ts';
import type { FrameworkRegistration, Offer } from '../../../offers/types.ts';
import type { Registration } from './registration.ts';

type Heir = Partial<Pick<Registration, 'inheritedRole'>>;

/** Returns the role that pays when the framework names `role`. */
export const chargedRole = ({ inheritedRole }: Heir, role: string): RolePath =>
  role === DEFAULT_ROLE ? (inheritedRole ?? DEFAULT_ROLE) : rolePath(role);

/**
 * Returns an offer as the framework sees it. Its principal was not authorized for the inherited
 * role, so it sees none of that role's volumes, and its other reservations look unreserved.
 */
export function seenOffer(
  { inheritedRole }: Heir,
  offer: Offer,
  reservations: () => ReadonlyMap<string, ReservationObject>,
): Offer {
  if (offer.role !== inheritedRole) return offer;
  const plain = (offer.reservedBy ?? []).flatMap(({ reservationId, resources }) =>
    reservations().get(reservationId)?.spec.volume === undefined ? [resources] : [],
  );
  const resources = sumOf([subtract(offer.resources, offer.reserved), ...plain]);
  return { ...offer, role: DEFAULT_ROLE, resources, reserved: NO_RESOURCES, reservedBy: [] };
}

/** Describes a framework for the allocation cycle. */
export function membershipOf(registration: Registration): FrameworkRegistration {
  const { roles, capabilities, offerRules } = registration.profile;
  const charged = (role: string) => chargedRole(registration, role);
  const byChargedRole = <Rule>(rules: Readonly<Record<string, Rule>>) =>
    withOwnKeysOnly(
      Object.fromEntries(Object.entries(rules).map(([role, rule]) => [charged(role), rule])),
    );
  return {
    id: registration.place.id,
    roles: roles.map(charged),
    suppressedRoles: registration.suppressedRoles.map(charged),
    capabilities: {
      revocable: capabilities.has('REVOCABLE_RESOURCES'),
      gpu: capabilities.has('GPU_RESOURCES'),
      ...(capabilities.has('SHARED_RESOURCES') ? { shared: true } : {}),
    },
    constraints: byChargedRole(offerRules.constraints),
    minAllocatableByRole: byChargedRole(offerRules.minAllocatableByRole),
  };
}
