import { memoizeByRows, type RowChange } from '../../../common/model/changedRows.ts';
import { add, type Resources, subtract } from '../../../common/model/resources.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { objectName } from '../runtime/objectIndex.ts';
import { amountsOf } from './binding.ts';
import { isMadeByOperation } from './operationRecords.ts';
import { isVolume, sourcesOf } from './volumeObjects.ts';

/**
 * The resources that reservations already hold, by their status. While bindings are decided one
 * after the other, this keeps a reservation from taking the resources of one that comes later.
 */
export class ChargedRoom {
  readonly #charged: Charges;
  readonly #byName: Names;

  constructor(reservations: readonly ReservationObject[], byName: Names) {
    this.#byName = byName;
    this.#charged = new Map(chargesBesideVolumes(reservations));
    for (const volume of reservations.filter(isVolume)) change(this.#charged, volume, add, byName);
  }

  /** Returns the charges on a parent reservation, or without `parent` on unreserved capacity. */
  on(agent: string, parent: string | undefined): Resources {
    return this.#charged.get(keyOf(agent, parent)) ?? {};
  }

  /** Removes the charges of the reservation whose binding is decided next. */
  release(reservation: ReservationObject): void {
    change(this.#charged, reservation, subtract, this.#byName);
  }
}

type Charges = Map<string, Resources>;
type Names = Pick<ReadonlySet<string>, 'has'>;

/**
 * The charges of a volume depend on which other reservations exist, so they are not carried over.
 */
const chargesBesideVolumes = memoizeByRows<ReservationObject, Charges>(
  objectName,
  (all) =>
    withChanges(
      new Map(),
      all.map((each) => [undefined, each]),
    ),
  withChanges,
);

function withChanges(former: Charges, changes: readonly RowChange<ReservationObject>[]): Charges {
  const charges = new Map(former);
  for (const [before, now] of changes) {
    if (before && !isVolume(before)) change(charges, before, subtract);
    if (!isVolume(now)) change(charges, now, add);
  }
  return charges;
}

function change(
  charges: Charges,
  reservation: ReservationObject,
  combine: typeof add,
  names?: Names,
): void {
  const parts = isVolume(reservation)
    ? sourcesOf(reservation).map((source) => ({
        parent: names?.has(source.reservation) ? source.reservation : undefined,
        amounts: { disk: source.bytes },
      }))
    : [{ parent: reservation.spec.parent, amounts: amountsOf(reservation).held }];
  for (const agent of heldAgents(reservation))
    for (const { parent, amounts } of parts) {
      const key = keyOf(agent, parent);
      charges.set(key, combine(charges.get(key) ?? {}, amounts));
    }
}

const keyOf = (agent: string, parent?: string): string => (parent ? `${agent}\n${parent}` : agent);

/** A framework's reservation holds its resources from the ACCEPT on, before it has a status. */
function heldAgents(reservation: ReservationObject): readonly string[] {
  const { spec, status } = reservation;
  if (status?.agents !== undefined) return status.agents;
  return spec.agent !== undefined && isMadeByOperation(reservation) ? [spec.agent] : [];
}
