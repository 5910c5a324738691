import { STALE_WATCH_SECONDS } from '../../../../common/model/staleWatch.ts';
import type { Shown } from '../../../words/states.ts';

export interface WatchRow {
  readonly kind: string;
  readonly ageMs: number;
  readonly shown: Shown;
}

const FRESH: Shown = { mark: 'running', label: 'up to date' };
const STALE: Shown = { mark: 'lost', label: 'stale' };

/** Returns one row for each of the operator's watches, sorted with the stalest watch first. */
export const watchRows = (watches: { readonly [kind: string]: number }): readonly WatchRow[] =>
  Object.entries(watches)
    .toSorted(([kind, left], [other, right]) => right - left || (kind < other ? -1 : 1))
    .map(([kind, seconds]) => ({
      kind,
      ageMs: seconds * 1_000,
      shown: seconds > STALE_WATCH_SECONDS ? STALE : FRESH,
    }));
