import { expect, test } from '@jest/globals';
import { decideClampedUsage } from './decideClampedUsage.ts';

type Use = readonly [cpuMillis: number, memoryBytes: number, peakBytes?: number];
const podsOf = (uses: readonly Use[]) =>
  uses.map(([cpuMillis, memoryBytes, peakBytes], at) => ({
    uid: `p${at}`,
    cpuMillis,
    memoryBytes,
    peakBytes,
  }));
const CAPACITY = { cpus: 4000, mem: 100 };

// biome-ignore format: a table
test.each<[string, Use[], Use[]]>([
  ['CPU', [[6000, 10], [2000, 20, 30]], [[3000, 10], [1000, 20, 30]]],
  ['memory', [[1, 150], [1, 50]], [[1, 75], [1, 25]]],
  ['peak', [[1, 10, 101], [1, 10, 60]], [[1, 10, 100], [1, 10, 60]]],
])('a reported %s above the capacity is cut down to it', (_what, reported, kept) => {
  expect(decideClampedUsage(podsOf(reported), CAPACITY)).toEqual(podsOf(kept));
});

test('usage up to the capacity is not copied, and peaks do not add up', () => {
  const pods = podsOf([
    [3000, 60, 100],
    [1000, 40, 100],
  ]);
  expect(decideClampedUsage(pods, CAPACITY)).toBe(pods);
});
