import { equalJson } from '../../../../common/model/hash.ts';
import { type AgentId, agentId } from '../../../../common/model/ids.ts';
import { lazy, memoize } from '../../../../common/model/memo.ts';
import { poolOf } from '../../../../common/model/pools.ts';
import { fits, NO_RESOURCES, type Resources } from '../../../../common/model/resources.ts';
import type { ReservationObject } from '../../../../common/schema/mezzoKinds.ts';
import type { AgentReservation } from '../../allocator/types.ts';
import { type Limit, type LimitUse, totalChargeOf } from '../../capacity/limits.ts';
import type { QuotaLedger } from '../../capacity/quotaLedger.ts';
import { decideReturn, type ReturnInput } from '../../reservations/decideReturn.ts';
import { Channel } from '../../runtime/controller.ts';
import type { World } from '../../runtime/world.ts';
import type { AgentCache } from './agentCache.ts';

/** The part in effect of each suspended Reservation of one agent, by the Reservation's name. */
type Returned = ReadonlyMap<string, Resources>;

interface Sources extends Pick<ReturnInput, 'frameworks' | 'waitingFor'> {
  readonly world: Pick<World, 'reservations'>;
  readonly reservations: () => ReadonlyMap<string, readonly AgentReservation[]>;
  readonly agentCache: AgentCache;
  readonly limits: LimitUse;
  readonly ledger: () => QuotaLedger;
}

/**
 * The table of suspended Reservations. A Reservation is suspended on an agent from the time when the
 * agent closes until it is open and `decideReturn` has returned everything.
 * A new leader starts from `status.suspended`.
 */
export class Suspensions {
  /** Sends the name of a Reservation whose suspension has changed. */
  readonly changes = new Channel();
  readonly #sources: Sources;
  /** Undefined until the first cycle. */
  #table: Map<string, Returned> | undefined;
  readonly #closed = new Set<string>();

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  on(agent: string): Returned | undefined {
    return (this.#table ?? this.#stored()).get(agent);
  }

  /** Decides one Reservation after the other, so that no two get the same quota. */
  review(): void {
    const { reservations, agentCache, limits } = this.#sources;
    if (this.#table === undefined) {
      this.#table = new Map(this.#stored());
      for (const id of reservations().keys()) agentCache.invalidate(agentId(id));
    }
    const [table, bound] = [this.#table, reservations()];
    const ids = Array.from(new Set([...table.keys(), ...bound.keys()]), agentId).filter(
      (id) => table.has(id) || this.#isClosed(id),
    );
    if (ids.length === 0) return;
    agentCache.update();
    for (const id of ids) this.#suspend(id, bound.get(id) ?? []);
    const reservedIn = this.#reservedOnOpenAgents();
    let ledger = lazy(this.#sources.ledger);
    for (const id of ids)
      for (const reservation of (bound.get(id) ?? []).toSorted(byNearestRole)) {
        const { reservationId: name, resources } = reservation;
        const facts = agentCache.freshRecord(id)?.facts;
        if (facts === undefined || !table.get(id)?.has(name)) continue;
        const input = { ...this.#sources, use: limits, ledger, reservedIn };
        const part = decideReturn(input, facts, reservation);
        const next = new Map(table.get(id)).set(name, part);
        if (!this.#isClosed(id) && fits(resources, part)) next.delete(name);
        if (this.#set(id, next)) ledger = lazy(this.#sources.ledger);
      }
  }

  /** Enters the Reservations of a closed agent, and forgets those that are no longer bound. */
  #suspend(id: AgentId, bound: readonly AgentReservation[]): void {
    const [before, isClosed] = [this.on(id), this.#isClosed(id)];
    const names = bound
      .flatMap(({ reservationId, volume }) => (volume ? [] : reservationId))
      .filter((name) => isClosed || before?.has(name));
    this.#set(id, new Map(names.map((name) => [name, before?.get(name) ?? NO_RESOURCES])));
    if (isClosed !== this.#closed.delete(id)) for (const name of names) this.changes.send(name);
    if (isClosed && names.length > 0) this.#closed.add(id);
  }

  /** Returns true if the entry has changed. */
  #set(id: AgentId, next: Returned): boolean {
    const before = this.on(id) ?? new Map<string, Resources>();
    if (equalJson([...before], [...next])) return false;
    if (next.size === 0) this.#table?.delete(id);
    else this.#table?.set(id, next);
    this.#sources.agentCache.invalidate(id);
    this.#sources.agentCache.freshRecord(id);
    for (const name of [...before.keys(), ...next.keys()])
      if (before.has(name) !== next.has(name)) this.changes.send(name);
    return true;
  }

  #reservedOnOpenAgents(): ReturnInput['reservedIn'] {
    const charges = lazy(() =>
      [...this.#sources.reservations()].flatMap(([name, here]) => {
        const pool = poolOf(this.#agentOf(name)).name;
        return this.#isClosed(name) ? [] : here.map((reservation) => ({ ...reservation, pool }));
      }),
    );
    return memoize((limit: Limit) => totalChargeOf(charges(), limit));
  }

  #isClosed(name: string): boolean {
    return (this.#agentOf(name)?.backing ?? 'none') === 'none';
  }

  #agentOf(name: string) {
    return this.#sources.agentCache.freshRecord(agentId(name))?.facts.agent;
  }

  #stored(): ReadonlyMap<string, Returned> {
    return storedIn(this.#sources.world.reservations.list());
  }
}

/** Tasks are charged to reservations in this order. */
const byNearestRole = (left: AgentReservation, right: AgentReservation): number =>
  right.role.length - left.role.length;

const storedIn = memoize((reservations: readonly ReservationObject[]) => {
  const table = new Map<string, Returned>();
  for (const { metadata, status } of reservations)
    for (const agent of status?.suspended ?? [])
      table.set(agent, new Map(table.get(agent)).set(metadata.name, NO_RESOURCES));
  return table;
});
