import { expect, test } from '@jest/globals';
import { agentId } from '../../../../../common/model/ids.ts';
import { isoTime } from '../../../../../common/model/timestamps.ts';
import type { StoredAccumulation } from '../../workload.ts';
import { decideReview, PROGRESS_MS, type ReviewFacts } from './decideReview.ts';

const RECORD: StoredAccumulation = {
  phase: 'Gathering',
  places: [{ agent: 'A', instances: '0' }],
  resources: { cpus: '4' },
  baseline: { cpus: '1' },
  since: isoTime(0),
  until: isoTime(PROGRESS_MS),
};
const FACTS: ReviewFacts = {
  nowMs: 1000,
  places: [{ agent: agentId('A'), instance: 0 }],
  minPlaces: 1,
  held: { cpus: 1000 },
  startsByMs: Number.POSITIVE_INFINITY,
};
const kept = (changes: Partial<StoredAccumulation>) => ({
  kind: 'keep',
  record: { ...RECORD, ...changes },
});
const until = isoTime(2 * PROGRESS_MS);

test.each<[string, Partial<ReviewFacts>, object]>([
  ['growth alone causes no write', { held: { cpus: 2000 } }, kept({})],
  ['a record without places ends', { places: [] }, { kind: 'end' }],
  ['a gang that has lost a place gives up the others', { minPlaces: 2 }, { kind: 'end' }],
  [
    'a gang that still preempts keeps its places',
    { nowMs: PROGRESS_MS, isPreempting: true },
    kept({}),
  ],
  ['capacity that has not grown moves', { nowMs: PROGRESS_MS }, { kind: 'move' }],
  [
    'capacity that has grown is kept for another period',
    { nowMs: PROGRESS_MS, held: { cpus: 2000 } },
    kept({ baseline: { cpus: '2' }, until }),
  ],
  [
    'capacity with a start time does not move',
    { nowMs: PROGRESS_MS, startsByMs: 9e6 },
    kept({ startsBy: isoTime(9e6), until }),
  ],
])('%s', (_name, facts, expected) => {
  expect(decideReview(RECORD, { ...FACTS, ...facts })).toEqual(expected);
});

test.each([
  [61_000, 61_000],
  [55_000, 60_000],
  [40_000, 40_000],
])('a start by 60 s that becomes %d ms is stored as %d ms', (startsByMs, storedMs) => {
  const review = decideReview({ ...RECORD, startsBy: isoTime(60_000) }, { ...FACTS, startsByMs });
  expect(review).toEqual(kept({ startsBy: isoTime(storedMs) }));
});
