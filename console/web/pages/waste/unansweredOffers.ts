import type { FeedRows } from '../../../../common/schema/http/feed.ts';

const SECOND = 1_000;

/** Ages of offers, as on the page: up to, but not including, the second number. */
export const AGES = [
  { title: 'up to 10 s', fromMs: 0, toMs: 10 * SECOND },
  { title: 'up to 1 min', fromMs: 10 * SECOND, toMs: 60 * SECOND },
  { title: 'longer', fromMs: 60 * SECOND, toMs: Number.POSITIVE_INFINITY },
] as const;

export interface Unanswered {
  readonly framework: string;
  readonly offers: number;
  /** Amount in all its offers, and by their age: one for each of `AGES`. */
  readonly amount: number;
  readonly byAge: readonly number[];
  readonly oldestMs: number;
}

/** What frameworks are offered and have not answered: nobody else can use it. The oldest offers come first. */
export function unansweredOffers(
  offers: Iterable<Pick<FeedRows['offers'], 'framework' | 'resources' | 'since'>>,
  resource: string,
  nowMs: number,
): readonly Unanswered[] {
  const byFramework = Map.groupBy(offers, ({ framework }) => framework);
  return [...byFramework]
    .map(([framework, own]): Unanswered => {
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
