import { markPartial } from '../../../common/http/markPartial.ts';
import { OperatorRefusal } from '../../../common/http/operatorClient.ts';
import type { Activity, ActivityEntry } from '../../wire.ts';
import { splitQuery } from '../activity/activityQuery.ts';
import { searchFor } from '../activity/activitySearch.ts';
import { readJournal } from '../activity/readJournal.ts';
import { Refused, sendJson } from '../http/reply.ts';
import type { ApiContext, Handler } from './context.ts';

/** Serves the journal entries that the user may see. */
export const activityHandler =
  ({ operator, visibilities, feed }: ApiContext): Handler =>
  async ({ session, query, request, response }) => {
    const { parameters, isFound } = searchFor(query.get('about') ?? '', feed.tables);
    const { isWanted, ...asked } = splitQuery(query, parameters);
    const takes = async (entry: ActivityEntry): Promise<boolean> => {
      if (!isWanted(entry) || !isFound(entry)) return false;
      const maySee = await visibilities.seesEntry(session, entry);
      if (!maySee && !response.headersSent) markPartial(response);
      return maySee;
    };
    const page = await readJournal({ operator, takes, ...asked }).catch(explain);
    const activity: Activity = { ...page, entries: page.entries.map(withoutLastLines) };
    await sendJson(request, response, activity);
  };

const NO_JOURNAL =
  'the operator has no journal; enable it with the chart value journal.store.enabled, or its flag --journal';
const BAD_LINK = 'this link names a kind or a page that the journal lacks; open Activity again';

function explain(error: unknown): never {
  if (error instanceof OperatorRefusal && error.status === 404) throw new Refused(404, NO_JOURNAL);
  if (error instanceof OperatorRefusal && error.status === 400) throw new Refused(400, BAD_LINK);
  throw error;
}

/**
 * Removes the log lines from an entry. They take up to 4 KiB per entry, and the task page already
 * shows them.
 */
function withoutLastLines(entry: ActivityEntry): ActivityEntry {
  const { lastLines: _, ...details } = entry.details;
  return { ...entry, details };
}
