import { expect, test } from '@jest/globals';
import {
  BURSTABLE_UID,
  GUARANTEED_UID,
  hostOf,
  type PodFixture,
  procFiles,
  somePods,
  v1Files,
  v2Files,
} from '../../../test/support/agent/cgroupTrees.ts';
import { readMemory } from './memoryReading.ts';

const PATHS = { proc: '/proc', sys: '/sys' };
const MIB = 2 ** 20;

const pods: readonly PodFixture[] = somePods().map((pod) =>
  pod.uid === GUARANTEED_UID ? { ...pod, peakBytes: 150 * MIB } : pod,
);

test.each([
  ['version 1', v1Files(pods, 'cgroupfs')],
  ['version 2', v2Files(pods, 'systemd')],
])(
  "a Pod's memory usage excludes the page cache, and its peak includes it (cgroups of %s)",
  (_which, tree) => {
    const reading = readMemory(hostOf(tree, procFiles(4, 1000)), PATHS, '/');
    expect(reading).toMatchObject({ totalBytes: 8 * 2 ** 30, availableBytes: 6 * 2 ** 30 });
    // Usage is 100 MiB, of which 30 + 1 MiB are page cache.
    expect(reading?.pods.get(GUARANTEED_UID)).toMatchObject({
      heldBytes: 69 * MIB,
      peakBytes: 150 * MIB,
    });
    expect(reading?.pods.get(BURSTABLE_UID)).toMatchObject({
      heldBytes: 69 * MIB,
      peakBytes: undefined,
    });
  },
);

test("returns undefined when the kubelet's cgroups or /proc/meminfo are missing", () => {
  expect(readMemory(hostOf(procFiles(4, 1000)), PATHS, '/')).toBeUndefined();
  expect(readMemory(hostOf(v2Files(pods, 'systemd')), PATHS, '/')).toBeUndefined();
});
