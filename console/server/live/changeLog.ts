import { type ChangingRows, noteChange, type RowChanges } from '../feed/feedRows.ts';

/** Browsers that were disconnected for less than this resume without a new snapshot. */
const RETENTION_MS = 120_000;
/** Maximum number of retained changes. With more, a new snapshot is cheaper. */
const MAX_CHANGES = 50_000;

interface Batch {
  readonly revision: number;
  readonly atMs: number;
  readonly changes: RowChanges;
  readonly size: number;
}

/** Recent changes, for browsers that reconnect. */
export class ChangeLog {
  #batches: Batch[] = [];
  #size = 0;
  #revision = 0;
  /** The oldest revision from which a browser can resume. */
  #oldest = 0;

  get revision(): number {
    return this.#revision;
  }

  add(changes: RowChanges, nowMs: number): void {
    this.#revision += 1;
    const size = [...changes.values()].reduce((all, rows) => all + rows.size, 0);
    this.#batches.push({ revision: this.#revision, atMs: nowMs, changes, size });
    this.#size += size;
    for (;;) {
      const [first] = this.#batches;
      if (first === undefined) return;
      if (this.#size <= MAX_CHANGES && nowMs - first.atMs <= RETENTION_MS) return;
      this.#batches.shift();
      this.#size -= first.size;
      this.#oldest = first.revision;
    }
  }

  /**
   * Returns the changes since a revision, with the previous value of each row. Returns undefined if
   * those changes have already been dropped from the log.
   */
  since(revision: number): RowChanges | undefined {
    if (revision < this.#oldest || revision > this.#revision) return undefined;
    const all: ChangingRows = new Map();
    const later = this.#batches.filter((batch) => batch.revision > revision);
    for (const [table, rows] of later.flatMap(({ changes }) => [...changes]))
      for (const [key, former] of rows) noteChange(all, table, key, former);
    return all;
  }
}
