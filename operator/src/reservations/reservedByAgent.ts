import { equalJson } from '../../../common/model/hash.ts';
import { rolePath } from '../../../common/model/ids.ts';
import { entryOf, memoize } from '../../../common/model/memo.ts';
import { add, isEmpty, type Resources, subtract } from '../../../common/model/resources.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import type { AgentReservation } from '../allocator/types.ts';
import { amountsOf } from './binding.ts';
import { reservesResources } from './operationRecords.ts';
import { isVolume, sourcesOf, volumeSize } from './volumeObjects.ts';

type Reserved = ReadonlyMap<string, readonly AgentReservation[]>;

let last: { readonly bound: readonly ReservationObject[]; readonly reserved: Reserved } | undefined;

/**
 * Reservations on each agent, for the allocator. Resources of refinements and volumes are not
 * counted for their parents. The result stays the same object until a binding changes, so a new
 * Reservation or the write of a status does not make its readers start again.
 */
export function reservedByAgent(reservations: readonly ReservationObject[]): Reserved {
  const bound = reservations.filter(
    (each) => each.status?.agents?.length && reservesResources(each),
  );
  const known = last?.bound.length === bound.length ? last : undefined;
  const isSame = known?.bound.every((former, at) => isSameBinding(former, bound[at] ?? former));
  last = { bound, reserved: known && isSame ? known.reserved : groupByAgent(bound) };
  return last.reserved;
}

const bindingOf = ({ metadata, spec, status }: ReservationObject) => [
  metadata.name,
  spec,
  status?.agents,
  status?.resources,
];

const isSameBinding = (left: ReservationObject, right: ReservationObject): boolean =>
  left === right || equalJson(bindingOf(left), bindingOf(right));

function groupByAgent(bound: readonly ReservationObject[]): Reserved {
  const parted = takenOutOf(bound);
  const byAgent = new Map<string, AgentReservation[]>();
  for (const reservation of bound) {
    const { metadata, spec, status } = reservation;
    const whole = boundAmounts(reservation);
    for (const agent of status?.agents ?? []) {
      const taken = parted.get(metadata.name)?.get(agent);
      const resources = taken === undefined ? whole : subtract(whole, taken);
      if (isEmpty(resources)) continue;
      entryOf(byAgent, agent, () => []).push({
        role: rolePath(spec.role),
        resources,
        reservationId: metadata.name,
        ...(spec.volume === undefined ? {} : { volume: { shared: spec.volume.shared === true } }),
      });
    }
  }
  return byAgent;
}

/** Like `reservedByAgent`, but reads each list of an object cache only once. */
export const reservedIn = memoize(reservedByAgent);

/** Like `reservedIn`, for Reservations by name. */
export const reservedAmong = memoize((byName: ReadonlyMap<string, ReservationObject>) =>
  reservedByAgent([...byName.values()]),
);

/** Resources that refinements and volumes take, by reservation and agent. */
function takenOutOf(reservations: readonly ReservationObject[]) {
  const taken = new Map<string, Map<string, Resources>>();
  const take = (reservation: string, agent: string, amounts: Resources): void => {
    const byAgent = entryOf(taken, reservation, () => new Map<string, Resources>());
    byAgent.set(agent, add(byAgent.get(agent) ?? {}, amounts));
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
  isVolume(reservation) ? volumeSize(reservation) : amountsOf(reservation).held;
