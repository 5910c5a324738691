import { fits, type Resources } from '../../../../../common/model/resources.ts';
import { isoTime, parseTime } from '../../../../../common/model/timestamps.ts';
import { formatResources, parseResources } from '../../../../../common/schema/quantity.ts';
import { encodePlaces, type Place } from '../../records/accumulationRecords.ts';
import type { StoredAccumulation } from '../../workload.ts';

/**
 * A workload moves to other agents if its accumulated room has not grown for this long. It does not
 * move if Mezzo knows by when its instances will start.
 */
export const PROGRESS_MS = 1_800_000;
const MIN_GAIN_MS = 10_000;

export interface ReviewFacts {
  readonly nowMs: number;
  /** Each waiting instance whose room will come free, with its agent. */
  readonly places: readonly Place[];
  /** Accumulation ends if `places` has fewer entries. It exceeds 1 only for a gang. */
  readonly minPlaces: number;
  /** The resources that have been accumulated so far. */
  readonly held: Resources;
  /** When the waiting instances will have started. Infinity if a task without a time limit is in the way. */
  readonly startsByMs: number;
  /** True while a starting gang has unfinished preemptions. These have their own deadline. */
  readonly isPreempting?: boolean;
}

export type Review =
  | { readonly kind: 'keep'; readonly record: StoredAccumulation }
  | { readonly kind: 'end' | 'move' | 'scattered' };

/**
 * Decides whether an accumulation keeps its agents (`keep`, with an updated record), tries others
 * (`move`), or stops (`end`). The caller adds `scattered`, for a gang whose places span domains or
 * pools. At the time `record.until`, the room is compared with `record.baseline`, its last value.
 */
export function decideReview(record: StoredAccumulation, facts: ReviewFacts): Review {
  const { nowMs, places, held, startsByMs } = facts;
  if (places.length < Math.max(1, facts.minPlaces)) return { kind: 'end' };
  const { startsBy, ...rest } = record;
  const hasStartTime = Number.isFinite(startsByMs) && record.phase === 'Gathering';
  const kept = {
    ...rest,
    places: encodePlaces(places),
    ...(hasStartTime && { startsBy: isoTime(startTimeToStore(startsByMs, startsBy)) }),
  };
  if (facts.isPreempting || nowMs < parseTime(record.until)) return { kind: 'keep', record: kept };
  const hasGrown = !fits(held, parseResources(record.baseline));
  const willStartLater = hasStartTime && startsByMs > nowMs;
  if (!hasGrown && !willStartLater) return { kind: 'move' };
  const nextCheck = { baseline: formatResources(held), until: isoTime(nowMs + PROGRESS_MS) };
  return { kind: 'keep', record: { ...kept, ...nextCheck } };
}

/** Rounds up to a second, and keeps a stored time that is only a little later, to save a write. */
function startTimeToStore(startsByMs: number, stored: string | undefined): number {
  const storedMs = stored === undefined ? Number.POSITIVE_INFINITY : parseTime(stored);
  const gainMs = storedMs - startsByMs;
  return gainMs >= 0 && gainMs <= MIN_GAIN_MS ? storedMs : Math.ceil(startsByMs / 1000) * 1000;
}
