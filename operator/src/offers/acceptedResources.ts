import {
  add,
  fits,
  isEmpty,
  min,
  type Resources,
  resourcesOf,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import type { OutstandingOffer, ReservedPart } from '../allocator/offerBook.ts';
import type { Offered } from '../reservations/planOperation.ts';
import type { LaunchRequest } from './types.ts';

export type Reservations = () => ReadonlyMap<string, ReservationObject>;

/** The resources of a launch. */
type LaunchResources = Pick<LaunchRequest, 'resources' | 'revocable' | 'volumes'>;

/** The remaining resources of accepted offers while their operations are applied in order. */
export class AcceptedResources {
  revocable: Resources;
  readonly #reservations: Reservations;
  #unreserved: Resources;
  #plain: readonly ReservedPart[] = [];
  #volumes: readonly ReservedPart[] = [];
  #shared: readonly ReservedPart[] = [];

  constructor(offers: readonly OutstandingOffer[], reservations: Reservations) {
    this.#reservations = reservations;
    this.#unreserved = sumOf(offers.map((offer) => subtract(offer.resources, offer.reserved)));
    this.#setParts(offers.flatMap((offer) => offer.reservedBy ?? withoutName(offer)));
    this.revocable = sumOf(offers.map((offer) => offer.revocable));
  }

  /** Reserved and unreserved resources, without shared volumes. */
  get resources(): Resources {
    return sumOf([this.#unreserved, resourcesOf(this.#plain), resourcesOf(this.#volumes)]);
  }

  get forReservations(): Offered {
    const parts = [...this.#plain, ...this.#volumes, ...this.#shared];
    return { unreserved: this.#unreserved, parts };
  }

  /** Replaces the remaining resources after an operation on reservations. */
  replace(offered: Offered): void {
    this.#unreserved = offered.unreserved;
    this.#setParts(offered.parts);
  }

  /** True if the offers contain the volumes and the amounts that the launch needs. */
  holds(wanted: LaunchResources): boolean {
    const here = new Set([...this.#volumes, ...this.#shared].map((part) => part.reservationId));
    if (wanted.volumes?.some((name) => !here.has(name))) return false;
    const plain = subtract(wanted.resources, resourcesOf(this.#ownVolumes(wanted)));
    const open = add(this.#unreserved, resourcesOf(this.#plain));
    return fits(plain, open) && fits(wanted.revocable, this.revocable);
  }

  /**
   * Takes a task's resources from the offers. Returns the part that comes from reservations and
   * volumes.
   */
  take(wanted: LaunchResources): Resources {
    const own = this.#ownVolumes(wanted);
    const plain = subtract(wanted.resources, resourcesOf(own));
    const reserved = min(plain, resourcesOf(this.#plain));
    let open = reserved;
    this.#plain = this.#plain.flatMap((part) => {
      const amount = min(open, part.resources);
      open = subtract(open, amount);
      const rest = subtract(part.resources, amount);
      return isEmpty(rest) ? [] : [{ ...part, resources: rest }];
    });
    this.#volumes = this.#volumes.filter((part) => !own.includes(part));
    this.#unreserved = subtract(this.#unreserved, subtract(plain, reserved));
    this.revocable = subtract(this.revocable, wanted.revocable);
    return add(reserved, resourcesOf(own));
  }

  #ownVolumes({ volumes = [] }: LaunchResources): readonly ReservedPart[] {
    return this.#volumes.filter((part) => volumes.includes(part.reservationId));
  }

  #setParts(parts: readonly ReservedPart[]): void {
    const reservations = parts.length === 0 ? undefined : this.#reservations();
    const volumeOf = (part: ReservedPart) => reservations?.get(part.reservationId)?.spec.volume;
    this.#plain = parts.filter((part) => !volumeOf(part));
    this.#volumes = parts.filter((part) => volumeOf(part) && !volumeOf(part)?.shared);
    this.#shared = parts.filter((part) => volumeOf(part)?.shared);
  }
}

function withoutName({ role, reserved }: OutstandingOffer): readonly ReservedPart[] {
  return isEmpty(reserved) ? [] : [{ role, resources: reserved, reservationId: '' }];
}
