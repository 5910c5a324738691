import { equalJson } from '../../../../common/model/hash.ts';
import { entryOf, removeFrom } from '../../../../common/model/memo.ts';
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
  /** Set while the row rests. */
  wake?: (() => void) | undefined;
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
  /** The rows that `update` keeps although it does not ask for them, and their first deadlines. */
  readonly #resting = new Map<unknown, Row>();
  #restsUntil = { untilMs: Infinity, untilWallMs: Infinity };
  #isNew = true;
  readonly #byTopic = new Map<string | undefined, Set<Row>>();
  #polls: (() => boolean)[] = [];
  #untilMs = -Infinity;
  #untilWallMs = Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isEmpty(): boolean {
    return this.#rows.size + this.#resting.size === 0;
  }

  /** True before the first `update`, as in a recount. A source must then ask for all its rows. */
  get isNew(): boolean {
    return this.#isNew;
  }

  /** True if `update` would change nothing. */
  get isCurrent(): boolean {
    return this.#isBefore(this.#untilMs, this.#untilWallMs) && this.#polls.every((poll) => poll());
  }

  /** Runs `read`, and drops the rows that it no longer asks for. */
  update(read: () => void): void {
    this.#isNew = false;
    this.#wakeDue();
    [this.#former, this.#rows] = [this.#rows, new Map()];
    // The table is not current if `read` throws.
    this.#polls = [() => false];
    ({ untilMs: this.#untilMs, untilWallMs: this.#untilWallMs } = this.#restsUntil);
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
    let row = this.#former.get(key) ?? this.#rows.get(key) ?? this.#resting.get(key);
    if (!row || !equalJson(row.inputs, inputs) || !this.#isBefore(row.untilMs, row.untilWallMs)) {
      const next: Row = { inputs, topics: [], untilMs: Infinity, untilWallMs: Infinity };
      const value = derive(next);
      next.value = equalJson(value, row?.value) ? row?.value : value;
      if (row) this.#unwatch(row);
      for (const topic of next.topics) entryOf(this.#byTopic, topic, () => new Set()).add(next);
      row = next;
    }
    row.inputs = inputs;
    row.wake = undefined;
    this.#resting.delete(key);
    this.#former.delete(key);
    this.#rows.set(key, row);
    this.#untilMs = Math.min(this.#untilMs, row.untilMs);
    this.#untilWallMs = Math.min(this.#untilWallMs, row.untilWallMs);
    return row.value as Value;
  }

  /** Keeps a row that was just asked for, without further asking. Calls `wake` once it is outdated. */
  rest(key: unknown, wake: () => void): void {
    const row = this.#rows.get(key) as Row;
    this.#rows.delete(key);
    this.#resting.set(key, row);
    this.#noteRest(row);
    row.wake = () => {
      this.#resting.delete(key);
      this.#unwatch(row);
      wake();
    };
    if (row.inputs === undefined) row.wake();
  }

  /** Outdates the rows that depend on the topic. */
  touch(topic: string | undefined): void {
    for (const row of this.#byTopic.get(topic) ?? []) {
      row.inputs = undefined;
      row.wake?.();
      this.#untilMs = -Infinity;
    }
  }

  #wakeDue(): void {
    if (this.#isBefore(this.#restsUntil.untilMs, this.#restsUntil.untilWallMs)) return;
    const [nowMs, wallMs] = [this.#clock.monotonicMs(), this.#clock.nowMs()];
    this.#restsUntil = { untilMs: Infinity, untilWallMs: Infinity };
    for (const row of this.#resting.values())
      if (nowMs < row.untilMs && wallMs < row.untilWallMs) this.#noteRest(row);
      else row.wake?.();
  }

  #noteRest({ untilMs, untilWallMs }: Row): void {
    const first = this.#restsUntil;
    first.untilMs = Math.min(first.untilMs, untilMs);
    first.untilWallMs = Math.min(first.untilWallMs, untilWallMs);
  }

  #isBefore(untilMs: number, untilWallMs: number): boolean {
    if (untilMs === Infinity && untilWallMs === Infinity) return true;
    return this.#clock.monotonicMs() < untilMs && this.#clock.nowMs() < untilWallMs;
  }

  #unwatch(row: Row): void {
    for (const topic of row.topics) removeFrom(this.#byTopic, topic, row);
  }
}

/** The topic of all Roles and Quotas. */
export const QUOTAS = '/quotas';
/** The topic of which roles are over-committed. */
export const OVER_COMMITTED = '/overCommitted';
