import type { Period, UseEntry } from './sumUsage.ts';

/** Returns the time that an entry of the kind `use` or `gap` covers. */
export const timeCoveredBy = ({ details }: Pick<UseEntry, 'details'>): Period => ({
  fromMs: Number(details['sinceMs']),
  toMs: Number(details['untilMs']),
});

/**
 * Returns the parts of the period for which usage is missing. A time without any entry may just
 * have been idle, so it counts only if it touches a gap. The gap's own times do not give the size:
 * an operator that lost a whole hour's entry dated the gap at the end of that hour, and one that
 * was thought to have lost its entries may have written them after all.
 */
export function findHoles(
  period: Period,
  covered: readonly Period[],
  gaps: readonly Period[],
): readonly Period[] {
  const sorted = covered.toSorted((left, right) => left.fromMs - right.fromMs);
  const holes: Period[] = [];
  let fromMs = Math.max(period.fromMs, sorted[0]?.fromMs ?? period.toMs);
  for (const next of sorted) {
    const toMs = Math.min(next.fromMs, period.toMs);
    if (toMs - fromMs >= 1_000) holes.push({ fromMs, toMs });
    fromMs = Math.max(fromMs, next.toMs);
  }
  return holes.filter((hole) =>
    gaps.some((gap) => gap.fromMs <= hole.toMs && gap.toMs >= hole.fromMs),
  );
}
