import type { Resources } from '../../../../../common/model/resources.ts';
import { isEmpty } from '../../../../../common/model/resources.ts';
import { ok, type Result, refuse } from '../../../../../common/model/result.ts';
import { printable } from '../../../../../common/schema/mesos/framework.ts';
import type { OfferOperation } from '../../../../../common/schema/mesos/operation.ts';
import {
  amountsFromMesos,
  type MesosResource,
} from '../../../../../common/schema/mesos/resource.ts';
import type { ReservationStack } from '../../../reservations/planOperation.ts';

/** The framework and the offers of an ACCEPT. */
export interface AcceptContext {
  /** Whether a live or launching task of the framework has this id. */
  readonly isTaken: (task: string) => boolean;
  readonly frameworkId: string;
  readonly principal: string;
  readonly roles: readonly string[];
  /** True if the framework has the SHARED_RESOURCES capability. */
  readonly seesShared: boolean;
  /** Agent and role of the offers; undefined if the offers are invalid. */
  readonly offer: { readonly agent: string; readonly role: string } | undefined;
  /** True if the offers are for `*`, and the role of the namespace pays for them. */
  readonly isInherited?: boolean;
  /** True if the offers are for an allowance in a role that has closed to the framework's namespace. */
  readonly isClosed?: boolean;
}

/**
 * A valid RESERVE or UNRESERVE. Whether the offers cover the operation is checked later, during
 * planning.
 */
export interface RequestedReservation {
  readonly kind: 'reserve' | 'unreserve';
  readonly resources: Resources;
  readonly stack: ReservationStack;
}

/**
 * Parses a RESERVE or UNRESERVE.
 * Errors: a message with the operation and the resource, for OPERATION_ERROR.
 * Source: Mesos `src/master/validation.cpp`, `operation::validate` of `Reserve` and `Unreserve`.
 */
export function reservationOf(
  kind: 'reserve' | 'unreserve',
  operation: OfferOperation,
  context: AcceptContext,
): Result<RequestedReservation, string> {
  const name = kind.toUpperCase();
  const resources = (kind === 'reserve' ? operation.reserve : operation.unreserve)?.resources ?? [];
  const [first] = resources;
  if (first === undefined) return refuse(`${name}: 'resources' must not be empty`);
  if (kind === 'reserve' && (operation.reserve?.source.length ?? 0) > 0)
    return refuse(`${name}: 'source' must not be set by a framework`);
  const stack = stackOfResource(first);
  for (const resource of resources) {
    const fault = resourceFault(resource, kind, context);
    if (fault !== undefined)
      return refuse(`${name}: resource '${printable(resource.name)}' ${fault}`);
    if (JSON.stringify(stackOfResource(resource)) !== JSON.stringify(stack))
      return refuse(
        `${name}: the resources have different reservations; use one operation per reservation`,
      );
  }
  const amounts = amountsFromMesos(resources);
  if (!amounts.ok) return refuse(`${name}: ${amounts.refusal}`);
  if (isEmpty(amounts.value.resources)) return refuse(`${name}: no resource has an amount above 0`);
  return ok({ kind, resources: amounts.value.resources, stack });
}

/**
 * Returns the levels of a resource's reservation, outermost first. Reads both the current and the
 * deprecated format.
 */
export function stackOfResource(resource: MesosResource): ReservationStack {
  const { reservations, role, reservation } = resource;
  if (reservations.length > 0)
    return reservations.map((level) => ({
      role: level.role ?? '',
      principal: level.principal,
      labels: labelsOf(level.labels),
    }));
  if (role === undefined || role === '*') return [];
  return [{ role, principal: reservation?.principal, labels: labelsOf(reservation?.labels) }];
}

function resourceFault(
  resource: MesosResource,
  kind: 'reserve' | 'unreserve',
  { principal, roles, offer }: AcceptContext,
): string | undefined {
  if (resource.provider_id !== undefined)
    return 'has a provider_id, but Mezzo has no resource providers';
  if (resource.revocable !== undefined) return 'is revocable and cannot be reserved';
  if (resource.disk?.persistence !== undefined) return 'is a persistent volume; destroy it first';
  const innermost = stackOfResource(resource).at(-1);
  if (innermost === undefined || !isDynamic(resource)) return 'is not dynamically reserved';
  if (kind === 'unreserve') return undefined;
  // Anonymous callers do not know their principal, so a reservation without a principal is
  // accepted.
  if (innermost.principal !== undefined && innermost.principal !== principal)
    return `is reserved by principal '${printable(innermost.principal)}', but the framework's principal is '${principal}'`;
  if (!roles.includes(innermost.role))
    return `is reserved for role '${printable(innermost.role)}', but the framework's roles are ${roles.join(', ')}`;
  if (offer !== undefined && innermost.role !== offer.role)
    return `is reserved for role '${innermost.role}', but the offers are for role '${offer.role}'`;
  return undefined;
}

const isDynamic = ({ reservations, reservation }: MesosResource): boolean =>
  reservations.length > 0 ? reservations.at(-1)?.type === 'DYNAMIC' : reservation !== undefined;

type WireLabels = NonNullable<MesosResource['reservation']>['labels'];

function labelsOf(wire: WireLabels): Readonly<Record<string, string>> {
  return Object.fromEntries((wire?.labels ?? []).map(({ key, value }) => [key, value ?? '']));
}
