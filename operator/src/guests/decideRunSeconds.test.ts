import { expect, test } from '@jest/globals';
import { KUEUE_LABEL, QUEUE_LABEL } from '../../../common/model/queues.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import { decideRunSeconds, maxRunSecondsOf, runRecord } from './decideRunSeconds.ts';

const metadata = { name: 'a', uid: 'a', creationTimestamp: isoTime(10_000) };
const recordOf = (uid: string) => runRecord({ metadata: { name: 'a', uid } }, 500, 50_000);

// biome-ignore format: a table
test.each<{ when: string; runs: [number, number?][]; annotations?: Record<string, string>; seconds: number }>([
  { when: 'a Pod still runs', runs: [[40]], seconds: 60 },
  { when: 'two runs overlap', runs: [[30, 60], [20, 40]], seconds: 40 },
  { when: 'one run is within another', runs: [[20, 60], [30, 40], [50, 70]], seconds: 50 },
  { when: 'there is a gap', runs: [[20, 30], [50, 60]], seconds: 20 },
  { when: 'a run is older than the object', runs: [[0, 5], [5, 20]], seconds: 10 },
  { when: 'an end is in the future', runs: [[90, 200]], seconds: 10 },
  { when: 'a part is recorded', runs: [[20, 60]], annotations: recordOf('a'), seconds: 510 },
  { when: 'the record is a copy', runs: [[20, 60]], annotations: recordOf('b'), seconds: 40 },
])('if $when, an object created at 10 s has run $seconds s at 100 s', ({ runs, annotations, seconds }) => {
  const inMs = runs.map(([start, end]) => ({ startMs: start * 1000, endMs: end && end * 1000 }));
  expect(decideRunSeconds({ metadata: { ...metadata, ...(annotations && { annotations }) } }, inMs, 100_000)).toBe(seconds);
});

test.each([
  [{ [QUEUE_LABEL]: 'q', [KUEUE_LABEL.maxRunSeconds]: '60' }, 60],
  [{ [QUEUE_LABEL]: 'q', [KUEUE_LABEL.maxRunSeconds]: '1h' }, Number.NaN],
  [{ [QUEUE_LABEL]: 'q' }, undefined],
  [{ [KUEUE_LABEL.maxRunSeconds]: '60' }, undefined],
])('the labels %j set a limit of %s', (labels, seconds) => {
  expect(maxRunSecondsOf({ metadata: { name: 'a', labels } })).toBe(seconds);
});
