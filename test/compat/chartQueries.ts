import { documentsOf } from './chartEffects.ts';

/** Prometheus queries by their owner: `alert RoleStarved`, `dashboard mezzo-job: CPU, A`. */
export type Queries = ReadonlyMap<string, string>;

interface Part {
  readonly alert?: string;
  readonly record?: string;
  readonly uid?: string | undefined;
  readonly title?: string | undefined;
  readonly refId?: string;
  readonly expr?: string;
}

/** Returns the queries of all rules and dashboards in the manifests. */
export function queriesOf(manifests: string): Queries {
  const queries = new Map<string, string>();
  for (const [owner, query] of queriesIn(documentsOf(manifests), {})) {
    if (queries.has(owner)) throw new Error(`${owner} has two queries; give them different names`);
    queries.set(owner, query);
  }
  return queries;
}

/** `outer` has the dashboard's uid and the title of the panel that contain the value. */
function queriesIn(value: unknown, outer: Part): readonly (readonly [string, string])[] {
  if (typeof value !== 'object' || value === null) return [];
  const { alert, record, uid = outer.uid, title = outer.title, refId, expr } = value as Part;
  if (expr === undefined)
    return Object.values(value).flatMap((inner) => queriesIn(inner, { uid, title }));
  if (alert !== undefined) return [[`alert ${alert}`, expr]];
  return [
    [record === undefined ? `dashboard ${uid}: ${title}, ${refId}` : `record ${record}`, expr],
  ];
}

/**
 * Compares the released queries with today's, and returns one line per loss. The query of an owner
 * in `corrected` may have another text, but must exist.
 */
export function queryLosses(
  released: Queries,
  today: Queries,
  corrected: readonly string[],
): readonly string[] {
  return [...released].flatMap(([owner, query]) => {
    if (!today.get(owner)) return [`${owner} is gone`];
    const isKept = today.get(owner) === query || corrected.includes(owner);
    return isKept ? [] : [`${owner} was ${query} and is ${today.get(owner)}`];
  });
}
