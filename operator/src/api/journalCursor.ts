import { shortHash } from '../../../common/model/hash.ts';
import type { Journal, JournalPosition, JournalQuery } from '../../../common/ports/journal.ts';

/**
 * The cursor for the next page contains a hash of the last entry's id, not the id itself. Ids
 * contain object names, and a page may end with an entry that the caller is not allowed to see.
 */

const PAGE_SIZE = 1_000;

const hashOf = (id: string): string => `~${shortHash(id, 11)}`;

/** Returns the cursor for the response's `next` field, in the form `milliseconds/~hash`. */
export const cursorOf = ({ timestampMs, id }: JournalPosition): string =>
  `${timestampMs}/${hashOf(id)}`;

/**
 * Returns the query with the hashed id in `after` replaced by the real id. The real id is found
 * among the entries with the same timestamp.
 */
export async function resolveCursor(
  journal: Pick<Journal, 'read'>,
  query: JournalQuery,
): Promise<JournalQuery> {
  if (query.after === undefined) return query;
  const { timestampMs, id: hash } = query.after;
  const sameTime = { sinceMs: timestampMs, untilMs: timestampMs + 1, limit: PAGE_SIZE };
  let after: JournalPosition | undefined;
  do {
    const page = await journal.read({ ...sameTime, after });
    const entry = page.entries.find(({ id }) => hashOf(id) === hash);
    if (entry !== undefined) return { ...query, after: { timestampMs, id: entry.id } };
    after = page.next;
  } while (after !== undefined);
  // The cursor's entry has been pruned, so continue with older entries.
  const untilMs = Math.min(timestampMs, query.untilMs ?? timestampMs);
  return { ...query, after: undefined, untilMs };
}
