import type { AccessScope } from '../../../../common/ports/access.ts';
import type { FeedTable } from '../../../../common/schema/http/feed.ts';

/** The keys of changed rows, each with the access rules that the row had before the change. */
type ChangedRows = ReadonlyMap<string, readonly AccessScope[]>;

/** A set of changed rows, with the access rules that they had before. */
export class FeedChanges {
  readonly #tables = new Map<FeedTable, Map<string, readonly AccessScope[]>>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /**
   * Records a changed row. Its earlier access rules accumulate, because any reader that could see
   * an earlier version may have a copy.
   */
  note(table: FeedTable, key: string, former: readonly AccessScope[]): void {
    const rows = this.#tables.get(table) ?? new Map<string, readonly AccessScope[]>();
    this.#tables.set(table, rows);
    const known = rows.get(key);
    if (known === undefined) this.#size += 1;
    rows.set(key, known === undefined ? former : [...new Set([...known, ...former])]);
  }

  /** Adds later changes. */
  addAll(later: FeedChanges): void {
    for (const [table, rows] of later.tables())
      for (const [key, former] of rows) this.note(table, key, former);
  }

  tables(): Iterable<readonly [FeedTable, ChangedRows]> {
    return this.#tables;
  }
}

/**
 * Recent changes, for readers that reconnect after a short break. The history stores which rows
 * changed, but not how they changed, because readers get the current rows.
 */
export class FeedHistory {
  readonly #maxChanges: number;
  #batches: { readonly revision: number; readonly changes: FeedChanges }[] = [];
  #size = 0;
  #newest = 0;
  /** The oldest revision from which a reader can resume. */
  #oldest = 0;

  constructor(maxChanges: number) {
    this.#maxChanges = maxChanges;
  }

  /** The revision that includes all changes. */
  get revision(): number {
    return this.#newest;
  }

  add(changes: FeedChanges): void {
    this.#newest += 1;
    this.#batches.push({ revision: this.#newest, changes });
    this.#size += changes.size;
    while (this.#size > this.#maxChanges) {
      const dropped = this.#batches.shift();
      if (dropped === undefined) break;
      this.#size -= dropped.changes.size;
      this.#oldest = dropped.revision;
    }
  }

  /** Returns the changes after a revision; undefined if the revision is unknown or too old. */
  since(revision: number): FeedChanges | undefined {
    if (revision < this.#oldest || revision > this.#newest) return undefined;
    const all = new FeedChanges();
    for (const batch of this.#batches) if (batch.revision > revision) all.addAll(batch.changes);
    return all;
  }
}
