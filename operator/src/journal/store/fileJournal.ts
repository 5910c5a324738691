import type { UsageSums } from '../../../../common/model/usageRows.ts';
import {
  type Journal,
  type JournalEntry,
  type JournalPage,
  type JournalQuery,
  KEPT_KINDS,
  type RefusedEntry,
  type UsageQuery,
} from '../../../../common/ports/journal.ts';
import { copyInto, pagesOf } from '../copyJournal.ts';
import { lossOf, movedFileEntry } from '../journalGap.ts';
import { openSqliteFile, type SqliteFile } from './sqliteFile.ts';

interface Opened {
  readonly file: SqliteFile;
  readonly journal: Journal;
}

/**
 * The journal in the file at a path. If somebody removes or replaces an open file, SQLite writes on
 * into it, and all is gone at the next restart. So each call first checks that the path still leads
 * to the open file. If not, the journal opens the path anew, copies the usage from the old file,
 * which it can still read, and stores a gap for the rest. Until that has succeeded, every call fails.
 * Does not: notice that a file was overwritten in place, or was removed while no process had it open.
 */
export class FileJournal implements Journal {
  readonly #open: () => Opened;
  #opened: Opened | 'closed' | undefined;
  #moving: Promise<Opened> | undefined;
  /** The next `append` reports these. */
  readonly #losses: RefusedEntry[] = [];

  constructor(path: string, journalIn: (file: SqliteFile) => Journal) {
    this.#open = () => {
      const file = openSqliteFile(path);
      return { file, journal: journalIn(file) };
    };
  }

  async append(entries: readonly JournalEntry[]): Promise<readonly RefusedEntry[]> {
    if (entries.length === 0) return [];
    const refused = await (await this.#current()).append(entries);
    return [...refused, ...this.#losses.splice(0)];
  }

  async read(query: JournalQuery): Promise<JournalPage> {
    return await (await this.#current()).read(query);
  }

  async prune(beforeMs: number, limit: number): Promise<number> {
    return await (await this.#current()).prune(beforeMs, limit);
  }

  async sumUsage(query: UsageQuery): Promise<UsageSums> {
    return await (await this.#current()).sumUsage(query);
  }

  async sumOldDay(beforeMs: number): Promise<boolean> {
    return await (await this.#current()).sumOldDay(beforeMs);
  }

  async close(): Promise<void> {
    const opened = this.#opened;
    if (opened === undefined || opened === 'closed') return;
    // The usage in a removed file is gone once that is closed.
    const [moved] = await Promise.allSettled([this.#current()]);
    this.#opened = 'closed';
    await (moved.status === 'fulfilled' ? moved.value : opened.journal).close();
  }

  async #current(): Promise<Journal> {
    if (this.#opened === 'closed') throw new Error('the journal is closed');
    this.#opened ??= this.#open();
    if (!this.#opened.file.isMoved()) return this.#opened.journal;
    this.#moving ??= this.#move(this.#opened).finally(() => {
      this.#moving = undefined;
    });
    return (await this.#moving).journal;
  }

  async #move(old: Opened): Promise<Opened> {
    old.file.leavePath();
    const next = this.#open();
    try {
      const gap = await rescue(old, next);
      await next.journal.append([gap]);
      this.#losses.push(lossOf(gap));
    } catch (error) {
      await next.journal.close();
      throw error;
    }
    this.#opened = next;
    await old.journal.close();
    return next;
  }
}

/**
 * Copies the usage, and returns the entry about the gap. The reading and the writing thread each do
 * this, and get the same entry.
 */
async function rescue(old: Opened, next: Opened): Promise<JournalEntry> {
  let span: ReturnType<SqliteFile['span']> | undefined;
  async function* usage(): AsyncGenerator<readonly JournalEntry[]> {
    try {
      for (const kind of KEPT_KINDS) yield* pagesOf(old.journal, kind);
      span = old.file.span();
    } catch {
      // The file may have been removed because it was damaged. The gap then includes the usage.
    }
  }
  const { copied } = await copyInto(next.journal, usage());
  return span === undefined
    ? movedFileEntry({ sinceMs: 0, untilMs: next.file.changedMs(), lost: 0 }, 'lost')
    : movedFileEntry({ ...span, lost: span.count - copied }, 'kept');
}
