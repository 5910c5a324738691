import { comparePaths } from '../../../../common/model/rolePaths.ts';
import {
  grownBytes,
  grownFloats,
  grownInts,
  type VectorColumn,
  type VectorSpace,
} from './columns.ts';

/**
 * The cluster's total resources, which are the denominator of every share. `version` increases when
 * they change.
 */
export class ClusterTotals {
  readonly space: VectorSpace;
  readonly column: VectorColumn;
  version = 0;
  readonly #excluded: ReadonlySet<string>;

  constructor(space: VectorSpace, fairnessExclude: readonly string[]) {
    this.space = space;
    this.column = space.column();
    this.#excluded = new Set(fairnessExclude);
  }

  add(amounts: Float64Array, base: number, sign: 1 | -1): void {
    const totals = this.column.data;
    for (let k = 0; k < this.space.names.length; k++) {
      const amount = amounts[base + k] as number;
      if (amount === 0) continue;
      totals[k] = (totals[k] as number) + sign * amount;
      this.version++;
    }
  }

  /** False for resources that are excluded from fair-share calculation. */
  counts(position: number): boolean {
    return this.#excluded.size === 0 || !this.#excluded.has(this.space.names[position] as string);
  }
}

/**
 * Stores the allocations and the sort key for each member of a sorter. Members sort by dominant
 * share divided by weight, then by past use divided by weight, then by number of allocations, then
 * by name.
 *
 * Keys are cached, so a charged member keeps its position until its group is reordered.
 * Source: Mesos `sorter/drf/sorter.cpp`.
 */
export class ShareTable {
  readonly totals: ClusterTotals;
  readonly allocated: VectorColumn;
  count = new Float64Array(16);
  weightMilli = new Float64Array(16);
  /** The dominant share of the member's average use. It stays 0 in mode `mesos`. */
  past = new Float64Array(16);
  keyPast = new Float64Array(16);
  keyShare = new Float64Array(16);
  keyCount = new Float64Array(16);
  /** 1 if the member was charged since its group was last reordered. */
  touched = new Uint8Array(16);
  readonly names: string[] = [];
  /**
   * Sort rank of each name. 0 means not ranked yet, in which case names are compared as strings.
   */
  #rank = new Int32Array(16);
  #hasUnranked = false;

  constructor(totals: ClusterTotals) {
    this.totals = totals;
    this.allocated = totals.space.column();
  }

  open(row: number, name: string, weightMilli: number): void {
    if (row >= this.count.length) {
      this.count = grownFloats(this.count, row + 1);
      this.weightMilli = grownFloats(this.weightMilli, row + 1);
      this.past = grownFloats(this.past, row + 1);
      this.keyPast = grownFloats(this.keyPast, row + 1);
      this.keyShare = grownFloats(this.keyShare, row + 1);
      this.keyCount = grownFloats(this.keyCount, row + 1);
      this.touched = grownBytes(this.touched, row + 1);
      this.#rank = grownInts(this.#rank, row + 1);
    }
    this.allocated.ensure(row);
    this.allocated.clear(row);
    this.count[row] = 0;
    this.weightMilli[row] = weightMilli;
    this.past[row] = 0;
    this.keyPast[row] = 0;
    this.keyShare[row] = 0;
    this.keyCount[row] = 0;
    this.touched[row] = 0;
    this.names[row] = name;
    this.#rank[row] = 0;
    this.#hasUnranked = true;
  }

  charge(row: number, amounts: Float64Array, base: number, sign: 1 | -1): void {
    this.allocated.add(row, amounts, base, sign);
  }

  /**
   * Returns the member's largest fraction of any cluster resource, ignoring resources excluded from
   * fair sharing.
   */
  fraction(row: number): number {
    const { totals } = this;
    const stride = totals.space.stride;
    const total = totals.column.data;
    const allocated = this.allocated.data;
    let dominant = 0;
    for (let k = 0; k < stride; k++) {
      const amount = allocated[row * stride + k] as number;
      if (amount <= 0) continue;
      const whole = total[k] as number;
      if (whole <= 0) continue;
      const part = amount / whole;
      if (part > dominant && totals.counts(k)) dominant = part;
    }
    return dominant;
  }

  refreshKey(row: number): void {
    const weight = this.weightMilli[row] as number;
    this.keyShare[row] = (this.fraction(row) * 1000) / Math.max(1, weight);
    this.keyPast[row] = (this.past[row] as number) / Math.max(1, weight);
    this.keyCount[row] = this.count[row] as number;
    this.touched[row] = 0;
  }

  /**
   * Ranks all names, so that ties can be broken without comparing strings. Runs at most once per
   * allocation run.
   */
  rankNames(): void {
    if (!this.#hasUnranked) return;
    this.#hasUnranked = false;
    const rows = Int32Array.from(this.names.keys());
    rows.sort((left, right) =>
      comparePaths(this.names[left] as string, this.names[right] as string),
    );
    rows.forEach((row, place) => {
      this.#rank[row] = place + 1;
    });
  }

  /** Negative when `left` goes first. */
  compare(left: number, right: number): number {
    const share = (this.keyShare[left] as number) - (this.keyShare[right] as number);
    if (share !== 0) return share;
    const past = (this.keyPast[left] as number) - (this.keyPast[right] as number);
    if (past !== 0) return past;
    const count = (this.keyCount[left] as number) - (this.keyCount[right] as number);
    if (count !== 0) return count;
    const leftRank = this.#rank[left] as number;
    const rightRank = this.#rank[right] as number;
    if (leftRank > 0 && rightRank > 0) return leftRank - rightRank;
    return comparePaths(this.names[left] as string, this.names[right] as string);
  }
}
