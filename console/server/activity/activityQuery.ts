import type { ActivityEntry } from '../../wire.ts';
import { activityShown } from '../../words/activity.ts';
import { Refused } from '../http/reply.ts';

type Test = (entry: ActivityEntry) => boolean;

const TROUBLE: ReadonlySet<string> = new Set(['failed', 'lost']);
const WRITTEN: ReadonlySet<string> = new Set(['CREATED', 'CHANGED', 'DELETED']);

/** Filters that the console applies itself; the journal filters by kind, name and time. */
const ONLY: { readonly [only: string]: Test } = {
  trouble: (entry) => TROUBLE.has(activityShown(entry).mark),
  people: ({ status, details }) =>
    WRITTEN.has(status) &&
    details['object'] !== undefined &&
    details['by'] !== 'mezzo' &&
    !details['deletedOwner'],
};
const ALL: Test = () => true;
/**
 * The journal's maximum page size. Large pages are requested because few entries may match the
 * filter.
 */
const PAGE = '1000';

export interface ActivityQuery {
  readonly isWanted: Test;
  /** Query for the journal. */
  readonly query: URLSearchParams;
  readonly enough: number;
}

/**
 * Splits the parameters of `api/activity`: those for the journal, and those that the console
 * applies itself. Throws `Refused`.
 */
export function splitQuery(given: URLSearchParams, ofSearch = {}): ActivityQuery {
  const query = new URLSearchParams({ ...Object.fromEntries(given), ...ofSearch });
  const only = query.get('only') ?? '';
  const enough = Number(query.get('limit') ?? 100);
  query.delete('only');
  query.delete('about');
  if (only !== '' || given.has('about')) query.set('limit', PAGE);
  if (only === '') return { isWanted: ALL, query, enough };
  const isWanted = Object.hasOwn(ONLY, only) ? ONLY[only] : undefined;
  if (isWanted === undefined)
    throw new Refused(400, `the parameter "only" must be one of ${Object.keys(ONLY).join(', ')}`);
  return { isWanted, query, enough };
}
