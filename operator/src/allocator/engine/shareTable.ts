import { isHugePages } from '../../../../common/model/resources.ts';
import { comparePaths } from '../../../../common/model/rolePaths.ts';
import {
  grownBytes,
  grownFloats,
  grownInts,
  type VectorColumn,
  type VectorSpace,
} from './columns.ts';

/**
 * The total resources of the cluster or a pool, which are the denominator of its shares. The
 * cluster's `version` increases whenever all sort keys become stale.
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
    const name = this.space.names[position] ?? '';
    return !isHugePages(name) && (this.#excluded.size === 0 || !this.#excluded.has(name));
  }
}

/** The figures by which a sorter orders its members, in the cluster or in one pool. */
export class Shares {
  readonly totals: ClusterTotals;
  readonly allocated: VectorColumn;
  count = new Float64Array(16);
  /** The dominant share of the member's average use. It stays 0 in mode `mesos`. */
  past = new Float64Array(16);
  /** The factor by which usage history multiplies the member's weight. 0 stands for none. */
  factor = new Float64Array(16);

  constructor(totals: ClusterTotals) {
    this.totals = totals;
    this.allocated = totals.space.column();
  }

  /** Empties a row, which is created if needed. */
  clear(row: number): void {
    if (row >= this.count.length) {
      this.count = grownFloats(this.count, row + 1);
      this.past = grownFloats(this.past, row + 1);
      this.factor = grownFloats(this.factor, row + 1);
    }
    this.allocated.ensure(row);
    this.allocated.clear(row);
    this.count[row] = 0;
    this.past[row] = 0;
    this.factor[row] = 0;
  }

  copy(from: Shares): void {
    this.allocated.data = from.allocated.data.slice();
    this.count = from.count.slice();
    this.past = from.past.slice();
    this.factor = from.factor.slice();
  }

  forgetHistory(): void {
    this.count.fill(0);
    this.past.fill(0);
    this.factor.fill(0);
  }

  charge(row: number, amounts: Float64Array, base: number, sign: 1 | -1): void {
    this.allocated.add(row, amounts, base, sign);
  }

  /**
   * Returns the member's largest fraction of any resource, ignoring resources excluded from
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
}

/**
 * Stores the allocations and the sort key for each member of a sorter. Members sort by dominant
 * share divided by weight, then by usage history divided by weight, then by number of allocations,
 * then by name.
 *
 * Keys are cached, so a charged member keeps its position until its group is reordered.
 * Source: Mesos `sorter/drf/sorter.cpp`.
 */
export class ShareTable extends Shares {
  /** The figures of the cluster, followed by those of each pool. */
  readonly scopes: Shares[] = [this];
  #sortedBy: Shares = this;
  weightMilli = new Float64Array(16);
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

  addPool(totals: ClusterTotals): Shares {
    const shares = new Shares(totals);
    shares.clear(this.names.length);
    this.scopes.push(shares);
    return shares;
  }

  /** Takes the sort keys from these figures. Each group is sorted again when it is next entered. */
  sortBy(shares: Shares = this): void {
    if (shares !== this.#sortedBy) this.totals.version++;
    this.#sortedBy = shares;
  }

  open(row: number, name: string, weightMilli: number): void {
    if (row >= this.weightMilli.length) {
      this.weightMilli = grownFloats(this.weightMilli, row + 1);
      this.keyPast = grownFloats(this.keyPast, row + 1);
      this.keyShare = grownFloats(this.keyShare, row + 1);
      this.keyCount = grownFloats(this.keyCount, row + 1);
      this.touched = grownBytes(this.touched, row + 1);
      this.#rank = grownInts(this.#rank, row + 1);
    }
    for (const shares of this.scopes) shares.clear(row);
    this.weightMilli[row] = weightMilli;
    this.keyPast[row] = 0;
    this.keyShare[row] = 0;
    this.keyCount[row] = 0;
    this.touched[row] = 0;
    this.names[row] = name;
    this.#rank[row] = 0;
    this.#hasUnranked = true;
  }

  /** Returns a member's effective weight in the cluster or pool. */
  weightIn(row: number, shares = this.#sortedBy): number {
    return Math.max(1, this.weightMilli[row] as number) * (shares.factor[row] || 1);
  }

  refreshKey(row: number): void {
    const weight = this.weightIn(row);
    const shares = this.#sortedBy;
    this.keyShare[row] = (shares.fraction(row) * 1000) / weight;
    this.keyPast[row] = (shares.past[row] as number) / weight;
    this.keyCount[row] = shares.count[row] as number;
    this.touched[row] = 0;
  }

  /**
   * Ranks all names, so that ties can be broken without comparing strings. Runs at most once per
   * allocation run.
   */
  rankNames(): void {
    if (!this.#hasUnranked) return;
    this.#hasUnranked = false;
    // The sort starts from the former order, which has gaps where a row was used again.
    const rows: number[] = [];
    const unranked: number[] = [];
    for (const row of this.names.keys()) {
      const rank = this.#rank[row] as number;
      if (rank > 0) rows[rank - 1] = row;
      else unranked.push(row);
    }
    const sorted = [...Object.values(rows), ...unranked].sort((left, right) =>
      comparePaths(this.names[left] as string, this.names[right] as string),
    );
    sorted.forEach((row, place) => {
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
