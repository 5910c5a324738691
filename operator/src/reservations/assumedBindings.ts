import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { formatResources } from '../../../common/schema/quantity.ts';
import type { World } from '../runtime/world.ts';
import type { Binding } from './binding.ts';
import { isMadeByOperation } from './operationRecords.ts';

/**
 * The cached Reservations, with the bindings that the cache does not show yet. A binding takes effect
 * when it is decided, because otherwise a task could take its room during the write.
 */
export class AssumedBindings {
  readonly #cache: World['reservations'];
  /**
   * The key is the version from which the binding was decided. The write is conditional on it, so
   * the next version either has the binding, or makes the write fail.
   */
  readonly #assumed = new WeakMap<ReservationObject, ReservationObject>();
  #known: Record<'of' | 'all', readonly ReservationObject[]> | undefined;

  constructor({ reservations }: Pick<World, 'reservations'>) {
    this.#cache = reservations;
  }

  /** The result is the same array until a Reservation changes. */
  list(): readonly ReservationObject[] {
    const of = this.#cache.list();
    if (this.#known?.of !== of)
      this.#known = { of, all: of.map((each) => this.#assumed.get(each) ?? each) };
    return this.#known.all;
  }

  /** Skips the objects of operations, which `FrameworkReservations` assumes from the ACCEPT on. */
  assume(cached: ReservationObject, { agents, resources }: Binding): void {
    const status = { ...cached.status, agents: [...agents], resources: formatResources(resources) };
    if (isMadeByOperation(cached)) return;
    this.#assumed.set(cached, { ...cached, status });
    this.#known = undefined;
  }
}
