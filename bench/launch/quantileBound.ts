/** Two scrapes of the same metrics endpoint. */
interface Scrapes {
  readonly before: string;
  readonly after: string;
}

/**
 * Returns the upper bound of the histogram bucket that holds the quantile `part` (0 to 1) of the
 * samples between two scrapes. The bound is text, because it may be `+Inf`.
 */
export function quantileBound(histogram: string, part: number, scrapes: Scrapes): string {
  const before = bucketsIn(scrapes.before, histogram);
  const added = Array.from(bucketsIn(scrapes.after, histogram), ([bound, count]) => ({
    bound,
    count: count - (before.get(bound) ?? 0),
  }));
  const total = added.at(-1)?.count ?? 0;
  const bucket = added.find(({ count }) => count > 0 && count >= part * total);
  if (bucket === undefined) throw new Error(`${histogram} got no samples during the measurement`);
  return bucket.bound;
}

function bucketsIn(metrics: string, histogram: string): ReadonlyMap<string, number> {
  const lines = metrics.matchAll(new RegExp(`^${histogram}_bucket\\{le="(.+?)"\\} (\\d+)$`, 'gm'));
  return new Map(Array.from(lines, ([, bound = '', count]) => [bound, Number(count)]));
}
