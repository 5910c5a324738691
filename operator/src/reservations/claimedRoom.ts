import { add, type Resources, subtract } from '../../../common/model/resources.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { amountsOf } from './binding.ts';
import { isMadeByOperation } from './operationRecords.ts';
import { isVolume, sourcesOf } from './volumeObjects.ts';

/**
 * The resources that reservations already hold, by their status. While bindings are decided one
 * after the other, this keeps a reservation from taking the resources of one that comes later.
 */
export class ClaimedRoom {
  readonly #claimed = new Map<string, Resources>();
  readonly #names: ReadonlySet<string>;

  constructor(reservations: readonly ReservationObject[]) {
    this.#names = new Set(reservations.map(({ metadata }) => metadata.name));
    for (const reservation of reservations) this.#change(reservation, add);
  }

  /** Returns the claims on a parent reservation, or without `parent` on unreserved capacity. */
  on(agent: string, parent: string | undefined): Resources {
    return this.#claimed.get(keyOf(agent, parent)) ?? {};
  }

  /** Removes the claims of the reservation whose binding is decided next. */
  release(reservation: ReservationObject): void {
    this.#change(reservation, subtract);
  }

  #change(reservation: ReservationObject, combine: typeof add): void {
    const parts = isVolume(reservation)
      ? sourcesOf(reservation).map((source) => ({
          parent: this.#names.has(source.reservation) ? source.reservation : undefined,
          amounts: { disk: source.bytes },
        }))
      : [{ parent: reservation.spec.parent, amounts: amountsOf(reservation).held }];
    for (const agent of heldAgents(reservation))
      for (const { parent, amounts } of parts)
        this.#claimed.set(keyOf(agent, parent), combine(this.on(agent, parent), amounts));
  }
}

const keyOf = (agent: string, parent?: string): string => (parent ? `${agent}\n${parent}` : agent);

/** A framework's reservation holds its resources from the ACCEPT on, before it has a status. */
function heldAgents(reservation: ReservationObject): readonly string[] {
  const { spec, status } = reservation;
  if (status?.agents !== undefined) return status.agents;
  return spec.agent !== undefined && isMadeByOperation(reservation) ? [spec.agent] : [];
}
