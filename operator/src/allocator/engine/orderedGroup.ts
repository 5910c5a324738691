import { grownInts } from './columns.ts';
import type { ShareTable } from './shareTable.ts';

/** Number of members that are scanned before a binary search starts. */
const FRONT = 8;

/**
 * The members of one level of a sorter, in sorted order.
 *
 * Charging a member only marks it, so that a loop over members is not disturbed. `reorder` then
 * moves each marked member with a binary search and a block move. It sorts all members instead
 * if many were charged or the cluster's totals changed.
 */
export class OrderedGroup {
  size = 0;
  /** The members are a window of this array, starting at `#first`. */
  #slots = new Int32Array(4);
  #first = 0;
  readonly #table: ShareTable;
  #noted = new Int32Array(8);
  #notedCount = 0;
  #isStale = false;
  #version: number;

  constructor(table: ShareTable) {
    this.#table = table;
    this.#version = table.totals.version;
  }

  at(place: number): number {
    return this.#slots[this.#first + place] as number;
  }

  /** Returns a view of the members; valid until the group changes. */
  members(): Int32Array {
    return this.#slots.subarray(this.#first, this.#first + this.size);
  }

  /** Inserts a member at the position given by its current sort key. */
  add(row: number): void {
    this.#table.refreshKey(row);
    this.#insertAt(this.#search(row, 0, this.size), row);
  }

  remove(row: number): void {
    this.#removeAt(this.#placeOf(row));
    if (this.#table.touched[row] === 0) return;
    this.#table.touched[row] = 0;
    const at = this.#noted.subarray(0, this.#notedCount).indexOf(row);
    if (at >= 0) this.#noted[at] = this.#noted[--this.#notedCount] as number;
  }

  /**
   * Marks a member whose share or count changed. Returns true if it is the first member marked
   * since the last `reorder`.
   */
  touch(row: number): boolean {
    if (this.#isStale || this.#table.touched[row] === 1) return false;
    this.#table.touched[row] = 1;
    if (this.#notedCount >= this.#noted.length)
      this.#noted = grownInts(this.#noted, this.#notedCount + 1);
    this.#noted[this.#notedCount++] = row;
    if (this.#notedCount > 16 && this.#notedCount * 6 > this.size) this.#isStale = true;
    return this.#notedCount === 1;
  }

  /** Restores the order. */
  reorder(): void {
    if (this.#isStale || this.#version !== this.#table.totals.version) {
      this.#sortAll();
      return;
    }
    for (let at = 0; at < this.#notedCount; at++) this.#moveToPlace(this.#noted[at] as number);
    this.#notedCount = 0;
  }

  #moveToPlace(row: number): void {
    const table = this.#table;
    const place = this.#placeOf(row);
    table.refreshKey(row);
    if (place > 0 && table.compare(this.at(place - 1), row) >= 0) {
      const to = this.#search(row, 0, place);
      this.#shift(to, place, 1);
      this.#slots[this.#first + to] = row;
    } else if (place < this.size - 1 && table.compare(row, this.at(place + 1)) >= 0) {
      const to = this.#search(row, place + 1, this.size) - 1;
      this.#moveBack(row, place, to);
    }
  }

  /** Shifts the members between the two places, or the members outside them if those are fewer. */
  #moveBack(row: number, from: number, to: number): void {
    if ((to - from) * 2 > this.size) {
      this.#removeAt(from);
      this.#insertAt(to, row);
    } else {
      this.#shift(from + 1, to + 1, -1);
      this.#slots[this.#first + to] = row;
    }
  }

  #removeAt(place: number): void {
    this.#shift(0, place, 1);
    this.#first++;
    this.size--;
  }

  #insertAt(place: number, row: number): void {
    if (this.#first + this.size === this.#slots.length) {
      if (this.#first < this.size) this.#slots = grownInts(this.members(), this.size + 1);
      else this.#slots.copyWithin(0, this.#first);
      this.#first = 0;
    }
    this.#shift(place, this.size, 1);
    this.#slots[this.#first + place] = row;
    this.size++;
  }

  #shift(start: number, end: number, by: 1 | -1): void {
    const first = this.#first;
    if (start < end) this.#slots.copyWithin(first + start + by, first + start, first + end);
  }

  /** Returns the first place in a range whose member does not sort before `row`, or `end`. */
  #search(row: number, start: number, end: number): number {
    // Among members with similar shares, the one that got an offer goes to the end.
    if (start === end || this.#table.compare(this.at(end - 1), row) < 0) return end;
    let low = start;
    let high = end - 1;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#table.compare(this.at(middle), row) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Finds a member's position, using the key from the last time it was sorted. */
  #placeOf(row: number): number {
    // Offers go to the first members.
    for (let at = 0; at < FRONT && at < this.size; at++) if (this.at(at) === row) return at;
    const place = this.#search(row, 0, this.size);
    return place < this.size && this.at(place) === row ? place : this.members().indexOf(row);
  }

  #sortAll(): void {
    const table = this.#table;
    let isSorted = true;
    for (let at = 0; at < this.size; at++) {
      const row = this.at(at);
      table.refreshKey(row);
      if (at > 0 && table.compare(this.at(at - 1), row) > 0) isSorted = false;
    }
    if (!isSorted) this.members().sort((left, right) => table.compare(left, right));
    this.#notedCount = 0;
    this.#isStale = false;
    this.#version = table.totals.version;
  }
}
