export type SortValue = number | string | undefined;

export interface Sort {
  readonly column: string;
  readonly down: boolean;
}

/** Parses the sort order in the URL: `age`, or `-age` for descending. */
export const readSort = (text: string): Sort | undefined =>
  text === '' ? undefined : { column: text.replace(/^-/, ''), down: text.startsWith('-') };
export const writeSort = ({ column, down }: Sort): string => `${down ? '-' : ''}${column}`;

function compare(left: SortValue, right: SortValue): number {
  if (typeof left === 'number' && typeof right === 'number') return left - right;
  const [a, b] = [String(left), String(right)];
  return a < b ? -1 : a > b ? 1 : 0;
}

interface Entry {
  readonly key: string;
  value: SortValue;
  place: number;
  /** Sequence number of the last sort that included this row. */
  round: number;
}

/** Rows without a value come last in both directions. Rows with equal values are sorted by key. */
function compareEntries(left: Entry, right: Entry, down: boolean): number {
  if (left.value === undefined || right.value === undefined) {
    const known = Number(left.value === undefined) - Number(right.value === undefined);
    return known || compare(left.key, right.key);
  }
  const order = compare(left.value, right.value);
  return (down ? -order : order) || compare(left.key, right.key);
}

/**
 * Row order for repeated sorting. Each sort starts from the previous order and allocates very
 * little, so long lists with few changes sort quickly.
 */
export class SortedRows {
  readonly #byKey = new Map<string, Entry>();
  #entries: Entry[] = [];
  #round = 0;

  get size(): number {
    return this.#entries.length;
  }

  keys(): readonly string[] {
    return this.#entries.map(({ key }) => key);
  }

  placeOf(key: string): number | undefined {
    return this.#byKey.get(key)?.place;
  }

  sort<T>(rows: ReadonlyMap<string, T>, value: (row: T) => SortValue, down: boolean): void {
    this.#round += 1;
    for (const [key, row] of rows) {
      const entry = this.#byKey.get(key) ?? this.#add(key);
      entry.value = value(row);
      entry.round = this.#round;
    }
    for (const { key, round } of this.#entries) if (round !== this.#round) this.#byKey.delete(key);
    this.#entries = this.#entries.filter(({ round }) => round === this.#round);
    this.#entries.sort((left, right) => compareEntries(left, right, down));
    for (const [place, entry] of this.#entries.entries()) entry.place = place;
  }

  #add(key: string): Entry {
    const entry = { key, value: undefined, place: 0, round: 0 };
    this.#byKey.set(key, entry);
    this.#entries.push(entry);
    return entry;
  }
}
