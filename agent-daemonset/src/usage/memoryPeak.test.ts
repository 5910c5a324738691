import { describe, expect, test } from '@jest/globals';
import {
  hostOf,
  type PodFixture,
  procFiles,
  somePods,
  v1Files,
  v2Files,
} from '../../../test/support/agent/cgroupTrees.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { UsageSampler } from './usageSampler.ts';

const MIB = 2 ** 20;

/** A Pod that holds 20 MiB: the kernel's count of its peak and its page cache, in MiB. */
type Reading = readonly [counted: number | undefined, inactive: number, active?: number];

describe.each([
  [1, v1Files],
  [2, v2Files],
])('the peak of a Pod (cgroup v%i)', (_version, treeOf) => {
  function peaksOf(readings: readonly Reading[]): readonly (number | undefined)[] {
    const files = hostOf(procFiles(4, 1000));
    const paths = { proc: '/proc', sys: '/sys' };
    const options = { paths, cgroupRoot: '/', nodeUsage: 'machine' } as const;
    const sampler = new UsageSampler(files, new FakeClock(), options);
    return readings.map(([counted, inactive, active = 0]) => {
      const fixtures = somePods().map(
        (pod): PodFixture => ({
          ...pod,
          memoryBytes: (20 + inactive + active) * MIB,
          inactiveFileBytes: inactive * MIB,
          activeFileBytes: active * MIB,
          ...(counted !== undefined && { peakBytes: counted * MIB }),
        }),
      );
      files.write(treeOf(fixtures, 'systemd'));
      const { pods } = sampler.sample();
      const peakBytes = pods.kind === 'read' ? pods.pods[0]?.peakBytes : undefined;
      return peakBytes === undefined ? undefined : peakBytes / MIB;
    });
  }

  // biome-ignore format: one row for each situation
  test.each<[string, readonly Reading[], readonly (number | undefined)[]]>([
    ['includes what no sample saw, for good', [[20, 0], [150, 0], [150, 0]], [20, 150, 150]],
    ['includes what happened before the first sample', [[150, 0]], [150]],
    ['excludes files that it has read', [[20, 0], [220, 200], [400, 380]], [20, 20, 20]],
    ['excludes them after they have left the cache', [[400, 380], [400, 0]], [20, 20]],
    ['excludes files that it read twice, and then deleted', [[400, 0, 380], [400, 0]], [20, 20]],
    ['includes what it took on top of its cache', [[120, 100], [250, 100]], [20, 150]],
    ['is not hidden by cache that it had earlier', [[400, 380], [400, 0], [500, 0]], [20, 20, 500]],
    ['falls when cache explains a count from before the first sample', [[400, 0], [400, 380]], [400, 20]],
    ['is unknown on a kernel that does not count it', [[undefined, 0]], [undefined]],
  ])('%s', (_sentence, readings, peaks) => {
    expect(peaksOf(readings)).toEqual(peaks);
  });
});
