import { ReviewUnavailable } from '../../../common/access/namespaces.ts';
import type { Activity, ActivityEntry } from '../../wire.ts';
import { OperatorAway, type OperatorClient, OperatorRefusal } from '../feed/operatorClient.ts';

export interface JournalRequest {
  readonly operator: Pick<OperatorClient, 'text'>;
  /** Whether an entry matches, and the person may see it. */
  readonly takes: (entry: ActivityEntry) => boolean | Promise<boolean>;
  /** Parameters of the operator's `GET /api/journal`. */
  readonly query: URLSearchParams;
  /** Reading stops after this many entries; absent: after a page. */
  readonly enough?: number;
}

const PATH = '/api/journal';
/** Bounds the wait of people who may see few entries: they get less than a page. */
const MAX_PAGES = 5;

/**
 * The entries that a person may see. The operator does not accept the person's token, which is for the API server. So the
 * console reads the journal with its own account, and filters the entries here. Throws `OperatorRefusal`; 404: no journal.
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
    // Returns all matches of the last page, even if they are more than requested: the next read starts after that page.
    if (entries.length >= enough || pages === MAX_PAGES) return { entries, next: page.next };
    asked.set('after', page.next);
  }
}

/** The same; null if the operator has no journal or does not answer, or permissions cannot be checked. */
export async function readJournalIfThere(asked: JournalRequest): Promise<Activity | null> {
  return await readJournal(asked).catch((error: unknown) => {
    if (error instanceof OperatorRefusal || error instanceof OperatorAway) return null;
    if (error instanceof ReviewUnavailable) return null;
    throw error;
  });
}
