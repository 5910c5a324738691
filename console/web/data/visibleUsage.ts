import type { Resources } from '../../../common/model/resources.ts';
import { parseResources } from '../../../common/schema/quantity.ts';
import type { TaskUsage } from '../../wire.ts';

/** Rows that only pass while a person scrolls are not asked for. */
const SOON_MS = 300;
const EVERY_MS = 10_000;
/** Most tasks in one request. */
const MOST = 200;

interface Tools {
  /** Rejects without an answer. */
  readonly ask: (tasks: readonly string[]) => Promise<TaskUsage>;
  /** Calls a function later; returns a function that cancels that. */
  readonly later: (afterMs: number, act: () => void) => () => void;
}

/** Called with what a task uses; undefined if it is not measured. */
type Hear = (used: Resources | undefined) => void;

/** What the tasks on the screen use: one request for all of them, not one for each row. */
export class VisibleUsage {
  readonly #tools: Tools;
  /** By task, the cells that show it. */
  readonly #cells = new Map<string, Set<Hear>>();
  #cancel: (() => void) | undefined;
  #isAsking = false;

  constructor(tools: Tools) {
    this.#tools = tools;
  }

  /** A cell shows this task from now on; returns a function for when it does not any more. */
  show(task: string, hear: Hear): () => void {
    const cells = this.#cells.get(task) ?? new Set();
    cells.add(hear);
    this.#cells.set(task, cells);
    if (cells.size === 1) this.#plan(SOON_MS);
    return () => {
      cells.delete(hear);
      if (cells.size === 0) this.#cells.delete(task);
    };
  }

  #plan(afterMs: number): void {
    if (this.#isAsking) return;
    this.#cancel?.();
    this.#cancel = this.#tools.later(afterMs, () => void this.#read());
  }

  async #read(): Promise<void> {
    const tasks = [...this.#cells.keys()].slice(0, MOST);
    if (tasks.length === 0) return;
    this.#isAsking = true;
    // Without an answer the last figures stay.
    const answer = await this.#tools.ask(tasks).catch(() => undefined);
    this.#isAsking = false;
    for (const task of answer === undefined ? [] : tasks) {
      const used = answer?.[task];
      for (const hear of this.#cells.get(task) ?? []) hear(used && parseResources(used));
    }
    const isNew = [...this.#cells.keys()].some((task) => !tasks.includes(task));
    this.#plan(isNew ? SOON_MS : EVERY_MS);
  }
}
