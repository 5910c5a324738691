import type { FeedRows } from '../../../common/schema/http/feed.ts';
import type { TableChange, TasksPage } from '../../wire.ts';
import { Rows } from './rows.ts';

export type TaskRow = FeedRows['tasks'];

/** Tasks that match a filter, merged from sequentially loaded pages and from live changes. */
export class TaskList {
  readonly filter: string;
  readonly #rows: Rows<TaskRow>;
  readonly #gone = new Set<string>();
  #total: number;
  #byState: TasksPage['byState'];
  #next: string | null;

  constructor(filter: string, page: TasksPage) {
    this.filter = filter;
    this.#rows = new Rows(page);
    this.#total = page.total;
    this.#byState = page.byState;
    this.#next = page.next;
  }

  get rows(): ReadonlyMap<string, TaskRow> {
    return this.#rows.all;
  }
  /**
   * Position of the next page; null once all pages are loaded or the server's row limit is reached.
   */
  get next(): string | null {
    return this.#next;
  }
  get #isWhole(): boolean {
    return this.#next === null && this.rows.size >= this.#total;
  }
  /** Total number of matching tasks, even if only some are loaded. */
  get total(): number {
    return this.#isWhole ? this.rows.size : this.#total;
  }
  get byState(): TasksPage['byState'] {
    if (!this.#isWhole) return this.#byState;
    const counts: { [state: string]: number } = {};
    for (const { state } of this.rows.values()) counts[state] = (counts[state] ?? 0) + 1;
    return counts;
  }

  /**
   * Adds a page of rows. It neither overwrites rows that live changes have updated nor restores
   * rows that they have deleted.
   */
  addPage(page: TasksPage): void {
    this.#rows.add(
      page.rows.filter(([key]) => !this.rows.has(String(key)) && !this.#gone.has(String(key))),
    );
    this.#total = page.total;
    this.#byState = page.byState;
    this.#next = page.next;
    if (page.next === null) this.#gone.clear();
  }

  apply(change: Pick<TableChange, 'rows' | 'gone'>): void {
    if (this.#next !== null) for (const key of change.gone) this.#gone.add(key);
    const isWhole = this.#isWhole;
    this.#rows.apply(change);
    if (isWhole) this.#total = this.rows.size;
  }
}
