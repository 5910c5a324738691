import { memoizeByRows } from '../../../common/model/changedRows.ts';
import { equalJson } from '../../../common/model/hash.ts';
import { rolePath } from '../../../common/model/ids.ts';
import { entryOf } from '../../../common/model/memo.ts';
import { add, isEmpty, type Resources, subtract } from '../../../common/model/resources.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import type { AgentReservation } from '../allocator/types.ts';
import { objectName } from '../runtime/objectIndex.ts';
import { amountsOf } from './binding.ts';
import { reservesResources } from './operationRecords.ts';
import { isVolume, sourcesOf, volumeSize } from './volumeObjects.ts';

export type Reserved = ReadonlyMap<string, readonly AgentReservation[]>;

/**
 * Reservations on each agent, for the allocator. Resources of refinements and volumes are not
 * counted for their parents. The result stays the same object until a binding changes, so a new
 * Reservation or the write of a status does not make its readers start again.
 */
export const reservedByAgent = memoizeByRows<ReservationObject, Reserved>(
  objectName,
  (all) => groupByAgent(all.filter((each) => agentsOf(each).length > 0)),
  (former, changes, all) => {
    const moved = changes.filter(([before, now]) => !isSameBinding(before, now));
    const agents = new Set(moved.flat().flatMap(agentsOf));
    if (agents.size === 0) return former;
    const isConcerned = (each: ReservationObject) =>
      each.status?.agents?.some((name) => agents.has(name)) && reservesResources(each);
    const regrouped = groupByAgent(all.filter(isConcerned));
    const next = new Map(former);
    for (const agent of agents) {
      const here = regrouped.get(agent);
      // Its first reservation gives an agent its place in the map.
      if (!here || here[0]?.reservationId !== former.get(agent)?.[0]?.reservationId)
        return undefined;
      next.set(agent, here);
    }
    return next;
  },
);

const agentsOf = (reservation: ReservationObject | undefined): readonly string[] =>
  (reservation && reservesResources(reservation) && reservation.status?.agents) || [];

const bindingOf = (reservation: ReservationObject | undefined) => [
  agentsOf(reservation),
  reservation?.spec,
  reservation?.status?.resources,
];

const isSameBinding = (left: ReservationObject | undefined, right: ReservationObject): boolean =>
  equalJson(bindingOf(left), bindingOf(right));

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
