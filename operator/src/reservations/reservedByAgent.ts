import { rolePath } from '../../../common/model/ids.ts';
import { add, isEmpty, type Resources, subtract } from '../../../common/model/resources.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../common/schema/quantity.ts';
import type { AgentReservation } from '../allocator/types.ts';
import { reservesResources } from './operationRecords.ts';
import { isVolume, sourcesOf, volumeSize } from './volumeObjects.ts';

/**
 * Reservations on each agent, for the allocator. Resources of refinements and volumes are not
 * counted for their parents.
 */
export function reservedByAgent(
  reservations: readonly ReservationObject[],
): ReadonlyMap<string, readonly AgentReservation[]> {
  const listed = reservations.filter(reservesResources);
  const parted = takenOutOf(listed);
  const byAgent = new Map<string, AgentReservation[]>();
  for (const reservation of listed) {
    const { metadata, spec, status } = reservation;
    for (const agent of status?.agents ?? []) {
      const taken = parted.get(keyOf(metadata.name, agent)) ?? {};
      const resources = subtract(boundAmounts(reservation), taken);
      if (isEmpty(resources)) continue;
      const list = byAgent.get(agent) ?? [];
      list.push({
        role: rolePath(spec.role),
        resources,
        reservationId: metadata.name,
        ...(spec.volume === undefined ? {} : { volume: { shared: spec.volume.shared === true } }),
      });
      byAgent.set(agent, list);
    }
  }
  return byAgent;
}

const byList = new WeakMap<readonly ReservationObject[], ReturnType<typeof reservedByAgent>>();

/** Like `reservedByAgent`, but computed once for each list of an object cache. */
export function reservedIn(list: readonly ReservationObject[]): ReturnType<typeof reservedByAgent> {
  const reserved = byList.get(list) ?? reservedByAgent(list);
  byList.set(list, reserved);
  return reserved;
}

/**
 * Returns a function that computes `reservedByAgent` for the current reservations. The result is
 * cached until they change.
 */
export function reservedNow(
  current: () => ReadonlyMap<string, ReservationObject>,
): () => ReadonlyMap<string, readonly AgentReservation[]> {
  let known: { readonly of: unknown; readonly map: ReturnType<typeof reservedByAgent> } | undefined;
  return () => {
    const of = current();
    if (known?.of !== of) known = { of, map: reservedByAgent([...of.values()]) };
    return known.map;
  };
}

const keyOf = (reservation: string, agent: string): string => `${reservation}\n${agent}`;

/** Resources that refinements and volumes take from each reservation on each agent. */
function takenOutOf(reservations: readonly ReservationObject[]): ReadonlyMap<string, Resources> {
  const taken = new Map<string, Resources>();
  const take = (reservation: string, agent: string, amounts: Resources): void => {
    const key = keyOf(reservation, agent);
    taken.set(key, add(taken.get(key) ?? {}, amounts));
  };
  for (const object of reservations) {
    for (const agent of object.status?.agents ?? []) {
      if (isVolume(object))
        for (const { reservation, bytes } of sourcesOf(object))
          take(reservation, agent, { disk: bytes });
      else if (object.spec.parent !== undefined)
        take(object.spec.parent, agent, boundAmounts(object));
    }
  }
  return taken;
}

const boundAmounts = (reservation: ReservationObject): Resources =>
  isVolume(reservation)
    ? volumeSize(reservation)
    : parseResources(reservation.status?.resources ?? reservation.spec.resources);
