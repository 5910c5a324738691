import { PERIODS, type UseHistory } from './useHistory.ts';

export type Confidence = 'Low' | 'Medium' | 'High';

/** The part of a period after which the first suggestion is made: an hour if a period is a day. */
export const FIRST_SUGGESTION_PERIODS = 1 / 24;

/** Returns how sure a suggestion from this history is; undefined if it is too short for one. */
export function confidenceOf(
  { peaks, newestMs }: UseHistory,
  periodMs: number,
): Confidence | undefined {
  if (peaks.length > PERIODS) return 'High';
  if (peaks.length > 1) return 'Medium';
  return newestMs >= FIRST_SUGGESTION_PERIODS * periodMs ? 'Low' : undefined;
}
