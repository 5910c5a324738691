import { useMemo } from 'preact/hooks';
import type { FeedRows } from '../../../common/schema/http/feed.ts';
import { matcherOf, parseFilter } from '../../filter.ts';
import { FILTER_TABLES } from '../../filterTables.ts';
import { inQuery } from '../route/navigation.ts';
import { tableRevision, useRows } from './live.ts';

interface FilterResult<Row> {
  /** Undefined until the table is loaded. */
  readonly rows: readonly Row[] | undefined;
  readonly all: number;
  readonly faults: readonly string[];
}

/** Returns the rows of a table that match the filter in the URL. */
export function useFiltered<Name extends 'jobs' | 'agents' | 'frameworks' | 'roles'>(
  name: Name,
): FilterResult<FeedRows[Name]> {
  const rows = useRows(name);
  const text = inQuery('q');
  const table = FILTER_TABLES[name];
  const filter = useMemo(() => parseFilter(text, table), [text, name]);
  const found = useMemo(() => {
    if (rows === undefined || text === '') return rows && [...rows.values()];
    return [...rows.values()].filter(matcherOf(filter, table, Date.now()));
  }, [rows, tableRevision(name), filter]);
  return { rows: found, all: rows?.size ?? 0, faults: filter.faults };
}
