import { Router } from 'express';
import { kindOfEntry } from '../../../../common/access/entryKind.ts';
import type { AccessScope } from '../../../../common/ports/access.ts';
import type { JournalEntry, JournalPage } from '../../../../common/ports/journal.ts';
import { JournalParameters } from '../../../../common/schema/http/journalQuery.ts';
import { faultOf } from '../../../../common/schema/mesos/lenient.ts';
import type { RouteContext } from '../context.ts';
import { methodNotAllowed, sendError } from '../errors.ts';
import { type Caller, seenRows } from '../feed/seenRows.ts';
import { cursorOf, resolveCursor } from '../journalCursor.ts';
import { createGuard } from './guard.ts';

const PATH = '/api/journal';

/**
 * Serves the journal entries that the caller may see, newest first. The route exists only if a
 * journal is configured.
 */
export function journalRoutes(context: RouteContext): Router {
  const { journal, log } = context;
  const router = Router({ strict: true, caseSensitive: true });
  if (journal === undefined) return router;
  const guard = createGuard(context);
  router.get(PATH, async (request, response) => {
    const principal = await guard(request, response);
    if (principal === undefined) return;
    const query = JournalParameters.safeParse(request.query);
    if (!query.success) {
      sendError(response, 400, faultOf(query.error));
      return;
    }
    const page = await resolveCursor(journal, query.data)
      .then((resolved) => journal.read(resolved))
      .catch((error: unknown): undefined => {
        log.warn('the journal cannot be read', { error });
        return undefined;
      });
    if (page === undefined) {
      sendError(response, 503, 'The journal cannot be read now; retry later');
      return;
    }
    const part = await seenPart(context, page, { principal, response });
    if (part !== undefined) response.json(part);
  });
  router.all(PATH, methodNotAllowed('GET', 'HEAD'));
  return router;
}

/**
 * Returns the entries of a page that the caller may see. The result may be empty even if there is a
 * next page. Returns undefined if an error response was sent.
 */
async function seenPart(
  context: RouteContext,
  { entries, next }: JournalPage,
  caller: Caller,
): Promise<object | undefined> {
  const frameworks = context.views.frameworkAccesses();
  const accessOf = (entry: JournalEntry): AccessScope | undefined => {
    const ref = kindOfEntry(entry);
    if (ref === undefined) return undefined;
    const owner = frameworks.get(String(entry.details['framework']))?.owner;
    return { ref, namespace: entry.namespace || undefined, owner };
  };
  // Such an entry has the jobs of all namespaces. Only the report on usage shows them.
  const rows = entries.filter(({ kind }) => kind !== 'jobUse');
  const found = await seenRows(context, caller, { rows, accessOf });
  if (found === undefined) return undefined;
  return {
    entries: found.seen.map(shown),
    ...(next === undefined ? {} : { next: cursorOf(next) }),
    ...found.note,
  };
}

const shown = ({ timestampMs, ...entry }: JournalEntry) => ({
  timestamp: new Date(timestampMs).toISOString(),
  ...entry,
});
