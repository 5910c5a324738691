import { FEED_COLUMNS, FEED_TABLES, type FeedTable } from '../../../common/schema/http/feed.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';
import { type Filter, matcherOf, parseFilter } from '../../filter.ts';
import { FILTER_TABLES } from '../../filterTables.ts';
import type { Snapshot, TasksPage } from '../../wire.ts';
import { valuesOf } from '../feed/feedRows.ts';
import { EventStream } from '../http/eventStream.ts';
import { Refused, sendJson, sendText } from '../http/reply.ts';
import { decideTaskList, pageOf, type TaskList } from '../tasks/decideTasksPage.ts';
import type { Visibility } from '../visibility/visibility.ts';
import type { ApiContext, Handler } from './context.ts';

/**
 * How long responses are cached. After a leader change, many pages request the same data
 * concurrently.
 */
const SHARED_MS = 1_000;
const MAX_SHARED = 32;
/** Maximum number of cached task lists. Each list holds all tasks that match a filter. */
const MAX_SHARED_LISTS = 8;

/** Serves the feed's rows as a snapshot, as a stream of changes, and in pages. */
export function tableHandlers(context: ApiContext): { readonly [path: string]: Handler } {
  const { visibilities, live, feed, clock } = context;
  const shared = new ExpiringCache<string>(clock, MAX_SHARED);
  const lists = new ExpiringCache<TaskList>(clock, MAX_SHARED_LISTS);

  const snapshotOf = (tables: readonly FeedTable[], visibility: Visibility): string => {
    const position = live.positionOf(visibility);
    // The cache key includes the feed position. Otherwise a page that follows changes could get a
    // cached snapshot that is older than the rows it already has.
    const key = JSON.stringify([tables, visibility.key, position]);
    const known = shared.get(key);
    if (known !== undefined) return known;
    const snapshot: Snapshot = {
      position,
      tables: Object.fromEntries(
        tables.map((table) => [
          table,
          {
            columns: FEED_COLUMNS[table],
            rows: [...feed.tables[table].values()].flatMap((row) =>
              visibility.sees(table, row) ? [valuesOf(table, row)] : [],
            ),
          },
        ]),
      ),
      missing: visibility.missing,
    };
    const text = JSON.stringify(snapshot);
    shared.set(key, text, SHARED_MS);
    return text;
  };

  /**
   * Returns the filtered, sorted task list. Cached, because a page fetches a long list in many
   * parts.
   */
  const listOf = (filter: Filter, visibility: Visibility, position: string): TaskList => {
    const key = JSON.stringify([filter, visibility.key, position]);
    const known = lists.get(key);
    if (known !== undefined) return known;
    const matches = matcherOf(filter, FILTER_TABLES.tasks, clock.nowMs());
    const list = decideTaskList(
      feed.tables.tasks.values(),
      (task) => visibility.sees('tasks', task) && matches(task),
    );
    lists.set(key, list, SHARED_MS);
    return list;
  };

  return {
    '/snapshot': async ({ session, query, request, response }) => {
      const tables = tablesIn(query);
      if (tables.includes('tasks'))
        throw new Refused(400, 'of=tasks has too many rows; use api/tasks, which filters them');
      await sendText(request, response, snapshotOf(tables, await visibilities.of(session)));
    },
    '/live': async ({ session, query, request, response }) => {
      const tables = tablesIn(query);
      const filter = filterIn(query);
      const since = request.headers['last-event-id']?.toString() ?? query.get('since') ?? '';
      const visibility = await visibilities.of(session);
      // The connection is already closed, so its close event would never fire.
      if (response.destroyed) return;
      let close = (): void => undefined;
      const onClose = (): void => close();
      const stream = new EventStream(response, { clock, signal: session.signal, onClose });
      const selection = { tables, filter };
      close = live.open(stream, { session, visibility, selection, since });
    },
    '/tasks': async ({ session, query, request, response }) => {
      const visibility = await visibilities.of(session);
      const position = live.positionOf(visibility);
      const list = listOf(filterIn(query), visibility, position);
      const page: TasksPage = {
        position,
        missing: visibility.missing.tasks ?? null,
        ...pageOf(list, query.get('after') ?? undefined),
      };
      await sendJson(request, response, page);
    },
  };
}

function tablesIn(query: URLSearchParams): readonly FeedTable[] {
  const names = (query.get('of') ?? '').split(',');
  const unknown = names.find((name) => !(FEED_TABLES as readonly string[]).includes(name));
  if (unknown !== undefined)
    throw new Refused(
      400,
      `of=${query.get('of') ?? ''} names no table ${JSON.stringify(unknown)}; there are ${FEED_TABLES.join(', ')}`,
    );
  return FEED_TABLES.filter((table) => names.includes(table));
}

const filterIn = (query: URLSearchParams): Filter =>
  parseFilter(query.get('q') ?? '', FILTER_TABLES.tasks);
