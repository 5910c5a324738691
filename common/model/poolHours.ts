/**
 * The hours in pools are details of the role's one `use` entry in the journal, so that earlier
 * releases count no hour twice. An entry without such details is all in the default pool.
 */
export const poolDetail = (figure: string, pool: string): string => `${figure}@${pool}`;

/** Returns the pools that the details of an entry name. */
export const poolsInDetails = (details: object): ReadonlySet<string> =>
  new Set(Object.keys(details).flatMap((name) => name.split('@')[1] ?? []));
