import { comparePaths } from '../../../../common/model/rolePaths.ts';
import type { AllocatorAgent } from '../types.ts';
import {
  grownBytes,
  grownInts,
  RowNumbers,
  type VectorColumn,
  type VectorSpace,
} from './columns.ts';
import { NONE } from './roleTree.ts';

/** Kinds of capacity. The first bucket of every agent is its unreserved bucket. */
export const BucketKind = { unreserved: 0, revocable: 1, reserved: 2, volume: 3 } as const;

/**
 * Bit flags for the capabilities that a client needs to be offered a bucket or an agent. Tests may
 * use the remaining bits.
 */
export const Need = { revocable: 1, shared: 2, gpu: 4, windows: 256 } as const;

/** Which clients may be offered an agent. */
export const Openness = { closed: 0, open: 1, toTolerant: 2 } as const;

/**
 * Maximum number of new agents to insert one by one. A larger batch is sorted and merged instead.
 */
const MAX_INSERTIONS = 200;

/** Columnar table with one row per agent. */
export class AgentTable {
  readonly ids: string[] = [];
  /** The most recent input for each agent. */
  readonly facts: (AllocatorAgent | undefined)[] = [];
  /**
   * A copy of `facts[row].onlyForJobs`, so that a run does not load the agent's object. It is also
   * set if the agent has `deviceFaults`.
   */
  readonly onlyForJobs: AllocatorAgent['onlyForJobs'][] = [];
  firstBucket = new Int32Array(16).fill(NONE);
  firstHolding = new Int32Array(16).fill(NONE);
  needs = new Int32Array(16);
  /** The client that got the last offer. It is only a hint, because rows are reused. */
  offeredTo = new Int32Array(16);
  /** Number of the agent's rows in `HoldingTable` that contain a hold. */
  holds = new Int32Array(16);
  /** The agent's `Openness`, which decides whether allocation runs offer it. */
  open = new Uint8Array(16);
  /**
   * 1 if any bucket of the agent has a negative free amount. Reservations must then be capped at the
   * agent's physical capacity.
   */
  overdrawn = new Uint8Array(16);
  /** 1 if the next run must visit the agent. */
  due = new Uint8Array(16);
  readonly #rows = new RowNumbers();
  readonly #byId = new Map<string, number>();
  /** Agent rows sorted by id. Rows in `#unplaced` are not included. */
  #order = new Int32Array(16);
  #orderedCount = 0;
  #unplaced: number[] = [];

  /** Number of new agents that `inOrder` has not yet added to the sorted order. */
  get unplaced(): number {
    return this.#unplaced.length;
  }

  get size(): number {
    return this.#byId.size;
  }

  find(id: string): number | undefined {
    return this.#byId.get(id);
  }

  /** One more than the highest row ever in use. */
  get rowCount(): number {
    return this.#rows.count;
  }

  add(id: string): number {
    const row = this.#rows.take();
    if (row >= this.firstBucket.length) {
      this.firstBucket = grownInts(this.firstBucket, row + 1, NONE);
      this.firstHolding = grownInts(this.firstHolding, row + 1, NONE);
      this.needs = grownInts(this.needs, row + 1);
      this.offeredTo = grownInts(this.offeredTo, row + 1);
      this.holds = grownInts(this.holds, row + 1);
      this.open = grownBytes(this.open, row + 1);
      this.overdrawn = grownBytes(this.overdrawn, row + 1);
      this.due = grownBytes(this.due, row + 1);
    }
    this.ids[row] = id;
    this.facts[row] = undefined;
    this.firstBucket[row] = NONE;
    this.firstHolding[row] = NONE;
    this.needs[row] = 0;
    this.holds[row] = 0;
    this.open[row] = 0;
    this.overdrawn[row] = 0;
    this.due[row] = 0;
    this.#byId.set(id, row);
    this.#unplaced.push(row);
    return row;
  }

  remove(row: number): void {
    this.inOrder();
    const place = this.#placeOf(this.ids[row] as string);
    this.#order.copyWithin(place, place + 1, this.#orderedCount);
    this.#orderedCount--;
    this.#byId.delete(this.ids[row] as string);
    this.#rows.release(row);
    this.open[row] = 0;
    this.due[row] = 0;
  }

  /** Rows in order of agent id; valid until an agent is added or removed. */
  inOrder(): Int32Array {
    const added = this.#unplaced;
    if (added.length > 0) {
      this.#unplaced = [];
      if (this.#orderedCount + added.length > this.#order.length)
        this.#order = grownInts(this.#order, this.#orderedCount + added.length);
      if (added.length > MAX_INSERTIONS) this.#sortWith(added);
      else for (const row of added) this.#insert(row);
    }
    return this.#order.subarray(0, this.#orderedCount);
  }

  /** Inserts one agent into the sorted order, which avoids a full sort. */
  #insert(row: number): void {
    const place = this.#placeOf(this.ids[row] as string);
    this.#order.copyWithin(place + 1, place, this.#orderedCount);
    this.#order[place] = row;
    this.#orderedCount++;
  }

  /** Sorts only the new agents and merges them into the others. */
  #sortWith(added: readonly number[]): void {
    const before = (left: number, right: number): number =>
      comparePaths(this.ids[left] as string, this.ids[right] as string);
    const fresh = Int32Array.from(added).sort(before);
    let old = this.#orderedCount - 1;
    let to = this.#orderedCount + fresh.length - 1;
    this.#orderedCount += fresh.length;
    for (let next = fresh.length - 1; next >= 0; to--) {
      const row = fresh[next] as number;
      const isOld = old >= 0 && before(this.#order[old] as number, row) > 0;
      this.#order[to] = isOld ? (this.#order[old--] as number) : row;
      if (!isOld) next--;
    }
  }

  /** Binary search: returns the first position whose ID is greater than or equal to `id`. */
  #placeOf(id: string): number {
    let low = 0;
    let high = this.#orderedCount;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (comparePaths(this.ids[this.#order[middle] as number] as string, id) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  rows(): Iterable<number> {
    return this.#byId.values();
  }
}

/** The identity of a bucket on its agent. */
export interface BucketSpec {
  readonly kind: number;
  /** Row of the role that the bucket is reserved for, or `NONE` if it is unreserved. */
  readonly owner: number;
  readonly needs: number;
  /** Id of the reservation or volume; empty for other buckets. */
  readonly reservationId: string;
  readonly isShared: boolean;
}

/**
 * Columnar table of capacity buckets, with one row per agent and bucket kind. Each agent's buckets form a
 * linked list.
 */
export class BucketTable {
  agent = new Int32Array(16);
  next = new Int32Array(16).fill(NONE);
  kind = new Uint8Array(16);
  owner = new Int32Array(16);
  needs = new Int32Array(16);
  /**
   * The bucket's free amount when the agent's filters were last checked. The filters are checked
   * again when the free amount grows.
   */
  readonly judged: VectorColumn;
  readonly total: VectorColumn;
  /**
   * `total` minus the offered and used amounts. Negative if the agent shrank or is overcommitted.
   */
  readonly free: VectorColumn;
  /** The amount covered by holds. It is still included in `free`. */
  readonly held: VectorColumn;
  readonly spec: BucketSpec[] = [];
  /** The run in which the bucket was last offered. Used only for shared volumes. */
  offeredInRun = new Int32Array(16);
  readonly #rows = new RowNumbers();

  constructor(space: VectorSpace) {
    this.total = space.column();
    this.free = space.column();
    this.held = space.column();
    this.judged = space.column();
  }

  add(agent: number, spec: BucketSpec): number {
    const row = this.#rows.take();
    if (row >= this.agent.length) {
      this.agent = grownInts(this.agent, row + 1);
      this.next = grownInts(this.next, row + 1, NONE);
      this.kind = grownBytes(this.kind, row + 1);
      this.owner = grownInts(this.owner, row + 1);
      this.needs = grownInts(this.needs, row + 1);
      this.offeredInRun = grownInts(this.offeredInRun, row + 1);
    }
    for (const column of [this.total, this.free, this.held, this.judged]) {
      column.ensure(row);
      column.clear(row);
    }
    this.agent[row] = agent;
    this.next[row] = NONE;
    this.kind[row] = spec.kind;
    this.owner[row] = spec.owner;
    this.needs[row] = spec.needs;
    this.offeredInRun[row] = 0;
    this.spec[row] = spec;
    return row;
  }

  /**
   * Whether the bucket is a shared volume, which stays available to others while it is offered or
   * used.
   */
  isShared(row: number): boolean {
    return this.kind[row] === BucketKind.volume && this.spec[row]?.isShared === true;
  }

  /** Whether allocations from the bucket count as consumed: it is unreserved and not revocable. */
  isConsumed(row: number): boolean {
    return this.owner[row] === NONE && this.kind[row] !== BucketKind.revocable;
  }

  release(row: number): void {
    this.#rows.release(row);
  }
}
