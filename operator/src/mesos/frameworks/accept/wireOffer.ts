import { type FrameworkId, rolePath } from '../../../../../common/model/ids.ts';
import { POOL_ATTRIBUTE } from '../../../../../common/model/pools.ts';
import type { Node } from '../../../../../common/schema/kubeObjects.ts';
import type {
  WireInverseOffer,
  WireOffer,
  WireUnavailability,
  WireUrl,
} from '../../../../../common/schema/mesos/event.ts';
import type { MesosCapability } from '../../../../../common/schema/mesos/framework.ts';
import {
  type OfferedAmounts,
  resourcesToMesos,
  type WireReservation,
} from '../../../../../common/schema/mesos/resource.ts';
import type { ReservationObject } from '../../../../../common/schema/mezzoKinds.ts';
import type { InverseOffer } from '../../../allocator/inverseOfferBook.ts';
import type { Unavailability } from '../../../allocator/offerBook.ts';
import type { Offer } from '../../../offers/types.ts';
import { stackOf } from '../../../reservations/planOperation.ts';

/** Port and path where old clients expect a Mesos agent. */
export const DEFAULT_AGENT_PORT = 5051;
const AGENT_PATH = '/slave(1)';
const NANOS_PER_MS = 1_000_000;

/** Additional data needed to build an offer's wire form. */
export interface OfferSurroundings {
  readonly node: Node | undefined;
  /** Reservations by name. */
  readonly reservations: ReadonlyMap<string, ReservationObject>;
  /** Port of the agent's HTTP endpoints for old clients. */
  readonly agentPort: number | undefined;
  /** Custom executors of the framework that run on the agent. */
  readonly executors: readonly string[];
}

/** The wire form of an offer; the fields depend on the framework's capabilities. */
export function wireOffer(
  offer: Offer,
  framework: FrameworkId,
  capabilities: ReadonlySet<MesosCapability>,
  { node, reservations, agentPort, executors }: OfferSurroundings,
): WireOffer {
  const multiRole = capabilities.has('MULTI_ROLE');
  const hostname = hostnameOf(offer.agent, node);
  return {
    id: { value: offer.id },
    framework_id: { value: framework },
    agent_id: { value: offer.agent },
    hostname,
    url: urlOf(hostname, node, agentPort),
    resources: resourcesToMesos(
      { ...offer, reserved: reservedOf(offer, reservations) },
      { allocationInfo: multiRole, reservations: capabilities.has('RESERVATION_REFINEMENT') },
    ),
    ...attributesOf(node),
    ...(executors.length === 0 ? {} : { executor_ids: executors.map((value) => ({ value })) }),
    ...(multiRole ? { allocation_info: { role: offer.role } } : {}),
    ...(offer.unavailability === undefined
      ? {}
      : { unavailability: wireUnavailability(offer.unavailability) }),
    ...domainOf(node),
  };
}

function reservedOf(
  { reservedBy, reserved, role }: Offer,
  reservations: OfferSurroundings['reservations'],
): OfferedAmounts['reserved'] {
  const parts = reservedBy ?? [{ role, resources: reserved, reservationId: '' }];
  return parts.map((part) => {
    const volume = reservations.get(part.reservationId)?.spec.volume;
    return {
      resources: part.resources,
      levels: levelsOf(part, reservations),
      ...(volume === undefined ? {} : { volume: { ...volume, shared: volume.shared === true } }),
    };
  });
}

/**
 * Returns the reservation levels. All reservations are dynamic, but a reservation whose object is
 * gone is reported as static.
 */
function levelsOf(
  { reservationId, role }: { readonly reservationId: string; readonly role: string },
  reservations: OfferSurroundings['reservations'],
): readonly WireReservation[] {
  const levels = stackOf(reservationId, reservations).map((level): WireReservation => {
    const named = Object.entries(level.labels ?? {}).map(([key, value]) => ({ key, value }));
    return {
      type: 'DYNAMIC',
      role: level.role,
      ...(level.principal === undefined ? {} : { principal: level.principal }),
      ...(named.length === 0 ? {} : { labels: { labels: named } }),
    };
  });
  return levels.length === 0 ? [{ type: 'STATIC', role }] : levels;
}

/** The wire form of an inverse offer. One for maintenance has no resources, as in Mesos. */
export function wireInverseOffer(
  offer: InverseOffer,
  framework: FrameworkId,
  { node, agentPort }: Omit<OfferSurroundings, 'reservations' | 'executors'>,
): WireInverseOffer {
  return {
    id: { value: offer.id },
    framework_id: { value: framework },
    agent_id: { value: offer.agent },
    url: urlOf(hostnameOf(offer.agent, node), node, agentPort),
    unavailability: wireUnavailability(offer.unavailability),
    ...(offer.resources && {
      resources: resourcesToMesos(
        { role: rolePath('*'), resources: offer.resources, revocable: {}, reserved: [] },
        { allocationInfo: false, reservations: true },
      ),
    }),
  };
}

function urlOf(
  hostname: string,
  node: Node | undefined,
  port: number = DEFAULT_AGENT_PORT,
): WireUrl {
  const address = { hostname, ip: ipOf(node), port };
  return { scheme: 'http', address, path: AGENT_PATH };
}

function wireUnavailability({ startMs, durationMs }: Unavailability): WireUnavailability {
  return {
    start: { nanoseconds: startMs * NANOS_PER_MS },
    ...(Number.isFinite(durationMs)
      ? { duration: { nanoseconds: durationMs * NANOS_PER_MS } }
      : {}),
  };
}

/**
 * Matches Kubernetes's own labels, which do not become attributes. Region and zone are reported as
 * the domain.
 */
const KUBERNETES_OWN = /(^|\.)(kubernetes|k8s)\.io\//;
/** The exceptions: a framework needs them to choose an image or a size. */
const SHOWN = new Set(['kubernetes.io/arch', 'node.kubernetes.io/instance-type']);

function attributesOf(node: Node | undefined): Pick<WireOffer, 'attributes'> {
  const labels = Object.entries(node?.metadata.labels ?? {}).filter(
    ([name]) => SHOWN.has(name) || (!KUBERNETES_OWN.test(name) && name !== POOL_ATTRIBUTE),
  );
  if (node?.status?.pool !== undefined) labels.push([POOL_ATTRIBUTE, node.status.pool.name]);
  if (labels.length === 0) return {};
  return {
    attributes: labels
      .toSorted(([left], [right]) => (left < right ? -1 : 1))
      .map(([name, value]) => ({ name, type: 'TEXT', text: { value } })),
  };
}

function domainOf(node: Node | undefined): Pick<WireOffer, 'domain'> {
  const region = node?.metadata.labels?.['topology.kubernetes.io/region'];
  const zone = node?.metadata.labels?.['topology.kubernetes.io/zone'];
  if (region === undefined || zone === undefined) return {};
  return { domain: { fault_domain: { region: { name: region }, zone: { name: zone } } } };
}

/** Some clients require an address, so one is always set. */
const NO_ADDRESS = '0.0.0.0';

export function ipOf(node: Node | undefined): string {
  return addressOf(node, 'InternalIP') ?? addressOf(node, 'ExternalIP') ?? NO_ADDRESS;
}

export function hostnameOf(agent: string, node: Node | undefined): string {
  return addressOf(node, 'Hostname') ?? addressOf(node, 'InternalDNS') ?? agent;
}

function addressOf(node: Node | undefined, type: string): string | undefined {
  return node?.status?.addresses?.find((address) => address.type === type)?.address;
}
