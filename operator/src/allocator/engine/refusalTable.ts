import type { Resources } from '../../../../common/model/resources.ts';
import { BucketKind, type BucketTable } from './agentTable.ts';
import { grownInts, RowNumbers, type VectorColumn, type VectorSpace } from './columns.ts';
import type { Pieces } from './pieces.ts';
import { NONE } from './roleTree.ts';

/** Refused amounts as vectors: non-revocable and revocable. */
export interface RefusedVectors {
  readonly own: Float64Array;
  readonly lent: Float64Array;
}

/** Refused amounts as `Resources` objects instead of vectors. */
export interface RefusedSums {
  readonly refused: Resources;
  readonly refusedRevocable: Resources;
}

/** Amounts that were refused; successive filters with equal amounts share a row. */
export class RefusalTable {
  #uses = new Int32Array(16);
  readonly #own: VectorColumn;
  readonly #lent: VectorColumn;
  /** Scratch buffer for the refusal being added. */
  readonly #ownRead: VectorColumn;
  readonly #lentRead: VectorColumn;
  readonly #rows = new RowNumbers();
  /**
   * The last refusal on each agent. It is cached because the next refusal often has the same
   * amounts.
   */
  #lastOfAgent = new Int32Array(16).fill(NONE);
  /** The row that was added last. Agents of one size are often refused with the same amounts. */
  #newest = 0;
  readonly #space: VectorSpace;
  readonly #buckets: BucketTable;

  constructor(space: VectorSpace, buckets: BucketTable) {
    this.#space = space;
    this.#buckets = buckets;
    this.#own = space.column();
    this.#lent = space.column();
    this.#ownRead = space.column();
    this.#lentRead = space.column();
  }

  /** Reads a refusal into vectors that the next call overwrites. */
  read({ refused, refusedRevocable }: RefusedSums): RefusedVectors {
    const space = this.#space;
    space.admit(refused);
    space.admit(refusedRevocable);
    const own = this.#ownRead.data;
    const lent = this.#lentRead.data;
    space.read(refused, own, 0);
    space.read(refusedRevocable, lent, 0);
    return { own, lent };
  }

  acquire(agent: number, refused: RefusedVectors): number {
    const last = this.#lastOfAgent[agent] ?? NONE;
    if (last !== NONE && this.#equals(last, refused)) {
      this.#uses[last] = (this.#uses[last] as number) + 1;
      return last;
    }
    const isKnown = this.#uses[this.#newest] !== 0 && this.#equals(this.#newest, refused);
    const row = isKnown ? this.#newest : this.#add(refused);
    // The entry in `#lastOfAgent` counts as a reference, so that the row is not reused while it is
    // cached.
    this.#uses[row] = (this.#uses[row] as number) + 2;
    this.forgetAgent(agent);
    if (agent >= this.#lastOfAgent.length)
      this.#lastOfAgent = grownInts(this.#lastOfAgent, agent + 1, NONE);
    this.#lastOfAgent[agent] = row;
    return row;
  }

  #add({ own, lent }: RefusedVectors): number {
    const row = this.#rows.take();
    if (row >= this.#uses.length) this.#uses = grownInts(this.#uses, row + 1);
    this.#own.set(row, own);
    this.#lent.set(row, lent);
    this.#newest = row;
    return row;
  }

  release(row: number): void {
    const uses = (this.#uses[row] as number) - 1;
    this.#uses[row] = uses;
    if (uses === 0) this.#rows.release(row);
  }

  forgetAgent(agent: number): void {
    const last = this.#lastOfAgent[agent] ?? NONE;
    if (last === NONE) return;
    this.#lastOfAgent[agent] = NONE;
    this.release(last);
  }

  /** Whether this refusal covers everything in the offer. */
  covers(row: number, offer: Pieces): boolean {
    const { stride } = this.#space;
    for (let k = 0; k < stride; k++) {
      let own = 0;
      let lent = 0;
      for (let at = 0; at < offer.count; at++) {
        const amount = offer.amounts.data[at * stride + k] as number;
        if (this.#buckets.kind[offer.bucket[at] as number] === BucketKind.revocable) lent += amount;
        else own += amount;
      }
      if (this.#isLess(row, k, own, lent)) return false;
    }
    return true;
  }

  /**
   * Whether the refusal covers all free amounts in the agent's buckets. Only buckets that are usable
   * with the capabilities `handles` count.
   */
  coversBuckets(row: number, firstBucket: number, handles: number, free: VectorColumn): boolean {
    const buckets = this.#buckets;
    const amounts = free.data;
    const { stride } = this.#space;
    for (let k = 0; k < stride; k++) {
      let own = 0;
      let lent = 0;
      for (let bucket = firstBucket; bucket !== NONE; bucket = buckets.next[bucket] as number) {
        const amount = amounts[bucket * stride + k] as number;
        if (amount <= 0 || ((buckets.needs[bucket] as number) & ~handles) !== 0) continue;
        if (buckets.kind[bucket] === BucketKind.revocable) lent += amount;
        else own += amount;
      }
      if (this.#isLess(row, k, own, lent)) return false;
    }
    return true;
  }

  sumsOf(row: number): RefusedSums {
    const at = row * this.#space.stride;
    return {
      refused: this.#space.write(this.#own.data, at),
      refusedRevocable: this.#space.write(this.#lent.data, at),
    };
  }

  /** Whether the given vectors cover all the amounts that this row refuses. */
  isWithin(row: number, { own, lent }: RefusedVectors): boolean {
    const { stride } = this.#space;
    for (let k = 0; k < stride; k++) {
      const at = row * stride + k;
      if ((this.#own.data[at] as number) > (own[k] as number)) return false;
      if ((this.#lent.data[at] as number) > (lent[k] as number)) return false;
    }
    return true;
  }

  #isLess(row: number, k: number, own: number, lent: number): boolean {
    const at = row * this.#space.stride + k;
    return own > (this.#own.data[at] as number) || lent > (this.#lent.data[at] as number);
  }

  #equals(row: number, { own, lent }: RefusedVectors): boolean {
    const { stride } = this.#space;
    for (let k = 0; k < stride; k++) {
      const at = row * stride + k;
      if (this.#own.data[at] !== own[k] || this.#lent.data[at] !== lent[k]) return false;
    }
    return true;
  }
}
