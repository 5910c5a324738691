import { equalJson } from '../../../common/model/hash.ts';
import { entryOf } from '../../../common/model/memo.ts';
import { equal } from '../../../common/model/resources.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { formatResources } from '../../../common/schema/quantity.ts';
import type { CacheEvent } from '../runtime/cache.ts';
import { Channel, isSpecChange } from '../runtime/controller.ts';
import type { World } from '../runtime/world.ts';
import { amountsOf, type Binding, isBindable } from './binding.ts';
import { missingInStatus } from './missingAgents.ts';
import { isMadeByOperation } from './operationRecords.ts';

/** The bindings that were decided at one moment, by name. It leaves out those that stand. */
export type Decision = ReadonlyMap<string, Binding>;

/**
 * The cached Reservations, with the bindings that the cache does not show yet. A binding takes effect
 * when it is decided, because otherwise a task could take its room during the write.
 */
export class AssumedBindings {
  /** Sends the name of a Reservation whose status the controller must write. */
  readonly unwritten = new Channel();
  /** The decision that was adopted last. */
  latest: Decision = new Map();
  readonly #cache: World['reservations'];
  /**
   * The key is the version from which the binding was decided. The write is conditional on it, so
   * the next version either has the binding, or makes the write fail.
   */
  readonly #assumed = new WeakMap<ReservationObject, ReservationObject>();
  /** The key is the metadata, which a cached version shares with its assumed copy. */
  readonly #decided = new WeakMap<ReservationObject['metadata'], Binding>();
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

  /** Returns the binding that was last decided for this version of a Reservation. */
  readonly formerOf = ({ metadata }: ReservationObject): Binding | undefined =>
    this.#decided.get(metadata);

  /** Puts the bindings into effect, and then has the new ones written. Returns true if one has changed. */
  adopt(decision: Decision): boolean {
    const before = this.list();
    const unwritten: string[] = [];
    for (const [name, binding] of decision) {
      const cached = this.#cache.get({ name });
      if (cached === undefined || this.#cache.isUnreadable({ name })) continue;
      const former = this.formerOf(cached);
      const isMoved = former !== binding && !hasRoomOf(this.of(cached), binding);
      const isSameReason = former?.reason === binding.reason;
      if (isMoved) this.#assume(cached, binding);
      if (isMoved || !(isSameReason || isAsBound(cached, binding))) unwritten.push(name);
      this.#decided.set(cached.metadata, binding);
    }
    this.latest = decision;
    for (const name of unwritten) this.unwritten.send(name);
    return this.list() !== before;
  }

  /**
   * Passes the binding on to a new version that agrees with it, as the version does that its write
   * has made. Returns false if the new version needs a decision of its own.
   */
  passOn(event: CacheEvent<ReservationObject>): boolean {
    const binding = event.kind === 'modified' && this.formerOf(event.previous);
    if (!binding || isSpecChange(event) || !isBindable(event.object)) return false;
    if (!isAsBound(event.object, binding)) return false;
    entryOf(this.#decided, event.object.metadata, () => binding);
    return true;
  }

  /** `FrameworkReservations` assumes the objects of operations, unless they have lost their agent. */
  #assume(cached: ReservationObject, { agents, resources, missing }: Binding): void {
    if (isMadeByOperation(cached) && cached.status?.agents?.length !== 0) return;
    const bound = { agents: [...agents], resources: formatResources(resources) };
    const status = { ...cached.status, ...bound, missing: missingInStatus(missing) };
    this.#assumed.set(cached, { ...cached, status });
    this.#known = undefined;
  }
}

const hasRoomOf = (reservation: ReservationObject, { agents, resources }: Binding): boolean =>
  reservation.status?.resources !== undefined &&
  equalJson(reservation.status.agents, agents) &&
  equal(amountsOf(reservation).held, resources);

/** True when the status matches the binding for the current spec. */
function isAsBound(reservation: ReservationObject, binding: Binding): boolean {
  const { metadata, status } = reservation;
  return (
    status?.observedGeneration === metadata.generation &&
    hasRoomOf(reservation, binding) &&
    [binding.reason, 'RoleNotFound', 'AwaitingQuota'].includes(
      status?.conditions?.find((condition) => condition.type === 'Ready')?.reason ?? '',
    )
  );
}
