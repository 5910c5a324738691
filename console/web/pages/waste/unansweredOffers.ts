import type { FeedRows } from '../../../../common/schema/http/feed.ts';

const SECOND = 1_000;

/** Age buckets for offers. `toMs` is exclusive. */
export const AGES = [
  { title: 'up to 10 s', fromMs: 0, toMs: 10 * SECOND },
  { title: 'up to 1 min', fromMs: 10 * SECOND, toMs: 60 * SECOND },
  { title: 'longer', fromMs: 60 * SECOND, toMs: Number.POSITIVE_INFINITY },
] as const;

export interface OutstandingOffers {
  readonly framework: string;
  readonly offers: number;
  /** Total amount in the framework's offers. `byAge` splits it by the buckets in `AGES`. */
  readonly amount: number;
  readonly byAge: readonly number[];
  readonly oldestMs: number;
}

/**
 * Sums the outstanding offers of each framework; the framework with the oldest offer comes first.
 * While resources are offered, no other framework can use them.
 */
export function unansweredOffers(
  offers: Iterable<Pick<FeedRows['offers'], 'framework' | 'resources' | 'since'>>,
  resource: string,
  nowMs: number,
): readonly OutstandingOffers[] {
  const byFramework = Map.groupBy(offers, ({ framework }) => framework);
  return [...byFramework]
    .map(([framework, own]): OutstandingOffers => {
      const sized = own.map(({ since, resources }) => ({
        ageMs: Math.max(0, nowMs - since),
        amount: resources[resource] ?? 0,
      }));
      const sumOf = (some: typeof sized): number =>
        some.reduce((sum, { amount }) => sum + amount, 0);
      return {
        framework,
        offers: own.length,
        amount: sumOf(sized),
        byAge: AGES.map(({ fromMs, toMs }) =>
          sumOf(sized.filter(({ ageMs }) => ageMs >= fromMs && ageMs < toMs)),
        ),
        oldestMs: Math.max(...sized.map(({ ageMs }) => ageMs)),
      };
    })
    .filter(({ amount }) => amount > 0)
    .toSorted(
      (left, right) =>
        right.oldestMs - left.oldestMs || (left.framework < right.framework ? -1 : 1),
    );
}
