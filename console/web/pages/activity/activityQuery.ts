const HOUR = 3_600_000;

/** Time spans to choose from. */
export const SPANS = { '1h': HOUR, '6h': 6 * HOUR, '24h': 24 * HOUR, '7d': 168 * HOUR } as const;
export type Span = keyof typeof SPANS;

export interface ActivityView {
  readonly kind: string;
  /** `trouble`, `people`, or empty. */
  readonly only?: string;
  /** `ServiceJob/shop/checkout`, `role:eng/web`, `node:node-7`, `shop/checkout` or a name. */
  readonly about: string;
  readonly fromMs: number;
  readonly toMs: number;
  /** True if the time range moves on, and includes new entries. */
  readonly isLive?: boolean;
  /** Position at which the previous page ended; empty for the first page. */
  readonly after?: string;
}

/** Builds the `GET api/activity` parameters for a view. */
export function activityQuery(view: ActivityView, limit: number): string {
  const { kind, only = '', about, fromMs, toMs, after = '' } = view;
  return new URLSearchParams({
    ...(kind === '' ? {} : { kind }),
    ...(only === '' ? {} : { only }),
    ...(about === '' ? {} : { about }),
    since: new Date(fromMs).toISOString(),
    ...(view.isLive ? {} : { until: new Date(toMs).toISOString() }),
    ...(after === '' ? {} : { after }),
    limit: String(limit),
  }).toString();
}

/** URL parameters with absolute times, so that a link always shows the same entries. */
export const fixedQuery = ({
  kind,
  only = '',
  about,
  fromMs,
  toMs,
  after = '',
}: ActivityView): { readonly [name: string]: string } => ({
  kind,
  only,
  about,
  from: new Date(fromMs).toISOString(),
  to: new Date(toMs).toISOString(),
  after,
});

export interface Bucket {
  readonly fromMs: number;
  readonly toMs: number;
  /**
   * Number of entries in this interval; undefined if the interval is covered by other pages of the
   * list.
   */
  readonly count: number | undefined;
  /** Number of entries about problems. */
  readonly bad: number;
}

interface TimedEntry {
  readonly atMs: number;
  readonly isBad: boolean;
}

/**
 * Splits the time range into equal intervals and counts one page's entries in each. `entries` must
 * be sorted newest first. `hasNext` is true if there are earlier entries.
 */
export function countOverTime(
  entries: readonly TimedEntry[],
  { fromMs, toMs, after = '' }: Pick<ActivityView, 'fromMs' | 'toMs' | 'after'>,
  hasNext: boolean,
  pieces = 60,
): readonly Bucket[] {
  const step = (toMs - fromMs) / pieces;
  const knownFromMs = hasNext ? (entries.at(-1)?.atMs ?? toMs) : fromMs;
  const knownToMs = after === '' ? toMs : (entries[0]?.atMs ?? fromMs);
  const counts = Array.from({ length: pieces }, () => ({ count: 0, bad: 0 }));
  for (const { atMs, isBad } of entries) {
    const bucket = counts[Math.min(pieces - 1, Math.floor((atMs - fromMs) / step))];
    if (bucket === undefined) continue;
    bucket.count += 1;
    if (isBad) bucket.bad += 1;
  }
  return counts.map(({ count, bad }, index) => {
    const interval = { fromMs: fromMs + index * step, toMs: fromMs + (index + 1) * step };
    const isKnown = interval.toMs > knownFromMs && interval.fromMs <= knownToMs;
    return { ...interval, count: isKnown ? count : undefined, bad };
  });
}

/**
 * Text for an empty list. If `next` is set, the server stopped searching early, after reading many
 * entries that do not match, or that the user may not see.
 */
export const nothingText = (next: string | undefined): string =>
  next === undefined
    ? 'No matching entries in this time range'
    : 'No match among the entries searched so far; go on with Earlier, or name a job';
