import { equalJson } from '../../../../common/model/hash.ts';
import { entryOf, removeFrom } from '../../../../common/model/memo.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { isSameList } from '../../capacity/changes.ts';

/** What outdates a row besides its inputs. The function that derives the row fills this in. */
export interface Dependencies {
  /** Names of agents, and keys of Pods. The key of a workload or instance stands for its Pods. */
  topics: string[];
  /** Deadlines on the monotonic clock and on the wall clock. */
  untilMs: number;
  untilWallMs: number;
}

interface Row extends Dependencies {
  readonly parent: Row | undefined;
  value?: unknown;
  /** Undefined once the row is outdated. */
  inputs?: readonly unknown[] | undefined;
  /** The rows that its derivation has asked for. */
  rows?: Map<unknown, Row> | undefined;
}

const newRow = (parent?: Row): Row => ({ parent, topics: [], untilMs: 0, untilWallMs: 0 });

/**
 * Keeps each request and each hold as a row, until something changes that it was derived from.
 *
 * Rows form a tree: a row that is asked for while another is derived belongs to that one, and
 * outdates it too. So the holds of a workload can be one row, and an update need not visit them while
 * none has changed.
 */
export class HoldTable {
  /** True before the first `update`, as in a recount. */
  isNew = true;
  readonly #clock: Clock;
  readonly #root = newRow();
  /** The row that is being derived, and those of its rows that it has not asked for again. */
  #open: { readonly row: Row; readonly former?: Row['rows'] } = { row: this.#root };
  readonly #byTopic = new Map<string | undefined, Set<Row>>();
  #polls: (() => boolean)[] = [];
  /** The clocks, as read once for all rows. */
  #now = { monotonicMs: 0, wallMs: 0 };

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isEmpty(): boolean {
    return this.#byTopic.size === 0;
  }

  /** True if `update` would change nothing. */
  get isCurrent(): boolean {
    const { inputs, untilMs, untilWallMs } = this.#root;
    if (Math.min(untilMs, untilWallMs) < Infinity) this.#readClock();
    return (
      inputs !== undefined && this.#isBefore(this.#root) && this.#polls.every((poll) => poll())
    );
  }

  /** Runs `read`, and drops the rows that it no longer asks for. */
  update(read: () => void): void {
    this.isNew = false;
    this.#polls = [];
    this.#readClock();
    this.#derive(this.#root, [], read);
  }

  /** Reads a list that changes without an event. A row that does so is derived at every update. */
  poll<List extends readonly unknown[]>(read: () => List): List {
    const list = read();
    this.#polls.push(() => isSameList(list, read()));
    for (let { row } = this.#open; row.parent; row = row.parent) row.inputs = undefined;
    return list;
  }

  /** Returns the value of a row. If it is derived again and is equal, it stays the same object. */
  row<Value>(key: unknown, inputs: readonly unknown[], derive: (on: Dependencies) => Value): Value {
    const { row: parent, former } = this.#open;
    const row = former?.get(key) ?? parent.rows?.get(key) ?? newRow(parent);
    former?.delete(key);
    (parent.rows ??= new Map()).set(key, row);
    if (equalJson(row.inputs, inputs) && this.#isBefore(row)) row.inputs = inputs;
    else this.#derive(row, inputs, derive);
    parent.untilMs = Math.min(parent.untilMs, row.untilMs);
    parent.untilWallMs = Math.min(parent.untilWallMs, row.untilWallMs);
    return row.value as Value;
  }

  /** Outdates the rows that depend on the topic. */
  touch(topic: string | undefined): void {
    for (const first of this.#byTopic.get(topic) ?? [])
      for (let row: Row | undefined = first; row; row = row.parent) row.inputs = undefined;
  }

  #derive(row: Row, inputs: readonly unknown[], derive: (on: Dependencies) => unknown): void {
    const [outer, former] = [this.#open, row.rows];
    for (const topic of row.topics) removeFrom(this.#byTopic, topic, row);
    Object.assign(row, { inputs, topics: [], untilMs: Infinity, untilWallMs: Infinity });
    [this.#open, row.rows] = [{ row, former }, undefined];
    try {
      const value = derive(row);
      if (!equalJson(value, row.value)) row.value = value;
    } catch (error) {
      row.inputs = undefined;
      throw error;
    } finally {
      this.#open = outer;
      for (const unused of former?.values() ?? []) this.#drop(unused);
    }
    for (const topic of row.topics) entryOf(this.#byTopic, topic, () => new Set()).add(row);
  }

  #drop(row: Row): void {
    for (const topic of row.topics) removeFrom(this.#byTopic, topic, row);
    for (const own of row.rows?.values() ?? []) this.#drop(own);
  }

  #readClock(): void {
    this.#now = { monotonicMs: this.#clock.monotonicMs(), wallMs: this.#clock.nowMs() };
  }

  #isBefore({ untilMs, untilWallMs }: Row): boolean {
    return this.#now.monotonicMs < untilMs && this.#now.wallMs < untilWallMs;
  }
}

/** The topic of all Roles and Quotas. */
export const QUOTAS = '/quotas';
