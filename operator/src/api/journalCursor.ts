import { shortHash } from '../../../common/model/hash.ts';
import type { Journal, JournalPosition, JournalQuery } from '../../../common/ports/journal.ts';

/**
 * A page may end with an entry that its reader may not see, and ids contain the names of objects.
 * So the cursor of the next page has a hash in place of the id.
 */

/** No id begins with this character. */
const HASHED = '~';
const PAGE_SIZE = 1_000;

const hashOf = (id: string): string => `${HASHED}${shortHash(id, 11)}`;

/** The value of `next`: `milliseconds/~hash`. */
export const cursorOf = ({ timestampMs, id }: JournalPosition): string =>
  `${timestampMs}/${hashOf(id)}`;

/**
 * The query with the real position in `after`, found among the entries of the same millisecond.
 * A cursor with a plain id, as earlier versions wrote it, is used as it is.
 */
export async function resolveCursor(
  journal: Pick<Journal, 'read'>,
  query: JournalQuery,
): Promise<JournalQuery> {
  if (query.after?.id.startsWith(HASHED) !== true) return query;
  const { timestampMs, id: hash } = query.after;
  const sameTime = { sinceMs: timestampMs, untilMs: timestampMs + 1, limit: PAGE_SIZE };
  let after: JournalPosition | undefined;
  do {
    const page = await journal.read({ ...sameTime, after });
    const entry = page.entries.find(({ id }) => hashOf(id) === hash);
    if (entry !== undefined) return { ...query, after: { timestampMs, id: entry.id } };
    after = page.next;
  } while (after !== undefined);
  // The entry has been pruned: continue with older ones.
  const untilMs = Math.min(timestampMs, query.untilMs ?? timestampMs);
  return { ...query, after: undefined, untilMs };
}
