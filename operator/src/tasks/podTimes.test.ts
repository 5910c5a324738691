import { expect, test } from '@jest/globals';
import { isoTime } from '../../../common/model/timestamps.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { readyAtMs } from './podTimes.ts';

test.each([
  { what: 'corrects a clock that is ahead', nowMs: 10_000, expected: 2_000 },
  { what: 'gives a late kubelet no head start', nowMs: 93_000, expected: 92_000 },
])('readyAtMs $what', ({ nowMs, expected }) => {
  const conditions = [{ type: 'Ready', status: 'True', lastTransitionTime: isoTime(92_000) }];
  const pod = { status: { startTime: isoTime(90_000), conditions } } as unknown as Pod;
  expect(readyAtMs({ pod, createdAtMs: 0 }, nowMs)).toBe(expected);
});
