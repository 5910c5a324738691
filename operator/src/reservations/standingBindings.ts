import { fits, max, type Resources } from '../../../common/model/resources.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { amountsOf, type BindAgent, type Binding, isExpired } from './binding.ts';
import { isVolume, sourcesOf } from './volumeObjects.ts';

/** Returns the binding that was last decided for this version of a reservation. */
export type FormerBinding = (reservation: ReservationObject) => Binding | undefined;

/**
 * Returns the former bindings that compete for no free capacity, so that a decision need not search
 * for them again. Such a reservation has all that it wants, or is larger than every agent.
 * Refinements, volumes and what they are taken from depend on each other, so none of them stands.
 * Does not: notice that an agent has shrunk, is down or has other labels. The next refresh does.
 */
export function standingBindings(
  reservations: readonly ReservationObject[],
  { agents, nowMs }: { readonly agents: ReadonlyMap<string, BindAgent>; readonly nowMs: number },
  formerOf: FormerBinding | undefined,
): Map<string, Binding> {
  const largest = agents.values().reduce<Resources>((most, { total }) => max(most, total), {});
  const stands = (reservation: ReservationObject, former: Binding): boolean =>
    former.reason === 'Bound'
      ? former.missing.length === 0 && former.agents.every((name) => agents.has(name))
      : former.reason === 'LargerThanAgents' &&
        former.agents.length === 0 &&
        !fits(amountsOf(reservation).least, largest);
  const standing = new Map<string, Binding>();
  const sources: string[] = [];
  for (const reservation of reservations) {
    const { metadata, spec } = reservation;
    if (spec.parent !== undefined) sources.push(spec.parent);
    if (isVolume(reservation)) sources.push(...sourcesOf(reservation).map((of) => of.reservation));
    else if (spec.parent === undefined && !isExpired(reservation, nowMs)) {
      const former = formerOf?.(reservation);
      if (former && stands(reservation, former)) standing.set(metadata.name, former);
    }
  }
  for (const name of sources) standing.delete(name);
  return standing;
}
