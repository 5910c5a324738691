import { fits, max, type Resources } from '../../../common/model/resources.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { amountsOf, type BindAgent, type Binding, isExpired } from './binding.ts';
import { isVolume, sourcesOf } from './volumeObjects.ts';

/** Returns the binding that was last decided for this version of a reservation. */
export type FormerBinding = (reservation: ReservationObject) => Binding | undefined;

/**
 * Leaves out the reservations whose former bindings *stand*: they compete for no free capacity, so a
 * decision need not search again. Such a reservation has all that it wants, or is larger than every agent.
 * Refinements, volumes and what they are taken from depend on each other, so none of them stands.
 * Does not: notice that an agent has shrunk, is down or has other labels. The next refresh does.
 */
export function withoutStanding(
  reservations: readonly ReservationObject[],
  { agents, nowMs }: { readonly agents: ReadonlyMap<string, BindAgent>; readonly nowMs: number },
  formerOf: FormerBinding | undefined,
): readonly ReservationObject[] {
  const largest = agents.values().reduce<Resources>((most, { total }) => max(most, total), {});
  const holds = (reservation: ReservationObject, former: Binding): boolean =>
    former.reason === 'Bound'
      ? former.missing.length === 0 && former.agents.every((name) => agents.has(name))
      : former.reason === 'LargerThanAgents' &&
        former.agents.length === 0 &&
        !fits(amountsOf(reservation).least, largest);
  const sources = new Set(reservations.filter(isTakenOut).flatMap(sourceNames));
  return reservations.filter((each) => {
    const former = formerOf?.(each);
    const isTied = isTakenOut(each) || sources.has(each.metadata.name);
    return former === undefined || isTied || isExpired(each, nowMs) || !holds(each, former);
  });
}

/** True for a refinement or a volume. */
const isTakenOut = (reservation: ReservationObject): boolean =>
  reservation.spec.parent !== undefined || isVolume(reservation);

const sourceNames = (reservation: ReservationObject): readonly string[] => [
  ...(reservation.spec.parent === undefined ? [] : [reservation.spec.parent]),
  ...(isVolume(reservation) ? sourcesOf(reservation).map((source) => source.reservation) : []),
];
