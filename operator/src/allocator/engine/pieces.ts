import { grownInts, type VectorColumn, type VectorSpace } from './columns.ts';

/**
 * A reusable list of pieces, each with a bucket and its amounts. Using the list allocates no objects.
 */
export class Pieces {
  count = 0;
  bucket = new Int32Array(16);
  readonly amounts: VectorColumn;
  readonly #space: VectorSpace;

  constructor(space: VectorSpace) {
    this.#space = space;
    this.amounts = space.column();
  }

  clear(): void {
    this.count = 0;
  }

  /** Adds an empty piece and returns the index of its amounts. */
  add(bucket: number): number {
    const at = this.count++;
    if (at >= this.bucket.length) this.bucket = grownInts(this.bucket, at + 1);
    this.amounts.ensure(at);
    this.amounts.clear(at);
    this.bucket[at] = bucket;
    return at * this.#space.stride;
  }

  /** True when all pieces are empty. */
  isEmpty(): boolean {
    const { stride } = this.#space;
    for (let at = 0; at < this.count; at++) {
      for (let k = 0; k < stride; k++)
        if ((this.amounts.data[at * stride + k] as number) > 0) return false;
    }
    return true;
  }
}
