import type { VectorColumn } from './columns.ts';
import type { Draft } from './draft.ts';
import type { Ledger } from './ledger.ts';
import type { PoolSums, Scope } from './poolTable.ts';

/** Cuts a draft down to what the quotas of the cluster and of the agent's pool allow. */
export class QuotaCaps {
  /** The result of `readGuaranteeRoom`. */
  readonly guaranteeRoom: VectorColumn;
  readonly #ledger: Ledger;
  readonly #draft: Draft;
  readonly #room: VectorColumn;
  readonly #held: VectorColumn;
  readonly #granted: VectorColumn;
  readonly #poolGuaranteeRoom: VectorColumn;
  readonly #nothing: VectorColumn;

  constructor(ledger: Ledger, draft: Draft) {
    this.#ledger = ledger;
    this.#draft = draft;
    this.guaranteeRoom = ledger.space.column();
    this.#room = ledger.space.column();
    this.#held = ledger.space.column();
    this.#granted = ledger.space.column();
    this.#poolGuaranteeRoom = ledger.space.column();
    this.#nothing = ledger.space.column();
  }

  /**
   * Reads a role's guarantee room in the cluster or the pool, the larger one. False if it has none.
   */
  readGuaranteeRoom(role: number, pool: Scope | undefined): boolean {
    const { quota, space } = this.#ledger;
    const guaranteeRoom = this.guaranteeRoom.data;
    const inPool = this.#poolGuaranteeRoom.data;
    const hasGuaranteeRoom = quota.guaranteeRoom(role, guaranteeRoom, this.#held.data);
    if (pool?.quota.guaranteeRoom(role, inPool, this.#held.data) !== true) return hasGuaranteeRoom;
    for (let k = 0; k < space.stride; k++)
      guaranteeRoom[k] = Math.max(guaranteeRoom[k] as number, inPool[k] as number);
    return true;
  }

  /**
   * Caps the draft at the guarantee room, plus any extra resources that limits and other roles'
   * guarantees allow. Returns false if the draft has nothing for the guarantee.
   */
  toGuarantee(client: number, agent: number): boolean {
    const ledger = this.#ledger;
    const { clients, quota, space, tiers } = ledger;
    const draft = this.#draft;
    const pool = ledger.pools.of(agent);
    if (pool?.quota.isSet) this.#toGuaranteeInPool(pool, client, agent);
    this.toPoolBounds(client, agent);
    const role = clients.role[client] as number;
    const granted = this.#granted.data;
    const room = this.#room.data;
    const guaranteeRoom = this.guaranteeRoom.data;
    quota.hardRoom(role, room);
    tiers.narrow(role, clients.tiers[client] as number, room);
    let isAny = false;
    for (let k = 0; k < space.stride; k++) {
      granted[k] = Math.min(
        draft.open.data[k] as number,
        guaranteeRoom[k] as number,
        room[k] as number,
      );
      if ((granted[k] as number) > 0) isAny = true;
    }
    // An indivisible disk counts as granted only if it fits entirely within the unmet guarantee.
    if (draft.pieces.count > 1 && draft.grantVolumes(guaranteeRoom, room, granted)) isAny = true;
    if (isAny) this.#toGrantedAndSpare(ledger, client, agent);
    return isAny;
  }

  /** What a role takes under a guarantee of the cluster must leave the pool's guarantees alone. */
  #toGuaranteeInPool(pool: Scope, client: number, agent: number): void {
    const { clients, space } = this.#ledger;
    const granted = this.#granted.data;
    pool.quota.hardRoom(clients.role[client] as number, granted);
    for (let k = 0; k < space.stride; k++)
      granted[k] = Math.min(granted[k] as number, this.#poolGuaranteeRoom.data[k] as number);
    this.#toGrantedAndSpare(pool, client, agent);
  }

  /** Caps the draft at `#granted` plus the amount that limits and other roles' guarantees leave. */
  #toGrantedAndSpare(scope: Scope, client: number, agent: number): void {
    const { clients, space } = this.#ledger;
    const granted = this.#granted.data;
    const room = this.#room.data;
    const held = this.#held.data;
    const role = clients.role[client] as number;
    scope.quota.roomBesideGuarantees(role, clients.borrows(client), room, held);
    this.#headroomLeft(scope, client, agent, granted, held);
    for (let k = 0; k < space.stride; k++) {
      const beside = Math.max(0, (room[k] as number) - (granted[k] as number));
      room[k] = (granted[k] as number) + Math.min(beside, held[k] as number);
    }
    this.#draft.cap(room);
  }

  /** Caps the draft at the limits of the tiers that the client's framework uses. */
  toTiers(client: number): void {
    const { clients, tiers, space } = this.#ledger;
    if (tiers.limited.size === 0) return;
    const role = clients.role[client] as number;
    const room = this.#room.data;
    room.fill(Number.POSITIVE_INFINITY, 0, space.stride);
    tiers.narrow(role, clients.tiers[client] as number, room);
    this.#draft.cap(room);
    room.fill(Number.POSITIVE_INFINITY, 0, space.stride);
    tiers.narrowLent(role, room);
    this.#draft.capRevocable(room);
  }

  /** Caps the draft at what the limits leave beside the quota that is promised. */
  toPromises(client: number, pool: PoolSums | undefined): void {
    const { promises } = this.#ledger;
    if (promises.isEmpty) return;
    const unreserved = this.#room.data.fill(Number.POSITIVE_INFINITY);
    const revocable = this.#held.data.fill(Number.POSITIVE_INFINITY);
    promises.narrow(client, pool, { unreserved, revocable });
    this.#draft.cap(unreserved);
    this.#draft.capRevocable(revocable);
  }

  /** Caps the draft at the amount allowed by limits and by other roles' guarantees below them. */
  toLimits(scope: Scope | undefined, client: number): void {
    if (scope === undefined || scope.quota.limited.size === 0) return;
    const { clients } = this.#ledger;
    const room = this.#room.data;
    const role = clients.role[client] as number;
    scope.quota.roomBesideGuarantees(role, clients.borrows(client), room, this.#held.data);
    this.#draft.cap(room);
  }

  /** Caps the draft at the free capacity of the agent's group that guarantees do not keep. */
  toHeadroom(scope: Scope | undefined, client: number, agent: number): void {
    if (scope === undefined || scope.quota.guaranteed.size === 0) return;
    this.#headroomLeft(scope, client, agent, this.#nothing.data, this.#room.data);
    this.#draft.cap(this.#room.data);
  }

  /** Caps the draft at what the guarantees of all pools leave in the cluster. */
  toPoolBounds(client: number, agent: number): void {
    const { clients, headroom, pools, poolBounds } = this.#ledger;
    if (!pools.hasGuarantees) return;
    const most = poolBounds.of(clients.role[client] as number, {
      borrows: clients.borrows(client),
      pool: pools.of(agent),
      row: headroom.rowOf(agent),
    });
    if (most !== undefined) this.#draft.cap(most);
  }

  /** Computes how much the guarantees of other roles leave to the client beyond `granted`. */
  #headroomLeft(
    { quota, headroom }: Scope,
    client: number,
    agent: number,
    granted: Float64Array,
    into: Float64Array,
  ): void {
    const { clients } = this.#ledger;
    const role = clients.role[client] as number;
    quota.heldFrom(role, clients.borrows(client), granted, into);
    if (headroom.isUntainted(agent)) quota.addPending(role, into);
    headroom.leftIn(headroom.rowOf(agent), granted, into);
  }
}
