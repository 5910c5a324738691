import type { Resources } from '../../../common/model/resources.ts';
import { parseResources } from '../../../common/schema/quantity.ts';
import type { TaskUsage } from '../../wire.ts';

/** Debounce delay, so that rows are not fetched while the user scrolls past them. */
const SOON_MS = 300;
const EVERY_MS = 10_000;
/** Maximum number of tasks per request. */
const MAX_TASKS = 200;

interface Tools {
  /** Fetches the usage of the tasks. Rejects if the request fails. */
  readonly ask: (tasks: readonly string[]) => Promise<TaskUsage>;
  /** Schedules `act` to run after a delay. Returns a function that cancels the call. */
  readonly later: (afterMs: number, act: () => void) => () => void;
}

/** Receives a task's usage, or undefined if it is not measured. */
type UsageListener = (used: Resources | undefined) => void;

/**
 * Polls the usage of the tasks on screen, with one request for all of them instead of one per row.
 */
export class VisibleUsage {
  readonly #tools: Tools;
  /** Listeners of the cells that show each task. */
  readonly #cells = new Map<string, Set<UsageListener>>();
  #cancel: (() => void) | undefined;
  #isAsking = false;

  constructor(tools: Tools) {
    this.#tools = tools;
  }

  /** Subscribes a cell to a task's usage. Returns a function that unsubscribes it. */
  show(task: string, hear: UsageListener): () => void {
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
    const tasks = [...this.#cells.keys()].slice(0, MAX_TASKS);
    if (tasks.length === 0) return;
    this.#isAsking = true;
    // If the request fails, the cells keep their last values.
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
