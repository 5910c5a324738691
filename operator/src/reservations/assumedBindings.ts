import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { formatResources } from '../../../common/schema/quantity.ts';
import { Channel } from '../runtime/controller.ts';
import type { World } from '../runtime/world.ts';
import type { Binding } from './binding.ts';
import { missingInStatus } from './missingAgents.ts';
import { isMadeByOperation } from './operationRecords.ts';

/**
 * The cached Reservations, with the bindings that the cache does not show yet. A binding takes effect
 * when it is decided, because otherwise a task could take its room during the write.
 */
export class AssumedBindings {
  /** Sends the name of a Reservation that was bound outside of its controller, which must write that. */
  readonly unwritten = new Channel();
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
    if (this.#known?.of !== of) this.#known = { of, all: of.map((each) => this.of(each)) };
    return this.#known.all;
  }

  of(cached: ReservationObject): ReservationObject {
    return this.#assumed.get(cached) ?? cached;
  }

  /** `FrameworkReservations` assumes the objects of operations, unless they have lost their agent. */
  assume(cached: ReservationObject, { agents, resources, missing }: Binding): void {
    if (isMadeByOperation(cached) && cached.status?.agents?.length !== 0) return;
    const bound = { agents: [...agents], resources: formatResources(resources) };
    const status = { ...cached.status, ...bound, missing: missingInStatus(missing) };
    this.#assumed.set(cached, { ...cached, status });
    this.#known = undefined;
  }
}
