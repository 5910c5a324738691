import { equalJson } from '../../../../common/model/hash.ts';
import { entryOf } from '../../../../common/model/memo.ts';
import type { Clock } from '../../../../common/ports/clock.ts';

/** What outdates a row besides its inputs. The function that derives the row fills this in. */
export interface Dependencies {
  /** Names of agents, and keys of Pods. The key of a workload or instance stands for its Pods. */
  readonly topics: string[];
  /** Deadlines on the monotonic clock and on the wall clock. */
  untilMs: number;
  untilWallMs: number;
}

interface Row extends Dependencies {
  value?: unknown;
  /** Undefined once an event has outdated the row. */
  inputs: readonly unknown[] | undefined;
}

export const isSameList = (left: readonly unknown[], right: readonly unknown[]): boolean =>
  left.length === right.length && left.every((item, at) => item === right[at]);

/** Keeps each request and each hold as a row, until something changes that it was derived from. */
export class HoldTable {
  readonly #clock: Clock;
  #rows = new Map<unknown, Row>();
  /** During `update`, the rows that have not been asked for yet. */
  #former = new Map<unknown, Row>();
  readonly #byTopic = new Map<string | undefined, Set<Row>>();
  #polls: (() => boolean)[] = [];
  #untilMs = -Infinity;
  #untilWallMs = Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isEmpty(): boolean {
    return this.#rows.size === 0;
  }

  /** True if `update` would change nothing. */
  get isCurrent(): boolean {
    return this.#isBefore(this.#untilMs, this.#untilWallMs) && this.#polls.every((poll) => poll());
  }

  /** Runs `read`, and drops the rows that it no longer asks for. */
  update(read: () => void): void {
    [this.#former, this.#rows] = [this.#rows, new Map()];
    // The table is not current if `read` throws.
    [this.#polls, this.#untilMs, this.#untilWallMs] = [[() => false], Infinity, Infinity];
    read();
    this.#polls.shift();
    for (const row of this.#former.values()) this.#unwatch(row);
    this.#former.clear();
  }

  /** Reads a list that changes without an event. Call it outside of rows. */
  poll<List extends readonly unknown[]>(read: () => List): List {
    const list = read();
    this.#polls.push(() => isSameList(list, read()));
    return list;
  }

  /** Returns the value of a row. If it is derived again and is equal, it stays the same object. */
  row<Value>(key: unknown, inputs: readonly unknown[], derive: (on: Dependencies) => Value): Value {
    let row = this.#former.get(key) ?? this.#rows.get(key);
    if (!row || !equalJson(row.inputs, inputs) || !this.#isBefore(row.untilMs, row.untilWallMs)) {
      const next: Row = { inputs, topics: [], untilMs: Infinity, untilWallMs: Infinity };
      const value = derive(next);
      next.value = equalJson(value, row?.value) ? row?.value : value;
      if (row) this.#unwatch(row);
      for (const topic of next.topics) entryOf(this.#byTopic, topic, () => new Set()).add(next);
      row = next;
    }
    row.inputs = inputs;
    this.#former.delete(key);
    this.#rows.set(key, row);
    this.#untilMs = Math.min(this.#untilMs, row.untilMs);
    this.#untilWallMs = Math.min(this.#untilWallMs, row.untilWallMs);
    return row.value as Value;
  }

  /** Outdates the rows that depend on the topic. */
  touch(topic: string | undefined): void {
    for (const row of this.#byTopic.get(topic) ?? []) {
      row.inputs = undefined;
      this.#untilMs = -Infinity;
    }
  }

  #isBefore(untilMs: number, untilWallMs: number): boolean {
    if (untilMs === Infinity && untilWallMs === Infinity) return true;
    return this.#clock.monotonicMs() < untilMs && this.#clock.nowMs() < untilWallMs;
  }

  #unwatch(row: Row): void {
    for (const topic of row.topics) {
      const rows = this.#byTopic.get(topic);
      if (rows?.delete(row) && rows.size === 0) this.#byTopic.delete(topic);
    }
  }
}

/** The topic of all Roles and Quotas. */
export const QUOTAS = '/quotas';
