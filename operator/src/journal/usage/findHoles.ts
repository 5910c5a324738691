import type { UsagePeriod as Period } from '../../../../common/model/usageRows.ts';

export interface Records {
  /** The times that have usage. They may reach beyond the period. */
  readonly covered: readonly Period[];
  readonly gaps: readonly Period[];
  /** True if the journal has usage from before the period. */
  readonly beginsEarlier: boolean;
  /** The time up to which `covered` is complete. */
  readonly readUntilMs: number;
}

/**
 * Returns the parts of the period for which usage is missing. A time without any entry may just
 * have been idle, so it counts only if it touches a gap, or comes before the journal's first usage.
 * The gap's own times do not give the size:
 * an operator that lost a whole hour's entry dated the gap at the end of that hour, and one that
 * was thought to have lost its entries may have written them after all.
 */
export function findHoles(
  period: Period,
  { covered, gaps, beginsEarlier, readUntilMs }: Records,
): readonly Period[] {
  const sorted = covered.toSorted((left, right) => left.fromMs - right.fromMs);
  const holes: Period[] = [];
  let { fromMs } = period;
  for (const next of [...sorted, { fromMs: readUntilMs, toMs: readUntilMs }]) {
    const hole = { fromMs, toMs: next.fromMs };
    const isLost =
      (fromMs === period.fromMs && !beginsEarlier) ||
      gaps.some((gap) => gap.fromMs <= hole.toMs && gap.toMs >= hole.fromMs);
    const toMs = Math.min(hole.toMs, period.toMs);
    if (isLost && toMs - fromMs >= 1_000) holes.push({ fromMs, toMs });
    fromMs = Math.max(fromMs, next.toMs);
  }
  return holes;
}
