import { SortedRows, type SortValue } from './sortRows.ts';
import { steadyOrder } from './steadyOrder.ts';

export interface OrderInput<T> {
  readonly rows: ReadonlyMap<string, T>;
  /** Changes whenever rows do. */
  readonly revision: unknown;
  /** Identifies the sort and filter. The order is recomputed when it changes. */
  readonly by: string;
  readonly value: (row: T) => SortValue;
  readonly down: boolean;
  /** The user has scrolled down, so rows must not move. */
  readonly isReading: boolean;
  /**
   * True while the user is scrolling fast. Changed rows are then not counted, because counting
   * takes a whole frame.
   */
  readonly isFlying: boolean;
  readonly nowMs: number;
}

/** How often changed rows are counted while the user is scrolled down. */
const CHECK_MS = 5_000;

/** Row order of a long table, frozen while the user is scrolled down. */
export class HeldOrder<T> {
  readonly #fresh = new SortedRows();
  #keys: readonly string[] = [];
  #changed = 0;
  #by: string | undefined;
  #revision: unknown;
  #checkedMs = 0;

  get keys(): readonly string[] {
    return this.#keys;
  }
  /** Number of rows that would appear, disappear or move if the table were sorted again. */
  get changed(): number {
    return this.#changed;
  }

  update(input: OrderInput<T>): void {
    const { by, revision, isReading, nowMs } = input;
    const isOther = by !== this.#by;
    if (!isOther && revision === this.#revision && (isReading || this.#changed === 0)) return;
    if (isReading && !isOther) {
      if (input.isFlying || nowMs - this.#checkedMs < CHECK_MS) return;
      const { keys, changed } = steadyOrder(this.#keys, this.#sorted(input));
      this.#keys = keys;
      this.#changed = changed;
    } else {
      this.#keys = this.#sorted(input).keys();
      this.#changed = 0;
    }
    this.#by = by;
    this.#revision = revision;
    this.#checkedMs = nowMs;
  }

  #sorted({ rows, value, down }: OrderInput<T>): SortedRows {
    this.#fresh.sort(rows, value, down);
    return this.#fresh;
  }
}
