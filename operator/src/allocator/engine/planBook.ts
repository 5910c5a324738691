import type { AgentId, FrameworkId, RolePath } from '../../../../common/model/ids.ts';
import { add, NO_RESOURCES, type Resources, sumOf } from '../../../../common/model/resources.ts';
import type { AgentReservation, PlannedOffer } from '../types.ts';
import { BucketKind, type BucketSpec } from './agentTable.ts';
import { grownInts, type VectorColumn } from './columns.ts';
import type { Ledger } from './ledger.ts';
import type { Pieces } from './pieces.ts';
import { NONE } from './roleTree.ts';

const NO_RESERVATIONS: readonly AgentReservation[] = [];

/** The grants of a run, in columns; they are converted to offers at the end of the run. */
export class PlanBook {
  /** Grants so far: one per client and agent. */
  count = 0;
  #client = new Int32Array(64);
  #agent = new Int32Array(64);
  #firstPiece = new Int32Array(64);
  /**
   * `#latest` holds each agent's most recent grant; `#before` links a grant to the previous grant
   * on the same agent.
   */
  #latest = new Int32Array(64).fill(NONE);
  #before = new Int32Array(64);
  #pieces = 0;
  #bucket = new Int32Array(64);
  #nextPiece = new Int32Array(64);
  readonly #amounts: VectorColumn;
  readonly #fromHold: VectorColumn;
  readonly #ledger: Ledger;

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
    this.#amounts = ledger.space.column();
    this.#fromHold = ledger.space.column();
  }

  clear(): void {
    this.count = 0;
    this.#pieces = 0;
    this.#latest.fill(NONE);
  }

  /**
   * Returns the grant for a client and agent, creating it if needed. Drafts for the same pair are
   * merged into one grant.
   */
  grant(client: number, agent: number): number {
    if (agent >= this.#latest.length) this.#latest = grownInts(this.#latest, agent + 1, NONE);
    for (let at = this.#latest[agent] as number; at !== NONE; at = this.#before[at] as number)
      if (this.#client[at] === client) return at;
    const at = this.count++;
    if (at >= this.#client.length) {
      this.#client = grownInts(this.#client, at + 1);
      this.#agent = grownInts(this.#agent, at + 1);
      this.#firstPiece = grownInts(this.#firstPiece, at + 1);
      this.#before = grownInts(this.#before, at + 1);
    }
    this.#client[at] = client;
    this.#agent[at] = agent;
    this.#firstPiece[at] = NONE;
    this.#before[at] = this.#latest[agent] as number;
    this.#latest[agent] = at;
    return at;
  }

  /** True when the run granted something to a client on an agent. */
  has(client: number, agent: number): boolean {
    if (agent >= this.#latest.length) return false;
    for (let at = this.#latest[agent] as number; at !== NONE; at = this.#before[at] as number)
      if (this.#client[at] === client) return true;
    return false;
  }

  /**
   * Adds one piece of a draft to a grant. `fromHold` is the part from the client's hold; it is
   * needed only on an agent with holds.
   */
  addPiece(grant: number, pieces: Pieces, at: number, fromHold?: Float64Array): void {
    const row = this.#pieces++;
    if (row >= this.#bucket.length) {
      this.#bucket = grownInts(this.#bucket, row + 1);
      this.#nextPiece = grownInts(this.#nextPiece, row + 1);
    }
    this.#amounts.set(row, pieces.amounts.data, at);
    if (fromHold !== undefined) this.#fromHold.set(row, fromHold);
    this.#bucket[row] = pieces.bucket[at] as number;
    this.#nextPiece[row] = this.#firstPiece[grant] as number;
    this.#firstPiece[grant] = row;
  }

  /** Converts a grant to an offer. */
  offer(at: number): PlannedOffer {
    const { agents, clients, buckets } = this.#ledger;
    const client = this.#client[at] as number;
    const agent = this.#agent[at] as number;
    const role = clients.paths[client] as RolePath;
    let open = NO_RESOURCES;
    let revocable = NO_RESOURCES;
    let fromHold = NO_RESOURCES;
    let reservedBy = NO_RESERVATIONS;
    let shared = NO_RESERVATIONS;
    for (let row = this.#firstPiece[at] as number; row !== NONE; ) {
      const bucket = this.#bucket[row] as number;
      const resources = this.#amountsOf(this.#amounts, row);
      if (buckets.kind[bucket] === BucketKind.revocable) revocable = resources;
      // Two stages may each have granted part of the unreserved bucket.
      else if (buckets.kind[bucket] === BucketKind.unreserved) open = joined(open, resources);
      else {
        const { reservationId, isShared } = buckets.spec[bucket] as BucketSpec;
        if (isShared)
          shared = [{ role, resources, reservationId, volume: { shared: true } }, ...shared];
        else
          reservedBy = [{ role: this.#ownerOf(bucket), resources, reservationId }, ...reservedBy];
      }
      if ((agents.holds[agent] as number) > 0 && buckets.kind[bucket] !== BucketKind.revocable)
        fromHold = joined(fromHold, this.#amountsOf(this.#fromHold, row));
      row = this.#nextPiece[row] as number;
    }
    const reserved =
      reservedBy.length === 0
        ? NO_RESOURCES
        : sumOf(reservedBy.map((reservation) => reservation.resources));
    return {
      framework: clients.shares.names[client] as FrameworkId,
      role,
      agent: agents.ids[agent] as AgentId,
      resources: joined(open, reserved),
      revocable,
      reserved,
      reservedBy: shared.length === 0 ? reservedBy : [...reservedBy, ...shared],
      fromHold,
    };
  }

  #ownerOf(bucket: number): RolePath {
    const { buckets, roles } = this.#ledger;
    const owner = buckets.owner[bucket] as number;
    return (owner === NONE ? '*' : roles.paths[owner]) as RolePath;
  }

  #amountsOf(column: VectorColumn, row: number): Resources {
    const { space } = this.#ledger;
    return space.write(column.data, row * space.stride);
  }
}

const joined = (left: Resources, right: Resources): Resources => {
  if (left === NO_RESOURCES) return right;
  return right === NO_RESOURCES ? left : add(left, right);
};
