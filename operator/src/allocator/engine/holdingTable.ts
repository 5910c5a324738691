import {
  grownBytes,
  grownInts,
  RowNumbers,
  type VectorColumn,
  type VectorSpace,
} from './columns.ts';
import { NONE } from './roleTree.ts';

/**
 * Columnar table of holdings. A holding is the amounts that one client has in one bucket. Each
 * agent's holdings form a linked list.
 */
export class HoldingTable {
  client = new Int32Array(16);
  bucket = new Int32Array(16);
  next = new Int32Array(16).fill(NONE);
  /** 1 if `offered` is not empty. */
  hasOffer = new Uint8Array(16);
  /** Amounts in outstanding offers. */
  readonly offered: VectorColumn;
  readonly used: VectorColumn;
  /** Amounts held for the client: charged to it, but still free on the agent. */
  readonly held: VectorColumn;
  /** The part of `offered` that goes back to `held` when the offer ends unused. */
  readonly fromHold: VectorColumn;
  readonly #rows = new RowNumbers();

  constructor(space: VectorSpace) {
    this.offered = space.column();
    this.used = space.column();
    this.held = space.column();
    this.fromHold = space.column();
    // Only empty rows are released, so a reused row needs no clearing.
    for (const column of [this.offered, this.used, this.held, this.fromHold])
      column.ensure(this.client.length - 1);
  }

  add(client: number, bucket: number, next: number): number {
    const row = this.#rows.take();
    if (row >= this.client.length) {
      this.client = grownInts(this.client, row + 1);
      this.bucket = grownInts(this.bucket, row + 1);
      this.next = grownInts(this.next, row + 1, NONE);
      this.hasOffer = grownBytes(this.hasOffer, row + 1);
      const last = this.client.length - 1;
      for (const column of [this.offered, this.used, this.held, this.fromHold]) column.ensure(last);
    }
    this.client[row] = client;
    this.bucket[row] = bucket;
    this.next[row] = next;
    return row;
  }

  release(row: number): void {
    this.#rows.release(row);
  }
}
