import { expect, test } from '@jest/globals';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { forbidsDisruption, hintEndMsOf } from './scaleDownHints.ts';

const podWith = (value: string, startTime?: string): Pod => ({
  metadata: { name: 'a', annotations: { 'karpenter.sh/do-not-disrupt': value } },
  spec: { containers: [] },
  status: { ...(startTime && { startTime }) },
});
const START = '1970-01-01T00:00:00Z';

test.each([
  ['30m', 1_800_000],
  ['1h30m45s', 5_445_000],
  ['+1.5h', 5_400_000],
  ['.5s', 500],
  ['1.s', 1000],
  ['1m500ms', 60_500],
  ['2000µs', 2],
])('do-not-disrupt: %s ends %d ms after the start of the Pod', (value, endMs) => {
  expect(hintEndMsOf(podWith(value, START))).toBe(endMs);
});

test.each([
  '',
  'false',
  'True',
  '0',
  '0s',
  '-5m',
  '30',
  '1d',
  '1h 5m',
  ' 5m',
  '5M',
  '.s',
  '3000000h',
])('do-not-disrupt: "%s" is ignored, as by Karpenter', (value) => {
  expect(forbidsDisruption(podWith(value, START))).toBe(false);
});

test('a duration protects a Pod that has not started', () => {
  expect([forbidsDisruption(podWith('1s')), hintEndMsOf(podWith('1s'))]).toEqual([true, undefined]);
});
