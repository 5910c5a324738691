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
  children?: Map<unknown, Row> | undefined;
}

const newRow = (parent?: Row): Row => ({ parent, topics: [], untilMs: 0, untilWallMs: 0 });

/**
 * A cache that saves deriving thousands of holds again in each allocation cycle. Each cached value,
 * such as a request or a hold, is a *row*. A row is derived again if:
 * - its `inputs` differ from those of the last call of `row`,
 * - one of its *topics*, such as an agent or a Pod, has changed (`touch`),
 * - one of its deadlines has passed, or
 * - it has read a value that changes without an event (`poll`).
 *
 * Rows form a tree. A row that is asked for while another is derived becomes its child, and an
 * outdated child outdates its parents. So one row can stand for all holds of a workload, and an
 * update need not visit them while none has changed.
 */
export class HoldTable {
  /** True before the first `update`. Tests use such a table to check the cached one. */
  isNew = true;
  readonly #clock: Clock;
  readonly #root = newRow();
  /** The row that is being derived, and those of its former children that it has not asked for yet. */
  #deriving: { readonly row: Row; readonly unasked?: Row['children'] } = { row: this.#root };
  readonly #byTopic = new Map<string | undefined, Set<Row>>();
  /** Each function returns true while the list that `poll` has read is unchanged. */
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
    const hasDeadline = Math.min(untilMs, untilWallMs) < Infinity;
    if (hasDeadline) this.#readClock();
    return (
      inputs !== undefined && this.#isUnexpired(this.#root) && this.#polls.every((poll) => poll())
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
    for (let { row } = this.#deriving; row.parent; row = row.parent) row.inputs = undefined;
    return list;
  }

  /** Returns the value of a row. If it is derived again and is equal, it stays the same object. */
  row<Value>(key: unknown, inputs: readonly unknown[], derive: (on: Dependencies) => Value): Value {
    const { row: parent, unasked } = this.#deriving;
    const row = unasked?.get(key) ?? parent.children?.get(key) ?? newRow(parent);
    unasked?.delete(key);
    parent.children ??= new Map();
    parent.children.set(key, row);
    const isValid = equalJson(row.inputs, inputs) && this.#isUnexpired(row);
    if (isValid) row.inputs = inputs;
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
    const outer = this.#deriving;
    const unasked = row.children;
    for (const topic of row.topics) removeFrom(this.#byTopic, topic, row);
    Object.assign(row, { inputs, topics: [], untilMs: Infinity, untilWallMs: Infinity });
    this.#deriving = { row, unasked };
    row.children = undefined;
    try {
      const value = derive(row);
      if (!equalJson(value, row.value)) row.value = value;
    } catch (error) {
      row.inputs = undefined;
      throw error;
    } finally {
      this.#deriving = outer;
      for (const unused of unasked?.values() ?? []) this.#drop(unused);
    }
    for (const topic of row.topics) entryOf(this.#byTopic, topic, () => new Set()).add(row);
  }

  #drop(row: Row): void {
    for (const topic of row.topics) removeFrom(this.#byTopic, topic, row);
    for (const child of row.children?.values() ?? []) this.#drop(child);
  }

  #readClock(): void {
    this.#now = { monotonicMs: this.#clock.monotonicMs(), wallMs: this.#clock.nowMs() };
  }

  #isUnexpired({ untilMs, untilWallMs }: Row): boolean {
    return this.#now.monotonicMs < untilMs && this.#now.wallMs < untilWallMs;
  }
}

/** The topic of all Roles and Quotas. */
export const QUOTAS = '/quotas';
