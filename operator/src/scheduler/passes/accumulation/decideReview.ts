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
/** The stored `startsBy` is replaced by an earlier time only if the difference exceeds this. */
const MIN_GAIN_MS = 10_000;

export interface ReviewFacts {
  readonly nowMs: number;
  /** Each waiting instance whose room will come free, with its agent. */
  readonly places: readonly Place[];
  /** Accumulation ends if `places` has fewer entries. It exceeds 1 only for a gang. */
  readonly minPlaces: number;
  /** The resources that have been accumulated so far. */
  readonly held: Resources;
  /**
   * The time by which the waiting instances will have started, or infinity if unknown. For example,
   * the time is unknown if a task without a time limit occupies the room.
   */
  readonly startsByMs: number;
  /** True while a starting gang has unfinished preemptions. These have their own deadline. */
  readonly isPreempting?: boolean;
}

export type Review =
  | { readonly kind: 'keep'; readonly record: StoredAccumulation }
  | { readonly kind: 'end' | 'move' | 'scattered' };

/**
 * A large task or a gang accumulates room on chosen agents as other tasks end. Decides whether it
 * keeps these agents (`keep`, with an updated record), tries others (`move`), or stops (`end`).
 */
export function decideReview(record: StoredAccumulation, facts: ReviewFacts): Review {
  const { nowMs, places, held, startsByMs } = facts;
  if (places.length < Math.max(1, facts.minPlaces)) return { kind: 'end' };
  const { startsBy, ...rest } = record;
  const hasStartTime = Number.isFinite(startsByMs) && record.phase === 'Gathering';
  const storedMs = startsBy === undefined ? Number.POSITIVE_INFINITY : parseTime(startsBy);
  const keepsStoredTime = startsByMs <= storedMs && storedMs - startsByMs <= MIN_GAIN_MS;
  const kept = {
    ...rest,
    places: encodePlaces(places),
    ...(hasStartTime && {
      startsBy: isoTime(keepsStoredTime ? storedMs : Math.ceil(startsByMs / 1000) * 1000),
    }),
  };
  if (facts.isPreempting || nowMs < parseTime(record.until)) return { kind: 'keep', record: kept };
  const hasGrown = !fits(held, parseResources(record.baseline));
  if (!hasGrown && !(hasStartTime && startsByMs > nowMs)) return { kind: 'move' };
  const renewed = { baseline: formatResources(held), until: isoTime(nowMs + PROGRESS_MS) };
  return { kind: 'keep', record: { ...kept, ...renewed } };
}
