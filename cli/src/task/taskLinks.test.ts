import { expect, test } from '@jest/globals';
import { isoTime } from '../../../common/model/timestamps.ts';
import { logEndMs } from './taskLinks.ts';

const ENDED = { terminated: { exitCode: 1, finishedAt: isoTime(5_000) } };
const WAITING = { waiting: {} };

test.each([
  ['with a failed fetch', 'Failed', ENDED, 5_000],
  ['with the creation of a Pod that never started', 'Failed', WAITING, 1_000],
  ['now if the task may still start', 'Pending', ENDED, 9_000],
])("a link's time range ends %s", (_name, phase, state, endMs) => {
  const metadata = { name: 'load-0-0', creationTimestamp: isoTime(1_000) };
  const status = {
    phase,
    initContainerStatuses: [{ name: 'mezzo-fetch', restartCount: 0, state }],
    containerStatuses: [{ name: 'task', restartCount: 0, state: WAITING }],
  };
  expect(logEndMs({ kind: 'Pod', metadata, spec: {}, status }, 9_000)).toBe(endMs);
});
