import type {
  Journal,
  JournalEntry,
  JournalKind,
  JournalPosition,
  JournalQuery,
  RefusedEntry,
} from '../../../common/ports/journal.ts';

/** The entries of a journal, in pages. */
export type JournalPages = AsyncIterable<readonly JournalEntry[]>;

export interface JournalCopy {
  readonly copied: number;
  readonly refused: readonly RefusedEntry[];
}

const PAGE = 1_000;

/**
 * Yields all entries of a journal, or of one kind, newest first. Does not include entries written in the meantime.
 */
export async function* pagesOf(
  from: Pick<Journal, 'read'>,
  kind?: JournalKind,
  dated?: Pick<JournalQuery, 'sinceMs' | 'untilMs'>,
): AsyncGenerator<readonly JournalEntry[]> {
  let after: JournalPosition | undefined;
  do {
    const { entries, next } = await from.read({ ...dated, kind, limit: PAGE, after });
    yield entries;
    after = next;
  } while (after !== undefined);
}

/** Writes entries into a journal. Existing entries are kept, so the copy can safely be repeated. */
export async function copyInto(
  to: Pick<Journal, 'append'>,
  pages: JournalPages,
): Promise<JournalCopy> {
  let copied = 0;
  const refused: RefusedEntry[] = [];
  for await (const page of pages) {
    const notTaken = await to.append(page);
    refused.push(...notTaken);
    copied += page.length - notTaken.filter(({ lostEarlier }) => !lostEarlier).length;
  }
  return { copied, refused };
}
