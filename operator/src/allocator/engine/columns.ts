import { NO_RESOURCES, type Resources } from '../../../../common/model/resources.ts';

/** Resource names that every cluster has. They come first in every vector, in this order. */
export const COMMON_NAMES = ['cpus', 'mem', 'disk', 'gpus'];

/**
 * Maps scalar resource names to positions in vectors, and owns the columns that store these
 * vectors.
 *
 * A column is a flat `Float64Array` with `stride` numbers per row; amounts are integers (exact up
 * to 2^53). Adding a name can widen every column. This is rare, but code that holds a column's
 * `data` must fetch it again afterwards.
 */
export class VectorSpace {
  readonly names: string[] = [...COMMON_NAMES];
  stride = COMMON_NAMES.length;
  readonly #positions = new Map<string, number>(COMMON_NAMES.map((name, at) => [name, at]));
  readonly #columns: VectorColumn[] = [];

  /** Creates a column whose rows initially contain `fill`. */
  column(fill = 0): VectorColumn {
    const made = new VectorColumn(this.stride, fill);
    this.#columns.push(made);
    return made;
  }

  /** Returns the position of a resource name, and assigns the next position to a new name. */
  positionOf(name: string): number {
    // Comparing the common names is faster than a lookup.
    if (name === 'cpus') return 0;
    if (name === 'mem') return 1;
    return name === 'disk' ? 2 : this.#lookUp(name);
  }

  /** Returns the position of a resource name, or undefined if nothing has had it so far. */
  find(name: string): number | undefined {
    return this.#positions.get(name);
  }

  #lookUp(name: string): number {
    const known = this.#positions.get(name);
    if (known !== undefined) return known;
    const position = this.names.length;
    if (position === this.stride) this.#widen(this.stride * 2);
    this.names.push(name);
    this.#positions.set(name, position);
    return position;
  }

  /** Registers the resource names in `amounts`, so that `read` does not widen columns later. */
  admit(amounts: Resources | undefined): void {
    if (amounts === NO_RESOURCES) return;
    for (const name in amounts) this.positionOf(name);
  }

  /** Writes amounts into one row. Resources missing from `amounts` get the value `absent`. */
  read(amounts: Resources | undefined, into: Float64Array, base: number, absent = 0): void {
    for (let k = 0; k < this.stride; k++) into[base + k] = absent;
    if (amounts === NO_RESOURCES) return;
    for (const name in amounts) into[base + this.positionOf(name)] = amounts[name] ?? 0;
  }

  /** Converts a row to `Resources`, keeping only positive amounts. */
  write(from: Float64Array, base: number): Resources {
    // Most rows have cpus, mem and perhaps disk; an object literal is several times faster than
    // adding names one by one.
    const cpus = from[base] as number;
    const mem = from[base + 1] as number;
    const disk = from[base + 2] as number;
    let more = 0;
    for (let k = 3; k < this.stride; k++) more += from[base + k] as number;
    if (more === 0 && cpus > 0 && mem > 0) {
      if (disk > 0) return { cpus, mem, disk };
      if (disk === 0) return { cpus, mem };
    }
    const amounts: { [name: string]: number } = {};
    for (let k = 0; k < this.names.length; k++) {
      const amount = from[base + k] as number;
      if (amount > 0) amounts[this.names[k] as string] = amount;
    }
    return amounts;
  }

  #widen(stride: number): void {
    for (const column of this.#columns) column.widen(stride);
    this.stride = stride;
  }
}

/** A column with one resource vector per row; see `VectorSpace`. */
export class VectorColumn {
  // With initial values, V8 knows the types of these fields and does not check them at each use.
  data = new Float64Array(0);
  #stride = 0;
  readonly #fill: number = 0;

  constructor(stride: number, fill: number) {
    this.#stride = stride;
    this.#fill = fill;
    this.data = new Float64Array(stride).fill(fill);
  }

  /** Makes sure that `row` exists. */
  ensure(row: number): void {
    const needed = (row + 1) * this.#stride;
    if (needed <= this.data.length) return;
    const before = this.data.length;
    const grown = new Float64Array(Math.max(needed, before * 2));
    grown.set(this.data);
    // New memory is zero already.
    if (this.#fill !== 0) grown.fill(this.#fill, before);
    this.data = grown;
  }

  /** Copies a row of `from` into `row`, which is created if needed. */
  set(row: number, from: Float64Array, fromRow = 0): void {
    this.ensure(row);
    const { data } = this;
    const stride = this.#stride;
    for (let k = 0; k < stride; k++) data[row * stride + k] = from[fromRow * stride + k] as number;
  }

  /** Adds `factor` times the vector that starts at `from[base]` to a row. */
  add(row: number, from: Float64Array, base: number, factor: number): void {
    const { data } = this;
    const stride = this.#stride;
    // The stride is a multiple of four, and in most clusters this loop runs once.
    for (let k = base, at = row * stride; k < base + stride; k += 4, at += 4) {
      data[at] = (data[at] as number) + factor * (from[k] as number);
      data[at + 1] = (data[at + 1] as number) + factor * (from[k + 1] as number);
      data[at + 2] = (data[at + 2] as number) + factor * (from[k + 2] as number);
      data[at + 3] = (data[at + 3] as number) + factor * (from[k + 3] as number);
    }
  }

  /** True when a row is not all zero. */
  hasAny(row: number): boolean {
    const { data } = this;
    const stride = this.#stride;
    for (let k = 0; k < stride; k++) if (data[row * stride + k] !== 0) return true;
    return false;
  }

  /** Resets a row to its initial values. */
  clear(row: number): void {
    const { data } = this;
    const stride = this.#stride;
    const fill = this.#fill;
    // Faster than `fill` for such short rows.
    for (let at = row * stride; at < (row + 1) * stride; at += 4)
      data[at] = data[at + 1] = data[at + 2] = data[at + 3] = fill;
  }

  widen(stride: number): void {
    const rows = this.data.length / this.#stride;
    const wide = new Float64Array(rows * stride).fill(this.#fill);
    for (let row = 0; row < rows; row++)
      wide.set(this.data.subarray(row * this.#stride, (row + 1) * this.#stride), row * stride);
    this.data = wide;
    this.#stride = stride;
  }
}

/** A larger copy of a column of integers; new entries are `fill`. */
export function grownInts(old: Int32Array, rows: number, fill = 0): Int32Array<ArrayBuffer> {
  const grown = new Int32Array(Math.max(rows, old.length * 2, 16));
  grown.set(old);
  if (fill !== 0) grown.fill(fill, old.length);
  return grown;
}

/** Returns the rows for which `isKept` holds. This loop is faster than `Int32Array.filter`. */
export function filterRows(rows: Int32Array, isKept: (row: number) => boolean): Int32Array {
  const kept = new Int32Array(rows.length);
  let count = 0;
  for (let at = 0; at < rows.length; at++) {
    const row = rows[at] as number;
    if (isKept(row)) kept[count++] = row;
  }
  return kept.subarray(0, count);
}

export function grownBytes(old: Uint8Array, rows: number): Uint8Array<ArrayBuffer> {
  const grown = new Uint8Array(Math.max(rows, old.length * 2, 16));
  grown.set(old);
  return grown;
}

export function grownFloats(old: Float64Array, rows: number): Float64Array<ArrayBuffer> {
  const grown = new Float64Array(Math.max(rows, old.length * 2, 16));
  grown.set(old);
  return grown;
}

/**
 * Allocates and releases row numbers. An allocated number is not necessarily the lowest unused
 * number.
 */
export class RowNumbers {
  count = 0;
  readonly #free: number[] = [];

  take(): number {
    return this.#free.pop() ?? this.count++;
  }

  release(row: number): void {
    this.#free.push(row);
  }
}

/** Bits per agent and client: row = agent, bit = client. */
export class BitTable {
  words = 1;
  data = new Int32Array(0);

  /** Makes sure that bit (row, column) exists. */
  ensure(row: number, column: number): void {
    const words = (column >> 5) + 1;
    if (words > this.words) this.#widen(Math.max(words, this.words * 2));
    const needed = (row + 1) * this.words;
    if (needed > this.data.length) {
      const grown = new Int32Array(Math.max(needed, this.data.length * 2));
      grown.set(this.data);
      this.data = grown;
    }
  }

  has(row: number, column: number): boolean {
    const word = row * this.words + (column >> 5);
    if (column >> 5 >= this.words || word >= this.data.length) return false;
    return ((this.data[word] as number) & (1 << (column & 31))) !== 0;
  }

  set(row: number, column: number): void {
    this.ensure(row, column);
    const word = row * this.words + (column >> 5);
    this.data[word] = (this.data[word] as number) | (1 << (column & 31));
  }

  unset(row: number, column: number): void {
    if (!this.has(row, column)) return;
    const word = row * this.words + (column >> 5);
    this.data[word] = (this.data[word] as number) & ~(1 << (column & 31));
  }

  hasAny(row: number): boolean {
    const end = Math.min(this.data.length, (row + 1) * this.words);
    for (let word = row * this.words; word < end; word++) if (this.data[word] !== 0) return true;
    return false;
  }

  clearRow(row: number): void {
    const from = row * this.words;
    if (from < this.data.length) this.data.fill(0, from, from + this.words);
  }

  #widen(words: number): void {
    const rows = Math.floor(this.data.length / this.words);
    const wide = new Int32Array(rows * words);
    for (let row = 0; row < rows; row++)
      wide.set(this.data.subarray(row * this.words, (row + 1) * this.words), row * words);
    this.data = wide;
    this.words = words;
  }
}
