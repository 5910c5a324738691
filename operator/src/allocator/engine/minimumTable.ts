import type { Resources } from '../../../../common/model/resources.ts';
import type { VectorColumn, VectorSpace } from './columns.ts';

/** The number of different lists that a mask can distinguish. */
const MASK_BITS = 30;

/**
 * Deduplicated lists of minimum offer sizes. An offer must contain at least one resource set from
 * its client's list. Row 0 is the default list.
 * Source: Mesos `min_allocatable_resources`, `FrameworkInfo.offer_filters`.
 */
export class MinimumTable {
  readonly #space: VectorSpace;
  readonly #sets: VectorColumn;
  /**
   * For each list, the index of its first set and the number of sets. An empty list accepts any
   * offer.
   */
  readonly #first: number[] = [];
  readonly #count: number[] = [];
  readonly #byContent = new Map<string, number>();
  readonly #fallback: readonly Resources[];
  #setCount = 0;

  constructor(space: VectorSpace, fallback: readonly Resources[]) {
    this.#space = space;
    this.#sets = space.column();
    this.#fallback = fallback;
    this.#findOrAdd(fallback);
  }

  /** Returns the row of a list. Lists with identical JSON share a row. */
  rowOf(list: readonly Resources[]): number {
    return list === this.#fallback ? 0 : this.#findOrAdd(list);
  }

  #findOrAdd(list: readonly Resources[]): number {
    const content = JSON.stringify(list);
    const known = this.#byContent.get(content);
    if (known !== undefined) return known;
    const row = this.#first.length;
    this.#first.push(this.#setCount);
    this.#count.push(list.length);
    for (const set of list) {
      this.#space.admit(set);
      this.#sets.ensure(this.#setCount);
      this.#space.read(set, this.#sets.data, this.#setCount * this.#space.stride);
      this.#setCount++;
    }
    this.#byContent.set(content, row);
    return row;
  }

  /** Returns the mask bit of a list. All lists in row `MASK_BITS` or higher share the last bit. */
  bit(row: number): number {
    return 1 << Math.min(row, MASK_BITS);
  }

  /**
   * Returns a mask of the lists that the amounts satisfy. The last bit is shared by several lists,
   * so it is always set if any list uses it.
   */
  satisfiedMask(amounts: Float64Array, base: number): number {
    let mask = this.#first.length > MASK_BITS ? 1 << MASK_BITS : 0;
    const lists = Math.min(this.#first.length, MASK_BITS);
    for (let row = 0; row < lists; row++) if (this.accepts(row, amounts, base)) mask |= 1 << row;
    return mask;
  }

  /**
   * Whether the amounts are non-empty and contain at least one set from the list. An empty list
   * accepts any non-empty amounts.
   */
  accepts(row: number, amounts: Float64Array, base: number): boolean {
    const { stride } = this.#space;
    if (!isPositive(amounts, base, stride)) return false;
    const count = this.#count[row] as number;
    const sets = this.#sets.data;
    const first = this.#first[row] as number;
    for (let set = first; set < first + count; set++) {
      let isContained = true;
      for (let k = base, at = set * stride; k < base + stride && isContained; k += 4, at += 4)
        isContained =
          (sets[at] as number) <= (amounts[k] as number) &&
          (sets[at + 1] as number) <= (amounts[k + 1] as number) &&
          (sets[at + 2] as number) <= (amounts[k + 2] as number) &&
          (sets[at + 3] as number) <= (amounts[k + 3] as number);
      if (isContained) return true;
    }
    return count === 0;
  }

  /** The sets of a list, as amounts. */
  sets(row: number): readonly Resources[] {
    const first = this.#first[row] as number;
    const all: Resources[] = [];
    for (let set = first; set < first + (this.#count[row] as number); set++)
      all.push(this.#space.write(this.#sets.data, set * this.#space.stride));
    return all;
  }
}

function isPositive(amounts: Float64Array, base: number, stride: number): boolean {
  for (let k = 0; k < stride; k++) if ((amounts[base + k] as number) > 0) return true;
  return false;
}
