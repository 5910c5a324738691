import { ReviewUnavailable } from '../../../common/access/visibility.ts';
import {
  OperatorAway,
  type OperatorClient,
  OperatorRefusal,
} from '../../../common/http/operatorClient.ts';
import type { Activity, ActivityEntry } from '../../wire.ts';

export interface JournalRequest {
  readonly operator: Pick<OperatorClient, 'text'>;
  /** Whether an entry matches the filter and is visible to the user. */
  readonly takes: (entry: ActivityEntry) => boolean | Promise<boolean>;
  /** Parameters of the operator's `GET /api/journal`. */
  readonly query: URLSearchParams;
  /** Reading stops after this many entries. Defaults to the page size. */
  readonly enough?: number;
}

const PATH = '/api/journal';
/**
 * Maximum number of journal pages to read per request. This limits the wait for users who may see
 * only a few entries; they get fewer entries than they asked for.
 */
const MAX_PAGES = 5;

/**
 * Returns the journal entries that a user may see. The user's token is meant for the API server,
 * and the operator does not accept it. So the console reads the journal with its own account and
 * filters the entries here. Throws `OperatorRefusal`; status 404 means that there is no journal.
 */
export async function readJournal({
  operator,
  takes,
  query,
  enough = Number(query.get('limit') ?? 100),
}: JournalRequest): Promise<Activity> {
  const entries: ActivityEntry[] = [];
  const asked = new URLSearchParams(query);
  for (let pages = 1; ; pages += 1) {
    const text = await operator.text(`${PATH}?${asked.toString()}`);
    const page = JSON.parse(text) as Activity;
    const taken = await Promise.all(page.entries.map(async (entry) => await takes(entry)));
    entries.push(...page.entries.filter((_entry, index) => taken[index]));
    if (page.next === undefined) return { entries };
    // Return all matches from the last page, even if that exceeds the requested number, because the
    // next read starts after this page.
    if (entries.length >= enough || pages === MAX_PAGES) return { entries, next: page.next };
    asked.set('after', page.next);
  }
}

/**
 * Like `readJournal`, but returns null if the operator has no journal or does not respond, or if
 * permissions cannot be checked.
 */
export async function readJournalIfThere(asked: JournalRequest): Promise<Activity | null> {
  return await readJournal(asked).catch((error: unknown) => {
    if (error instanceof OperatorRefusal || error instanceof OperatorAway) return null;
    if (error instanceof ReviewUnavailable) return null;
    throw error;
  });
}
