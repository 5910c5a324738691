import { min, type Resources, subtract, sumOf } from '../../../../../common/model/resources.ts';
import { scalarFromAmount } from '../../../../../common/schema/mesos/resource.ts';
import type { PortRange } from '../../../mesos/frameworks/pod/podConfig.ts';
import { PORTS } from '../../../mesos/frameworks/pod/ports.ts';
import { sumOfHoldings } from '../../../mesosAdmin/state/holdings.ts';
import type { Holding, ViewedAgent, ViewedReservation } from '../../../mesosAdmin/state/types.ts';

/** A Mesos `Resource` of the operator API, with its full reservations. */
export interface FullResource {
  readonly name: string;
  readonly type: 'SCALAR' | 'RANGES';
  readonly scalar?: { readonly value: number };
  readonly ranges?: { readonly range: readonly PortRange[] };
  readonly allocation_info?: { readonly role: string };
  readonly reservations?: readonly WireReservation[];
  readonly revocable?: Record<string, never>;
  /** Set for a persistent volume. */
  readonly disk?: { readonly persistence: { readonly id: string } };
}

interface WireReservation {
  readonly type: 'DYNAMIC';
  readonly role: string;
  readonly principal?: string;
  readonly labels?: object;
}

/**
 * Returns a resource with the fields of both the current format and the deprecated format. Old
 * tools need the deprecated fields.
 * Source: Mesos `src/common/resources_utils.cpp`, `convertResourceFormat` to `ENDPOINT`.
 */
export function inBothForms(
  resource: FullResource,
): FullResource & { readonly role: string; readonly reservation?: object } {
  const [first] = resource.reservations ?? [];
  if (first === undefined) return { ...resource, role: '*' };
  const { type: _type, role, ...reservation } = first;
  return { ...resource, role, reservation };
}

function written(of: Resources, fields: Partial<FullResource> = {}): FullResource[] {
  return Object.keys(of)
    .toSorted()
    .map((name) => ({
      name,
      type: 'SCALAR',
      scalar: { value: scalarFromAmount(name, of[name] ?? 0) },
      ...fields,
    }));
}

const writtenPorts = (
  { ports = [] }: Holding,
  fields: Partial<FullResource> = {},
): FullResource[] =>
  ports.length === 0 ? [] : [{ name: PORTS, type: 'RANGES', ranges: { range: ports }, ...fields }];

function reservationOf({ role, principal, labels }: ViewedReservation): WireReservation {
  const pairs = Object.entries(labels).map(([key, value]) => ({ key, value }));
  return {
    type: 'DYNAMIC',
    role,
    ...(principal === undefined ? {} : { principal }),
    ...(pairs.length === 0 ? {} : { labels: { labels: pairs } }),
  };
}

/** All resources of an agent, with reserved ones listed separately. */
export function agentResources(agent: ViewedAgent): {
  readonly reserved: readonly { readonly role: string; readonly resource: FullResource }[];
  readonly unreserved: readonly FullResource[];
} {
  const { resources, revocable } = agent.total;
  const taken = sumOf(agent.reservations.map((reservation) => reservation.resources));
  return {
    reserved: agent.reservations.flatMap((reservation) =>
      written(reservation.resources, {
        reservations: [reservationOf(reservation)],
        ...(reservation.volume === undefined
          ? {}
          : { disk: { persistence: { id: reservation.volume } } }),
      }).map((resource) => ({
        role: reservation.role,
        resource,
      })),
    ),
    unreserved: [
      ...written(subtract(resources, taken)),
      ...writtenPorts(agent.total),
      ...written(revocable, { revocable: {} }),
    ],
  };
}

export function totalResources(agent: ViewedAgent): readonly FullResource[] {
  const { reserved, unreserved } = agentResources(agent);
  return [...reserved.map((entry) => entry.resource), ...unreserved];
}

type Held = Holding & { readonly role: string; readonly reserved: Resources };

/** The resources of a task or an offer, allocated to its role. */
export function heldResources(held: Held): readonly FullResource[] {
  const { resources, revocable, role } = held;
  const reserved = min(held.reserved, resources);
  const allocation_info = { role };
  return [
    ...written(subtract(resources, reserved), { allocation_info }),
    ...writtenPorts(held, { allocation_info }),
    ...written(reserved, { allocation_info, reservations: [{ type: 'DYNAMIC', role }] }),
    ...written(revocable, { allocation_info, revocable: {} }),
  ];
}

/** The resources of tasks or offers in both forms. As in Mesos, they are added up for each role. */
export const heldTogether = (all: readonly Held[]): readonly FullResource[] =>
  [...Map.groupBy(all, ({ role }) => role)].flatMap(([role, parts]) => {
    const reserved = sumOf(parts.map((part) => min(part.reserved, part.resources)));
    return heldResources({ ...sumOfHoldings(parts), role, reserved }).map(inBothForms);
  });
