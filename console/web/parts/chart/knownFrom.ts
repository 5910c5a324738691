import { type History, type HistoryRange, RANGE_MS } from '../../../wire.ts';

/**
 * Returns the time of a chart's first data if that is later than the start of the selected range.
 * Otherwise returns undefined.
 */
export function knownFrom(
  { from, stepMs, knownSince }: Pick<History, 'from' | 'stepMs' | 'knownSince'>,
  range: HistoryRange,
  nowMs: number,
): number | undefined {
  const begin = Math.max(from, knownSince);
  // The first and the last step are not complete.
  return begin > nowMs - RANGE_MS[range] + 2 * stepMs ? begin : undefined;
}
