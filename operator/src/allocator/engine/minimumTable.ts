import { amountOf, type Resources, resources } from '../../../../common/model/resources.ts';
import { COMMON_NAMES, type VectorSpace } from './columns.ts';

/** The number of different lists that a mask can distinguish. */
const MASK_BITS = 30;

interface MinimumList {
  readonly content: string;
  readonly sets: readonly Resources[];
  /** The amounts of `COMMON_NAMES`, for one set after the other. */
  readonly common: Float64Array;
  /** The other amounts of each set. */
  readonly others: readonly (readonly (readonly [name: string, amount: number])[])[];
  users: number;
}

/**
 * Deduplicated lists of minimum offer sizes. An offer must contain at least one resource set from
 * its client's list. An empty list accepts any offer. Row 0 is the default list.
 *
 * A framework can send a new list with any names as often as it likes. So a list is dropped with its
 * last user, and its names get no position in the `VectorSpace`, where each would widen every column
 * for good.
 * Source: Mesos `min_allocatable_resources`, `FrameworkInfo.offer_filters`.
 */
export class MinimumTable {
  readonly #space: VectorSpace;
  readonly #lists: (MinimumList | undefined)[] = [];
  readonly #freeRows: number[] = [];
  readonly #byContent = new Map<string, number>();
  readonly #fallback: readonly Resources[];

  constructor(space: VectorSpace, fallback: readonly Resources[]) {
    this.#space = space;
    this.#fallback = fallback;
    this.#findOrAdd(fallback);
  }

  /** Returns the row of a list, until `release`. Lists with identical JSON share a row. */
  acquire(list: readonly Resources[]): number {
    const row = list === this.#fallback ? 0 : this.#findOrAdd(list);
    (this.#lists[row] as MinimumList).users += 1;
    return row;
  }

  release(row: number): void {
    if (row === 0) return;
    const list = this.#lists[row] as MinimumList;
    list.users -= 1;
    if (list.users > 0) return;
    this.#byContent.delete(list.content);
    this.#lists[row] = undefined;
    this.#freeRows.push(row);
  }

  #findOrAdd(list: readonly Resources[]): number {
    const content = JSON.stringify(list);
    const known = this.#byContent.get(content);
    if (known !== undefined) return known;
    const row = this.#freeRows.pop() ?? this.#lists.length;
    const sets = list.map(resources);
    this.#lists[row] = {
      content,
      sets,
      common: new Float64Array(
        sets.flatMap((set) => COMMON_NAMES.map((name) => amountOf(set, name))),
      ),
      others: sets.map((set) =>
        Object.entries(set).filter(([name]) => !COMMON_NAMES.includes(name)),
      ),
      users: 0,
    };
    this.#byContent.set(content, row);
    return row;
  }

  /** Returns the mask bit of a list. All lists in row `MASK_BITS` or higher share the last bit. */
  bit(row: number): number {
    return 1 << Math.min(row, MASK_BITS);
  }

  /**
   * Returns a mask of the lists that the amounts satisfy. The last bit is shared by several lists,
   * so it is always set if any list uses it. A name without a position counts as satisfied: a role
   * that is closed by this mask would not reopen when a node with that resource arrives.
   */
  satisfiedMask(amounts: Float64Array, base: number): number {
    let mask = this.#lists.length > MASK_BITS ? 1 << MASK_BITS : 0;
    const lists = Math.min(this.#lists.length, MASK_BITS);
    for (let row = 0; row < lists; row++)
      if (this.accepts(row, amounts, base, true)) mask |= 1 << row;
    return mask;
  }

  /**
   * Whether the amounts are non-empty and contain at least one set from the list. An empty list
   * accepts any non-empty amounts.
   */
  accepts(row: number, amounts: Float64Array, base: number, ifUnknown = false): boolean {
    const list = this.#lists[row];
    if (list === undefined || !isPositive(amounts, base, this.#space.stride)) return false;
    const { common, others } = list;
    for (let set = 0, at = 0; set < others.length; set++, at += 4) {
      const hasCommon =
        (common[at] as number) <= (amounts[base] as number) &&
        (common[at + 1] as number) <= (amounts[base + 1] as number) &&
        (common[at + 2] as number) <= (amounts[base + 2] as number) &&
        (common[at + 3] as number) <= (amounts[base + 3] as number);
      const rest = others[set] as MinimumList['others'][number];
      if (hasCommon && (rest.length === 0 || this.#contains(amounts, base, rest, ifUnknown)))
        return true;
    }
    return others.length === 0;
  }

  #contains(
    amounts: Float64Array,
    base: number,
    set: MinimumList['others'][number],
    ifUnknown: boolean,
  ): boolean {
    return set.every(([name, amount]) => {
      const position = this.#space.find(name);
      return position === undefined ? ifUnknown : amount <= (amounts[base + position] as number);
    });
  }

  /** The sets of a list, as amounts. */
  sets(row: number): readonly Resources[] {
    return (this.#lists[row] as MinimumList).sets;
  }
}

function isPositive(amounts: Float64Array, base: number, stride: number): boolean {
  for (let k = 0; k < stride; k++) if ((amounts[base + k] as number) > 0) return true;
  return false;
}
